//! Tests of the reference tables.

use lock_simulator::site::{KEY_GROUPS, Table};
use locksim_params::{KEYS, schema};

#[test]
fn every_url_parameter_is_in_exactly_one_group() {
    let mut grouped: Vec<&str> =
        KEY_GROUPS.iter().flat_map(|group| group.keys.split(' ')).collect();
    let mut all: Vec<&str> = KEYS.iter().map(|key| key.name).chain([schema::COMPARE]).collect();
    grouped.sort_unstable();
    all.sort_unstable();
    assert_eq!(grouped, all);
}

#[test]
fn table_has_same_cells_in_markdown_and_html() {
    let rows = vec![vec!["`a`".into(), "1 < `2,3`".into()], vec!["`b`".into(), String::new()]];
    let table = Table { head: &["key", "values"], rows };
    assert_eq!(
        table.markdown(),
        "| key | values |\n| --- | --- |\n| `a` | 1 < `2,3` |\n| `b` |  |\n"
    );
    assert_eq!(
        table.to_string(),
        "<div class=\"wrap\" tabindex=\"0\" role=\"region\" aria-label=\"Reference by key\">\n\
         <table class=\"reference\">\n\
         <thead><tr><th scope=\"col\">key</th><th scope=\"col\">values</th></tr></thead>\n\
         <tbody>\n\
         <tr><th scope=\"row\"><code>a</code></th>\
         <td data-column=\"values\">1 &#60; <code>2,<wbr>3</code></td></tr>\n\
         <tr><th scope=\"row\"><code>b</code></th><td></td></tr>\n</tbody>\n</table>\n</div>"
    );
}
