//! The page's program. `assets/start.js` calls its functions in the order in which they stand here.

use lock_simulator::app;
use wasm_bindgen::JsError;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::js_sys::Function;

/// Fetches the components of the page.
///
/// # Errors
///
/// If their code cannot be loaded.
#[wasm_bindgen]
pub async fn load_components() -> Result<Components, JsError> {
    app::load_components().await.map(Components).map_err(|error| JsError::new(&error.to_string()))
}

/// Shows the run of the address meanwhile. Returns whether it did.
#[wasm_bindgen]
pub fn preview() -> bool {
    app::preview()
}

/// The components of the page, once their code is there.
#[wasm_bindgen]
pub struct Components(app::Mount);

#[wasm_bindgen]
impl Components {
    /// Replaces the static HTML. `start_worker` returns a new worker that runs `assets/worker.js`.
    pub fn mount(self, start_worker: Function) {
        app::mount(self.0, start_worker);
    }
}

/// Replies to a message to that worker.
///
/// # Errors
///
/// If the code for that cannot be loaded.
#[wasm_bindgen]
pub async fn handle_message(message: String) -> Result<String, JsError> {
    app::handle_message(&message).await.map_err(|error| JsError::new(&error.to_string()))
}

fn main() {}
