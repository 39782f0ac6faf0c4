//! The vertical layout of a diagram. From top to bottom, the lanes are the lock, the clients and
//! storage.

use locksim_analysis::Run;
use locksim_analysis::live::Machine;
use locksim_analysis::run::{ClientAttempt, Failover};
use locksim_model::{ClientId, Fault, OutageMode, ServerId, StorageCheckKind, Target, Time};

use super::headline::WrappedHeadline;
use super::options::{DrawOptions, Layout};
use super::plan::LanePlan;
use crate::diagram::geometry::Rect;
use crate::text::Verdict;

/// A horizontal band of the diagram.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    /// The y coordinate of the top edge.
    pub top: f64,
    /// The height, in pixels.
    pub height: f64,
}

impl Lane {
    /// Returns the y coordinate of the center.
    pub fn middle(&self) -> f64 {
        self.top + self.height / 2.0
    }

    /// Returns the y coordinate of the bottom edge.
    pub fn bottom(&self) -> f64 {
        self.top + self.height
    }

    /// Returns the y coordinate of a small label directly above this lane.
    pub(super) fn above(&self) -> f64 {
        self.top - LABEL_GAP / 2.0
    }

    /// Returns the y coordinate of a small label directly below this lane.
    pub(super) fn below(&self) -> f64 {
        self.bottom() + LABEL_GAP / 2.0
    }

    /// Returns this lane without `margin` pixels at its top and at its bottom.
    pub(super) fn inset(&self, margin: f64) -> Lane {
        Lane { top: self.top + margin, height: self.height - 2.0 * margin }
    }

    /// Returns the part of the lane between two x coordinates.
    pub fn between(&self, left: f64, right: f64) -> Rect {
        Rect::new(left, self.top, right, self.bottom())
    }
}

/// The dimensions of a layout, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Sizes {
    /// The width of the lane names to the left of the lanes.
    pub gutter: f64,
    /// The height of a client's bar.
    pub bar: f64,
    /// The least height of the storage lane.
    pub storage: f64,
    /// The gap between lanes.
    pub gap: f64,
    /// The margin above the first lane.
    pub top: f64,
    /// The height of a row, which is thinner than a lane: a state, or a server without a fault.
    pub row: f64,
    /// The height of the labels below the storage lane.
    pub labels: f64,
    /// The font size.
    pub font_size: i32,
    /// The radius of token circles.
    pub token_radius: f64,
    /// The height of the axis, or zero if it is hidden.
    pub axis: f64,
    /// The height of the flag above the axis that marks where lost updates begin.
    pub flag: f64,
}

impl Layout {
    /// Returns the dimensions of this layout.
    pub fn sizes(self) -> Sizes {
        let wide = Sizes {
            gutter: 118.0,
            bar: 36.0,
            storage: 48.0,
            gap: 30.0,
            top: 14.0,
            row: 22.0,
            labels: 26.0,
            font_size: 15,
            token_radius: 13.0,
            axis: 22.0,
            flag: 16.0,
        };
        let phone = Sizes {
            gutter: 56.0,
            bar: 28.0,
            storage: 40.0,
            gap: 26.0,
            row: 20.0,
            labels: 22.0,
            font_size: 13,
            token_radius: 11.0,
            ..wide
        };
        let embedded = Sizes { gap: 24.0, axis: 20.0, flag: 0.0, ..phone };
        match self {
            Layout::Wide => wide,
            Layout::Phone => phone,
            Layout::Embedded => Sizes { gutter: 104.0, bar: 26.0, font_size: 14, ..embedded },
            Layout::EmbeddedPhone => Sizes { bar: 24.0, token_radius: 10.0, ..embedded },
            Layout::Sidebar => Sizes {
                bar: 20.0,
                gap: LABEL_GAP,
                top: 6.0,
                token_radius: 10.0,
                axis: 0.0,
                ..embedded
            },
        }
    }
}

/// The space between a lane and the row below it, in pixels.
const ROW_GAP: f64 = 3.0;

/// The height of a gap that has room for one small label, in pixels.
pub const LABEL_GAP: f64 = 22.0;

/// The space above storage that the barrier of a rejected write takes, in pixels.
pub const BARRIER_SPACE: f64 = 10.0;

/// The extra space between the two servers of a failover, in which the lock is copied, in pixels.
const REPLICATION_SPACE: f64 = 6.0;

/// The length of the shortest arrow to storage, in pixels.
const ARROW_SPACE: f64 = 10.0;

/// The least space above and below the text in a lane or row, in pixels.
const TEXT_PADDING: f64 = 3.5;

/// The height of all servers together if they have no names, in pixels.
const STRIPS_HEIGHT: f64 = 28.0;

/// A run's storage lane and the rows below it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct StorageLanes {
    /// The y coordinate of the line that separates this storage from that of the primary run, if this is the comparison's.
    pub divider: Option<f64>,
    /// The lane with the stored data.
    pub data: Lane,
    /// The row with storage's highest token or version, if storage checks either.
    pub state: Option<Lane>,
    /// The labels of reads, writes and jobs.
    pub labels: Lane,
    /// The run's headline, which has no height unless two runs are compared.
    pub headline: Lane,
}

/// How the lock service's lane is divided among its servers.
#[derive(Clone, PartialEq, Debug)]
pub enum ServerLanes {
    /// One lane stands for the whole service.
    Single,
    /// One server takes over from another.
    Failover {
        /// The failover.
        failover: Failover,
        /// The server that fails.
        old: Lane,
        /// The server that takes over.
        new: Lane,
    },
    /// The servers of a multi-server lock all behave alike, so each is an unnamed strip.
    Strips {
        /// All strips together.
        strips: Lane,
        /// The row that shows who has a majority.
        majority: Lane,
    },
    /// Faults tell the servers of a multi-server lock apart.
    Rows {
        /// One row for each server. That of a server with a fault is as tall as a client's lane.
        rows: Vec<Lane>,
        /// The row that shows who has a majority.
        majority: Lane,
    },
}

/// The vertical positions of a diagram's lanes and axis.
#[derive(Clone, PartialEq, Debug)]
pub struct Lanes {
    /// The layout's dimensions, adjusted for the run.
    pub sizes: Sizes,
    /// The lock service lane, with all of its rows.
    pub lock: Lane,
    /// The parts of `lock`.
    pub servers: ServerLanes,
    /// The band below the lock service, if that becomes unavailable.
    pub outage: Option<Lane>,
    /// The band above each client that is partitioned from the lock service, starting with A.
    pub partitions: Vec<Option<Lane>>,
    /// The client lanes, starting with A.
    pub clients: Vec<Lane>,
    /// The storage of the primary run.
    pub storage: StorageLanes,
    /// The storage of a comparison run that differs only in that.
    pub compared: Option<StorageLanes>,
    /// The y coordinate of the axis line.
    pub axis_y: f64,
    /// The total diagram height.
    pub height: f64,
}

/// Hands out lanes from top to bottom.
struct Stack {
    /// The top edge of the next lane.
    y: f64,
}

impl Stack {
    fn push(&mut self, gap: f64, height: f64) -> Lane {
        let lane = Lane { top: self.y + gap, height };
        self.y = lane.bottom();
        lane
    }

    fn push_servers(&mut self, run: &Run, plan: &LanePlan, sizes: Sizes) -> ServerLanes {
        if plan.has_server_rows {
            let mut rows = Vec::new();
            for server in ServerId::first(run.setup().servers()) {
                let has_fault = plan.faulty_servers.contains(&server);
                rows.push(self.push(0.0, if has_fault { sizes.bar } else { sizes.row }));
                self.y += if has_fault { LABEL_GAP } else { ROW_GAP };
            }
            ServerLanes::Rows { rows, majority: self.push(2.0 * ROW_GAP, sizes.row) }
        } else if run.multi_server_count().is_some() {
            ServerLanes::Strips {
                strips: self.push(0.0, STRIPS_HEIGHT),
                majority: self.push(ROW_GAP, sizes.row),
            }
        } else if plan.has_failover_lanes
            && let Some(failover) = run.failover()
        {
            ServerLanes::Failover {
                failover,
                old: self.push(0.0, sizes.bar),
                new: self.push(sizes.gap + REPLICATION_SPACE, sizes.bar),
            }
        } else {
            self.push(0.0, sizes.bar);
            ServerLanes::Single
        }
    }

    /// Adds the band of a partition or outage, which is nearer to its neighbors than lanes are.
    fn push_band(&mut self, sizes: Sizes) -> Lane {
        let band = self.push(LABEL_GAP, sizes.row + 2.0);
        self.y += LABEL_GAP - sizes.gap;
        band
    }

    fn push_storage(
        &mut self,
        run: &Run,
        verdict: Option<&Verdict>,
        sizes: Sizes,
        options: &DrawOptions,
    ) -> StorageLanes {
        // Wherever fencing can be switched on, its space is kept, so that doing so moves nothing.
        let can_fence = run.setup().profile().has_tokens && options.layout != Layout::Sidebar;
        let can_reject = can_fence || run.setup().check.kind() != StorageCheckKind::Unchecked;
        let gap = if can_reject {
            ARROW_SPACE + 2.0 * sizes.token_radius + BARRIER_SPACE
        } else {
            sizes.gap
        };

        let data = self.push(gap, sizes.storage);
        let has_state = run.initial_storage_state().is_some() && options.protects.is_none();
        let state = if has_state { Some(self.push(ROW_GAP, sizes.row)) } else { None };
        let labels = self.push(0.0, sizes.labels);
        let headline =
            verdict.map(|verdict| WrappedHeadline::new(verdict, options.width, options.layout));
        let headline = self.push(0.0, headline.map_or(0.0, |headline| headline.height));
        if can_fence && !has_state && verdict.is_none() {
            self.push(ROW_GAP, sizes.row);
        }
        StorageLanes { divider: None, data, state, labels, headline }
    }
}

impl Lanes {
    /// Lays out the lanes for a run.
    pub fn new(run: &Run, options: &DrawOptions) -> Lanes {
        let plan = &LanePlan::of(run.setup());
        let sizes = Lanes::sizes_for(run, plan, options);

        let mut stack = Stack { y: sizes.top };
        let servers = stack.push_servers(run, plan, sizes);
        let lock = Lane { top: sizes.top, height: stack.y - sizes.top };
        // A run that ends before its failover keeps the space of the second server.
        if plan.has_failover_lanes && servers == ServerLanes::Single {
            stack.push(sizes.gap + REPLICATION_SPACE, sizes.bar);
        }

        let outage = if plan.has_outage_band { Some(stack.push_band(sizes)) } else { None };

        let mut partitions = Vec::new();
        let mut clients = Vec::new();
        for &ClientAttempt { id, .. } in &run.first_attempts {
            let is_partitioned = plan.partitioned.contains(&id);
            partitions.push(if is_partitioned { Some(stack.push_band(sizes)) } else { None });
            clients.push(stack.push(sizes.gap, sizes.bar));
        }

        let storage = stack.push_storage(run, options.headline, sizes, options);
        let compared = options.compared.map(|other| {
            let divider = Some(stack.push(4.0, 2.0).top);
            StorageLanes {
                divider,
                ..stack.push_storage(&other.run, Some(&other.verdict), sizes, options)
            }
        });

        let content_end = compared.unwrap_or(storage).headline.bottom();
        let axis_y = if options.raises_axis { content_end } else { stack.y } + sizes.flag;
        let height = stack.y + sizes.flag + sizes.axis;
        Lanes {
            sizes,
            lock,
            servers,
            outage,
            partitions,
            clients,
            storage,
            compared,
            axis_y,
            height,
        }
    }

    /// Returns the layout's dimensions, with a storage lane that fits one label per client.
    fn sizes_for(run: &Run, plan: &LanePlan, options: &DrawOptions) -> Sizes {
        let mut sizes = options.layout.sizes();
        if options.is_upper_diagram {
            sizes.axis = 0.0;
            sizes.flag = 0.0;
        }
        // Flags appear only for a single update with a fault to drag.
        if run.is_recurring() || run.params().pause_meaning().is_none() {
            sizes.flag = 0.0;
        }
        // The markers of named servers are inside their rows, and not above them.
        if plan.has_server_rows {
            sizes.top = 2.0 * ROW_GAP;
        }
        let line_height = f64::from(sizes.font_size) + 2.0 * TEXT_PADDING;
        sizes.storage = sizes.storage.max(run.first_attempts.len() as f64 * line_height);
        sizes
    }

    /// Returns the bottom edge of the last storage lane.
    pub fn bottom(&self) -> f64 {
        self.compared.unwrap_or(self.storage).data.bottom()
    }

    /// Returns the empty space below the labels of the time axis, in pixels.
    pub fn below_axis(&self) -> f64 {
        self.height - self.axis_y - self.sizes.axis
    }

    /// Returns all lanes, rows and bands.
    pub fn all(&self) -> Vec<Lane> {
        let mut all = match self.servers {
            ServerLanes::Single => vec![self.lock],
            ServerLanes::Failover { old, new, .. } => vec![old, new],
            ServerLanes::Strips { strips, majority } => vec![strips, majority],
            ServerLanes::Rows { ref rows, majority } => [rows.as_slice(), &[majority]].concat(),
        };
        all.extend(self.outage);
        for (&client, &band) in self.clients.iter().zip(&self.partitions) {
            all.extend(band);
            all.push(client);
        }
        for storage in [self.storage].into_iter().chain(self.compared) {
            all.push(storage.data);
            all.extend(storage.state);
        }
        all
    }

    /// Returns the lane of each machine. The row of a server follows the lock service's lane, which
    /// contains it.
    pub fn of_machines(&self) -> Vec<(Machine, Lane)> {
        let servers = ServerId::first(ServerId::MAX)
            .filter_map(|server| Some((Machine::Server(server), self.server(server)?)));
        let clients = ClientId::first(self.clients.len())
            .map(|client| (Machine::Client(client), self.client(client)));
        [(Machine::Service, self.lock)].into_iter().chain(servers).chain(clients).collect()
    }

    /// Returns a client's lane.
    pub fn client(&self, id: ClientId) -> Lane {
        self.clients[id.index()]
    }

    /// Returns the row of one server of a multi-server lock, if it has its own.
    pub fn server(&self, server: ServerId) -> Option<Lane> {
        match &self.servers {
            ServerLanes::Rows { rows, .. } => rows.get(server.index()).copied(),
            ServerLanes::Single | ServerLanes::Failover { .. } | ServerLanes::Strips { .. } => None,
        }
    }

    /// Returns the band or row in which a fault is drawn, unless that is the lane of its target.
    pub fn of_fault(&self, fault: &Fault) -> Option<Lane> {
        match fault.target {
            Target::Connection(client, None) => *self.partitions.get(client.index())?,
            Target::Connection(_, Some(server)) | Target::Server(server) => self.server(server),
            Target::Service if OutageMode::from_kind(fault.kind).is_some() => self.outage,
            Target::Service | Target::Client(_) | Target::Message(..) => None,
        }
    }

    /// Returns the row that shows who has a majority of a multi-server lock.
    pub fn majority(&self) -> Option<Lane> {
        match self.servers {
            ServerLanes::Strips { majority, .. } | ServerLanes::Rows { majority, .. } => {
                Some(majority)
            }
            ServerLanes::Single | ServerLanes::Failover { .. } => None,
        }
    }

    /// Returns the lane that shows who holds the lock at `at`.
    pub fn holder_at(&self, at: Time) -> Lane {
        match self.servers {
            ServerLanes::Single | ServerLanes::Strips { .. } => self.lock,
            ServerLanes::Failover { failover, old, .. } if at < failover.span.from => old,
            ServerLanes::Failover { new, .. } => new,
            ServerLanes::Rows { majority, .. } => majority,
        }
    }
}
