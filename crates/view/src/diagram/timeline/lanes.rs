//! The vertical layout of a diagram. From top to bottom, the lanes are the lock, the clients and
//! storage.

use locksim_analysis::Run;
use locksim_model::{ClientId, StorageCheckKind};

use super::handles::{Handle, handles};
use super::{DrawOptions, Layout};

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
    /// The space below the storage lane, for labels and fragments of lost data.
    pub footer: f64,
    /// The font size.
    pub font_size: i32,
    /// The radius of token circles, or zero if they are hidden.
    pub token_radius: f64,
    /// The height of the axis, or zero if it is hidden.
    pub axis: f64,
    /// The height of the flag above the axis that marks where lost updates begin.
    pub flag: f64,
    /// The height of the lock lane when it contains several servers.
    pub servers: f64,
}

impl Layout {
    /// Returns the dimensions of this layout.
    pub fn sizes(self) -> Sizes {
        let sizes = |[
            gutter,
            bar,
            storage,
            gap,
            top,
            footer,
            token_radius,
            axis,
            flag,
            servers,
        ]: [f64; 10],
                     font_size| {
            Sizes {
                gutter,
                bar,
                storage,
                gap,
                top,
                footer,
                font_size,
                token_radius,
                axis,
                flag,
                servers,
            }
        };
        match self {
            Layout::Wide => sizes([118.0, 38.0, 62.0, 32.0, 8.0, 44.0, 13.0, 24.0, 19.0, 50.0], 15),
            Layout::Phone => sizes([56.0, 28.0, 44.0, 26.0, 8.0, 36.0, 11.0, 22.0, 18.0, 40.0], 13),
            Layout::Embedded => {
                sizes([104.0, 26.0, 40.0, 24.0, 6.0, 32.0, 11.0, 20.0, 0.0, 35.0], 14)
            }
            Layout::EmbeddedPhone => {
                sizes([56.0, 22.0, 36.0, 24.0, 6.0, 30.0, 10.0, 19.0, 0.0, 28.0], 13)
            }
            Layout::Sidebar => sizes([56.0, 20.0, 34.0, 20.0, 3.0, 25.0, 0.0, 0.0, 0.0, 25.0], 13),
        }
    }
}

/// The vertical positions of a diagram's lanes and axis.
#[derive(Clone, PartialEq, Debug)]
pub struct Lanes {
    /// The layout's dimensions, adjusted for the run.
    pub sizes: Sizes,
    /// The lock service lane.
    pub lock: Lane,
    /// The client lanes, starting with A.
    pub clients: Vec<Lane>,
    /// The storage lane.
    pub storage: Lane,
    /// The storage lane of a comparison run that differs only in its storage.
    pub compared_storage: Option<Lane>,
    /// The y coordinate of the axis line.
    pub axis_y: f64,
    /// The total diagram height.
    pub height: f64,
}

impl Lanes {
    /// Lays out the lanes for a run.
    pub fn new(run: &Run, options: &DrawOptions) -> Lanes {
        let mut sizes = options.layout.sizes();
        if options.is_upper_diagram {
            (sizes.axis, sizes.flag) = (0.0, 0.0);
        }
        let clients = run.first_attempts.len();
        // Lanes shrink as clients are added, but the storage lane grows to fit one label per
        // client.
        let scale = [1.0, 1.0, 1.0, 0.9, 0.8, 0.72][clients.min(5)];
        if clients > 2 {
            sizes.bar = (sizes.bar * scale).round();
            sizes.gap = (sizes.gap * scale).round();
            sizes.font_size = if clients > 3 { sizes.font_size.min(14) } else { sizes.font_size };
            sizes.storage = sizes.storage.max(clients as f64 * f64::from(sizes.font_size + 3));
        }
        let is_sidebar = options.layout == Layout::Sidebar;
        if is_sidebar && run.setup().check.kind() == StorageCheckKind::Fencing {
            sizes.token_radius = 10.0;
        }
        let mut y = sizes.top;
        let mut lane = |height: f64, gap: f64| {
            let lane = Lane { top: y, height };
            y += height + gap;
            lane
        };
        let server = if options.layout == Layout::Wide { 18.0 } else { 15.0 };
        let height = match run.multi_server_count() {
            Some(servers) if run.has_per_server_faults() => servers as f64 * server,
            Some(_) => sizes.servers,
            None if run.failover().is_some() => sizes.servers.max(2.0 * server + 6.0),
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
        let lock = lane(height, sizes.gap);
        let clients = (0..clients).map(|_| lane(sizes.bar, sizes.gap)).collect();
        let storage = lane(sizes.storage, sizes.footer + options.compared.map_or(0.0, |_| 32.0));
        let compared_storage = options.compared.map(|_| lane(sizes.storage, sizes.footer));
        let axis_y = y + sizes.flag;
        Lanes {
            sizes,
            lock,
            clients,
            storage,
            compared_storage,
            axis_y,
            height: axis_y + sizes.axis,
        }
    }

    /// Returns the bottom edge of the last lane.
    pub fn bottom(&self) -> f64 {
        self.compared_storage.unwrap_or(self.storage).bottom()
    }

    /// Returns all lanes, from top to bottom.
    pub fn all(&self) -> Vec<Lane> {
        let lanes = [self.lock].into_iter().chain(self.clients.iter().copied());
        lanes.chain([self.storage]).chain(self.compared_storage).collect()
    }

    /// Returns a client's lane.
    pub fn client(&self, id: ClientId) -> Lane {
        self.clients[id.index()]
    }
}
