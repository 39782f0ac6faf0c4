//! Exportable images: a titled diagram, an annotated poster and animation frames.

use locksim_analysis::explain;
use locksim_analysis::failure_map::FailureMap;
use locksim_model::Time;
use locksim_params::ResolvedQuery;

use super::map::{MapImage, Selection};
use super::metrics::text_width;
use super::palette::ColorRole;
use super::scene::{Scene, SceneOptions};
use super::shape::{Shape, Style, Text};
use super::timeline::Diagram;
use crate::text::map::headline;
use crate::text::{Verdict, format_duration, run_summary, verdict};

/// The diagram width, in pixels.
const WIDTH: f64 = 800.0;

/// The margin around the content, in pixels.
const MARGIN: f64 = 20.0;

/// The duration of an animation frame, in milliseconds.
const FRAME_MS: u16 = 80;

/// How long the animation shows the verdict, in milliseconds.
const VERDICT_FRAME_MS: u16 = 3_000;

/// Returns the image of a query: the run's summary, its failure map if that is shown, and its
/// diagram. If there is a quiz, the image shows the run only up to the time of the question.
///
/// `scene` must be the scene of `query`. Computing the map can take seconds if the run is long.
pub fn titled_diagram(scene: &Scene, query: &ResolvedQuery) -> Diagram {
    let diagram = scene.static_or_quiz_diagram(query.view.quiz, WIDTH);
    let mut column = TextColumn::with_summary(scene);
    if query.shows_map() && query.view.quiz.is_none() {
        let map = FailureMap::of(scene.run.setup());
        let image = MapImage::new(&map, &scene.run);
        column.append(&image.shapes, image.height - 6.0);
        column.write_wrapped(&headline(&map), 15, true, ColorRole::Foreground);
        if let Some(note) = Selection::of(&scene.run.trace, &map).note() {
            column.write_wrapped(note, 13, false, ColorRole::Muted);
        }
    }
    column.append(&diagram.shapes, diagram.height);
    with_background(column.shapes, column.y, diagram)
}

/// Returns the frames of the run's animation, each with its duration in milliseconds.
///
/// All frames have the same size. The first frame shows the verdict, because previews display only
/// that frame.
pub fn animation_frames(scene: &Scene) -> Vec<(Diagram, u16)> {
    let (axis, end) = (scene.axis(WIDTH), scene.static_diagram(WIDTH));
    let captioned = |diagram: &Diagram, caption: &str, color| {
        let mut column = TextColumn::with_summary_and_diagram(scene, diagram);
        column.write_wrapped(caption, 22, true, color);
        column
    };
    let color = if scene.verdict.is_failure { ColorRole::Danger } else { ColorRole::Foreground };
    let mut frames = vec![(captioned(&end, &scene.verdict.title, color), VERDICT_FRAME_MS)];
    for elapsed_ms in (0..scene.story().duration_ms as u32).step_by(FRAME_MS.into()) {
        let playhead = scene.story().playhead_at(elapsed_ms.into(), &axis);
        let diagram = scene
            .diagram(SceneOptions { playhead: Some(&playhead), ..SceneOptions::new(WIDTH, &axis) });
        let column = captioned(&diagram, &playhead.caption, ColorRole::Foreground);
        match frames.last_mut() {
            Some((last, duration_ms)) if last.shapes == column.shapes => *duration_ms += FRAME_MS,
            Some(_) | None => frames.push((column, FRAME_MS)),
        }
    }
    let height = frames.iter().map(|(column, _)| column.y).fold(0.0, f64::max);
    frames
        .into_iter()
        .map(|(column, duration_ms)| {
            (with_background(column.shapes, height, end.clone()), duration_ms)
        })
        .collect()
}

/// Returns a single image with the summary, diagram, verdict, captions and URL of a run.
pub fn poster(scene: &Scene, url: &str) -> Diagram {
    let diagram = scene.static_diagram(WIDTH);
    let mut column = TextColumn::with_summary_and_diagram(scene, &diagram);
    let color = if scene.verdict.is_failure { ColorRole::Danger } else { ColorRole::Foreground };
    column.write_wrapped(&scene.verdict.title, 26, true, color);
    for line in scene.verdict.lines() {
        column.write_wrapped(&line, 16, false, ColorRole::Muted);
    }
    if let Some(other) = &scene.compared {
        column.y += 8.0;
        column.write_wrapped(
            &format!("Below: {}", run_summary(other)),
            16,
            true,
            ColorRole::Foreground,
        );
        let Verdict { title, is_failure, .. } = verdict(other, &explain(other));
        column.write_wrapped(
            &title,
            20,
            true,
            if is_failure { ColorRole::Danger } else { ColorRole::Foreground },
        );
    }
    column.y += 8.0;
    for keyframe in scene.story().keyframes.iter().skip(1) {
        let at = format_duration(keyframe.at.since(Time::ZERO));
        column.write_wrapped(
            &format!("{at}: {}", keyframe.caption),
            15,
            false,
            ColorRole::Foreground,
        );
    }
    column.y += 8.0;
    column.write_wrapped(url, 14, false, ColorRole::Muted);
    with_background(column.shapes, column.y + MARGIN - 12.0, diagram)
}

/// Puts shapes on an opaque background, so that they are legible on any page.
fn with_background(shapes: Vec<Shape>, height: f64, diagram: Diagram) -> Diagram {
    let (width, height) = (WIDTH + 2.0 * MARGIN, height.ceil());
    let corners = vec![(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)];
    let background = Shape::Polygon { corners, style: Style::fill(ColorRole::Background) };
    Diagram { width, height, shapes: [vec![background], shapes].concat(), ..diagram }
}

/// A vertical stack of text lines.
struct TextColumn {
    /// The vertical center of the next line.
    y: f64,
    shapes: Vec<Shape>,
}

impl TextColumn {
    /// Creates a column that starts with the run's summary.
    fn with_summary(scene: &Scene) -> TextColumn {
        let mut column = TextColumn { y: MARGIN + 12.0, shapes: Vec::new() };
        column.write_wrapped(&run_summary(&scene.run), 17, true, ColorRole::Foreground);
        column
    }

    /// Creates a column that starts with the run's summary and diagram.
    fn with_summary_and_diagram(scene: &Scene, diagram: &Diagram) -> TextColumn {
        let mut column = TextColumn::with_summary(scene);
        column.append(&diagram.shapes, diagram.height);
        column
    }

    /// Appends a drawing of the given height.
    fn append(&mut self, shapes: &[Shape], height: f64) {
        let top = self.y + 4.0;
        self.shapes.extend(shapes.iter().map(|shape| shape.translated((MARGIN, top))));
        self.y = top + height + 24.0;
    }

    /// Appends word-wrapped text. A word that is wider than a line is split.
    fn write_wrapped(&mut self, text: &str, size: i32, is_bold: bool, color: ColorRole) {
        let fits = |line: &str| text_width(line, size, is_bold) <= WIDTH;
        let mut line = String::new();
        for word in text.split_inclusive(' ') {
            if !fits(&[&line, word.trim_end()].concat()) && !line.is_empty() {
                self.push_line(std::mem::take(&mut line), size, is_bold, color);
            }
            for character in word.chars() {
                if !fits(&line) {
                    self.push_line(std::mem::take(&mut line), size, is_bold, color);
                }
                line.push(character);
            }
        }
        self.push_line(line, size, is_bold, color);
    }

    fn push_line(&mut self, content: String, size: i32, is_bold: bool, color: ColorRole) {
        let at = (MARGIN, self.y);
        let text = Text { is_bold, ..Text::new(content, at, size, color) };
        self.shapes.push(Shape::Text(text));
        self.y += f64::from(size) * 1.5;
    }
}

#[cfg(test)]
mod tests {
    use locksim_params::Resolved;

    use super::*;

    #[test]
    fn text_stays_within_poster_even_with_long_url() {
        let scene = Scene::new(Resolved::default());
        let poster = poster(&scene, &"https://your.host/locks/?faults=".repeat(20));
        let texts: Vec<&Text> = poster
            .shapes
            .iter()
            .filter_map(|shape| if let Shape::Text(text) = shape { Some(text) } else { None })
            .collect();
        for text in &texts {
            let (left, top, right, bottom) = text.bounds();
            assert!(left >= 0.0 && top >= 0.0, "{}", text.content);
            assert!(right <= poster.width && bottom <= poster.height, "{}", text.content);
        }
        let has_line =
            |line: &str| texts.iter().any(|text| text.content.replace('\u{a0}', " ") == line);
        assert!(has_line(
            "With etcd, A pauses for 8 s. The lease is 5 s. The storage checks nothing."
        ));
        assert!(has_line("B’s write is lost."));
    }
}
