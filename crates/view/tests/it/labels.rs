//! An author's heading and names in diagrams, exports and snippets.

use locksim_params::{Query, ResolvedQuery, percent_encode};
use locksim_view::diagram::{Placement, Scene, Shape, Theme, svg_file, titled_diagram};
use locksim_view::embed::{EmbedOptions, Host, figure_height, single_file, snippet};
use locksim_view::export;

use crate::support::layout::find_layout_defect;
use crate::support::menus::menu_runs;

const MARKUP: &str = "</title><b x=\"'`{{&amp;@";

/// Returns `run` with a heading, and with the same name for all participants.
fn labeled(run: &str, name: &str, heading: &str) -> ResolvedQuery {
    let names = ["A", "B", "C", "D", "E", "service", "storage"].map(|key| format!("{key}:{name}"));
    let [names, heading] = [&names.join(","), heading].map(percent_encode);
    let (query, notices) = Query::parse(&format!("{run}&names={names}&heading={heading}"));
    assert_eq!(notices, []);
    query
}

fn texts(query: &ResolvedQuery, width: f64) -> Vec<String> {
    let shapes = Scene::of(query, Placement::Page).static_diagram(width).shapes;
    let text = |shape| if let Shape::Text(text) = shape { Some(text.content) } else { None };
    shapes.into_iter().filter_map(text).collect()
}

#[test]
fn lanes_have_their_names_and_clients_keep_their_letters() {
    let names = "names=A:billing-1,service:cache,storage:invoices";
    for (run, service) in [
        ("", "cache"),
        ("service=redis&scenario=failover", "cache"),
        ("service=redlock", "cache"),
        ("service=redlock&scenario=clock-jump", "cache 3"),
    ] {
        for width in [296.0, 1080.0] {
            let texts = texts(&Query::parse(&format!("{run}&{names}")).0, width);
            for expected in ["billing-1", "Client A", "Client B", service, "invoices"] {
                assert!(
                    texts.iter().any(|text| text == expected),
                    "{run}: {expected} in {texts:?}"
                );
            }
        }
    }
}

#[test]
fn compared_service_does_not_take_the_name_of_another() {
    let count = |compare| {
        let query = Query::parse(&format!("service=redis&names=service:cache&compare={compare}")).0;
        texts(&query, 1080.0).iter().filter(|text| *text == "cache").count()
    };
    assert_eq!((count("pause:2"), count("service:etcd")), (2, 1));
}

#[test]
fn image_has_the_whole_of_a_name_that_its_lane_shortens() {
    let query = Query::parse("names=A:billing-worker-1-eu-west").0;
    let image = titled_diagram(&Scene::of(&query, Placement::Page), &query);
    let is_name = |shape: &Shape| matches!(shape, Shape::Text(text) if text.content.contains("billing-worker-1-eu-west"));
    assert!(image.shapes.iter().any(is_name));
}

#[test]
fn longest_names_cause_no_layout_defect() {
    let names = ["W", "锁", "س"].map(|letter| letter.repeat(24));
    for (run, name) in menu_runs().step_by(5).zip(names.iter().cycle()) {
        let query = labeled(&run.resolved.print(), name, "");
        for placement in [Placement::Page, Placement::Embedded] {
            let scene = Scene::of(&query, placement);
            for width in [296.0, 600.0] {
                let defect = find_layout_defect(&scene.marked_diagram(&[], width), true);
                assert_eq!(defect, None, "{} at {width} px", query.print());
            }
        }
    }
}

#[test]
fn markup_stays_text_in_snippets_and_files() {
    let query = labeled("", MARKUP, MARKUP);
    let site = "https://a.example/";
    let svg = svg_file(&titled_diagram(&Scene::of(&query, Placement::Page), &query), Theme::Light);
    assert!(svg.contains("&lt;b x="), "{svg}");
    // Drawing it shows that it is well-formed.
    export::rasterize(&svg, (10, 10));

    let options = EmbedOptions::new(Host::Html);
    let file =
        single_file("<title></title><!--diagram-->", site, &query, &options).expect("a file");
    assert!(!file.contains("<b x") && file.matches("</title>").count() == 1, "{file}");
    for &host in Host::ALL {
        let text = snippet(site, &query, &EmbedOptions::new(host));
        if host == Host::Hugo {
            assert!(text.contains("heading=`</title><b x=\"''{{&amp;@`"), "{text}");
        } else {
            assert!(!text.contains("<b x") && !text.contains("{{&"), "{text}");
        }
    }
}

#[test]
fn heading_names_each_export_and_gets_room_in_a_figure() {
    let query = labeled("", "web", "Incident #42: billed twice");
    assert_eq!(export::file_name(&query, "png"), "incident-42-billed-twice-etcd-pause.png");
    assert_eq!(export::file_name(&labeled("", "web", "../?"), "png"), "lock-etcd-pause.png");
    assert!(export::log(&query, "url").starts_with("Incident #42: billed twice\nClient A: web."));

    let options = EmbedOptions::new(Host::Html);
    assert_eq!(options.figure_title(&query), "Incident #42: billed twice");
    assert_eq!(EmbedOptions { title: "Own".into(), ..options }.figure_title(&query), "Own");
    assert!(figure_height(&query) > figure_height(&labeled("", "web", "")));
    assert_eq!(figure_height(&labeled("", "web", "")), figure_height(&Query::parse("").0));
}
