//! Pictures to save: the run alone, the run with everything about it, and the frames of its story.

use locksim_analysis::explain;
use locksim_model::Time;
use locksim_params::Quiz;

use super::metrics::width;
use super::palette::Ink;
use super::scene::{Scene, Shown};
use super::shape::{Look, Shape, Text};
use super::timeline::Picture;
use crate::text::{Verdict, seconds, sentence, verdict};

/// The width of the run's picture, in pixels.
const WIDTH: f64 = 800.0;

/// How far everything is from the edge, in pixels.
const MARGIN: f64 = 20.0;

/// How long a frame of the story is shown, in milliseconds.
const FRAME: u16 = 80;

/// How long the verdict is shown, in milliseconds.
const VERDICT: u16 = 3_000;

/// The picture of a run, below the sentence that says what it is. With a quiz, it stops at the question.
pub fn plain(scene: &Scene, quiz: Option<Quiz>) -> Picture {
    let run = scene.still_or_asked(quiz, WIDTH);
    let column = TextColumn::below(scene, &run);
    on_paper(column.shapes, column.y, run)
}

/// The story as pictures of one size, each with its time in milliseconds. The verdict comes first,
/// because previews show only the first frame.
pub fn frames(scene: &Scene) -> Vec<(Picture, u16)> {
    let (axis, end) = (scene.axis(WIDTH), scene.still(WIDTH));
    let captioned = |run: &Picture, caption: &str, ink| {
        let mut column = TextColumn::below(scene, run);
        column.write(caption, 22, true, ink);
        column
    };
    let ink = if scene.verdict.is_bad { Ink::Bad } else { Ink::Ink };
    let mut frames = vec![(captioned(&end, &scene.verdict.title, ink), VERDICT)];
    for after in (0..scene.story().length as u32).step_by(FRAME.into()) {
        let moment = scene.story().moment(after.into(), &axis);
        let run = scene.picture(Shown { moment: Some(&moment), ..Shown::at_rest(WIDTH, &axis) });
        let column = captioned(&run, &moment.caption, Ink::Ink);
        match frames.last_mut() {
            Some((last, time)) if last.shapes == column.shapes => *time += FRAME,
            Some(_) | None => frames.push((column, FRAME)),
        }
    }
    let height = frames.iter().map(|(column, _)| column.y).fold(0.0, f64::max);
    frames.into_iter().map(|(it, time)| (on_paper(it.shapes, height, end.clone()), time)).collect()
}

/// Everything that is said of a run, as one picture.
pub fn poster(scene: &Scene, link: &str) -> Picture {
    let run = scene.still(WIDTH);
    let mut words = TextColumn::below(scene, &run);
    let ink = if scene.verdict.is_bad { Ink::Bad } else { Ink::Ink };
    words.write(&scene.verdict.title, 26, true, ink);
    words.write(&scene.verdict.reason, 16, false, Ink::Mute);
    if let Some(other) = &scene.other {
        words.y += 8.0;
        words.write(&format!("Below: {}", sentence(other)), 16, true, Ink::Ink);
        let Verdict { title: says, is_bad, .. } = verdict(other, &explain(other));
        words.write(&says, 20, true, if is_bad { Ink::Bad } else { Ink::Ink });
    }
    words.y += 8.0;
    for beat in scene.story().beats.iter().skip(1) {
        let at = seconds(beat.at.since(Time::ZERO));
        words.write(&format!("{at}: {}", beat.caption), 15, false, Ink::Ink);
    }
    words.y += 8.0;
    words.write(link, 14, false, Ink::Mute);
    on_paper(words.shapes, words.y + MARGIN - 12.0, run)
}

/// Shapes on an opaque ground, so that they can be read on any page.
fn on_paper(shapes: Vec<Shape>, height: f64, run: Picture) -> Picture {
    let (width, height) = (WIDTH + 2.0 * MARGIN, height.ceil());
    let corners = vec![(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)];
    let ground = Shape::Area { corners, look: Look::fill(Ink::Paper) };
    Picture { width, height, shapes: [vec![ground], shapes].concat(), ..run }
}

/// Lines of text, one below the other.
struct TextColumn {
    /// The middle of the next line.
    y: f64,
    shapes: Vec<Shape>,
}

impl TextColumn {
    /// A column that begins with the sentence and the picture of a run.
    fn below(scene: &Scene, run: &Picture) -> TextColumn {
        let mut column = TextColumn { y: MARGIN + 12.0, shapes: Vec::new() };
        column.write(&sentence(&scene.run), 17, true, Ink::Ink);
        let top = column.y + 4.0;
        column.shapes.extend(run.shapes.iter().map(|shape| shape.moved((MARGIN, top))));
        column.y = top + run.height + 24.0;
        column
    }

    /// Writes as many lines as the words need. A word that is too long for a line is cut in two.
    fn write(&mut self, words: &str, size: i32, is_bold: bool, ink: Ink) {
        let fits = |line: &str| width(line, size, is_bold) <= WIDTH;
        let mut line = String::new();
        for word in words.split_inclusive(' ') {
            if !fits(&[&line, word.trim_end()].concat()) && !line.is_empty() {
                self.line(std::mem::take(&mut line), size, is_bold, ink);
            }
            for letter in word.chars() {
                if !fits(&line) {
                    self.line(std::mem::take(&mut line), size, is_bold, ink);
                }
                line.push(letter);
            }
        }
        self.line(line, size, is_bold, ink);
    }

    fn line(&mut self, words: String, size: i32, is_bold: bool, ink: Ink) {
        let at = (MARGIN, self.y);
        let text = Text { words, at, is_centred: false, size, is_bold, ink, flies: false };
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
            assert!(left >= 0.0 && top >= 0.0, "{}", text.words);
            assert!(right <= poster.width && bottom <= poster.height, "{}", text.words);
        }
        let says =
            |words: &str| texts.iter().any(|text| text.words.replace('\u{a0}', " ") == words);
        assert!(says(
            "With etcd, A freezes for 8 s on a lease of 5 s. The storage checks nothing."
        ));
        assert!(says("B’s data is lost."));
    }
}
