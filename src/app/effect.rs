//! Effects that share one copy of their machinery.

use leptos::prelude::Effect;

/// Creates an [`Effect`]. `Effect::new` compiles a task for each closure, which adds up in the download.
pub fn effect(run: impl FnMut() + 'static) {
    boxed_effect(Box::new(run));
}

fn boxed_effect(run: Box<dyn FnMut()>) {
    Effect::new(run);
}
