//! Code splitting. The main binary contains only the code for showing a run's timeline, and the verdict
//! on a built-in scenario. The rest is split into chunks, which are fetched on first use.
//!
//! Only a build with the `split` feature separates the chunks (see `xtask/split`).

use leptos::prelude::*;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlElement;

use crate::app::browser;

#[cfg(feature = "split")]
type LoadError = wasm_split_helpers::SplitLoaderError;
#[cfg(not(feature = "split"))]
type LoadError = std::convert::Infallible;

/// Defines an async function whose code is in a separate chunk. The function fails if the chunk
/// cannot be fetched, and tries again on the next call.
///
/// The splitter makes a module for each set of chunks that share a function. A chunk that is loaded
/// `with page` claims all of the page's code, so that this stays in one module instead of dozens.
macro_rules! split {
    ($name:ident($($argument:ident: $type:ty),*) -> $output:ty, from $file:ident with page: $body:expr) => {
        split!($name($($argument: $type),*) -> $output, from $file: {
            std::hint::black_box($crate::app::run_page::mount_page as fn(HtmlElement));
            $body
        });
    };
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

// These modules use the macro, so they must be declared after it.
pub mod entry;
pub mod views;

/// Replaces the content of `container` with a view. The old content is still in the DOM while
/// `view` runs. If the user clicked a control while the view was loading, the click is replayed.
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

    if let Some(old_button) = pending_button
        && let Some(id) = old_button.get_attribute("data-id")
        && let Some(button) = browser::find_control(&container, &id)
    {
        button.click();
    }
}
