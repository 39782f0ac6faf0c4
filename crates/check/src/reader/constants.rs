//! Decides whether a name is a constant. The reader knows almost nothing about scopes, so a name
//! counts only if the whole text assigns it exactly once, and never takes it as a parameter.

use locksim_params::library::syntax::Dialect;

use super::source::{Kind, Source, Tokens};

/// The largest number of tokens in the modifiers and the type before a declared name.
const MAX_MODIFIERS: usize = 12;

/// Where a value in a text comes from, from the most to the least certain.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Origin {
    /// The text alone determines the value.
    Literal,
    /// The value is the default of a flag, which a deployment may override.
    FlagDefault,
    /// The value applies only if no caller, property or environment variable sets another.
    Fallback,
}

/// What a text says about the value of a name.
pub enum Definition {
    /// The text gives the name no other value than that of this expression.
    Value { value: Tokens, origin: Origin, sharing: Sharing },
    /// The name can have different values.
    Variable,
    /// The text does not assign the name.
    Missing,
}

/// What else depends on the value of a name, and would be affected by an edit.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// Nothing does.
    Private,
    /// Nothing in the text does, but another file can use the name.
    Visible,
    /// Other code in the text does, or the name is meant for other files.
    Shared,
}

/// What the code writes before a name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Qualifier<'a> {
    None,
    /// `self`, `this` or the like.
    Own,
    /// The name of a class.
    Class(&'a str),
}

/// The words with which a method refers to its own object or class.
pub const OWN: [&str; 4] = ["self", "this", "cls", "static"];

/// What one occurrence of a name does.
enum Role {
    Assignment(Tokens),
    /// A parameter or an injected field, with any default.
    Input(Option<Tokens>),
    /// Anything else that gives the name a value, such as an import, a loop or `+=`.
    Mutation,
    /// A declaration without a value.
    Declaration,
    Use,
    /// A keyword argument, or the key of an entry.
    Other,
}

/// Returns the definition of the name at the token `used_at`.
pub fn definition(source: &Source, qualifier: Qualifier, used_at: usize) -> Definition {
    let name = source.at(used_at);
    let words = source.occurrences(name).iter().filter(|at| source.kind(**at) == Some(Kind::Word));
    let mut is_shared = source.interpolates(name) || states_its_value(name);
    let mut is_declared = false;
    let mut definitions = Vec::new();
    for &at in words.filter(|at| **at != used_at) {
        match role(source, at) {
            Role::Use => is_shared = true,
            Role::Declaration => is_declared = true,
            Role::Other => {}
            role => definitions.push((at, role)),
        }
    }

    match &definitions[..] {
        [] => Definition::Missing,
        // Two declarations are two variables.
        [(at, Role::Assignment(_))] if is_declared && declares(source, *at) => Definition::Variable,
        [(at, Role::Assignment(value))] if is_visible(source, *at, qualifier, used_at) => {
            let origin = if is_overridable(source, *at) {
                Origin::Fallback
            } else if binds_flag(source, *at) {
                Origin::FlagDefault
            } else {
                Origin::Literal
            };
            let sharing = if is_shared || is_exported(source, *at) {
                Sharing::Shared
            } else if is_private(source, *at) {
                Sharing::Private
            } else {
                Sharing::Visible
            };
            Definition::Value { value: value.clone(), origin, sharing }
        }
        [(_, Role::Input(Some(value)))] => {
            let sharing = if is_shared { Sharing::Shared } else { Sharing::Private };
            Definition::Value { value: value.clone(), origin: Origin::Fallback, sharing }
        }
        _ => Definition::Variable,
    }
}

/// Returns whether a function declares `name` as a parameter `between` two of its uses, which may
/// then have different values.
pub fn is_redeclared(source: &Source, name: &str, between: Tokens) -> bool {
    let mut others = source.occurrences(name).iter().filter(|at| between.contains(at));
    others.any(|at| matches!(role(source, *at), Role::Input(_)))
}

/// Returns whether a Go flag is bound to the name, as in `flag.DurationVar(&name, …)`.
fn binds_flag(source: &Source, name: usize) -> bool {
    (source.before(name, 2), source.before(name, 1)) == ("(", "&")
        && source.before(name, 3).ends_with("Var")
}

/// Returns whether a declaration is meant for other files too.
fn is_exported(source: &Source, name: usize) -> bool {
    has_modifier(source, name, &["public", "export"])
        || source.dialect == Dialect::Go && source.at(name).starts_with(char::is_uppercase)
}

/// Returns whether the language hides a declaration that is not [exported](is_exported) from other
/// files.
fn is_private(source: &Source, name: usize) -> bool {
    let is_local = class_of(source, name).is_none()
        && match source.dialect {
            Dialect::Python => source.outer_line(name).is_some(),
            _ => block_of(source, name).is_some(),
        };
    match source.dialect {
        Dialect::Go | Dialect::Python => is_local,
        Dialect::Java | Dialect::Php => is_local || has_modifier(source, name, &["private"]),
        Dialect::JavaScript | Dialect::Yaml => true,
    }
}

/// Returns whether a name such as `MINUTE` or `fiveSeconds` would be a lie with another value.
fn states_its_value(name: &str) -> bool {
    const NUMBERS: &str = "half one two three four five six seven eight nine ten eleven twelve \
        thirteen fourteen fifteen twenty thirty forty fifty sixty ninety";
    const UNITS: [&str; 6] = ["milli", "sec", "min", "hour", "day", "ms"];
    let name = name.to_ascii_lowercase().replace(['_', '$'], "");
    let mut after_number =
        NUMBERS.split(' ').chain([""]).filter_map(|number| name.strip_prefix(number));
    after_number.any(|rest| UNITS.iter().any(|unit| rest.starts_with(unit)))
}

/// Returns whether an assignment also declares its Go variable.
fn declares(source: &Source, name: usize) -> bool {
    source.at(name + 1) == ":="
        || matches!(source.before(name, 1), "const" | "var")
        || source.parent(name).is_some_and(|open| source.is_declaration_group(open))
}

/// Returns the brace that opens a token's block. A Kotlin companion shares that of its class.
fn block_of(source: &Source, index: usize) -> Option<usize> {
    let open = source.parent(index).filter(|open| source.at(*open) == "{")?;
    if source.before(open, 2) == "companion" { source.parent(open) } else { Some(open) }
}

/// Returns the keyword of the innermost class around a token, even if that is within a method.
fn enclosing_class(source: &Source, index: usize) -> Option<usize> {
    const MAX_NESTING: usize = 32;
    let outer = |at: &usize| match source.dialect {
        Dialect::Python => source.outer_line(*at),
        _ => source.parent(*at),
    };
    std::iter::successors(Some(index), outer).take(MAX_NESTING).find_map(|at| class_of(source, at))
}

/// Returns whether a statement is in a constructor, outside any condition.
fn is_in_constructor(source: &Source, index: usize) -> bool {
    let name = match source.dialect {
        Dialect::Python => source.outer_line(index).map(|keyword| source.at(keyword + 1)),
        _ => block_of(source, index)
            .and_then(|brace| source.partner(brace.checked_sub(1)?))
            .map(|parenthesis| source.before(parenthesis, 1)),
    };
    let class = enclosing_class(source, index).map(|keyword| source.at(keyword + 1));
    name.is_some_and(|name| matches!(name, "__init__" | "constructor") || class == Some(name))
}

/// Returns the keyword of the class in whose body the token is, outside any method.
fn class_of(source: &Source, index: usize) -> Option<usize> {
    const MAX_HEADER_TOKENS: usize = 40;
    if source.dialect == Dialect::Python {
        return source.outer_line(index).filter(|keyword| source.at(*keyword) == "class");
    }
    let open = block_of(source, index)?;
    let header = (open.saturating_sub(MAX_HEADER_TOKENS)..open).rev();

    let is_class_keyword = |at: &usize| {
        matches!(source.at(*at), "class" | "interface" | "object") && source.before(*at, 1) != "."
    };
    header.take_while(|at| !matches!(source.at(*at), ";" | "{" | "}")).find(is_class_keyword)
}

/// Returns whether an assignment applies at a use. One inside another block may be conditional, or
/// belong to another function.
fn is_visible(source: &Source, assignment: usize, qualifier: Qualifier, used_at: usize) -> bool {
    let class = class_of(source, assignment);
    let is_member = is_own_member(source, assignment);
    let encloses_use = || match source.dialect {
        Dialect::Python => source.outer_line(assignment).is_none_or(|block| {
            let mut around =
                std::iter::successors(source.outer_line(used_at), |line| source.outer_line(*line));
            assignment < used_at && class.is_none() && around.any(|line| line == block)
        }),
        _ => block_of(source, assignment).is_none_or(|open| {
            let is_earlier = class.is_some() || assignment < used_at;
            is_earlier && open < used_at && source.partner(open).is_none_or(|close| used_at < close)
        }),
    };

    match qualifier {
        Qualifier::Class(name) => class.is_some_and(|keyword| source.at(keyword + 1) == name),
        // An excerpt may have the fields of a class without its header.
        Qualifier::Own => {
            let is_field = class.is_some() || has_modifier(source, assignment, ACCESS);
            (is_field || (is_member && is_in_constructor(source, assignment)))
                && enclosing_class(source, assignment) == enclosing_class(source, used_at)
        }
        Qualifier::None => !is_member && encloses_use(),
    }
}

/// Returns whether the variable at `used_at` is certain to have what the statement at `assignment`
/// has given it.
pub fn is_assigned_before_use(source: &Source, assignment: usize, used_at: usize) -> bool {
    let qualifier = if is_own_member(source, used_at) { Qualifier::Own } else { Qualifier::None };
    is_visible(source, assignment, qualifier, used_at)
}

const ACCESS: &[&str] = &["private", "protected", "public"];

/// Returns whether the declaration of `name` has one of these modifiers.
fn has_modifier(source: &Source, name: usize, modifiers: &[&str]) -> bool {
    let earlier = (name.saturating_sub(MAX_MODIFIERS)..name).rev();
    let mut words =
        earlier.take_while(|at| source.kind(*at) == Some(Kind::Word) || source.at(*at) == ".");
    words.any(|at| source.line(at) == source.line(name) && modifiers.contains(&source.at(at)))
}

/// Returns whether an assignment is only the default of a field, which a framework or a constructor
/// can set without naming it.
fn is_overridable(source: &Source, name: usize) -> bool {
    let is_field = match class_of(source, name) {
        // The fields of an interface are final, except for those of a Kotlin companion.
        Some(keyword) => source.at(keyword) != "interface" || source.before(name, 1) == "var",
        None => has_modifier(source, name, ACCESS),
    };
    match source.dialect {
        Dialect::Python => is_field && source.at(name + 1) == ":" && source.at(name + 2) != "Final",
        Dialect::Java => is_field && !has_modifier(source, name, &["final", "const", "val"]),
        Dialect::Go | Dialect::JavaScript | Dialect::Php | Dialect::Yaml => false,
    }
}

fn is_own_member(source: &Source, name: usize) -> bool {
    matches!(source.before(name, 1), "." | "::" | "->") && OWN.contains(&source.before(name, 2))
}

fn role(source: &Source, at: usize) -> Role {
    let previous = source.before(at, 1);
    let call = source
        .parent(at)
        .filter(|open| source.at(*open) == "(" && !source.is_declaration_group(*open));
    let value = assigned_value(source, at);
    match call {
        Some(open) if binds_flag(source, at) => match &source.split(open)[..] {
            [_, _, default, _] => Role::Assignment(default.clone()),
            _ => Role::Mutation,
        },
        Some(_) if previous == "&" => Role::Mutation,
        Some(open) if is_parameter_list(source, open) && previous != "=" => {
            Role::Input(value.or_else(|| injected_value(source, at)))
        }
        _ if is_modified(source, at) || is_bound(source, at) || is_in_pattern(source, at) => {
            Role::Mutation
        }
        _ if let Some(placeholder) = injected_value(source, at) => Role::Input(Some(placeholder)),
        Some(_) if value.is_some() => Role::Other,
        _ if let Some(value) = value => match previous {
            "." | "::" | "->" if !is_own_member(source, at) => Role::Mutation,
            // In `a, b = 1, 2`, the first value is not b's.
            "," => Role::Mutation,
            // This is the body of a condition without braces.
            ")" | ":" | "else" if !source.starts_line(at) => Role::Mutation,
            _ => Role::Assignment(value),
        },
        None if is_assigned_with_others(source, at) => Role::Mutation,
        _ if source.at(at + 1) == ":"
            && matches!(previous, "{" | ",")
            && source.dialect != Dialect::Python =>
        {
            Role::Other
        }
        _ if has_go_type(source, at) => Role::Declaration,
        _ => Role::Use,
    }
}

/// Returns whether an operator such as `+=`, `<<=` or `++` changes the name's value.
fn is_modified(source: &Source, name: usize) -> bool {
    let rest = source.text_after(name).trim_start_matches([' ', '\t']);
    let operands = rest.trim_start_matches(|symbol| "+-*/%&|^<>?=!".contains(symbol));
    let operator = &rest[..rest.len() - operands.len()];

    let is_compound_assignment =
        operator.ends_with('=') && !["=", "==", "===", "!=", "!==", "<=", ">="].contains(&operator);
    is_compound_assignment
        || matches!(operator, "++" | "--")
        || matches!(source.before(name, 1), "++" | "--")
}

/// Returns whether a loop, a lambda or an import introduces the name.
fn is_bound(source: &Source, name: usize) -> bool {
    let is_import = source.dialect == Dialect::Python
        && matches!(source.at(source.head(name)), "from" | "import");
    is_import
        || matches!(source.before(name, 1), "for" | "as" | "lambda" | "import")
        || matches!(source.at(name + 1), "in" | "of" | "=>")
        || source.at(name + 1) == "->" && source.dialect == Dialect::Java
}

/// Returns whether the name is destructured, as in `const { ttl } = options` or `({ ttl }) => …`.
fn is_in_pattern(source: &Source, name: usize) -> bool {
    const MAX_NESTING: usize = 4;
    let is_pattern = |open: &usize| {
        if source.starts_line(*open) && source.at(*open) != "{" {
            return true;
        }
        let can_start_pattern = matches!(
            source.before(*open, 1),
            "(" | "[" | "," | ":" | "const" | "let" | "var" | "val" | "import" | "for"
        );
        can_start_pattern && !source.is_declaration_group(*open)
    };

    let around = std::iter::successors(source.parent(name), |open| source.parent(*open));
    around.take(MAX_NESTING).take_while(is_pattern).any(|open| {
        let is_parameter = source
            .parent(open)
            .is_some_and(|outer| source.at(outer) == "(" && is_parameter_list(source, outer));
        is_parameter || matches!(source.at(source.next(open)), "=" | "of" | "in" | "from")
    })
}

/// Returns the expression in `name = …`, `name := …`, `name Type = …` or `name: Type = …`.
fn assigned_value(source: &Source, name: usize) -> Option<Tokens> {
    const MAX_TYPE_TOKENS: usize = 5;
    let has_type = match source.dialect {
        Dialect::Go => has_go_type(source, name),
        _ => source.at(name + 1) == ":",
    };
    let rest = (name + 1..).take(if has_type { MAX_TYPE_TOKENS + 1 } else { 1 });
    let is_type = |at: usize| {
        source.kind(at) == Some(Kind::Word) || [":", ".", "[", "]"].contains(&source.at(at))
    };
    let end =
        rest.take_while(|at| source.line(*at) == source.line(name)).find(|at| !is_type(*at))?;

    if !matches!(source.at(end), "=" | ":=") {
        return None;
    }
    Some(source.expression(end + 1))
}

/// Returns whether a name is one of several that a statement assigns, as in `ttl, err = parse()`.
fn is_assigned_with_others(source: &Source, name: usize) -> bool {
    let mut at = name + 1;
    while source.at(at) == "," && at < name + 16 {
        at += 2;
    }
    at > name + 1 && matches!(source.at(at), "=" | ":=" | "in")
}

/// Returns whether a type follows the name, as in Go's declarations.
fn has_go_type(source: &Source, name: usize) -> bool {
    source.dialect == Dialect::Go
        && source.line(name + 1) == source.line(name)
        && source.kind(name + 1) == Some(Kind::Word)
}

/// Returns the placeholder in Spring's `@Value("…")` on the field or parameter at `name`.
fn injected_value(source: &Source, name: usize) -> Option<Tokens> {
    let mut earlier = (name.saturating_sub(MAX_MODIFIERS)..name).rev();
    let close = earlier.find(|at| source.kind(*at) != Some(Kind::Word))?;
    let open = source.partner(close).filter(|open| *open < close)?;
    if source.before(open, 2) != "@" || source.before(open, 1) != "Value" {
        return None;
    }
    Some(open + 1..close)
}

/// Returns whether the parentheses at `open` declare a function's parameters.
fn is_parameter_list(source: &Source, open: usize) -> bool {
    let name = source.before(open, 1);
    let keyword = source.before(open, 2);
    let after = source.at(source.next(open));

    let is_declared = [name, keyword]
        .iter()
        .any(|word| ["def", "func", "function", "fun", "fn", "class"].contains(word));
    let has_body = matches!(after, "{" | "=>" | "throws")
        || (after == ":" && source.dialect == Dialect::JavaScript)
        || (after == "->" && source.dialect != Dialect::Php);
    let is_go_method = source.dialect == Dialect::Go && keyword == ")";
    let is_call =
        matches!(keyword, "." | "->" | "new" | "@") || matches!(name, "if" | "while" | "switch");
    is_declared || is_go_method || (has_body && !is_call)
}
