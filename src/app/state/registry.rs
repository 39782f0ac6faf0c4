//! The state objects and controllers of one run, which components find by type.
//!
//! They share a single Leptos context, because each context adds its own lookup to the download, and
//! because a lazily loaded view is a separate reactive root, to which all of them must be passed.

use std::any::Any;

use leptos::prelude::*;

/// The state objects and controllers of one run, at most one of each type.
#[derive(Clone, Copy, Default)]
pub struct Registry(StoredValue<Vec<Box<dyn Any + Send + Sync>>>);

impl Registry {
    /// Returns the registry of the current reactive owner.
    pub fn current() -> Registry {
        expect_context()
    }

    /// Makes this the registry of the current reactive owner.
    pub fn provide(self) {
        provide_context(self);
    }

    /// Adds `object`, and returns it.
    pub fn add<T: Copy + Send + Sync + 'static>(self, object: T) -> T {
        self.push(Box::new(object));
        object
    }

    fn push(self, object: Box<dyn Any + Send + Sync>) {
        self.0.write_value().push(object);
    }

    fn visit(self, visitor: &mut dyn FnMut(&dyn Any)) {
        self.0.read_value().iter().for_each(|object| visitor(object.as_ref()));
    }
}

/// Returns the object of type `T` in the [current](Registry::current) registry.
pub fn registered<T: Copy + 'static>() -> T {
    let mut found = None;
    Registry::current().visit(&mut |object| found = found.or(object.downcast_ref().copied()));
    found.expect("every object is registered before anything asks for it")
}
