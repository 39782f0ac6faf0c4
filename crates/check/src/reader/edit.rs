//! Applies proposed settings to the user's own text.
//!
//! Each change is verified by reading the edited text again. If one cannot be made that way,
//! there is no edit at all, because a part of a fix may do harm.

use std::ops::Range;

use locksim_params::library::syntax::{Dialect, Place, Reach, Template, ValueSyntax};
use locksim_params::{Key, Params, Value};
use similar::{Algorithm, DiffOp, capture_diff_slices};

use super::evaluate::{Scalar, parse_number};
use super::lock::{FoundLock, Scan};
use super::sites::Occurrence;
use super::source::{Call, Source, Tokens};
use super::values::{bare_unit, interpret, sibling_arguments};

/// A text with changed settings.
#[derive(Clone, PartialEq, Debug)]
pub struct Edit {
    /// The whole edited text.
    pub text: String,
    /// The Go packages that an edited excerpt has to import. A whole file gets its imports.
    pub missing_imports: Vec<&'static str>,
    /// The lines that differ from the original.
    pub hunks: Vec<Hunk>,
}

/// Consecutive lines that an edit replaces.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hunk {
    /// The number of the first line in the original text, from 1.
    pub line: usize,
    /// The original lines. Empty if lines are only inserted.
    pub old: Vec<String>,
    /// The new lines.
    pub new: Vec<String>,
}

/// A range of bytes, and the text that replaces it.
type Replacement = (Range<usize>, String);

/// Changes the settings `keys` of `lock` in `text` to their values in `proposed`. Returns `None`
/// unless all of them can be changed without affecting any other setting or lock.
pub fn edit(
    text: &str,
    lock: &FoundLock,
    proposed: &Params,
    keys: &[&'static Key],
) -> Option<Edit> {
    let mut edited = keys.iter().try_fold(text.to_string(), |text, key| {
        let scan = Scan::new(&text, lock.kind).filter(|scan| lock.ordinal < scan.locks.len())?;
        let editor = Editor { scan: &scan, lock: lock.ordinal, key, proposed };
        editor.attempts().into_iter().find_map(|attempt| editor.verified(attempt, lock))
    })?;
    let mut missing_imports = Vec::new();
    for (usage, path) in [("* time.", "\"time\""), ("ptr.To(", "\"k8s.io/utils/ptr\"")] {
        if edited.contains(usage) && !text.contains(usage) && !text.contains(path) {
            let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };
            if let Some(at) = edited.find("\nimport (") {
                edited.insert_str(at + "\nimport (".len(), &format!("{newline}\t{path}"));
            } else if let Some(at) = edited.find("\nimport ") {
                edited.insert_str(at + 1, &format!("import {path}{newline}"));
            } else {
                missing_imports.push(path);
            }
        }
    }
    Some(Edit { hunks: diff(text, &edited), text: edited, missing_imports })
}

/// Returns the smallest piece of code that sets `key` to its value in `lock`, if there is one.
pub fn fragment(key: &Key, lock: &Params) -> Option<String> {
    template(key, lock).map(|it| render(it, lock))
}

fn template(key: &Key, lock: &Params) -> Option<&'static Template> {
    lock.library()?.syntax().templates.iter().find(|it| it.key == key && (it.applies)(lock))
}

/// Returns the template for `key` if its code can be part of `source`.
fn template_for(source: &Source, key: &Key, lock: &Params) -> Option<&'static Template> {
    let is_same_language = source.dialect == lock.library()?.syntax().dialect;
    template(key, lock).filter(|it| is_same_language && !source.mentions(it.unless))
}

fn render(template: &Template, lock: &Params) -> String {
    let value = lock.library_field(template.key).map(|it| it.expression(lock));
    template.code.replace("{}", &value.unwrap_or_default())
}

fn apply(text: &str, mut replacements: Vec<Replacement>) -> String {
    replacements.sort_by_key(|(range, _)| range.start);
    let (mut result, mut copied) = (String::new(), 0);
    for (range, new) in replacements {
        result += text.get(copied..range.start).unwrap_or_default();
        result += &new;
        copied = range.end;
    }
    result + &text[copied..]
}

fn diff(old: &str, new: &str) -> Vec<Hunk> {
    let [old, new] = [old, new].map(|it| it.lines().collect::<Vec<&str>>());
    let owned = |lines: &[&str]| lines.iter().map(|it| it.to_string()).collect();
    let changes = capture_diff_slices(Algorithm::Myers, &old, &new).into_iter();
    changes
        .filter(|it| !matches!(it, DiffOp::Equal { .. }))
        .map(|it| Hunk {
            line: it.old_range().start + 1,
            old: owned(&old[it.old_range()]),
            new: owned(&new[it.new_range()]),
        })
        .collect()
}

/// Formats a whole number, or returns `None` for any other.
fn whole(number: f64) -> Option<String> {
    ((number - number.round()).abs() < 1e-6).then(|| number.round().to_string())
}

/// Changes one setting of one lock.
struct Editor<'s, 'a> {
    scan: &'s Scan<'a>,
    lock: usize,
    key: &'static Key,
    proposed: &'s Params,
}

impl Editor<'_, '_> {
    /// Returns the possible edits, starting with the one that changes the least.
    fn attempts(&self) -> Vec<Vec<Replacement>> {
        let claims = self.scan.claims(self.lock, self.key);
        let changes = match &claims[..] {
            [(it, _)] if !(it.option.is_editable)(self.proposed) => Vec::new(),
            [(option, _)] if self.is_shared_default(option) => Vec::new(),
            [(it, _)] => {
                vec![self.scale(it), self.rewrite(it), self.change_time_unit(it), self.replace(it)]
            }
            _ => Vec::new(),
        };
        changes.into_iter().chain([self.insert()]).flatten().collect()
    }

    /// Returns whether `option` also applies to locks in other files, which must be left alone.
    /// Only a longer value for the whole client is safe for them too.
    fn is_shared_default(&self, option: &Occurrence) -> bool {
        let lock = &self.scan.locks[self.lock];
        let is_own = lock.call.is_some() && lock.scope.contains(&option.tokens.start);
        let shrinks = || {
            interpret(self.source(), option).and_then(|old| old.value.seconds()) > self.seconds()
        };
        option.option.reach == Reach::AllLocks && !is_own && (self.insert().is_some() || shrinks())
    }

    /// Returns the edited text if it has the proposed value, and is otherwise read as before.
    fn verified(&self, replacements: Vec<Replacement>, original: &FoundLock) -> Option<String> {
        let scope = self.source().bytes(&self.scan.locks[self.lock].scope);
        let is_local =
            replacements.iter().all(|(it, _)| scope.start <= it.start && it.end <= scope.end);
        let text = apply(self.source().text, replacements);
        let after = Scan::new(&text, original.kind)?;
        let is_right = |index: usize| {
            let (mut expected, actual) =
                (self.scan.found_lock(index).query(), after.found_lock(index).query());
            if index == self.lock {
                expected = expected.with_value(self.key, self.proposed.get(self.key));
            }
            expected == actual
        };
        // An edit within the lock's own code cannot affect another lock.
        let mut affected = if is_local { self.lock..self.lock + 1 } else { 0..after.locks.len() };
        let is_correct = after.source.unused_variable_count()
            <= self.source().unused_variable_count()
            && after.locks.len() == self.scan.locks.len()
            && affected.all(is_right);
        is_correct.then_some(text)
    }

    fn source(&self) -> &Source<'_> {
        &self.scan.source
    }

    fn replacing(&self, tokens: &Tokens, text: String) -> Replacement {
        (self.source().bytes(tokens), text)
    }

    fn seconds(&self) -> Option<f64> {
        Some(self.proposed.get(self.key).duration()?.as_millis() as f64 / 1e3)
    }

    /// Changes only the number in an expression such as `30 * time.Second`.
    fn scale(&self, occurrence: &Occurrence) -> Option<Vec<Replacement>> {
        let current = interpret(self.source(), occurrence)?;
        let at = current.expression.filter(|it| !it.is_fallback)?.factor?;
        let old = self.source().at(at);
        let number = whole(parse_number(old)? * self.seconds()? / current.value.seconds()?)?;
        let suffix = &old[old.trim_end_matches(['L', 'l']).len()..];
        Some(vec![self.replacing(&(at..at + 1), number + suffix)])
    }

    /// Writes the new value in the style of the old one, where the old one is defined.
    fn rewrite(&self, occurrence: &Occurrence) -> Option<Vec<Replacement>> {
        let current =
            interpret(self.source(), occurrence)?.expression.filter(|it| !it.is_fallback)?;
        let origin = current.origin?;
        Some(vec![self.replacing(&origin, self.expression(occurrence, current.value, &origin)?)])
    }

    /// Replaces the argument itself, if its constant cannot be changed.
    fn replace(&self, occurrence: &Occurrence) -> Option<Vec<Replacement>> {
        let current =
            interpret(self.source(), occurrence)?.expression.filter(|it| !it.is_fallback)?;
        let value = self.expression(occurrence, current.value, &occurrence.value)?;
        let is_pointer = self.source().at(occurrence.value.start) == "&";
        Some(vec![self.replacing(
            &occurrence.value,
            if is_pointer { format!("ptr.To({value})") } else { value },
        )])
    }

    /// Returns the proposed value as an expression of the same type as `old`, which is at `origin`.
    fn expression(&self, occurrence: &Occurrence, old: Scalar, origin: &Tokens) -> Option<String> {
        let (source, value) = (self.source(), self.proposed.get(self.key));
        let bare = || whole(self.seconds()? / bare_unit(source, occurrence)?);
        let field = || Some(self.proposed.library_field(self.key)?.expression(self.proposed));
        match (occurrence.option.value, old, value) {
            (ValueSyntax::Attempts, _, Value::Number(it)) => Some(it.to_string()),
            (ValueSyntax::Retries, _, Value::Number(it)) => Some(it.saturating_sub(1).to_string()),
            (_, Scalar::Number(_) | Scalar::Null, _) => bare(),
            (_, Scalar::Duration(_), _) if source.dialect == Dialect::Go => {
                field().or_else(|| Some(whole(self.seconds()?)? + " * time.Second"))
            }
            (_, Scalar::Duration(_), _) if source.dialect == Dialect::Java => {
                Some(format!("Duration.ofSeconds({})", whole(self.seconds()?)?))
            }
            (_, Scalar::Text(old), _) => {
                let new = match old {
                    _ if old.starts_with(['P', 'p']) => field()?,
                    _ if parse_number(old).is_some() => bare()?,
                    _ => whole(self.seconds()?)? + "s",
                };
                // A constant's name stands for a string, while a flag's value has no quotes.
                let first = source.at(origin.start);
                let quote = if first == old {
                    ""
                } else if first.starts_with('\'') {
                    "'"
                } else {
                    "\""
                };
                Some([quote, &new, quote].concat())
            }
            _ => None,
        }
    }

    /// Switches a call from a coarse `TimeUnit` to seconds, for all of its durations.
    fn change_time_unit(&self, occurrence: &Occurrence) -> Option<Vec<Replacement>> {
        let source = self.source();
        let unit = sibling_arguments(source, occurrence).pop()?;
        // Without that qualifier, the text may have imported only the constant.
        let is_imported = source.at(unit.start) == "TimeUnit";
        let package = if is_imported { "" } else { "java.util.concurrent." };
        let mut all = vec![self.replacing(&unit, format!("{package}TimeUnit.SECONDS"))];
        for it in self.time_unit_arguments(occurrence) {
            let is_changed = it.tokens == occurrence.tokens;
            let seconds = if is_changed {
                self.seconds()?
            } else {
                interpret(source, it)?.value.seconds()?
            };
            all.push(self.replacing(&it.value, whole(seconds)?));
        }
        (all.len() > 1).then_some(all)
    }

    /// Returns the options that share a `TimeUnit` argument with `occurrence`, including itself.
    fn time_unit_arguments(&self, occurrence: &Occurrence) -> impl Iterator<Item = &Occurrence> {
        let call = self.source().parent(occurrence.tokens.start);
        self.scan.options_of(Some(self.lock)).filter(move |it| {
            it.option.value == ValueSyntax::DurationWithTimeUnit
                && self.source().parent(it.tokens.start) == call
        })
    }

    /// Adds a setting that the text does not have.
    fn insert(&self) -> Option<Vec<Replacement>> {
        let (source, site) = (self.source(), &self.scan.locks[self.lock]);
        let template = template_for(source, self.key, self.proposed)?;
        let code = render(template, self.proposed);
        let call = site.call.as_ref().filter(|_| !site.has_hidden_options);
        // An existing option would be duplicated, and not every language rejects that.
        if self.scan.options_of(Some(self.lock)).any(|it| it.option.key == Some(self.key)) {
            return None;
        }
        let replacement = match (template.place, call) {
            (Place::LastArgument, Some(call)) => self.append(call.tokens.start + 1, &code),
            (Place::Property(index), Some(call)) => self.add_property(call, index, &code),
            (Place::WholeCall, Some(call)) if call.arguments.is_empty() => {
                self.replacing(&call.tokens, code)
            }
            (Place::NextLine, _) => {
                let mut siblings = self.scan.options_of(Some(self.lock));
                let sibling = siblings.find(|it| {
                    source.starts_line(it.tokens.start) && source.parent(it.tokens.start).is_none()
                })?;
                self.line_after(&sibling.tokens, &code)
            }
            _ => return None,
        };
        Some(vec![replacement])
    }

    /// Adds `code` as the last item within the bracket `open`.
    fn append(&self, open: usize, code: &str) -> Replacement {
        let source = self.source();
        let Some(last) = source.split(open).pop() else {
            let end = source.bytes(&(open..open + 1)).end;
            return (end..end, code.into());
        };
        let has_own_line =
            source.starts_line(last.start) && source.starts_line(source.next(open) - 1);
        let end = source.bytes(&last).end;
        match has_own_line && source.at(last.end) == "," {
            true => self.line_after(&(last.start..last.end + 1), &format!("{code},")),
            false => (end..end, format!(", {code}")),
        }
    }

    fn add_property(&self, call: &Call, index: usize, code: &str) -> Replacement {
        match call.arguments.get(index) {
            Some(object) if self.source().at(object.start) == "{" => {
                self.append(object.start, code)
            }
            Some(next) => self.replacing(&(next.start..next.start), format!("{{ {code} }}, ")),
            None => self.append(call.tokens.start + 1, &format!("{{ {code} }}")),
        }
    }

    /// Adds a line below `tokens`, with the indentation of their first line.
    fn line_after(&self, tokens: &Tokens, code: &str) -> Replacement {
        let (text, bytes) = (self.source().text, self.source().bytes(tokens));
        let line = &text[text[..bytes.start].rfind('\n').map_or(0, |it| it + 1)..bytes.start];
        let indent = &line[..line.len() - line.trim_start().len()];
        let end = text[bytes.end..].find(['\r', '\n']).map_or(text.len(), |it| bytes.end + it);
        let newline = if text.contains("\r\n") { "\r\n" } else { "\n" };
        (end..end, [newline, indent, code].concat())
    }
}
