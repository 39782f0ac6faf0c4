//! The runs that most visitors see: those that the menus offer.

use locksim_analysis::Run;
use locksim_test_support::menus::menu_columns;

pub fn menu_runs() -> impl Iterator<Item = Run> {
    menu_columns().into_iter().flat_map(|column| column.runs).map(|run| Run::of(&run))
}
