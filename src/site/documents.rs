//! The generated tables and snippets in the Markdown documents.

use std::path::Path;
use std::{fs, io};

use locksim_params::ThemeChoice;
use locksim_view::course::{LessonPosition, LessonQuery, TAKEAWAYS};
use locksim_view::diagram::{Placement, Scene};
use locksim_view::embed::Host;

use super::guide::{HOST_POLICY, example_snippet};
use super::reference::{aliases_table, attributes_table, events_table, grouped_keys_markdown};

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
            let (start, end) =
                (format!("<!-- {marker} -->\n"), format!("<!-- end of {marker} -->"));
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
        fill(
            "docs/links.md",
            &[("keys", grouped_keys_markdown()), ("aliases", aliases_table().markdown())],
        )?,
    ])
}

/// Returns the lecture notes as a Markdown table with one row per lesson step.
fn lecture_notes() -> String {
    let row = |position: LessonPosition| {
        let (step, chapter) = (position.step(), position.chapter());
        let number = position.chapter_number().map(|it| format!("{it}. ")).unwrap_or_default();
        let is_first = LessonPosition::chapter_starts().any(|it| it == position);
        let title = if is_first { number + chapter.title } else { String::new() };
        let link = LessonQuery { position, theme: ThemeChoice::Auto, present: true }.print();
        let (verdict, takeaway) = match step.activity.conclusion() {
            Some(example) => (
                Scene::of(&example.query(), Placement::Lesson).verdict.title,
                example.takeaway.into(),
            ),
            None => (String::new(), TAKEAWAYS.map(|(claim, _)| claim).join(" ")),
        };
        format!("| {title} | `learn.html?{link}` | {} | {verdict} | {takeaway} |\n", step.premise)
    };
    let head =
        "| chapter | link | setup | verdict | what to say |\n| --- | --- | --- | --- | --- |\n";
    [head.into()].into_iter().chain(LessonPosition::all().map(row)).collect()
}
