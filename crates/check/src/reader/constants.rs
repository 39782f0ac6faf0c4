//! Decides whether a name is a constant. The reader knows almost nothing about scopes, so a name
//! counts only if the whole text assigns it exactly once, and never takes it as a parameter.

use locksim_params::library::syntax::Dialect;

use super::source::{Kind, Source, Tokens};

/// What a text says about the value of a name.
pub enum Definition {
    /// The name always has the value of this expression.
    Constant {
        value: Tokens,
        /// Whether the name is used in more than one place.
        is_shared: bool,
    },
    /// The name has the value of this expression unless a caller or a property overrides it.
    Fallback(Tokens),
    /// The name can have different values.
    Variable,
    /// The text does not assign the name.
    Missing,
}

/// What one occurrence of a name does.
enum Role {
    Assignment(Tokens),
    /// A parameter or an injected field, with any default.
    Input(Option<Tokens>),
    Mutation,
    Use,
    /// A declaration without a value, a keyword argument, or a member of something else.
    Other,
}

/// Returns the definition of `name`, which is used at the token `used_at`.
pub fn definition(source: &Source, name: &str, used_at: usize) -> Definition {
    let words = source.occurrences(name).iter().filter(|it| source.kind(**it) == Some(Kind::Word));
    let (mut uses, mut definitions) = (0, Vec::new());
    for &at in words {
        match role(source, at) {
            _ if at == used_at => uses += 1,
            Role::Use => uses += 1,
            Role::Other => {}
            Role::Assignment(_) if !is_visible(source, at, used_at) => return Definition::Variable,
            role => definitions.push(role),
        }
    }
    match &definitions[..] {
        [] => Definition::Missing,
        [Role::Assignment(value)] => {
            Definition::Constant { value: value.clone(), is_shared: uses > 1 }
        }
        [Role::Input(Some(value))] => Definition::Fallback(value.clone()),
        _ => Definition::Variable,
    }
}

/// Returns whether an assignment applies at a use. One inside another block may be conditional, or
/// belong to another function. Go's flags are assigned in a function of their own.
fn is_visible(source: &Source, assignment: usize, used_at: usize) -> bool {
    let is_member = matches!(source.before(used_at, 1), "." | "::");
    let block = source.parent(assignment).filter(|it| source.at(*it) == "{");
    is_member
        || block
            .is_none_or(|open| open < used_at && source.partner(open).is_none_or(|it| used_at < it))
}

fn role(source: &Source, at: usize) -> Role {
    let previous = source.before(at, 1);
    let call =
        source.parent(at).filter(|it| source.at(*it) == "(" && !source.is_declaration_group(*it));
    let value = assigned_value(source, at);
    let is_own_member = matches!(source.before(at, 2), "self" | "this" | "cls" | "static");
    match call {
        Some(open) if previous == "&" => match &source.split(open)[..] {
            [target, _, default, _]
                if source.before(open, 1).ends_with("Var") && target.contains(&at) =>
            {
                Role::Assignment(default.clone())
            }
            _ => Role::Mutation,
        },
        Some(open) if is_parameter_list(source, open) && source.before(at, 1) != "=" => {
            Role::Input(value.or_else(|| injected_value(source, at)))
        }
        _ if matches!(source.at(at + 1), "+=" | "-=" | "*=" | "/=" | "++" | "--" | "=>") => {
            Role::Mutation
        }
        _ if matches!(previous, "for" | "as" | "lambda") => Role::Mutation,
        _ if let Some(placeholder) = injected_value(source, at) => Role::Input(Some(placeholder)),
        Some(_) if value.is_some() => Role::Other,
        _ if let Some(value) = value => match previous {
            "." | "::" | "->" if !is_own_member => Role::Mutation,
            // In `a, b = 1, 2`, the first value is not b's.
            "," => Role::Mutation,
            _ => Role::Assignment(value),
        },
        None if is_assigned_with_others(source, at) => Role::Mutation,
        _ if is_declaration(source, at) => Role::Other,
        _ => Role::Use,
    }
}

/// Returns the expression in `name = …`, `name := …`, `name Type = …` or `name: Type = …`.
fn assigned_value(source: &Source, name: usize) -> Option<Tokens> {
    const MAX_TYPE_TOKENS: usize = 5;
    let has_type = match source.dialect {
        Dialect::Go => source.kind(name + 1) == Some(Kind::Word),
        _ => source.at(name + 1) == ":",
    };
    let rest = (name + 1..).take(if has_type { MAX_TYPE_TOKENS + 1 } else { 1 });
    let is_type = |at: usize| {
        source.kind(at) == Some(Kind::Word) || [":", ".", "[", "]"].contains(&source.at(at))
    };
    let end =
        rest.take_while(|it| source.line(*it) == source.line(name)).find(|it| !is_type(*it))?;
    matches!(source.at(end), "=" | ":=").then(|| source.expression(end + 1))
}

/// Returns whether a name is one of several that a statement assigns, as in `ttl, err = parse()`.
fn is_assigned_with_others(source: &Source, name: usize) -> bool {
    let mut at = name + 1;
    while source.at(at) == "," && at < name + 16 {
        at += 2;
    }
    at > name + 1 && matches!(source.at(at), "=" | ":=" | "in")
}

/// Returns whether a name is declared without a value, or is the key of an entry.
fn is_declaration(source: &Source, name: usize) -> bool {
    source.at(name + 1) == ":" && matches!(source.before(name, 1), "{" | ",")
        || source.dialect == Dialect::Go
            && source.line(name + 1) == source.line(name)
            && source.kind(name + 1) == Some(Kind::Word)
}

/// Returns the placeholder in Spring's `@Value("…")` on the field or parameter at `name`.
fn injected_value(source: &Source, name: usize) -> Option<Tokens> {
    const MAX_MODIFIERS: usize = 5;
    let earlier = (name.saturating_sub(MAX_MODIFIERS)..name).rev();
    let close = earlier.into_iter().find(|it| source.kind(*it) != Some(Kind::Word))?;
    let open = source.partner(close).filter(|it| *it < close)?;
    (source.before(open, 2) == "@" && source.before(open, 1) == "Value").then_some(open + 1..close)
}

/// Returns whether the parentheses at `open` declare a function's parameters.
fn is_parameter_list(source: &Source, open: usize) -> bool {
    let (name, keyword) = (source.before(open, 1), source.before(open, 2));
    let after = source.at(source.next(open));
    let is_declared = [name, keyword]
        .iter()
        .any(|it| ["def", "func", "function", "fun", "fn", "class"].contains(it));
    let has_body = matches!(after, "{" | "=>" | "throws")
        || after == ":" && source.dialect == Dialect::JavaScript
        || after == "->" && source.dialect != Dialect::Php;
    let is_go_method = source.dialect == Dialect::Go && keyword == ")";
    let is_call =
        matches!(keyword, "." | "->" | "new" | "@") || matches!(name, "if" | "while" | "switch");
    is_declared || is_go_method || has_body && !is_call
}

impl Source<'_> {
    /// Returns whether the text declares a class, interface or object of this name.
    pub fn declares_class(&self, name: &str) -> bool {
        let mut first = self.occurrences(name).iter().take(64);
        first.any(|it| matches!(self.before(*it, 1), "class" | "interface" | "object"))
    }
}
