//! A signal whose value belongs to an input, and is discarded when that input changes.

use leptos::prelude::*;

use crate::app::effect::effect;

/// A result or an error message, stored together with the input that it is about.
///
/// The value can be read only while that input is the current one. It does not return if the input
/// does, for example after Back and Forward, because the text that caused an error is gone by then.
pub struct KeyedSignal<I: Send + Sync + 'static, T> {
    input: Memo<I>,
    entry: RwSignal<Option<(I, T)>>,
}

// Deriving these would require `I` and `T` to be `Copy`.
impl<I: Send + Sync, T> Clone for KeyedSignal<I, T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<I: Send + Sync, T> Copy for KeyedSignal<I, T> {}

impl<I, T> KeyedSignal<I, T>
where
    I: Clone + PartialEq + Send + Sync + 'static,
    T: Clone + Send + Sync + 'static,
{
    /// Creates a signal without a value. `input` returns everything that a value depends on.
    pub fn new(input: impl Fn() -> I + Send + Sync + 'static) -> Self {
        let signal = KeyedSignal { input: Memo::new(move |_| input()), entry: RwSignal::new(None) };
        effect(move || {
            let current = signal.input.get();
            if signal.entry.read().as_ref().is_some_and(|(input, _)| *input != current) {
                signal.clear();
            }
        });
        signal
    }

    /// Returns the value for the current input, if there is one.
    pub fn get(self) -> Option<T> {
        let current = self.input.get();
        let (input, value) = self.entry.get()?;
        if input == current { Some(value) } else { None }
    }

    /// Sets the value for the current input. Work that finishes later uses [`Self::setter`].
    pub fn set(self, value: T) {
        self.setter()(value);
    }

    /// Returns a function that sets the value for the input as it is now. The function does nothing
    /// if the input has changed by the time it is called, or if the component has been removed.
    pub fn setter(self) -> impl Fn(T) {
        let original = self.input.try_get_untracked();
        move |value| {
            let current = self.input.try_get_untracked();
            if current == original {
                self.entry.set(current.map(|input| (input, value)));
            }
        }
    }

    /// Discards the value.
    pub fn clear(self) {
        self.entry.set(None);
    }
}
