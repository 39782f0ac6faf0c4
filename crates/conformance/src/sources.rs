//! The source files of the client that a case runs.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

use locksim_model::FaultKind;
use locksim_params::Keyword;
use locksim_params::library::{Language, LibraryId, select_branches};
use sha2::{Digest as _, Sha256};

use crate::clients::Case;
use crate::storage::Statements;

/// A client’s source files, ready to be built.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClientSources {
    /// The client’s language, which determines how it is built and run.
    pub language: Language,
    /// The contents of each file, keyed by file name.
    pub files: BTreeMap<String, String>,
}

impl ClientSources {
    /// Collects the source files for a run: the library’s example client with the run’s settings
    /// filled in, and the harness adapter for its language. A run without a library uses our own
    /// script for the service. With real storage, the SQL counts as a source too.
    ///
    /// # Errors
    ///
    /// Fails if a file under `root`, the project directory, cannot be read, or if the library has
    /// no example client.
    pub fn of(root: &Path, case: &Case) -> io::Result<ClientSources> {
        let run = case.resolved();
        let params = run.params();
        let clients = root.join("crates/conformance/clients");
        let (folder, language, rendered) = match params.library() {
            None => (clients.join(params.service.keyword()), Language::Python, None),
            Some(library) => {
                let client = library.example_client().ok_or(io::ErrorKind::NotFound)?;
                let rendered = (client.file.into(), library.render_example(client, params));
                (
                    root.join("crates/params/src/library").join(library.id.folder()),
                    client.language,
                    Some(rendered),
                )
            }
        };
        let adapter = match language {
            Language::Go => "harness.go",
            Language::Java => "Harness.java",
            Language::JavaScript => "harness.mjs",
            Language::Python => "harness.py",
        };

        let client_files = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
        let mut files = BTreeMap::new();
        for path in client_files.chain([io::Result::Ok(clients.join(adapter))]) {
            let path = path?;
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            if path.is_file() && !name.ends_with(".rs") && !name.starts_with('.') {
                // Git may have converted the line endings.
                files.insert(name, fs::read_to_string(path)?.replace('\r', ""));
            }
        }

        // The adapter handles SIGTERM, unless a run is to show a program that does not. client-go's
        // election takes a context for that purpose, and `ReleaseOnCancel` decides about the release.
        let has_shutdown = run.setup().faults.iter().any(|fault| fault.kind == FaultKind::Shutdown);
        let handles_signal = run.setup().releases_at_shutdown
            || params.library == Some(LibraryId::ClientGo)
            || !has_shutdown;
        files
            .entry(adapter.into())
            .and_modify(|text| *text = select_branches(text, |_| handles_signal));

        if let Some((name, text)) = rendered {
            files.insert(name, text.replace('\r', ""));
        }
        if case.has_storage
            && let Some(sql) = Statements::of(run.setup().check)
        {
            files.insert("storage.sql".into(), [sql.read, sql.write].join(";\n"));
        }
        Ok(ClientSources { language, files })
    }

    /// Returns the first 12 hex digits of a SHA-256 hash of all files.
    pub fn hash(&self) -> String {
        let mut hash = Sha256::new();
        for (name, text) in &self.files {
            hash.update([name, "\0", text, "\0"].concat());
        }
        hex::encode(&hash.finalize()[..6])
    }
}
