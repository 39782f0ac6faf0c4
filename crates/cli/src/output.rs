//! Writes to stdout and stderr. All text passes through [`printable`], because any of it may quote a
//! user's file or argument.

use std::error::Error;
use std::io::{self, ErrorKind, Write as _};
use std::process::ExitCode;

use locksim_params::printable;

/// The bytes to write to stdout, or the error that prevented generating them.
pub type Output = Result<Vec<u8>, Box<dyn Error + Send + Sync>>;

/// Converts `text` to output that ends with exactly one newline.
pub fn text_output(text: &str) -> Output {
    let lines = text.trim_end().split('\n');
    Ok(lines.map(|line| printable(line) + "\n").collect::<String>().into())
}

/// Returns an SVG file as output. What a CI runner would take for a command becomes a character
/// reference, which leaves the image as it is.
pub fn svg_output(svg: &str) -> Output {
    Ok(svg.replace("::", "&#58;:").replace('[', "&#91;").into())
}

/// Replaces the non-breaking spaces in UI text with regular spaces, so that `grep` can match them.
pub fn replace_nbsp(text: &str) -> String {
    text.replace('\u{a0}', " ")
}

/// Writes `output` to stdout, and reports any failure.
pub fn write_output(output: Output) -> ExitCode {
    match output.map_err(io::Error::other).and_then(|bytes| io::stdout().write_all(&bytes)) {
        // A broken pipe is not an error, because a consumer such as `head` may exit early.
        Err(error) if error.kind() != ErrorKind::BrokenPipe => {
            print_message(&format!("error: cannot write the output: {error}"));
            ExitCode::FAILURE
        }
        Ok(()) | Err(_) => ExitCode::SUCCESS,
    }
}

/// Prints `message` to stderr, as one line.
pub fn print_message(message: &str) {
    // If stderr is closed, there is nowhere left to report that.
    let _ = writeln!(io::stderr(), "{}", printable(message));
}

/// Prints an error in the arguments, or the help that they ask for, and exits.
pub fn exit_with(error: &clap::Error) -> ! {
    if !error.use_stderr() {
        error.exit();
    }
    error.to_string().lines().for_each(print_message);
    std::process::exit(error.exit_code())
}
