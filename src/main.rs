//! The WebAssembly entry points. `assets/start.js` loads the components, shows a preview while it
//! waits, and then mounts the components. `assets/worker.js` calls `handle_message`.

use lock_simulator::app;
use wasm_bindgen::JsError;
use wasm_bindgen::prelude::wasm_bindgen;
use web_sys::js_sys::Function;

/// Fetches the components of the page.
///
/// # Errors
///
/// Fails if the code for the components cannot be fetched.
#[wasm_bindgen]
pub async fn load_components() -> Result<Components, JsError> {
    app::load_components().await.map(Components).map_err(js_error)
}

/// Previews the run in the URL while the components load. Returns whether a preview was shown.
#[wasm_bindgen]
pub fn preview() -> bool {
    app::preview()
}

/// The page's components, loaded and ready to mount.
#[wasm_bindgen]
pub struct Components(app::Mount);

#[wasm_bindgen]
impl Components {
    /// Replaces the static HTML with the components. `start_worker` must return a new worker that
    /// runs `assets/worker.js`.
    pub fn mount(self, start_worker: Function) {
        app::mount(self.0, start_worker);
    }
}

/// Handles a request in the web worker and returns the reply.
///
/// # Errors
///
/// Fails if the code for the request cannot be fetched.
#[wasm_bindgen]
pub async fn handle_message(message: String) -> Result<String, JsError> {
    app::handle_message(&message).await.map_err(js_error)
}

fn js_error(error: impl std::fmt::Display) -> JsError {
    JsError::new(&error.to_string())
}

fn main() {}
