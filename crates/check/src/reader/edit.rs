//! Applies proposed settings to the user's own text.
//!
//! An edit only replaces a literal, with its unit, that nothing else depends on. Each one is verified
//! by reading the edited text again. If a value cannot be changed that way, there is no edit at all,
//! because a partial fix can be worse than none.
//!
//! The literal is either in the call or in the definition of a constant that only this lock uses.
//! If other files can see that constant, `locksim check` looks for uses in the neighboring files
//! and the scanned folders, while the page asks the user to look. An edit adds no option or import,
//! and changes no factor of a product. There is no edit either if a `locksim:` comment repeats one
//! of the values, or if another lock in the text would change.

use locksim_params::library::syntax::{Reach, ValueSyntax};
use locksim_params::{Key, Params, Value, schema};

use super::constants::Origin;
use super::evaluate::parse_number;
use super::lock::FoundLock;
use super::scan::Scan;
use super::sites::Occurrence;
use super::source::{Kind, Tokens, unquote};
use super::values::{bare_unit, interpret};

/// A text with changed settings.
#[derive(Clone, PartialEq, Debug)]
pub struct Edit {
    /// The whole edited text, which has as many lines as the original.
    pub text: String,
    /// The lines that differ from the original.
    pub hunks: Vec<Hunk>,
    /// The constants whose values change, and which other files can use too.
    pub constants: Vec<String>,
}

/// Consecutive lines that an edit changes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hunk {
    /// The number of the first line, from 1.
    pub line: usize,
    /// The original lines.
    pub old: Vec<String>,
    /// The same lines after the edit.
    pub new: Vec<String>,
}

/// Changes the settings `keys` of `lock` in `text` to their values in `proposed`. Returns `None`
/// unless all of them can be changed without affecting any other setting or lock.
pub fn edit(
    text: &str,
    lock: &FoundLock,
    proposed: &Params,
    keys: &[&'static Key],
) -> Option<Edit> {
    let mut edited = text.to_string();
    let mut constants = Vec::new();
    for key in keys {
        let scan = Scan::new(&edited, lock.kind).filter(|scan| lock.ordinal < scan.locks.len())?;
        let editor = Editor { scan: &scan, lock, key, proposed };
        let claims = scan.claims(lock.ordinal, key);
        let [(occurrence, _)] = claims[..] else { return None };
        let current = interpret(&scan.source, occurrence)?;
        let literal = current
            .expression
            .filter(|expression| expression.origin != Origin::Fallback)?
            .literal?;
        constants.extend(literal.constants.into_iter().map(String::from));

        let attempts = editor.replacements(occurrence, literal.token, current.value.seconds())?;
        edited = attempts.into_iter().flatten().find_map(|attempt| editor.verified(attempt))?;
    }
    Some(Edit { hunks: diff(text, &edited), text: edited, constants })
}

/// Returns the smallest piece of code that sets `key` to its value in `lock`, if there is one.
pub fn fragment(key: &Key, lock: &Params) -> Option<String> {
    let mut templates = lock.library()?.syntax().templates.iter();
    let template = templates.find(|template| template.key == key && (template.applies)(lock))?;
    Some(template.code.replace("{}", &lock.library_field(key)?.expression(lock)))
}

fn diff(old: &str, new: &str) -> Vec<Hunk> {
    let mut hunks: Vec<Hunk> = Vec::new();
    let pairs = (1..).zip(old.lines().zip(new.lines()));
    for (line, (old, new)) in pairs.filter(|(_, (old, new))| old != new) {
        match hunks.last_mut().filter(|hunk| hunk.line + hunk.old.len() == line) {
            Some(hunk) => {
                hunk.old.push(old.into());
                hunk.new.push(new.into());
            }
            None => hunks.push(Hunk { line, old: vec![old.into()], new: vec![new.into()] }),
        }
    }
    hunks
}

/// Formats a whole number, or returns `None` for any other.
fn whole(number: f64) -> Option<String> {
    let rounded = number.round();
    let is_whole = (number - rounded).abs() < 1e-6;
    if !is_whole {
        return None;
    }
    Some(rounded.to_string())
}

/// Some tokens, and the text that takes their place.
struct Replacement {
    tokens: Tokens,
    text: String,
}

/// Changes one setting of one lock.
struct Editor<'s, 'a> {
    scan: &'s Scan<'a>,
    lock: &'s FoundLock,
    key: &'static Key,
    proposed: &'s Params,
}

impl Editor<'_, '_> {
    /// Returns the ways to write the new value in place of the literal `at`, starting with the one
    /// that changes the least, or `None` if the option must keep its value.
    fn replacements(
        &self,
        occurrence: &Occurrence,
        at: usize,
        old_seconds: Option<f64>,
    ) -> Option<Vec<Option<Replacement>>> {
        if !self.may_change(occurrence, old_seconds) {
            return None;
        }

        let source = &self.scan.source;
        let old = source.at(at);
        // Keep the quotes of a string, and the type suffix of a number.
        let digits = unquote(old).trim_end_matches(['L', 'l']);
        let digits = if parse_number(digits).is_some() { digits } else { unquote(old) };
        let literal =
            |new: String| Replacement { tokens: at..at + 1, text: old.replacen(digits, &new, 1) };

        if let Value::Number(count) = self.proposed.get(self.key) {
            let first_attempt = u32::from(occurrence.option.value == ValueSyntax::Retries);
            return Some(vec![Some(literal(count.saturating_sub(first_attempt).to_string()))]);
        }

        let seconds = self.seconds()?;
        Some(match parse_number(digits) {
            Some(number) => vec![
                old_seconds.and_then(|old| whole(number * seconds / old)).map(literal),
                self.in_seconds(at),
            ],
            // This is a null.
            None if source.kind(at) == Some(Kind::Word) => {
                vec![whole(seconds / bare_unit(source, occurrence)?).map(literal)]
            }
            None if digits.starts_with(['P', 'p']) => {
                vec![Some(literal(
                    self.proposed.library_field(self.key)?.expression(self.proposed),
                ))]
            }
            None => {
                let units = [("h", 3_600.0), ("m", 60.0), ("s", 1.0)].into_iter();
                let smaller = units.skip_while(|(unit, _)| !digits.ends_with(unit));
                smaller.map(|(unit, size)| Some(literal(whole(seconds / size)? + unit))).collect()
            }
        })
    }

    /// Returns whether the option may get the new value. One that configures the whole client also
    /// applies to locks in other files, for which only a longer lease is safe.
    fn may_change(&self, occurrence: &Occurrence, old_seconds: Option<f64>) -> bool {
        let site = &self.scan.locks[self.lock.ordinal];
        let is_own = occurrence.option.reach != Reach::AllLocks
            || (site.call.is_some() && site.scope.contains(&occurrence.tokens.start));
        (occurrence.option.is_editable)(self.proposed)
            && (is_own || (self.key == &schema::LEASE && old_seconds < self.seconds()))
    }

    /// Rewrites `2 * time.Minute`, `time.Minute * 2` or `Duration.ofMinutes(2)`, whose number is `at`, in seconds.
    fn in_seconds(&self, at: usize) -> Option<Replacement> {
        let source = &self.scan.source;
        let count = whole(self.seconds()?)?;
        if source.at(at + 1) == "*" && source.at(at + 2) == "time" {
            return Some(Replacement { tokens: at..at + 5, text: count + " * time.Second" });
        }
        if source.before(at, 1) == "*" && source.before(at, 4) == "time" {
            return Some(Replacement { tokens: at - 2..at + 1, text: format!("Second * {count}") });
        }
        if source.before(at, 4) == "Duration" && source.before(at, 2).starts_with("of") {
            return Some(Replacement {
                tokens: at - 2..at + 1,
                text: format!("ofSeconds({count}"),
            });
        }
        None
    }

    /// Returns the edited text if it has the proposed value, and is otherwise read as before.
    fn verified(&self, replacement: Replacement) -> Option<String> {
        let source = &self.scan.source;
        let mut text = source.text.to_string();
        text.replace_range(source.bytes(&replacement.tokens), &replacement.text);
        let after = Scan::new(&text, self.lock.kind)?;
        if source.slice(&replacement.tokens).contains('\n')
            || after.locks.len() != self.scan.locks.len()
        {
            return None;
        }

        let ordinal = self.lock.ordinal;
        let is_right = |index: usize| {
            let mut expected = self.scan.found_lock(index).query();
            if index == ordinal {
                expected = expected.with_value(self.key, self.proposed.get(self.key));
            }
            expected == after.found_lock(index).query()
        };
        // An edit within the lock's own code cannot affect another lock.
        let is_local = self.scan.locks[ordinal].scope.contains(&replacement.tokens.start);
        let mut affected = if is_local { ordinal..ordinal + 1 } else { 0..after.locks.len() };
        if !affected.all(is_right) {
            return None;
        }
        Some(text)
    }

    fn seconds(&self) -> Option<f64> {
        Some(self.proposed.get(self.key).duration()?.as_millis() as f64 / 1e3)
    }
}
