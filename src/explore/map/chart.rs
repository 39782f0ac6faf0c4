//! A map as a picture. Each result has its own background colour. The most important ones also have
//! a pattern, for readers who cannot tell the colours apart.

use super::Map;
use super::axes::{Axes, Range};
use super::frame::Frame;
use super::words::{title, value};
use crate::show::{Ink, Look, Pen, Point, Shape, Text};
use crate::sim::{Duration, OutcomeClass, Params};

/// The size of all words, in pixels.
const SIZE: i32 = 13;
/// How far apart the lines of patterns are, in pixels.
const STEP: f64 = 8.0;

/// How runs end along a column of pixels, from the bottom. Each result has the row where it begins,
/// and reaches up to the next one.
type Column = Vec<(f64, OutcomeClass)>;

/// The picture of a map.
#[derive(Clone, Debug)]
pub struct Chart {
    /// Its width and its height, in pixels.
    pub size: (f64, f64),
    /// What to draw, in this order; the mark of a run lies over it.
    pub shapes: Vec<Shape>,
    frame: Frame,
    /// The area between the axes: left, top, right and bottom.
    area: (f64, f64, f64, f64),
}

impl Chart {
    /// Draws as much of a map as is known, in a width in pixels.
    pub fn new(map: &Map, width: f64) -> Chart {
        let width = width.clamp(240.0, 2_000.0).floor();
        let height = (width * 0.6).clamp(250.0, 440.0).floor();
        let area = (48.0, 26.0, width - 18.0, height - 46.0);
        let mut chart =
            Chart { size: (width, height), shapes: Vec::new(), frame: map.frame(), area };
        chart.draw_grounds(map);
        chart.draw_axes();
        chart
    }

    /// The point for two values.
    fn place(&self, across: Duration, up: Duration) -> Point {
        let (left, top, right, bottom) = self.area;
        let part = |range: &Range, value: Duration| {
            let whole = range.last().saturating_sub(range.first).as_micros().max(1) as f64;
            (value.saturating_sub(range.first).as_micros() as f64 / whole).min(1.0)
        };
        let (across, up) = (part(&self.frame.across, across), part(&self.frame.up, up));
        (left + across * (right - left), bottom - up * (bottom - top))
    }

    /// The point for the values at two places.
    pub fn place_of(&self, (across, up): (usize, usize)) -> Point {
        self.place(self.frame.across.value(across), self.frame.up.value(up))
    }

    /// The places of the values that are nearest to a point; nothing, if it lies beyond the axes.
    pub fn cell_at(&self, (x, y): Point) -> Option<(usize, usize)> {
        let (left, top, right, bottom) = self.area;
        if !(left..=right).contains(&x) || !(top..=bottom).contains(&y) {
            return None;
        }
        let nearest = |range: &Range, part: f64| {
            (part * range.count.saturating_sub(1) as f64).round() as usize
        };
        let Frame { across, up, .. } = &self.frame;
        let (x, y) = ((x - left) / (right - left), (bottom - y) / (bottom - top));
        Some((nearest(across, x), nearest(up, y)))
    }

    fn draw_grounds(&mut self, map: &Map) {
        let (left, _, right, bottom) = self.area;
        let Range { first, .. } = self.frame.across;
        let whole = self.frame.across.last().saturating_sub(first).as_micros() as f64;
        let column = |x: u32| {
            let part = (f64::from(x) + 0.5) / (right - left);
            let found = map.column_at(first + Duration::from_micros((whole * part) as u64))?;
            let row = |from: Duration| self.place(Duration::ZERO, from).1.min(bottom);
            Some(found.iter().map(|boundary| (row(boundary.from), boundary.class)).collect())
        };
        let columns: Vec<Column> = (0..(right - left) as u32).map_while(column).collect();
        let fills = self.fills(&columns);
        let stripes = [(OutcomeClass::Corrupted, 1.0, 2.0), (OutcomeClass::AtRisk, -1.0, 1.0)];
        let stripes = stripes.map(|(class, slope, width)| {
            self.stripes(&columns, class, slope, Pen::new(inks(class).1, width))
        });
        let edges = self.edges(&columns);
        self.shapes.extend(fills);
        self.shapes.extend(stripes.into_iter().flatten());
        self.shapes.extend(edges);
    }

    /// The areas of all results. Neighbouring columns with the same boundaries share a rectangle.
    fn fills(&self, columns: &[Column]) -> Vec<Shape> {
        let (left, top, ..) = self.area;
        let mut shapes = Vec::new();
        let mut x = left;
        for alike in columns.chunk_by(|one, other| one == other) {
            let right = x + alike.len() as f64;
            for (place, &(bottom, class)) in alike[0].iter().enumerate() {
                let top = alike[0].get(place + 1).map_or(top, |(row, _)| *row);
                // They overlap a little, so that nothing shines through where pixels are not whole.
                let corners =
                    vec![(x, top), (right + 0.3, top), (right + 0.3, bottom), (x, bottom)];
                let look = Look::fill(inks(class).0);
                shapes.extend((top < bottom).then_some(Shape::Area { corners, look }));
            }
            x = right;
        }
        shapes
    }

    /// The pattern for all areas with the `wanted` result: lines that go up to the right with a
    /// `slope` of 1, and down with one of -1.
    fn stripes(
        &self,
        columns: &[Column],
        wanted: OutcomeClass,
        slope: f64,
        pen: Pen,
    ) -> Vec<Shape> {
        let (left, top, _, bottom) = self.area;
        let (width, height) = (columns.len() as f64, bottom - top);
        let is_in = |x: usize, y: f64| {
            let column = columns.get(x).filter(|_| (top..bottom).contains(&y));
            let zone = column.and_then(|column| column.iter().rev().find(|(row, _)| y < *row));
            zone.is_some_and(|(_, class)| *class == wanted)
        };
        let mut shapes = Vec::new();
        let mut start = -height;
        while start < width + height {
            let row = |x: f64| top + slope * (start - x);
            let mut from = None;
            for x in 0..=columns.len() {
                match (from, is_in(x, row(x as f64))) {
                    (None, true) => from = Some(x),
                    (Some(begin), false) => {
                        let ends = [begin, x].map(|x| (left + x as f64, row(x as f64)));
                        shapes.push(Shape::Line { points: ends.to_vec(), pen });
                        from = None;
                    }
                    (None, false) | (Some(_), true) => {}
                }
            }
            start += STEP;
        }
        shapes
    }

    /// The boundaries. A line goes on for as long as the columns have the same results in the same
    /// order.
    fn edges(&self, columns: &[Column]) -> Vec<Shape> {
        let order = |column: &Column| column.iter().map(|(_, ends)| *ends).collect::<Vec<_>>();
        let mut shapes = Vec::new();
        let mut x = self.area.0;
        for alike in columns.chunk_by(|one, other| order(one) == order(other)) {
            for boundary in 1..alike[0].len() {
                let mut points: Vec<Point> = Vec::new();
                for (column, rows) in alike.iter().enumerate() {
                    let at = (x + column as f64, rows[boundary].0);
                    // Of three points at the same height, the one in the middle is not needed.
                    if points.len() > 1 && points[points.len() - 2..].iter().all(|it| it.1 == at.1)
                    {
                        points.pop();
                    }
                    points.push(at);
                }
                shapes.push(Shape::Line { points, pen: Pen::new(Ink::Ink, 1.5) });
            }
            x += alike.len() as f64;
        }
        shapes
    }

    fn draw_axes(&mut self) {
        let (left, top, right, bottom) = self.area;
        let Frame { axes: Axes { across, up }, params, .. } = self.frame;
        let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
        let look = Look::default().edge(Ink::Line, 1.0);
        self.shapes.push(Shape::Area { corners, look });
        let text = |words: String, at: Point, is_centred: bool| {
            let (ink, is_bold) = (Ink::Mute, false);
            Shape::Text(Text { words, at, is_centred, size: SIZE, is_bold, ink, flies: false })
        };
        let (columns, rows) = ((right - left) / 64.0, (bottom - top) / 36.0);
        for tick in ticks(&self.frame.across, columns) {
            let (x, _) = self.place(tick, Duration::ZERO);
            self.shapes.push(text(value(across, tick), (x, bottom + 13.0), true));
        }
        for tick in ticks(&self.frame.up, rows) {
            let (_, y) = self.place(Duration::ZERO, tick);
            let words = value(up, tick);
            let width = crate::show::width(&words, SIZE, false);
            self.shapes.push(text(words, ((left - 5.0 - width).max(0.0), y), false));
        }
        let below = format!("{} →", title(across, &params));
        let width = crate::show::width(&below, SIZE, false);
        self.shapes.push(text(below, (right - width, bottom + 33.0), false));
        self.shapes.push(text(format!("↑ {}", title(up, &params)), (2.0, 10.0), false));
    }

    /// The mark of a run, if it is on the map.
    pub fn mark(&self, params: &Params) -> Vec<Shape> {
        let Some((across, up)) = self.frame.place_of(params) else {
            return Vec::new();
        };
        let at = self.place(across, up);
        let words = "this run";
        let width = crate::show::width(words, SIZE, true);
        let x = if at.0 + 20.0 + width > self.area.2 { at.0 - 16.0 - width } else { at.0 + 16.0 };
        let (left, right, top, bottom) = (x - 4.0, x + width + 4.0, at.1 - 10.0, at.1 + 10.0);
        let corners = vec![(left, top), (right, top), (right, bottom), (left, bottom)];
        let look = Look::fill(Ink::Paper);
        let text = Text {
            words: words.into(),
            at: (x, at.1),
            is_centred: false,
            size: SIZE,
            is_bold: true,
            ink: Ink::Ink,
            flies: false,
        };
        vec![
            Shape::Disc { center: at, radius: 8.0, look: look.edge(Ink::Ink, 3.0) },
            Shape::Area { corners, look },
            Shape::Text(text),
        ]
    }
}

/// The ground of a headline, and the ink of its pattern.
fn inks(class: OutcomeClass) -> (Ink, Ink) {
    match class {
        OutcomeClass::Corrupted | OutcomeClass::Duplicated => (Ink::BadSoft, Ink::Bad),
        OutcomeClass::AtRisk => (Ink::Paper, Ink::Line),
        OutcomeClass::Interrupted => (Ink::Mute, Ink::Line),
        OutcomeClass::Incomplete => (Ink::Ink, Ink::Line),
        OutcomeClass::Stuck => (Ink::Line, Ink::Line),
        OutcomeClass::Protected => (Ink::Hair, Ink::Line),
        OutcomeClass::Safe => (Ink::Soft, Ink::Line),
    }
}

/// Round values of an axis, at most so many.
fn ticks(range: &Range, most: f64) -> Vec<Duration> {
    let whole = range.last().saturating_sub(range.first).as_micros() as f64;
    let tens = (0..8).map(|power| 10_u64.pow(power));
    let mut steps = tens
        .flat_map(|ten| [ten, ten * 2, ten * 5])
        .chain([1, 2, 5, 10, 30, 60, 120, 360, 720, 1_440].map(|minutes| minutes * 60_000_000));
    let step = steps.find(|&step| whole / step as f64 <= most.max(1.0)).unwrap_or(u64::MAX);
    let first = range.first.as_micros().div_ceil(step);
    (first..)
        .map(|place| Duration::from_micros(place.saturating_mul(step)))
        .take_while(|&tick| tick <= range.last())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::map::MapBuilder;

    fn chart(width: f64) -> Chart {
        let mut mapping = MapBuilder::new(Params::default(), Axes::default());
        while mapping.advance(u64::MAX) {}
        Chart::new(mapping.map().expect("the map is known"), width)
    }

    #[test]
    fn a_place_on_the_map_leads_back_to_its_values() {
        let chart = chart(560.0);
        for cell in [(0, 0), (20, 40), (97, 3)] {
            assert_eq!(chart.cell_at(chart.place_of(cell)), Some(cell));
        }
        assert_eq!(chart.cell_at((3.0, 3.0)), None);
    }

    #[test]
    fn no_word_of_a_map_covers_another_or_is_cut_off() {
        for width in [240.0, 330.0, 560.0, 900.0] {
            let chart = chart(width);
            let texts: Vec<_> = chart
                .shapes
                .iter()
                .filter_map(|shape| if let Shape::Text(text) = shape { Some(text) } else { None })
                .map(|text| (text.bounds(), &text.words))
                .collect();
            for (place, ((left, top, right, bottom), words)) in texts.iter().enumerate() {
                let (wide, high) = chart.size;
                let is_inside = *left >= 0.0 && *top >= 0.0 && *right <= wide && *bottom <= high;
                assert!(is_inside, "{width}: {words}");
                let covers = |other: &&((f64, f64, f64, f64), &String)| {
                    let (l, t, r, b) = other.0;
                    *left < r && *right > l && *top < b && *bottom > t
                };
                let other = texts[..place].iter().find(covers);
                assert!(other.is_none(), "{width}: {words} and {other:?}");
            }
        }
    }

    #[test]
    fn ticks_are_round_and_no_more_than_there_is_room_for() {
        let seconds = |millis| Duration::from_millis(millis);
        let range = Range { first: seconds(600), step: seconds(200), count: 98 };
        let said: Vec<String> = ticks(&range, 6.0).iter().map(Duration::to_string).collect();
        assert_eq!(said, ["5", "10", "15", "20"]);
    }
}
