//! One picture with everything about a run: sentence, picture, verdict, turning points and link.

use super::ink::Ink;
use super::phrases::{seconds, sentence};
use super::picture::Picture;
use super::scene::Scene;
use super::shape::{Look, Shape, Text, width};
use super::verdict::{Verdict, verdict};
use crate::sim::Time;

/// The width of the run's picture, in pixels.
const WIDTH: f64 = 1_040.0;

/// How far everything is from the edge, in pixels.
const MARGIN: f64 = 32.0;

/// Everything that is said of a run, as one picture.
pub fn poster(scene: &Scene, link: &str) -> Picture {
    let run = scene.still(WIDTH);
    let mut words = TextColumn { y: MARGIN + 12.0, shapes: Vec::new() };
    words.write(&sentence(&scene.run), 22, true, Ink::Ink);
    let top = words.y + 4.0;
    let picture = run.shapes.iter().map(|shape| shape.moved((MARGIN, top)));
    words.shapes.extend(picture);
    words.y = top + run.height + 24.0;
    let ink = if scene.verdict.is_bad { Ink::Bad } else { Ink::Ink };
    words.write(&scene.verdict.title, 26, true, ink);
    words.write(&scene.verdict.reason, 16, false, Ink::Mute);
    if let Some(other) = &scene.other {
        words.y += 8.0;
        words.write(&format!("Below: {}", sentence(other)), 16, true, Ink::Ink);
        let Verdict { title: says, is_bad, .. } = verdict(other);
        words.write(&says, 20, true, if is_bad { Ink::Bad } else { Ink::Ink });
    }
    words.y += 8.0;
    for beat in scene.story.beats.iter().skip(1) {
        let at = seconds(beat.at.since(Time::ZERO));
        words.write(&format!("{at}: {}", beat.caption), 15, false, Ink::Ink);
    }
    words.y += 8.0;
    words.write(link, 14, false, Ink::Mute);
    let (width, height) = (WIDTH + 2.0 * MARGIN, words.y + MARGIN - 12.0);
    let corners = vec![(0.0, 0.0), (width, 0.0), (width, height), (0.0, height)];
    let ground = Shape::Area { corners, look: Look::fill(Ink::Paper) };
    Picture { width, height, shapes: [vec![ground], words.shapes].concat(), ..run }
}

/// Lines of text, one below the other.
struct TextColumn {
    /// The middle of the next line.
    y: f64,
    shapes: Vec<Shape>,
}

impl TextColumn {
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
    use super::*;
    use crate::sim::Setup;

    #[test]
    fn a_poster_is_as_large_as_what_is_on_it_however_long_the_link_is() {
        let scene = Scene::new(Setup::default(), None);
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
