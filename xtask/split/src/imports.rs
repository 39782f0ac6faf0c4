//! Shortens the names of the functions that the core imports from its JavaScript glue.
//!
//! wasm-bindgen ends each with a hash, which does not compress, and which both files contain.

use walrus::Module;

/// The number of hexadecimal digits in such a hash.
const HASH_LEN: usize = 16;

/// Renames the imports of `core`, and returns the `glue` with the same names.
pub fn shorten_imports(core: &mut Module, mut glue: String) -> String {
    for (number, import) in core.imports.iter_mut().enumerate() {
        if has_hash(&import.name) && glue.contains(&import.name) {
            let short = format!("_{number}");
            glue = glue.replace(&import.name, &short);
            import.name = short;
        }
    }
    glue
}

fn has_hash(name: &str) -> bool {
    let (_, hash) = name.rsplit_once('_').unwrap_or_default();
    hash.len() == HASH_LEN && hash.bytes().all(|digit| digit.is_ascii_hexdigit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashed_names_change_in_both_files() {
        let mut core = Module::default();
        let signature = core.types.add(&[], &[]);
        for name in ["__wbindgen_init_table", "__wbg_now_0123456789abcdef"] {
            core.add_import_func("glue", name, signature);
        }

        let glue = "{ __wbindgen_init_table() {}, __wbg_now_0123456789abcdef() {} }";
        assert_eq!(
            shorten_imports(&mut core, glue.into()),
            "{ __wbindgen_init_table() {}, _1() {} }"
        );
        let names: Vec<&str> = core.imports.iter().map(|import| import.name.as_str()).collect();
        assert_eq!(names, ["__wbindgen_init_table", "_1"]);
    }
}
