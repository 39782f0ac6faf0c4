//! The page's program.

use wasm_bindgen::prelude::wasm_bindgen;

/// Replaces the static simulator. `assets/start.js` calls this when it interrupts no reader.
#[wasm_bindgen]
pub fn mount() {
    lock_simulator::app::mount();
}

/// Answers a request of the check's page. `assets/worker.js` calls this.
///
/// # Errors
///
/// If the code for that cannot be loaded.
#[wasm_bindgen]
pub async fn work(request: String) -> Result<String, wasm_bindgen::JsError> {
    lock_simulator::app::work(request)
        .await
        .map_err(|error| wasm_bindgen::JsError::new(&error.to_string()))
}

fn main() {}
