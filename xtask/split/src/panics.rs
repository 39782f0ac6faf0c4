//! Turns the functions that report a panic into traps.
//!
//! A browser has nowhere to print a panic's message, and the module traps right after formatting it.
//! Once these functions are empty, the optimizer also drops the arguments of each of their calls.

use walrus::{FunctionKind, Module};

/// The beginnings of the paths of the standard library's functions that do nothing but panic.
const PANICS: [&str; 11] = [
    "core::panicking::",
    "core::cell::panic_already_",
    "core::option::expect_failed",
    "core::option::unwrap_failed",
    "core::result::unwrap_failed",
    "core::slice::index::slice_index_fail",
    "core::str::slice_error_fail",
    "alloc::alloc::handle_alloc_error",
    "alloc::raw_vec::handle_error",
    "alloc::sync::panic_arc_overflow",
    "std::thread::local::panic_access_error",
];

/// Replaces the body of each function that only panics with a trap, and returns their number.
pub fn trap_on_panic(module: &mut Module) -> usize {
    let mut count = 0;
    for function in module.funcs.iter_mut() {
        if function.name.as_deref().is_some_and(only_panics)
            && let FunctionKind::Local(local) = &mut function.kind
        {
            let mut body = local.builder_mut().func_body();
            body.instrs_mut().clear();
            body.unreachable();
            count += 1;
        }
    }
    count
}

/// Returns whether a name, such as `core[9f2c]::panicking::panic`, is one of [`PANICS`]. In a chunk, names
/// are still mangled, and the function that forwards a call to the core has a suffix after a space.
fn only_panics(name: &str) -> bool {
    let symbol = name.split(' ').next().unwrap_or(name);
    let name = rustc_demangle::demangle(symbol).to_string();
    let Some((root, path)) = name.split_once("::") else { return false };
    let library = root.split('[').next().unwrap_or(root);
    let name = format!("{library}::{path}");
    PANICS.iter().any(|panic| name.starts_with(panic))
}

#[cfg(test)]
mod tests {
    use walrus::FunctionBuilder;
    use walrus::ir::Instr;

    use super::*;

    #[test]
    fn only_the_standard_panics_become_traps() {
        let mut module = Module::default();
        for name in [
            "core[9f2c]::panicking::panic_bounds_check",
            "core::option::unwrap_failed",
            "_RNvNtCszmZzrkA6DC_4core9panicking18panic_bounds_check indirect_call_shim",
            "std[9f2c]::panicking::panic_count::is_zero_slow_path",
            "locksim_model[9f2c]::option::unwrap_failed",
        ] {
            let mut function = FunctionBuilder::new(&mut module.types, &[], &[]);
            function.name(name.into()).func_body().return_();
            function.finish(Vec::new(), &mut module.funcs);
        }

        assert_eq!(trap_on_panic(&mut module), 3);
        let traps = module.funcs.iter_local().map(|(_, function)| {
            matches!(
                function.block(function.entry_block()).instrs[..],
                [(Instr::Unreachable(_), _)]
            )
        });
        assert_eq!(Vec::from_iter(traps), [true, true, true, false, false]);
    }
}
