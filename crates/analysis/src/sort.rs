//! Sorting that adds little to the size of the page.
//!
//! Each call of a sort method of the standard library compiles its own copy of the algorithm, about
//! 5 kB of WebAssembly. These methods share one short merge sort of indices.

use std::cmp::Ordering;
use std::ops::Range;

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
        let order = sorted_indices(0..self.len(), &|a, b| key(&self[a]).cmp(&key(&self[b])));
        let mut elements: Vec<Option<T>> = self.drain(..).map(Some).collect();
        self.extend(order.into_iter().filter_map(|index| elements[index].take()));
    }
}

fn sorted_indices(indices: Range<usize>, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    if indices.clone().skip(1).all(|index| compare(index - 1, index).is_le()) {
        return indices.collect();
    }

    let middle = indices.start.midpoint(indices.end);
    let mut earlier = sorted_indices(indices.start..middle, compare).into_iter().peekable();
    let mut merged = Vec::with_capacity(indices.len());
    for later in sorted_indices(middle..indices.end, compare) {
        while let Some(index) = earlier.next_if(|index| compare(*index, later).is_le()) {
            merged.push(index);
        }
        merged.push(later);
    }
    merged.extend(earlier);
    merged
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

    #[test]
    fn agrees_with_the_standard_library() {
        for count in 0..200 {
            let mut pairs =
                Vec::from_iter((0..count).map(|index| (index * index * 31 % 17, index)));
            let mut expected = pairs.clone();
            expected.sort_by_key(|(key, _)| *key);
            pairs.compact_sort_by_key(|(key, _)| *key);
            assert_eq!(pairs, expected);
        }
    }
}
