//! Access to the parts of a state that keep growing while its behavior only repeats.

/// A number that grows as a run goes on.
pub enum Counter<'a> {
    /// An instant, in microseconds.
    Time(&'a mut u64),
    /// A version or a sequence number.
    Sequence(&'a mut u64),
}

/// State that contains [`Counter`]s.
///
/// Leaving out a field is safe but slow: if the field changes, the state never equals an earlier
/// one, so nothing is skipped.
pub trait Counters {
    /// Calls `visit` with each counter, in a fixed order.
    fn visit_counters(&mut self, visit: &mut dyn FnMut(Counter));
}

impl Counters for u64 {
    fn visit_counters(&mut self, visit: &mut dyn FnMut(Counter)) {
        visit(Counter::Sequence(self));
    }
}

impl<T: Counters> Counters for Option<T> {
    fn visit_counters(&mut self, visit: &mut dyn FnMut(Counter)) {
        self.iter_mut().for_each(|item| item.visit_counters(visit));
    }
}

impl<T: Counters> Counters for Vec<T> {
    fn visit_counters(&mut self, visit: &mut dyn FnMut(Counter)) {
        self.iter_mut().for_each(|item| item.visit_counters(visit));
    }
}

/// Implements [`Counters`] from the fields of a struct, or from patterns and the names they bind.
macro_rules! counters {
    ($type:ty { $($field:tt),+ $(,)? }) => {
        impl $crate::counter::Counters for $type {
            fn visit_counters(&mut self, visit: &mut dyn FnMut($crate::counter::Counter)) {
                $(self.$field.visit_counters(visit);)+
            }
        }
    };
    ($type:ty { $($pattern:pat => $name:ident),+ $(,)? }) => {
        impl $crate::counter::Counters for $type {
            fn visit_counters(&mut self, visit: &mut dyn FnMut($crate::counter::Counter)) {
                $(if let $pattern = self {
                    $name.visit_counters(visit);
                })+
            }
        }
    };
}

pub(crate) use counters;
