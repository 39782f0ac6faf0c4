//! Writes the generated files. `cargo xtask codegen` runs this binary in the repository root.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::{fs, io};

use clap::Parser;
use lock_simulator::site;

/// Regenerate the repository's generated files.
#[derive(Parser)]
struct Arguments {
    /// Write the prerendered preset figures to this directory instead.
    #[arg(long, value_name = "FOLDER")]
    presets: Option<PathBuf>,
}

fn main() -> Result<(), Box<dyn Error>> {
    if let Some(folder) = Arguments::parse().presets {
        return Ok(site::preset_files()
            .try_for_each(|(name, text)| write_if_changed(&folder.join(name), text.as_bytes()))?);
    }
    let root = Path::new(".");
    for (name, text) in [site::generated_files(root)?, site::updated_documents(root)?].concat() {
        write_if_changed(&root.join(name), text.as_bytes())?;
    }
    for (name, bitmap) in site::bitmaps() {
        write_if_changed(&root.join(name), &bitmap.encode_png()?)?;
    }
    Ok(())
}

/// Writes a file only if its content differs, to avoid triggering a rebuild.
fn write_if_changed(path: &Path, content: &[u8]) -> io::Result<()> {
    if fs::read(path).is_ok_and(|old| old == content) {
        return Ok(());
    }
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    fs::write(path, content)
}
