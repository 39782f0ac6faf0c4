//! Pictures to save: the run alone, the run with everything about it, and the frames of its story.

use locksim_analysis::explain;
use locksim_model::Time;
use locksim_params::Quiz;

use super::metrics::text_width;
use super::palette::ColorRole;
use super::scene::{Scene, SceneOptions};
use super::shape::{Shape, Style, Text};
use super::timeline::Diagram;
use crate::text::{Verdict, format_duration, run_summary, verdict};

/// The width of the run's picture, in pixels.
const WIDTH: f64 = 800.0;

/// How far everything is from the edge, in pixels.
const MARGIN: f64 = 20.0;

/// How long a frame of the story is shown, in milliseconds.
const FRAME_MS: u16 = 80;

/// How long the verdict is shown, in milliseconds.
const VERDICT_FRAME_MS: u16 = 3_000;

/// The picture of a run, below the sentence that says what it is. With a quiz, it stops at the question.
pub fn titled_diagram(scene: &Scene, quiz: Option<Quiz>) -> Diagram {
    let run = scene.static_or_quiz_diagram(quiz, WIDTH);
    let column = TextColumn::below_diagram(scene, &run);
    with_background(column.shapes, column.y, run)
}

/// The story as pictures of one size, each with its time in milliseconds. The verdict comes first,
/// because previews show only the first frame.
pub fn animation_frames(scene: &Scene) -> Vec<(Diagram, u16)> {
    let (axis, end) = (scene.axis(WIDTH), scene.static_diagram(WIDTH));
    let captioned = |run: &Diagram, caption: &str, ink| {
        let mut column = TextColumn::below_diagram(scene, run);
        column.write_wrapped(caption, 22, true, ink);
        column
    };
    let ink = if scene.verdict.is_failure { ColorRole::Danger } else { ColorRole::Foreground };
    let mut frames = vec![(captioned(&end, &scene.verdict.title, ink), VERDICT_FRAME_MS)];
    for after in (0..scene.story().duration_ms as u32).step_by(FRAME_MS.into()) {
        let moment = scene.story().playhead_at(after.into(), &axis);
        let run = scene
            .diagram(SceneOptions { playhead: Some(&moment), ..SceneOptions::new(WIDTH, &axis) });
        let column = captioned(&run, &moment.caption, ColorRole::Foreground);
        match frames.last_mut() {
            Some((last, time)) if last.shapes == column.shapes => *time += FRAME_MS,
            Some(_) | None => frames.push((column, FRAME_MS)),
        }
    }
    let height = frames.iter().map(|(column, _)| column.y).fold(0.0, f64::max);
    frames
        .into_iter()
        .map(|(it, time)| (with_background(it.shapes, height, end.clone()), time))
        .collect()
}

/// Everything that is said of a run, as one picture.
pub fn poster(scene: &Scene, link: &str) -> Diagram {
    let run = scene.static_diagram(WIDTH);
    let mut words = TextColumn::below_diagram(scene, &run);
    let ink = if scene.verdict.is_failure { ColorRole::Danger } else { ColorRole::Foreground };
    words.write_wrapped(&scene.verdict.title, 26, true, ink);
    words.write_wrapped(&scene.verdict.reason, 16, false, ColorRole::Muted);
    if let Some(other) = &scene.compared {
        words.y += 8.0;
        words.write_wrapped(
            &format!("Below: {}", run_summary(other)),
            16,
            true,
            ColorRole::Foreground,
        );
        let Verdict { title: says, is_failure, .. } = verdict(other, &explain(other));
        words.write_wrapped(
            &says,
            20,
            true,
            if is_failure { ColorRole::Danger } else { ColorRole::Foreground },
        );
    }
    words.y += 8.0;
    for beat in scene.story().keyframes.iter().skip(1) {
        let at = format_duration(beat.at.since(Time::ZERO));
        words.write_wrapped(&format!("{at}: {}", beat.caption), 15, false, ColorRole::Foreground);
    }
    words.y += 8.0;
    words.write_wrapped(link, 14, false, ColorRole::Muted);
    with_background(words.shapes, words.y + MARGIN - 12.0, run)
}

/// Shapes on an opaque ground, so that they can be read on any page.
fn with_background(shapes: Vec<Shape>, height: f64, run: Diagram) -> Diagram {
    let (width, height) = (WIDTH + 2.0 * MARGIN, height.ceil());
    let corners = vec![(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)];
    let ground = Shape::Polygon { corners, style: Style::fill(ColorRole::Background) };
    Diagram { width, height, shapes: [vec![ground], shapes].concat(), ..run }
}

/// Lines of text, one below the other.
struct TextColumn {
    /// The middle of the next line.
    y: f64,
    shapes: Vec<Shape>,
}

impl TextColumn {
    /// A column that begins with the sentence and the picture of a run.
    fn below_diagram(scene: &Scene, run: &Diagram) -> TextColumn {
        let mut column = TextColumn { y: MARGIN + 12.0, shapes: Vec::new() };
        column.write_wrapped(&run_summary(&scene.run), 17, true, ColorRole::Foreground);
        let top = column.y + 4.0;
        column.shapes.extend(run.shapes.iter().map(|shape| shape.translated((MARGIN, top))));
        column.y = top + run.height + 24.0;
        column
    }

    /// Writes as many lines as the words need. A word that is too long for a line is cut in two.
    fn write_wrapped(&mut self, words: &str, size: i32, is_bold: bool, ink: ColorRole) {
        let fits = |line: &str| text_width(line, size, is_bold) <= WIDTH;
        let mut line = String::new();
        for word in words.split_inclusive(' ') {
            if !fits(&[&line, word.trim_end()].concat()) && !line.is_empty() {
                self.push_line(std::mem::take(&mut line), size, is_bold, ink);
            }
            for letter in word.chars() {
                if !fits(&line) {
                    self.push_line(std::mem::take(&mut line), size, is_bold, ink);
                }
                line.push(letter);
            }
        }
        self.push_line(line, size, is_bold, ink);
    }

    fn push_line(&mut self, content: String, size: i32, is_bold: bool, color: ColorRole) {
        let at = (MARGIN, self.y);
        let text = Text { content, at, is_centered: false, size, is_bold, color, is_moving: false };
        self.shapes.push(Shape::Text(text));
        self.y += f64::from(size) * 1.5;
    }
}

#[cfg(test)]
mod tests {
    use locksim_params::Resolved;

    use super::*;

    #[test]
    fn a_poster_is_as_large_as_what_is_on_it_however_long_the_link_is() {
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
        let says =
            |words: &str| texts.iter().any(|text| text.content.replace('\u{a0}', " ") == words);
        assert!(says(
            "With etcd, A freezes for 8 s on a lease of 5 s. The storage checks nothing."
        ));
        assert!(says("B’s data is lost."));
    }
}
