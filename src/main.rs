//! The page's program.

use wasm_bindgen::prelude::wasm_bindgen;

/// Replaces the static simulator. `assets/start.js` calls this when it interrupts no reader.
#[wasm_bindgen]
pub fn mount() {
    lock_simulator::app::mount();
}

fn main() {}
