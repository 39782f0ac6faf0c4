//! What other pages are given: snippets.

use locksim_params::{Query, QuizSubject, ThemeChoice};
use locksim_view::diagram::embed::{
    EditScope, EmbedOptions, Host, figure_height, figure_url, single_file, snippet, support_file,
};

const SITE: &str = "https://your.host/locks/";
/// A title with characters that mean something in HTML, Markdown, MDX or Hugo.
const NASTY: &str = r#"A "quoted" <b>&amp; `tick` [x](y) \ {z} {{< s >}} */"#;

fn run(link: &str) -> Query {
    let (query, notices) = Query::parse(link);
    assert!(notices.is_empty(), "{link}: {notices:?}");
    *query
}

fn plain(host: Host, link: &str) -> String {
    snippet(SITE, &run(link), &EmbedOptions::new(host))
}

/// A run and choices in which nothing is left at its default.
fn chosen(host: Host) -> (Query, EmbedOptions) {
    let run =
        run("service=redis&scenario=custom&faults=pause:A:work~0.25:8,crash:redis1:4:2&t=6.5");
    let choices = EmbedOptions {
        host,
        package: None,
        theme: ThemeChoice::Dark,
        editable: EditScope::Nothing,
        question: Some(QuizSubject::Holder),
        title: "Who has it?".into(),
    };
    (run, choices)
}

#[test]
fn a_snippet_reserves_its_height_and_has_a_link_for_those_without_scripts() {
    assert_eq!(
        plain(Host::Html, "storage=fencing"),
        "<div>\n<script src=\"https://your.host/locks/v1/embed.js\" async></script>\n\
         <lock-simulator storage=\"fencing\" style=\"display: block; min-height: 420px\">\
         <a href=\"https://your.host/locks/v1/?storage=fencing\">etcd: A freezes</a>\
         </lock-simulator>\n</div>\n"
    );
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Readme) {
        assert!(plain(host, "").contains("420"), "{host:?}");
    }
}

#[test]
fn the_script_comes_from_npm_only_if_a_package_is_chosen() {
    let choices = EmbedOptions { package: Some("@some/locks"), ..EmbedOptions::new(Host::Html) };
    let script = concat!("npm/@some/locks@", env!("CARGO_PKG_VERSION"), "/embed.js");
    assert!(snippet(SITE, &run(""), &choices).contains(script));
    assert!(Host::ALL.iter().all(|&host| !plain(host, "").contains("npm")));
}

#[test]
fn a_single_file_has_its_run_its_title_as_text_and_its_picture() {
    let choices =
        EmbedOptions { title: "</title><script>@query@".into(), ..EmbedOptions::new(Host::Html) };
    let saved = |blank| single_file(blank, SITE, &run("pause=3"), &choices);
    let html =
        saved(include_str!("../../../../../assets/v1/index.html")).expect("it has the marks");
    assert!(html.contains("<title>&#60;/title&#62;&#60;script&#62;&#64;query&#64;</title>"));
    assert!(html.contains("<meta name=\"run\" content=\"pause=3\">") && html.contains("<svg "));
    assert_eq!(saved("<title>Not found</title>"), None);
}

#[test]
fn an_iframe_is_lazy_and_has_a_title_and_room_for_its_run() {
    let rest = "title=\"etcd: A freezes\"\n  width=\"100%\" height=\"420\"";
    let end = "loading=\"lazy\"></iframe>\n";
    let src = "https://your.host/locks/v1/";
    assert_eq!(
        plain(Host::Iframe, ""),
        format!("<iframe src=\"{src}\" {rest} style=\"border: 0\" {end}")
    );
    assert!(figure_height(&run("clients=5").resolve()) > 500);
}

#[test]
fn a_readme_has_the_animation_unless_there_is_a_question() {
    assert_eq!(
        plain(Host::Readme, "pause=3"),
        "[![etcd: A freezes](lock-etcd-pause-d0e6880c.gif)](<https://your.host/locks/v1/?pause=3>)\n"
    );
    let choices =
        EmbedOptions { question: Some(QuizSubject::Stored), ..EmbedOptions::new(Host::Readme) };
    assert_eq!(
        snippet(SITE, &run(""), &choices),
        "[etcd: A freezes](<https://your.host/locks/v1/?quiz=stored>)\n"
    );
}

#[test]
fn every_choice_is_in_the_snippet() {
    let (run, choices) = chosen(Host::Iframe);
    let link = "service=redis&amp;scenario=custom&amp;faults=pause:A:work~0.25:8,crash:redis1:4:2\
                &amp;t=6.5&amp;theme=dark&amp;controls=none&amp;quiz=holder";
    assert_eq!(
        snippet(SITE, &run, &choices),
        format!(
            "<iframe src=\"https://your.host/locks/v1/?{link}\" title=\"Who has it?\"\n  \
             width=\"100%\" height=\"440\" style=\"border: 0\" loading=\"lazy\"></iframe>\n"
        )
    );
    let element = snippet(SITE, &run, &EmbedOptions { host: Host::Html, ..choices });
    let attributes = "service=\"redis\" scenario=\"custom\" \
                      faults=\"pause:A:work~0.25:8,crash:redis1:4:2\" t=\"6.5\" theme=\"dark\" \
                      controls=\"none\" quiz=\"holder\" title=\"Who has it?\" ";
    assert!(element.contains(attributes), "{element}");
}

#[test]
fn a_title_is_text_and_nothing_else_in_every_host() {
    let run = run("pause=3");
    let of = |host| {
        snippet(SITE, &run, &EmbedOptions { title: NASTY.into(), ..EmbedOptions::new(host) })
    };
    let escaped = "A &#34;quoted&#34; &#60;b&#62;&#38;amp&#59; &#96;tick&#96; &#91;x&#93;(y) &#92; \
                   &#123;z&#125; &#123;&#123;&#60; s &#62;&#125;&#125; &#42;/";
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Hugo) {
        assert!(of(host).contains(escaped) && !of(host).contains("<b>"), "{}", of(host));
    }
    assert!(
        of(Host::Hugo)
            .contains(r#" title=`A "quoted" <b>&amp; 'tick' [x](y) \ {z} {{< s >}} */` "#)
    );
}

/// The addresses of figures in a text, as a browser takes them.
fn addresses(text: &str) -> Vec<String> {
    let starts = text.match_indices("https://your.host/locks/v1/");
    let all = starts.map(|(start, _)| text[start..].split(['"', '>']).next().unwrap_or_default());
    let figures = all.filter(|address| !address.ends_with(".js"));
    figures.map(|address| address.replace("&amp;", "&")).collect()
}

#[test]
fn every_address_in_a_snippet_is_the_query_that_was_chosen() {
    let links = [
        "",
        "service=redlock&scenario=clock-jump",
        "service=chubby&storage=fencing&lock-delay=10&t=3",
        "storage=conditional&compare=storage:fencing;lease:7",
        "scenario=custom&starts=1,0&faults=delay:A-storage:write~0.5:8&clients=5&jitter=2.5",
    ];
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Hugo) {
        let plain = links.map(|link| (run(link), EmbedOptions::new(host)));
        for (run, choices) in plain.into_iter().chain([chosen(host)]) {
            let wanted = choices.query(&run);
            let found = addresses(&snippet(SITE, &run, &choices));
            assert_eq!(found, [figure_url(SITE, &wanted)], "{host:?}");
            let query = found[0].split_once('?').map_or("", |(_, query)| query);
            let (query, notices) = Query::parse(query);
            assert!(notices.is_empty(), "{notices:?}");
            assert_eq!(query.print(), wanted.print());
        }
    }
}

#[test]
fn the_address_of_a_site_stays_whole_in_every_host() {
    let site = "https://your.host/a(b)/";
    let run = run("");
    let markdown = snippet(site, &run, &EmbedOptions::new(Host::Readme));
    assert!(markdown.ends_with("](<https://your.host/a(b)/v1/>)\n"), "{markdown}");
    let iframe = snippet(site, &run, &EmbedOptions::new(Host::Iframe));
    assert!(iframe.starts_with("<iframe src=\"https://your.host/a(b)/v1/\" "), "{iframe}");
}

#[test]
fn only_hugo_and_typescript_need_a_file() {
    for &host in Host::ALL {
        assert_eq!(
            support_file(SITE, &EmbedOptions::new(host)).is_some(),
            [Host::Hugo, Host::Next].contains(&host)
        );
    }
}

#[test]
fn the_file_for_a_shortcode_has_the_address_of_the_site_and_no_other() {
    let site = "https://some.where/a&b/";
    let text = support_file(site, &EmbedOptions::new(Host::Hugo)).expect("it needs one").text;
    assert_eq!(text.matches("https://").count(), 2, "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/embed.js\""), "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/?{{ querify "), "{text}");
}
