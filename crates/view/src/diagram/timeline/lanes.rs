//! The vertical layout of a diagram. From top to bottom, the lanes are the lock, the clients and
//! storage.

use locksim_analysis::Run;
use locksim_analysis::run::Failover;
use locksim_model::{ClientId, ServerId, StorageCheckKind, Time};

use super::handles::{Handle, handles};
use super::headline::Headline;
use super::options::{DrawOptions, Layout};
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
    /// The height of the storage lane.
    pub storage: f64,
    /// The gap between lanes.
    pub gap: f64,
    /// The margin above the first lane.
    pub top: f64,
    /// The height of a row that shows the state that decides a run.
    pub row: f64,
    /// The height of the labels below the storage lane.
    pub labels: f64,
    /// The font size.
    pub font_size: i32,
    /// The radius of token circles, or zero if they are hidden.
    pub token_radius: f64,
    /// The height of the axis, or zero if it is hidden.
    pub axis: f64,
    /// The height of the flag above the axis that marks where lost updates begin.
    pub flag: f64,
    /// The height of the row of one server, if it has a name.
    pub server: f64,
}

impl Layout {
    /// Returns the dimensions of this layout.
    pub fn sizes(self) -> Sizes {
        let wide = Sizes {
            gutter: 118.0,
            bar: 36.0,
            storage: 48.0,
            gap: 30.0,
            top: 8.0,
            row: 19.0,
            labels: 26.0,
            font_size: 15,
            token_radius: 13.0,
            axis: 22.0,
            flag: 16.0,
            server: 17.0,
        };
        let phone = Sizes {
            gutter: 56.0,
            bar: 28.0,
            storage: 40.0,
            gap: 26.0,
            row: 16.0,
            labels: 22.0,
            font_size: 13,
            token_radius: 11.0,
            server: 15.0,
            ..wide
        };
        let embedded = Sizes { gap: 24.0, top: 6.0, axis: 20.0, flag: 0.0, ..phone };
        match self {
            Layout::Wide => wide,
            Layout::Phone => phone,
            Layout::Embedded => Sizes { gutter: 104.0, bar: 26.0, font_size: 14, ..embedded },
            Layout::EmbeddedPhone => {
                Sizes { bar: 22.0, storage: 36.0, token_radius: 10.0, ..embedded }
            }
            Layout::Sidebar => Sizes {
                bar: 20.0,
                storage: 34.0,
                gap: 20.0,
                top: 3.0,
                token_radius: 0.0,
                axis: 0.0,
                ..embedded
            },
        }
    }
}

/// The space between a lane and the row below it, in pixels.
const ROW_GAP: f64 = 3.0;

/// The space between the two rows of a failover, in which the lock is replicated, in pixels.
const REPLICATION_GAP: f64 = 14.0;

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

/// The vertical positions of a diagram's lanes and axis.
#[derive(Clone, PartialEq, Debug)]
pub struct Lanes {
    /// The layout's dimensions, adjusted for the run.
    pub sizes: Sizes,
    /// The lock service lane, with all of its rows.
    pub lock: Lane,
    /// The last row of a multi-server lock's lane, which shows who has a majority.
    pub majority: Option<Lane>,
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

    fn push_storage(
        &mut self,
        run: &Run,
        verdict: Option<&Verdict>,
        sizes: Sizes,
        options: &DrawOptions,
    ) -> StorageLanes {
        let data = self.push(sizes.gap, sizes.storage);
        let has_state = run.initial_storage_state().is_some() && options.protects.is_none();
        let state = has_state.then(|| self.push(ROW_GAP, sizes.row));
        let labels = self.push(0.0, sizes.labels);
        let headline = verdict.map(|verdict| Headline::new(verdict, options.width, options.layout));
        let headline = self.push(0.0, headline.map_or(0.0, |headline| headline.height));
        // Keep the row's space wherever fencing can be switched on, so that doing so moves nothing.
        let can_fence = run.setup().profile().has_tokens && options.layout != Layout::Sidebar;
        if can_fence && !has_state && verdict.is_none() {
            self.push(ROW_GAP, sizes.row);
        }
        StorageLanes { divider: None, data, state, labels, headline }
    }
}

impl Lanes {
    /// Lays out the lanes for a run.
    pub fn new(run: &Run, options: &DrawOptions) -> Lanes {
        let mut sizes = Lanes::sizes_for(run, options);
        let height = match run.multi_server_count() {
            Some(servers) if run.has_per_server_faults() => {
                servers as f64 * sizes.server + ROW_GAP + sizes.row
            }
            Some(_) => STRIPS_HEIGHT + ROW_GAP + sizes.row,
            None if run.failover().is_some() => 2.0 * sizes.server + REPLICATION_GAP,
            None => sizes.bar,
        };
        // Flags appear only for a single update with a fault to drag. Otherwise, a tall lock lane
        // can use their space.
        if run.is_recurring()
            || options.drag.is_none_or(|(handle, _)| !handle.is_fault())
                && !handles(run).iter().any(Handle::is_fault)
        {
            sizes.flag = (sizes.flag - (height - sizes.bar).max(0.0)).max(0.0);
        }
        let mut stack = Stack { y: 0.0 };
        let lock = stack.push(sizes.top, height);
        let majority = run
            .multi_server_count()
            .map(|_| Lane { top: lock.bottom() - sizes.row, height: sizes.row });
        let clients = run.first_attempts.iter().map(|_| stack.push(sizes.gap, sizes.bar)).collect();
        let storage = stack.push_storage(run, options.headline, sizes, options);
        let compared = options.compared.map(|other| {
            let divider = Some(stack.push(4.0, 2.0).top);
            StorageLanes {
                divider,
                ..stack.push_storage(&other.run, Some(&other.verdict), sizes, options)
            }
        });
        let axis_y = stack.y + sizes.flag;
        let height = axis_y + sizes.axis;
        Lanes { sizes, lock, majority, clients, storage, compared, axis_y, height }
    }

    /// Returns the layout's dimensions. Client lanes shrink to make room for more clients or for
    /// named servers, while the storage lane grows to fit one label per client.
    fn sizes_for(run: &Run, options: &DrawOptions) -> Sizes {
        let mut sizes = options.layout.sizes();
        if options.is_upper_diagram {
            (sizes.axis, sizes.flag) = (0.0, 0.0);
        }
        let clients = run.first_attempts.len();
        let mut scale: f64 = [1.0, 1.0, 1.0, 0.9, 0.8, 0.72][clients.min(5)];
        if run.has_per_server_faults() {
            scale = scale.min(match options.layout {
                Layout::Wide | Layout::Phone => 0.84,
                Layout::Embedded | Layout::EmbeddedPhone => 0.92,
                Layout::Sidebar => 1.0,
            });
        }
        sizes.bar = (sizes.bar * scale).round();
        sizes.gap = (sizes.gap * scale).round();
        sizes.font_size = if clients > 3 { sizes.font_size.min(14) } else { sizes.font_size };
        sizes.storage = sizes.storage.max(clients as f64 * f64::from(sizes.font_size + 3));
        if options.layout == Layout::Sidebar
            && run.setup().check.kind() == StorageCheckKind::Fencing
        {
            sizes.token_radius = 10.0;
        }
        sizes
    }

    /// Returns the bottom edge of the last storage lane.
    pub fn bottom(&self) -> f64 {
        self.compared.unwrap_or(self.storage).data.bottom()
    }

    /// Returns all lanes and the rows below storage, from top to bottom.
    pub fn all(&self) -> Vec<Lane> {
        let mut all = [&[self.lock], self.clients.as_slice()].concat();
        for storage in [self.storage].into_iter().chain(self.compared) {
            all.push(storage.data);
            all.extend(storage.state);
        }
        all
    }

    /// Returns a client's lane.
    pub fn client(&self, id: ClientId) -> Lane {
        self.clients[id.index()]
    }

    /// Returns the part of the lock lane above the row of the majority.
    pub(super) fn servers(&self) -> Lane {
        let bottom = self.majority.map_or(self.lock.bottom(), |row| row.top - ROW_GAP);
        Lane { height: bottom - self.lock.top, ..self.lock }
    }

    /// Returns the row of one server of a multi-server lock.
    pub(super) fn server(&self, run: &Run, server: ServerId) -> Lane {
        let height = self.servers().height / f64::from(run.setup().servers());
        Lane { top: self.lock.top + server.index() as f64 * height, height }
    }

    /// Returns the rows of the old and the new server of a failover.
    pub(super) fn failover_rows(&self) -> [Lane; 2] {
        let height = self.sizes.server;
        [self.lock.top, self.lock.bottom() - height].map(|top| Lane { top, height })
    }

    /// Returns the row of the server that manages the lock at `at`. Without a failover, that is the
    /// whole lock lane.
    pub(super) fn lock_row_at(&self, run: &Run, at: Time) -> Lane {
        let row = |failover: Failover| self.failover_rows()[usize::from(at >= failover.span.from)];
        run.failover().map_or(self.lock, row)
    }
}
