//! Code splitting. Chunks are fetched on first use, while the remaining core suffices for the
//! timeline and verdict of a query.
//!
//! Only a build with the `split` feature separates the chunks (see `xtask/src/split.rs`).

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use crate::app::browser;

#[cfg(feature = "split")]
type LoadError = wasm_split_helpers::SplitLoaderError;
#[cfg(not(feature = "split"))]
type LoadError = std::convert::Infallible;

/// Defines an async function whose code is in a separate file. It fails if the file cannot be
/// fetched, and the next call retries.
macro_rules! split {
    ($name:ident($($argument:ident: $type:ty),*) -> $output:ty, from $file:ident: $body:expr) => {
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn $name($($argument: $type),*) -> Result<$output, LoadError> {
            Ok($body)
        }

        #[cfg(not(feature = "split"))]
        async fn $name($($argument: $type),*) -> Result<$output, LoadError> {
            Ok($body)
        }
    };
}

// Declared after the macro, which they use.
pub mod entry;
pub mod views;

/// Replaces the content of `container` with a view, which may read the old content while it is
/// created. A click that was waiting for the view is replayed.
fn replace_content<V: IntoView + 'static>(
    container: HtmlElement,
    view: impl FnOnce() -> V + 'static,
) {
    let Ok(wrapper) = document().create_element("div") else {
        return;
    };
    mount_to(wrapper.clone().unchecked_into(), view).forget();
    let pending_button = container.query_selector("[data-id][aria-busy]").ok().flatten();
    container.replace_children_with_node_1(&wrapper);
    if let Some(button) = pending_button
        .and_then(|it| browser::find_control(&container, &it.get_attribute("data-id")?))
    {
        button.click();
    }
}
