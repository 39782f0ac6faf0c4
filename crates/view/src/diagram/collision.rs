//! Finds free space for words in a picture.

use super::metrics::text_width;

/// What has taken a part of a picture. Words keep off both kinds.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ObstacleKind {
    /// Words and marks.
    Solid,
    /// An arrow or a tear. A mark may stand on it.
    Line,
}

/// A rectangle: left, top, right, bottom.
pub type Rect = (f64, f64, f64, f64);

/// Which parts of a picture are taken.
#[derive(Clone, Debug, Default)]
pub struct FreeSpace {
    obstacles: Vec<(Rect, ObstacleKind)>,
}

/// Where words would like to stand.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum LabelAnchor {
    /// They begin here.
    Start(f64),
    /// Their middle is here.
    Middle(f64),
    /// They end at the first place, or begin at the second one if there is no room before the
    /// first.
    Beside(f64, f64),
}

/// Where words can go, and how large they are.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct LabelConstraints {
    /// Where the words would like to stand.
    pub anchor: LabelAnchor,
    /// How far away from there they may stand.
    pub max_offset: f64,
    /// The column at which their room begins.
    pub min_x: f64,
    /// The column at which their room ends.
    pub max_x: f64,
    /// The middle of the letters' height.
    pub y: f64,
    /// The size of the font.
    pub font_size: i32,
    /// Whether it is bold.
    pub is_bold: bool,
    /// The room for a sign before the words.
    pub icon_width: f64,
    /// The distance from other things, to the left and to the right.
    pub margin: f64,
}

/// A place that was found.
#[derive(Clone, PartialEq, Debug)]
pub struct PlacedLabel {
    /// Where it begins.
    pub x: f64,
    /// How wide it is, with the room for the sign.
    pub width: f64,
    /// The words that have room there.
    pub text: String,
}

impl FreeSpace {
    /// Keeps words away from an area.
    pub fn reserve(&mut self, area: Rect, weight: ObstacleKind) {
        self.obstacles.push((area, weight));
    }

    /// Whether an area is free of all that matters as much as `weight`, or more.
    pub fn is_free(&self, (left, top, right, bottom): Rect, weight: ObstacleKind) -> bool {
        !self.obstacles.iter().any(|&((l, t, r, b), other)| {
            other <= weight && left < r && right > l && top < b && bottom > t
        })
    }

    /// Takes a place for the longest of several wordings that has room, as near as can be.
    pub fn place(&mut self, wordings: &[String], wish: &LabelConstraints) -> Option<PlacedLabel> {
        let half = f64::from(wish.font_size) * 0.58;
        let (top, bottom) = (wish.y - half, wish.y + half);
        for words in wordings {
            let width = wish.icon_width + text_width(words, wish.font_size, wish.is_bold);
            if width > wish.max_x - wish.min_x {
                continue;
            }
            let near = match wish.anchor {
                LabelAnchor::Start(x) => x,
                LabelAnchor::Middle(x) => x - width / 2.0,
                LabelAnchor::Beside(end, _) if end - width > wish.min_x => end - width,
                LabelAnchor::Beside(_, start) => start,
            };
            if let Some(x) = self.nearest_free_x(near, width, (top, bottom), wish) {
                self.reserve((x, top, x + width, bottom), ObstacleKind::Solid);
                return Some(PlacedLabel { x, width, text: words.clone() });
            }
        }
        None
    }

    /// The free place that is nearest to `near`: there, at one of the ends, or beside something.
    fn nearest_free_x(
        &self,
        near: f64,
        width: f64,
        (top, bottom): (f64, f64),
        wish: &LabelConstraints,
    ) -> Option<f64> {
        let margin = wish.margin;
        let beside = self.obstacles.iter().filter(|&&((_, t, _, b), _)| top < b && bottom > t);
        let beside = beside.flat_map(|&((left, _, right, _), _)| {
            [right + margin + 0.1, left - width - margin - 0.1]
        });
        let fits = |&x: &f64| {
            x >= wish.min_x - 0.01
                && x + width <= wish.max_x + 0.01
                && (x - near).abs() <= wish.max_offset
                && self.is_free((x - margin, top, x + width + margin, bottom), ObstacleKind::Line)
        };
        [near, wish.min_x, wish.max_x - width]
            .into_iter()
            .chain(beside)
            .filter(fits)
            .min_by(|one, other| (one - near).abs().total_cmp(&(other - near).abs()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CONSTRAINTS: LabelConstraints = LabelConstraints {
        anchor: LabelAnchor::Start(10.0),
        max_offset: f64::INFINITY,
        min_x: 0.0,
        max_x: 200.0,
        y: 20.0,
        font_size: 12,
        is_bold: false,
        icon_width: 0.0,
        margin: 3.0,
    };

    fn place(room: &mut FreeSpace, wordings: &[&str]) -> Option<PlacedLabel> {
        room.place(
            &wordings.iter().map(|&words| words.into()).collect::<Vec<String>>(),
            &CONSTRAINTS,
        )
    }

    #[test]
    fn words_stand_beside_what_is_there_already() {
        let mut room = FreeSpace::default();
        assert_eq!(place(&mut room, &["first"]).map(|placed| placed.x), Some(10.0));
        let second = place(&mut room, &["second"]).expect("there is room");
        assert!(second.x > 10.0 + text_width("first", 12, false));
        room.reserve((0.0, 0.0, 200.0, 40.0), ObstacleKind::Solid);
        assert_eq!(place(&mut room, &["third"]), None);
    }

    #[test]
    fn words_become_shorter_before_they_cover_anything_that_is_solid() {
        let mut room = FreeSpace::default();
        room.reserve((60.0, 0.0, 200.0, 40.0), ObstacleKind::Solid);
        let placed = place(&mut room, &["much too long to stand there", "short"]);
        assert_eq!(placed.map(|placed| placed.text), Some("short".into()));
    }

    #[test]
    fn words_stand_beside_a_line_or_nowhere() {
        let mut room = FreeSpace::default();
        room.reserve((20.0, 0.0, 22.0, 40.0), ObstacleKind::Line);
        assert!(place(&mut room, &["beside"]).expect("there is room").x > 22.0);
        for x in 0..20 {
            room.reserve(
                (f64::from(x) * 10.0, 0.0, f64::from(x) * 10.0 + 1.0, 40.0),
                ObstacleKind::Line,
            );
        }
        assert_eq!(place(&mut room, &["over"]), None);
    }
}
