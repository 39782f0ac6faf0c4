//! The lanes of a picture from top to bottom: the lock, the clients, the storage.

use locksim_analysis::Run;
use locksim_model::{ClientId, StorageCheckKind};

use super::{DrawOptions, Layout};

/// A lane.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Lane {
    /// Its top.
    pub top: f64,
    /// Its height.
    pub height: f64,
}

impl Lane {
    /// The middle of its height.
    pub fn middle(&self) -> f64 {
        self.top + self.height / 2.0
    }

    /// Its lower edge.
    pub fn bottom(&self) -> f64 {
        self.top + self.height
    }
}

/// The lengths that a form has, in pixels.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Sizes {
    /// The width of the names, left of the lanes.
    pub gutter: f64,
    /// The height of a client's bar.
    pub bar: f64,
    /// The height of the storage.
    pub storage: f64,
    /// The distance between two lanes.
    pub gap: f64,
    /// The room above the first lane.
    pub top: f64,
    /// The room below the storage, for what falls out of it and for what is said of it.
    pub footer: f64,
    /// The size of the font.
    pub font_size: i32,
    /// The radius of the discs that carry tokens; zero if there are none.
    pub token_radius: f64,
    /// The height of the axis; zero if there is none.
    pub axis: f64,
    /// The height of the flag above the axis.
    pub flag: f64,
    /// The height of several servers together, while they are shown as one lane.
    pub servers: f64,
}

impl Layout {
    /// The lengths of the form.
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

/// Where everything stands from top to bottom.
#[derive(Clone, PartialEq, Debug)]
pub struct Lanes {
    /// The lengths that were used.
    pub sizes: Sizes,
    /// The lock service.
    pub lock: Lane,
    /// The clients, from A on.
    pub clients: Vec<Lane>,
    /// The storage.
    pub storage: Lane,
    /// The storage of a run that differs in nothing else.
    pub compared_storage: Option<Lane>,
    /// The line of the axis.
    pub axis_y: f64,
    /// The height of the picture.
    pub height: f64,
}

impl Lanes {
    /// The lanes of a run.
    pub fn new(run: &Run, view: &DrawOptions) -> Lanes {
        let mut sizes = view.layout.sizes();
        if view.is_upper {
            (sizes.axis, sizes.flag) = (0.0, 0.0);
        }
        let clients = run.first_attempts.len();
        // More clients get lower lanes. The storage grows, so that each one's part has a name.
        let shrunk = [1.0, 1.0, 1.0, 0.9, 0.8, 0.72][clients.min(5)];
        if clients > 2 {
            sizes.bar = (sizes.bar * shrunk).round();
            sizes.gap = (sizes.gap * shrunk).round();
            sizes.font_size = if clients > 3 { sizes.font_size.min(14) } else { sizes.font_size };
            sizes.storage = sizes.storage.max(clients as f64 * f64::from(sizes.font_size + 3));
        }
        let is_thin = view.layout == Layout::Sidebar;
        if is_thin && run.setup().check.kind() == StorageCheckKind::Fencing {
            sizes.token_radius = 10.0;
        }
        let mut y = sizes.top;
        let mut lane = |height: f64, gap: f64| {
            let lane = Lane { top: y, height };
            y += height + gap;
            lane
        };
        let server = if view.layout == Layout::Wide { 18.0 } else { 16.0 };
        let height = match run.multi_server_count() {
            Some(servers) if run.has_per_server_faults() => servers as f64 * server,
            Some(_) => sizes.servers,
            None => sizes.bar,
        };
        let lock = lane(height, sizes.gap);
        let clients = (0..clients).map(|_| lane(sizes.bar, sizes.gap)).collect();
        let storage = lane(sizes.storage, sizes.footer + view.compared.map_or(0.0, |_| 32.0));
        let compared_storage = view.compared.map(|_| lane(sizes.storage, sizes.footer));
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

    /// The lower edge of the last lane.
    pub fn bottom(&self) -> f64 {
        self.compared_storage.unwrap_or(self.storage).bottom()
    }

    /// All lanes, from top to bottom.
    pub fn all(&self) -> Vec<Lane> {
        let lanes = [self.lock].into_iter().chain(self.clients.iter().copied());
        lanes.chain([self.storage]).chain(self.compared_storage).collect()
    }

    /// The lane of a client.
    pub fn client(&self, id: ClientId) -> Lane {
        self.clients[id.index()]
    }
}
