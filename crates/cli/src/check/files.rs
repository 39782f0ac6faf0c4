//! Reads the files and directories that `locksim check` is given.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use ignore::WalkBuilder;
use locksim_check::reader::{COMMENT_MARKER, Document, MAX_TEXT_LEN, read};

/// The extensions of the files that are read in a directory. A file that is named is always read.
const EXTENSIONS: &[&str] = &[
    "cjs", "go", "groovy", "j2", "java", "js", "json", "jsx", "kt", "mjs", "mts", "php", "py",
    "scala", "service", "sh", "tmpl", "tpl", "ts", "tsx", "yaml", "yml",
];

/// The directories that hold other people's code.
const DEPENDENCIES: &[&str] = &["node_modules", "site-packages", "vendor"];

/// A text and the locks in it.
pub struct SourceFile {
    pub name: String,
    pub text: String,
    pub document: Document,
}

impl SourceFile {
    fn read(name: String, reader: io::Result<impl Read>) -> Result<SourceFile, String> {
        // One more byte shows that the text is too long, without reading an endless stream.
        let mut bytes = Vec::with_capacity(1 << 14);
        let result =
            reader.and_then(|reader| reader.take(MAX_TEXT_LEN as u64 + 1).read_to_end(&mut bytes));
        result.map_err(|error| format!("cannot read {name}: {error}."))?;
        // A replacement character is three bytes, which would push a binary file over the limit.
        let chunks = bytes.utf8_chunks();
        let text: String = chunks
            .flat_map(|chunk| [chunk.valid(), if chunk.invalid().is_empty() { "" } else { "?" }])
            .collect();
        let document = match read(&text) {
            Ok(document) => document,
            // The requirements in a file must not be dropped with it.
            Err(error) if text.contains(COMMENT_MARKER) => {
                eprintln!("skipped: {name}: {error}");
                let line =
                    text.lines().take_while(|line| !line.contains(COMMENT_MARKER)).count() + 1;
                Document { stray_comments: vec![line], ..Document::default() }
            }
            Err(error) => return Err(format!("{name}: {error}")),
        };
        Ok(SourceFile { name, text, document })
    }

    /// Reads a file. Unlike a pasted text, it is not known to have a lock, so doubtful ones are left out.
    fn open(path: &Path) -> Result<SourceFile, String> {
        let name = path.strip_prefix(".").unwrap_or(path).display().to_string();
        let mut file = SourceFile::read(name, File::open(path))?;
        file.document.locks.retain(|lock| !lock.is_ambiguous);
        Ok(file)
    }
}

/// Reads stdin for `-`, a file, or the files with locks in a directory. What cannot be read within
/// a directory is reported on stderr and skipped.
pub fn read_argument(argument: &str) -> Result<Vec<SourceFile>, String> {
    let path = Path::new(argument);
    if argument == "-" {
        return Ok(vec![SourceFile::read("<stdin>".into(), Ok(io::stdin()))?]);
    } else if !path.is_dir() {
        return Ok(vec![SourceFile::open(path)?]);
    }
    let walk = WalkBuilder::new(path)
        .require_git(false)
        .sort_by_file_name(Ord::cmp)
        .filter_entry(|entry| !DEPENDENCIES.iter().any(|name| entry.file_name() == *name))
        .build();
    let files = walk.filter_map(|entry| match entry {
        Ok(entry) => {
            let extension = entry.path().extension()?.to_str()?;
            (entry.file_type()?.is_file() && EXTENSIONS.contains(&extension))
                .then(|| SourceFile::open(entry.path()))
        }
        Err(error) => Some(Err(error.to_string())),
    });
    let readable =
        files.filter_map(|file| file.inspect_err(|error| eprintln!("skipped: {error}")).ok());
    Ok(readable.filter(|file| file.document != Document::default()).collect())
}
