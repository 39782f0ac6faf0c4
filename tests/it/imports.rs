//! Checks that source files have no import cycles, which Cargo prevents only between crates.
//!
//! A module and its own descendants may import each other. A name that is imported through a
//! re-export counts as imported from the file that defines it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use syn::{Item, UseTree};
use walkdir::WalkDir;

/// A module path relative to the crate root, such as `["limits", "margin"]` for
/// `crate::limits::margin`.
type ModulePath = Vec<String>;

/// The imports of each file in a crate. Each import is a pair of the imported name and the path as
/// written in the `use` item.
type Imports = BTreeMap<ModulePath, Vec<(String, ModulePath)>>;

fn read_imports(sources: &Path) -> Imports {
    let mut imports = Imports::new();
    for entry in WalkDir::new(sources) {
        let path = entry.expect("the directory is readable").into_path();
        if path.extension().is_none_or(|extension| extension != "rs") {
            continue;
        }

        let own_path = path.strip_prefix(sources).expect("the file is a source").with_extension("");
        let names = own_path.iter().map(|name| name.to_string_lossy().into_owned());
        let module =
            names.filter(|name| !["mod", "lib", "main"].contains(&name.as_str())).collect();
        let text = fs::read_to_string(&path).expect("the file is readable");
        let file = syn::parse_file(&text).unwrap_or_else(|error| panic!("{path:?}: {error}"));
        let file_imports = imports.entry(module).or_default();
        for item in file.items {
            if let Item::Use(item) = item {
                flatten(&item.tree, Vec::new(), file_imports);
            }
        }
    }
    imports
}

fn flatten(tree: &UseTree, mut path: ModulePath, into: &mut Vec<(String, ModulePath)>) {
    let (last, name) = match tree {
        UseTree::Path(it) => {
            path.push(it.ident.to_string());
            return flatten(&it.tree, path, into);
        }
        UseTree::Group(it) => {
            return it.items.iter().for_each(|it| flatten(it, path.clone(), into));
        }
        UseTree::Name(it) => (it.ident.to_string(), it.ident.to_string()),
        UseTree::Rename(it) => (it.ident.to_string(), it.rename.to_string()),
        UseTree::Glob(_) => ("*".into(), "*".into()),
    };
    path.push(last);
    into.push((name, path));
}

/// Resolves `path` as it is written in the file `from`, and returns the file that defines the item.
/// Returns `from` if the item belongs to another crate.
fn defining_file(imports: &Imports, from: &[String], path: &[String]) -> ModulePath {
    let mut module = from.to_vec();
    for (index, segment) in path.iter().enumerate() {
        let child = [&module[..], std::slice::from_ref(segment)].concat();
        match segment.as_str() {
            "crate" => module.clear(),
            "super" => drop(module.pop()),
            "self" => {}
            _ if imports.contains_key(&child) => module = child,
            _ if index == 0 => break,
            _ => {
                let reexport = imports[&module].iter().find(|(name, _)| name == segment);
                return reexport
                    .map_or(module.clone(), |(_, it)| defining_file(imports, &module, it));
            }
        }
    }
    module
}

/// Returns the files that are part of a cycle, or lie between two cycles.
fn files_in_cycles(imports: &Imports) -> BTreeSet<String> {
    let mut edges = BTreeSet::new();
    for (from, file_imports) in imports {
        let targets = file_imports.iter().map(|(_, path)| defining_file(imports, from, path));
        // Ignore imports from ancestors, but keep imports from descendants, so that a cycle that
        // passes through a submodule is still detected.
        let others = targets.filter(|to| !from.starts_with(to));
        edges.extend(others.map(|to| (from.join("::"), to.join("::"))));
    }
    loop {
        let (sources, targets): (BTreeSet<_>, BTreeSet<_>) = edges.iter().cloned().unzip();
        if sources == targets {
            return sources;
        }
        edges.retain(|(from, to)| targets.contains(from) && sources.contains(to));
    }
}

#[test]
fn source_files_have_no_import_cycles() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let crates = fs::read_dir(root.join("crates")).expect("the directory is readable");
    let crates = crates.map(|entry| entry.expect("the directory is readable").path());
    let mut found = BTreeMap::new();
    for package in crates.chain([root.into(), root.join("xtask")]) {
        let imports = read_imports(&package.join("src"));
        found.insert(package, files_in_cycles(&imports));
    }
    found.retain(|_, files| !files.is_empty());
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn detects_cycle_through_reexport() {
    let path = |text: &str| text.split_terminator("::").map(String::from).collect::<ModulePath>();
    let imports = Imports::from([
        (path(""), vec![("B".into(), path("b::B"))]),
        (path("a"), vec![("B".into(), path("crate::B"))]),
        (path("b"), vec![("A".into(), path("super::a::A"))]),
        (path("c"), vec![("A".into(), path("crate::a::A"))]),
    ]);
    assert_eq!(files_in_cycles(&imports), BTreeSet::from(["a".into(), "b".into()]));
}
