//! The generated tables and snippets in the Markdown documents.

use std::path::Path;
use std::{fs, io};

use super::guide::example;
use super::reference::{attributes, events, keys};
use crate::picture::embed::Host;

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
        fill("docs/links.md", &[("keys", keys().markdown())])?,
    ])
}
