//! Removes the exports of the core that the app never calls.
//!
//! Leptos depends on `wasm-streams` for server functions, which this app has none of. That crate exports
//! its classes, so the linker keeps their code.

use walrus::Module;

/// What the names of those classes' exports contain.
const STREAM_CLASSES: &str = "intounderlying";

/// Removes the exports of the stream classes, so that the optimizer drops their code.
pub fn remove_unused_exports(core: &mut Module) {
    let unused = core.exports.iter().filter(|export| export.name.contains(STREAM_CLASSES));
    for id in Vec::from_iter(unused.map(|export| export.id())) {
        core.exports.delete(id);
    }
}

#[cfg(test)]
mod tests {
    use walrus::FunctionBuilder;

    use super::*;

    #[test]
    fn only_the_stream_classes_lose_their_exports() {
        let mut core = Module::default();
        let function =
            FunctionBuilder::new(&mut core.types, &[], &[]).finish(Vec::new(), &mut core.funcs);
        for name in ["preview", "intounderlyingsink_write", "__wbg_intounderlyingsource_free"] {
            core.exports.add(name, function);
        }

        remove_unused_exports(&mut core);
        let names: Vec<&str> = core.exports.iter().map(|export| export.name.as_str()).collect();
        assert_eq!(names, ["preview"]);
    }
}
