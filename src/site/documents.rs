//! The generated tables and snippets in the Markdown documents.

use std::path::Path;
use std::{fs, io};

use locksim_params::ThemeChoice;
use locksim_view::course::{LessonPosition, LessonQuery, TAKEAWAYS};
use locksim_view::diagram::{Placement, Scene};
use locksim_view::embed::Host;

use super::guide::{HOST_POLICY, example_snippet};
use super::reference::{attributes_table, events_table, grouped_keys_markdown};

/// Returns the path and updated content of each Markdown document that has generated sections. Such
/// a section lies between `<!-- name -->` and `<!-- end of name -->` markers. `root` is the
/// repository root.
///
/// # Errors
///
/// Returns an error if a document cannot be read or is missing a marker.
pub fn updated_documents(root: &Path) -> io::Result<Vec<(String, String)>> {
    let snippet = |host| format!("```html\n{}```\n", example_snippet(host));
    let fill = |name: &str, sections: &[(&str, String)]| {
        let mut text = fs::read_to_string(root.join(name))?;
        for (marker, section) in sections {
            let start = format!("<!-- {marker} -->\n");
            let end = format!("<!-- end of {marker} -->");
            let found = text.find(&start).zip(text.find(&end)).filter(|(from, to)| from < to);
            let (from, to) = found.ok_or_else(|| {
                io::Error::other(format!("{name} is missing the {marker} markers"))
            })?;
            text.replace_range(from + start.len()..to, section);
        }
        io::Result::Ok((name.to_string(), text))
    };

    let embedding = [
        ("element", snippet(Host::Html)),
        ("iframe", snippet(Host::Iframe)),
        ("policy", format!("```text\n{HOST_POLICY}\n```\n")),
        ("attributes", attributes_table().markdown()),
        ("events", events_table().markdown()),
    ];
    Ok(vec![
        fill("README.md", &[("element", snippet(Host::Html))])?,
        fill("docs/embedding.md", &embedding)?,
        fill("docs/teaching.md", &[("chapters", lecture_notes())])?,
        fill("docs/links.md", &[("keys", grouped_keys_markdown())])?,
    ])
}

/// Returns the lecture notes as a Markdown table with one row per lesson step.
fn lecture_notes() -> String {
    let head =
        "| chapter | link | setup | verdict | what to say |\n| --- | --- | --- | --- | --- |\n";
    let mut table = head.to_string();
    for position in LessonPosition::all() {
        table.push_str(&lecture_row(position));
    }
    table
}

/// Returns the row of the lecture notes for the step at `position`.
fn lecture_row(position: LessonPosition) -> String {
    let number = position.chapter_number().map(|number| format!("{number}. ")).unwrap_or_default();
    let is_first = LessonPosition::chapter_starts().any(|start| start == position);
    let title = if is_first { number + position.chapter().title } else { String::new() };
    let link = LessonQuery { position, theme: ThemeChoice::Auto, present: true }.print();

    let step = position.step();
    let (verdict, takeaway) = match step.activity.conclusion() {
        Some(example) => {
            (Scene::of(&example.query(), Placement::Lesson).verdict.title, example.takeaway.into())
        }
        None => (String::new(), TAKEAWAYS.map(|(claim, _)| claim).join(" ")),
    };
    format!("| {title} | `learn.html?{link}` | {} | {verdict} | {takeaway} |\n", step.premise)
}
