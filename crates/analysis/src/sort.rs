//! Sorting that adds little to the size of the page.
//!
//! Each call of a sort method of the standard library compiles its own copy of the algorithm, about
//! 5 kB of WebAssembly. These methods share one copy, which sorts indices.

use std::cmp::Ordering;

/// Stable sorting with one copy of the algorithm for all element types.
pub trait CompactSort<T> {
    /// Sorts the elements by `key`, keeping the order of those with equal keys.
    fn compact_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K);

    /// Sorts the elements in ascending order.
    fn compact_sort(&mut self)
    where
        T: Ord + Copy,
    {
        self.compact_sort_by_key(|element| *element);
    }
}

impl<T> CompactSort<T> for Vec<T> {
    fn compact_sort_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        if self.len() < 2 {
            return;
        }
        let order = sorted_indices(self.len(), &|a, b| key(&self[a]).cmp(&key(&self[b])));
        let mut elements: Vec<Option<T>> = self.drain(..).map(Some).collect();
        self.extend(order.into_iter().filter_map(|index| elements[index].take()));
    }
}

#[inline(never)]
fn sorted_indices(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indices: Vec<usize> = (0..count).collect();
    indices.sort_by(|a, b| compare(*a, *b));
    indices
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keeps_the_order_of_equal_keys() {
        let mut pairs = vec![(2, 'a'), (1, 'b'), (2, 'c'), (0, 'd'), (1, 'e')];
        pairs.compact_sort_by_key(|(key, _)| *key);
        assert_eq!(pairs, [(0, 'd'), (1, 'b'), (1, 'e'), (2, 'a'), (2, 'c')]);
    }
}
