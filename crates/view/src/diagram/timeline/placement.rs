//! Places the words of a picture, once everything else has its place.

use locksim_model::{ClientId, Time};

use super::{Drawing, Layer, Priority, Request};
use crate::diagram::collision::{Near, Placed, Wish};
use crate::diagram::metrics::width;
use crate::diagram::palette::{Ink, Shade};
use crate::diagram::shape::{Look, Pen, Point};

/// Words, from the longest form to the shortest.
pub struct Label {
    pub words: Vec<String>,
    pub wish: Wish,
    pub ink: Ink,
    pub shown: Shown,
    pub ground: Ground,
    pub sign: Option<Sign>,
}

/// When words are there.
#[derive(Clone, Copy)]
pub enum Shown {
    /// They stand in a bar, and grow with it.
    WithBar,
    /// From a moment on.
    Since(Time),
    /// At no time yet, but their place is kept.
    Never,
}

/// What is drawn behind words.
#[derive(Clone, Copy)]
pub enum Ground {
    /// Nothing at all.
    Bare,
    /// A ground of their own.
    Own(Ink),

    /// The colour of a piece of a bar, between two columns. It fills that piece, unless the piece
    /// is much wider than the words.
    Piece(Ink, f64, f64),
}

/// A sign before words.
#[derive(Clone, Copy)]
pub enum Sign {
    /// This client is frozen.
    Snowflake(ClientId),
    /// Data is lost.
    Lost,
    /// Too late, but without harm.
    Late,
}

impl Drawing<'_> {
    /// Words in a bar between two columns.
    pub fn in_bar(&self, words: Vec<String>, from: f64, to: f64, y: f64, ink: Ink) -> Label {
        let wish = Wish {
            near: Near::Start(from + 8.0),
            far: f64::INFINITY,
            from: from + 5.0,
            to: to - 5.0,
            y,
            size: self.font,
            is_bold: true,
            lead: 0.0,
            margin: 3.0,
        };
        Label { words, wish, ink, shown: Shown::WithBar, ground: Ground::Bare, sign: None }
    }

    /// Bold words anywhere in the picture.
    pub fn note(&self, words: Vec<String>, near: Near, y: f64, since: Time, ink: Ink) -> Label {
        let wish = Wish {
            near,
            far: f64::INFINITY,
            from: self.left,
            to: self.right,
            y,
            size: self.font,
            is_bold: true,
            lead: 0.0,
            margin: 3.0,
        };
        Label {
            words,
            wish,
            ink,
            shown: Shown::Since(since),
            ground: Ground::Own(Ink::Paper),
            sign: None,
        }
    }

    /// Asks for room.
    pub fn ask(&mut self, priority: Priority, request: Request) {
        self.requests.push((priority, request));
    }

    pub fn label(&mut self, priority: Priority, label: Label) {
        self.ask(priority, Request::Label(label));
    }

    /// Places everything that has asked for room, as far as there is any.
    pub fn place_labels(&mut self) {
        let mut requests = std::mem::take(&mut self.requests);
        requests.sort_by_key(|(priority, _)| *priority);
        for (_, request) in requests {
            match request {
                Request::Label(label) => self.write(&label),
                Request::Pin(fault) => self.pin(&fault),
                Request::Speech(speech) => self.say(&speech),
                Request::Arrow(arrow) => self.draw_spare_arrow(arrow),
            }
        }
    }

    /// Places words at once, before all that have asked for room.
    pub fn write(&mut self, label: &Label) {
        let Some(placed) = self.space.place(&label.words, &label.wish) else {
            return;
        };
        let Some(words) = self.shown(label, &placed) else {
            return;
        };
        let Wish { y, size, is_bold, lead, .. } = label.wish;
        // The table of widths is generous, and a ground that is too wide looks empty.
        let (font, length) = (f64::from(size), width(&words, size, is_bold) * 0.93);
        let box_at = |left: f64, width: f64| ((left, y - font * 0.65), (width, font * 1.3));
        let ground = match label.ground {
            Ground::Own(ink) => Some((ink, box_at(placed.x - 4.0, lead + length + 8.0))),
            Ground::Piece(ink, from, to) if to - from < length + 32.0 => {
                Some((ink, box_at(from + 1.0, to - from - 2.0)))
            }
            Ground::Piece(ink, ..) => Some((ink, box_at(placed.x - 4.0, length + 8.0))),
            Ground::Bare => None,
        };
        if let Some((ink, (at, size))) = ground {
            self.round_rect(Layer::Text, at, size, 3.0, Look::fill(ink));
        }
        self.text(Layer::Text, (placed.x + lead, y), &words, size, is_bold, label.ink);
        match label.sign {
            Some(Sign::Snowflake(client)) => self.snowflake((placed.x + 7.0, y), client),
            Some(Sign::Lost) => self.lost_sign((placed.x + 9.0, y)),
            Some(Sign::Late) => self.late_sign((placed.x + 9.0, y)),
            None => {}
        }
    }

    /// The words that can be shown now. Those in a bar grow with it.
    fn shown(&self, label: &Label, placed: &Placed) -> Option<String> {
        match label.shown {
            Shown::Never => None,
            Shown::Since(at) => self.sees(at).then(|| placed.words.clone()),
            Shown::WithBar if self.now().is_none() => Some(placed.words.clone()),
            Shown::WithBar => {
                let Wish { size, is_bold, lead, .. } = label.wish;
                let from = label.words.iter().position(|words| *words == placed.words)?;
                let fits =
                    |words: &&String| placed.x + lead + width(words, size, is_bold) <= self.edge();
                label.words[from..].iter().find(fits).cloned()
            }
        }
    }

    fn snowflake(&mut self, (x, y): Point, client: ClientId) {
        for arm in 0..3 {
            let angle = f64::from(arm) * std::f64::consts::FRAC_PI_3 + std::f64::consts::FRAC_PI_6;
            let (across, down) = (6.5 * angle.cos(), 6.5 * angle.sin());
            let pen = Pen::new(Ink::Client(client, Shade::Edge), 2.0);
            self.line(Layer::Text, (x - across, y - down), (x + across, y + down), pen);
        }
    }

    /// An eight-sided sign with a cross.
    fn lost_sign(&mut self, (x, y): Point) {
        let corner = |corner: u8| {
            let angle = (f64::from(corner) + 0.5) * std::f64::consts::FRAC_PI_4;
            (x + 8.5 * angle.cos(), y + 8.5 * angle.sin())
        };
        self.area(Layer::Top, (0..8).map(corner), Look::fill(Ink::Bad));
        self.cross((x, y), 3.0, Pen::new(Ink::OnBad, 2.0));
    }

    /// A triangle with an exclamation mark.
    fn late_sign(&mut self, (x, y): Point) {
        let corners = [(x, y - 9.0), (x + 9.0, y + 7.0), (x - 9.0, y + 7.0)];
        self.area(Layer::Top, corners, Look::fill(Ink::Ink));
        self.line(Layer::Top, (x, y - 3.0), (x, y + 1.5), Pen::new(Ink::Paper, 2.2));
        self.disc(Layer::Top, (x, y + 4.6), 1.3, Look::fill(Ink::Paper));
    }

    pub fn cross(&mut self, (x, y): Point, reach: f64, pen: Pen) {
        self.line(Layer::Top, (x - reach, y - reach), (x + reach, y + reach), pen);
        self.line(Layer::Top, (x + reach, y - reach), (x - reach, y + reach), pen);
    }
}
