//! The generated tables and snippets in the Markdown documents.

use std::path::Path;
use std::{fs, io};

use locksim_params::{Query, View};
use locksim_view::course::Position;
use locksim_view::diagram::embed::Host;
use locksim_view::diagram::{Place, Scene};

use super::guide::example;
use super::reference::{attributes, events, keys};

/// The documents below `root` with fresh text between their marks, as paths and contents.
///
/// # Errors
///
/// If a document cannot be read, or lacks a mark.
pub fn documents(root: &Path) -> io::Result<Vec<(String, String)>> {
    let snippet = |host| format!("```html\n{}```\n", example(host));
    let fill = |name: &str, sections: &[(&str, String)]| {
        let mut text = fs::read_to_string(root.join(name))?;
        for (mark, section) in sections {
            let (start, end) = (format!("<!-- {mark} -->\n"), format!("<!-- end of {mark} -->"));
            let found = text.find(&start).zip(text.find(&end)).filter(|(from, to)| from < to);
            let (from, to) = found
                .ok_or_else(|| io::Error::other(format!("{name} lacks the marks of {mark}")))?;
            text.replace_range(from + start.len()..to, section);
        }
        io::Result::Ok((name.to_string(), text))
    };
    let embedding = [
        ("element", snippet(Host::Html)),
        ("iframe", snippet(Host::Iframe)),
        ("attributes", attributes().markdown()),
        ("events", events().markdown()),
    ];
    Ok(vec![
        fill("README.md", &[("element", snippet(Host::Html))])?,
        fill("docs/embedding.md", &embedding)?,
        fill("docs/teaching.md", &[("chapters", lecture())])?,
        fill("docs/links.md", &[("keys", keys().markdown())])?,
    ])
}

/// The notes for a lecture: a row for each stop of the lesson.
fn lecture() -> String {
    let row = |position: Position| {
        let (stop, chapter) = (position.stop(), position.chapter());
        let number = position.number().map(|it| format!("{it}. ")).unwrap_or_default();
        let is_first = Position::beginnings().any(|it| it == position);
        let title = if is_first { number + chapter.title } else { String::new() };
        let query = stop.query();
        let slide = Query { view: View { present: true, ..query.view }, ..*query }.resolve();
        let end = Scene::of(&slide, Place::Page).verdict.title.replace('\u{a0}', " ");
        format!("| {title} | `?{}` | {} | {end} |\n", slide.print(), stop.point)
    };
    let head = "| chapter | link | what to say | it ends with |\n| --- | --- | --- | --- |\n";
    [head.into()].into_iter().chain(Position::all().map(row)).collect()
}
