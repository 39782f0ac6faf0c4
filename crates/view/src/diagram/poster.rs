//! Exportable images: a titled diagram, an annotated poster and animation frames.

use super::geometry::{Point, Rect};

use locksim_analysis::failure_map::FailureMap;
use locksim_model::{Setup, Time};
use locksim_params::ResolvedQuery;

use super::clock::reading_ms;
use super::map::{MapImage, Selection};
use super::metrics::wrap;
use super::palette::ColorRole;
use super::scene::{Markers, Scene, SceneOptions};
use super::shape::{Shape, Style, Text};
use super::timeline::{Diagram, StepMarker};
use crate::text::map::headline;
use crate::text::{describe_names, format_duration, run_summary};

/// The diagram width, in pixels.
const WIDTH: f64 = 800.0;

/// The margin around the content, in pixels.
const MARGIN: f64 = 20.0;

/// The duration of an animation frame, in milliseconds.
const FRAME_MS: u16 = 80;

/// Returns the image of a query: the run's summary, its failure map if that is shown, its
/// diagram and its verdict. If there is a quiz, the image shows the run only up to the question.
///
/// `scene` must be the scene of `query`. Computing the map can take seconds if the run is long.
pub fn titled_diagram(scene: &Scene, query: &ResolvedQuery) -> Diagram {
    titled_diagram_with(scene, query, FailureMap::of)
}

/// Returns the [`titled_diagram`], and lets `compute_map` compute the failure map if one is shown.
pub fn titled_diagram_with(
    scene: &Scene,
    query: &ResolvedQuery,
    compute_map: impl FnOnce(&Setup) -> FailureMap,
) -> Diagram {
    let diagram = scene.marked_or_quiz_diagram(query.view.quiz, WIDTH);
    let mut column = TextColumn::with_summary(scene);
    if query.shows_map() && query.view.quiz.is_none() {
        let map = compute_map(scene.run.setup());
        let image = MapImage::new(&map, &scene.run);
        column.append(&image.shapes, image.height - 6.0);
        column.write_wrapped(&headline(&map), 15, true, ColorRole::Foreground);
        if let Some(note) = Selection::of(&scene.run.trace, &map).note() {
            column.write_wrapped(note, 13, false, ColorRole::Muted);
        }
    }
    column.append(&diagram.shapes, diagram.height);
    if query.view.quiz.is_none() {
        column.write_verdict(scene);
    }
    with_background(column.shapes, column.y, diagram)
}

/// Returns the frames of the run's animation, each with its duration in milliseconds.
///
/// All frames have the same size. The first frame shows the verdict, because previews display only
/// that frame. Each step appears together with its marker.
pub fn animation_frames(scene: &Scene) -> Vec<(Diagram, u16)> {
    let axis = scene.axis(WIDTH);
    let end = scene.marked_diagram(&[], WIDTH);
    let captioned = |diagram: &Diagram, caption: &str, color| {
        let mut column = TextColumn::with_summary_and_diagram(scene, diagram);
        column.write_wrapped(caption, 22, true, color);
        column.write_steps(scene, diagram.markers.len());
        column
    };

    let title = scene.title();
    let verdict = captioned(&end, &title, ColorRole::for_tone(scene.tone()));
    let mut frames = vec![(verdict, reading_ms(&title) as u16)];

    let story = scene.story();
    let mut clock = story.clock(0.0, 0.0, story.duration_ms);
    while !clock.has_ended() {
        let playhead = story.playhead_at(clock.position_ms(false), &axis);
        clock.tick(FRAME_MS.into());
        let options = SceneOptions { markers: Markers::Shown, ..SceneOptions::new(WIDTH, &axis) };
        let diagram = scene.diagram(SceneOptions { playhead: Some(&playhead), ..options });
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
    let diagram = scene.marked_diagram(&[], WIDTH);
    let mut column = TextColumn::with_summary_and_diagram(scene, &diagram);
    column.write_verdict(scene);
    if let Some(other) = &scene.compared {
        column.y += 8.0;
        let summary = format!("Below: {}", run_summary(&other.run));
        column.write_wrapped(&summary, 16, true, ColorRole::Foreground);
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
    let width = WIDTH + 2.0 * MARGIN;
    let height = height.ceil();
    let background =
        Shape::rect(Rect::new(0.0, 0.0, width, height), Style::fill(ColorRole::Background));
    Diagram { width, height, shapes: [vec![background], shapes].concat(), ..diagram }
}

/// A vertical stack of text lines.
struct TextColumn {
    /// The vertical center of the next line.
    y: f64,
    shapes: Vec<Shape>,
}

impl TextColumn {
    /// Creates a column that starts with the run's heading, summary and names.
    fn with_summary(scene: &Scene) -> TextColumn {
        let mut column = TextColumn { y: MARGIN + 12.0, shapes: Vec::new() };
        let heading = scene.heading.get();
        if let Some(heading) = heading {
            column.write_wrapped(heading, 22, true, ColorRole::Foreground);
        }
        column.write_wrapped(
            &run_summary(&scene.run),
            17,
            heading.is_none(),
            ColorRole::Foreground,
        );
        // A lane may have room for only a part of its name.
        let names = describe_names(&scene.names, scene.run.setup());
        if !names.is_empty() {
            column.write_wrapped(names.trim_end(), 14, false, ColorRole::Muted);
        }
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
        self.shapes.extend(shapes.iter().map(|shape| shape.translated(MARGIN, top)));
        self.y = top + height + 24.0;
    }

    /// Appends the title, the steps and the notes of the verdict.
    fn write_verdict(&mut self, scene: &Scene) {
        self.write_wrapped(&scene.title(), 22, true, ColorRole::for_tone(scene.tone()));
        self.write_steps(scene, scene.verdict.steps.len());
        for note in &scene.verdict.notes {
            self.write_wrapped(note, 14, false, ColorRole::Muted);
        }
    }

    /// Appends the first `count` steps, each after a copy of its marker.
    fn write_steps(&mut self, scene: &Scene, count: usize) {
        const INDENT: f64 = 24.0;
        for (number, step) in (1..).zip(&scene.verdict.steps).take(count) {
            let area = Rect::around(Point::new(MARGIN + 8.0, self.y), 8.0, 8.0);
            self.shapes.extend(StepMarker { number, area }.shapes(false));
            self.write_lines(&step.text, INDENT, 15, false, ColorRole::Foreground);
        }
    }

    /// Appends word-wrapped text.
    fn write_wrapped(&mut self, text: &str, size: i32, is_bold: bool, color: ColorRole) {
        self.write_lines(text, 0.0, size, is_bold, color);
    }

    fn write_lines(&mut self, text: &str, indent: f64, size: i32, is_bold: bool, color: ColorRole) {
        for line in wrap(text, size, is_bold, WIDTH - indent) {
            let at = Point::new(MARGIN + indent, self.y);
            self.shapes.push(Shape::Text(Text { is_bold, ..Text::new(line, at, size, color) }));
            self.y += f64::from(size) * 1.5;
        }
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
            let Rect { left, top, right, bottom } = text.bounds();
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
