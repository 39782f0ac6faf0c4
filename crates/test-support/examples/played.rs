//! Prints the query strings of 50 played runs, one per line, after the `PROPTEST_RNG_SEED` that
//! determines them.

use locksim_test_support::{played_setups, query_string, sample};

fn main() {
    for params in sample(played_setups()).take(50) {
        println!("{}", query_string(&params));
    }
}
