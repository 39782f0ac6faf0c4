//! The files of the program that a case runs.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use locksim_params::library::Language;
use locksim_params::{Keyword, Resolved};
use sha2::{Digest as _, Sha256};

/// A program that is ready to be built.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientSources {
    /// How it is built and run.
    pub language: Language,
    /// The text of each file, by its name.
    pub files: BTreeMap<String, String>,
}

impl ClientSources {
    /// The folder of the run's library with the values of the run, and the file by which its language
    /// talks to the harness. Without a library, it is our own script for the service.
    ///
    /// # Errors
    ///
    /// If a file below `root`, the project's folder, cannot be read, or the library has no program.
    pub fn of(root: &Path, run: &Resolved) -> io::Result<ClientSources> {
        let params = run.params();
        let clients = root.join("crates/conformance/clients");
        let (folder, language, filled) = match params.library() {
            None => (clients.join(params.service.keyword()), Language::Python, None),
            Some(library) => {
                let program = library.example_client().ok_or(io::ErrorKind::NotFound)?;
                let filled = (program.file.into(), library.render_example(program, params));
                (
                    root.join("crates/params/src/library").join(library.id.folder()),
                    program.language,
                    Some(filled),
                )
            }
        };
        let shared = match language {
            Language::Go => "harness.go",
            Language::Java => "Harness.java",
            Language::JavaScript => "harness.mjs",
            Language::Python => "harness.py",
        };
        let own = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let mut files = BTreeMap::new();
        for path in own.chain([io::Result::Ok(clients.join(shared))]) {
            let path = path?;
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if path.is_file() && !name.ends_with(".rs") && !name.starts_with('.') {
                // Git may have changed the ends of lines.
                files.insert(name, fs::read_to_string(path)?.replace('\r', ""));
            }
        }
        files.extend(filled.map(|(name, text): (String, String)| (name, text.replace('\r', ""))));
        Ok(ClientSources { language, files })
    }

    /// The first 12 digits of a SHA-256 of all files.
    pub fn hash(&self) -> String {
        let mut hash = Sha256::new();
        for (name, text) in &self.files {
            hash.update([name, "\0", text, "\0"].concat());
        }
        hash.finalize().iter().take(6).map(|byte| format!("{byte:02x}")).collect()
    }
}
