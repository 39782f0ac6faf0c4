//! Tests of the snippets that embed a figure in another page.

use locksim_params::{Query, QuizSubject, ThemeChoice};
use locksim_view::embed::{
    EditScope, EmbedOptions, Host, fencing_gap_warning, figure_height, figure_url, single_file,
    snippet, support_file,
};

const SITE: &str = "https://your.host/locks/";
/// A title with characters that are special in HTML, Markdown, MDX or Hugo.
const SPECIAL_TITLE: &str = r#"A "quoted" <b>&amp; `tick` [x](y) \ {z} {{< s >}} */"#;

fn run(input: &str) -> Query {
    let (query, notices) = Query::parse(input);
    assert!(notices.is_empty(), "{input}: {notices:?}");
    *query
}

fn default_snippet(host: Host, query: &str) -> String {
    snippet(SITE, &run(query), &EmbedOptions::new(host))
}

/// Returns a query and embed options that differ from the defaults.
fn customized(host: Host) -> (Query, EmbedOptions) {
    let run =
        run("service=redis&scenario=custom&faults=pause:A:work~0.25:8,crash:redis1:4:2&t=6.5");
    let options = EmbedOptions {
        has_state_view: true,
        host,
        package: None,
        theme: ThemeChoice::Dark,
        editable: EditScope::Nothing,
        question: Some(QuizSubject::Holder),
        has_explanation: false,
        fences_reads: false,
        title: "Who has it?".into(),
    };
    (run, options)
}

#[test]
fn snippet_reserves_height_and_has_fallback_link() {
    assert_eq!(
        default_snippet(Host::Html, "storage=fencing"),
        "<div>\n<script src=\"https://your.host/locks/v1/embed.js\" async></script>\n\
         <lock-simulator storage=\"fencing\" style=\"display: block; min-height: 610px\">\
         <a href=\"https://your.host/locks/v1/?storage=fencing\">etcd: A pauses for 8 s, with fencing tokens</a>\
         </lock-simulator>\n</div>\n"
    );
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Readme) {
        assert!(default_snippet(host, "").contains("580"), "{host:?}");
    }
}

#[test]
fn script_loads_from_npm_only_if_package_is_set() {
    let options = EmbedOptions { package: Some("@some/locks"), ..EmbedOptions::new(Host::Html) };
    let script = concat!("npm/@some/locks@", env!("CARGO_PKG_VERSION"), "/embed.js");
    assert!(snippet(SITE, &run(""), &options).contains(script));
    assert!(Host::ALL.iter().all(|&host| !default_snippet(host, "").contains("npm")));
}

#[test]
fn single_file_contains_query_escaped_title_and_diagram() {
    let options =
        EmbedOptions { title: "</title><script>@query@".into(), ..EmbedOptions::new(Host::Html) };
    let export = |shell| single_file(shell, SITE, &run("pause=3"), &options);
    let html = export(include_str!("../../../../assets/v1/index.html"))
        .expect("the shell should have the placeholders");
    assert!(html.contains("<title>&#60;/title&#62;&#60;script&#62;&#64;query&#64;</title>"));
    assert!(html.contains("<meta name=\"run\" content=\"pause=3\">") && html.contains("<svg "));
    assert_eq!(export("<title>Not found</title>"), None);
}

#[test]
fn iframe_loads_lazily_has_title_and_fits_run() {
    let rest = "title=\"etcd: A pauses for 8 s\" name=\"etcd: A pauses for 8 s\"\n  width=\"100%\" height=\"580\"";
    let end = "loading=\"lazy\"></iframe>\n";
    let src = "https://your.host/locks/v1/";
    assert_eq!(
        default_snippet(Host::Iframe, ""),
        format!("<iframe src=\"{src}\" {rest} style=\"border: 0\" {end}")
    );
    assert!(figure_height(&run("clients=5").resolve()) > 600);
}

#[test]
fn readme_snippet_uses_animation_unless_quiz_is_set() {
    assert_eq!(
        default_snippet(Host::Readme, "pause=3"),
        "[![etcd: A pauses for 3 s](lock-etcd-pause-d0e6880c.gif)](<https://your.host/locks/v1/?pause=3>)\n"
    );
    let options =
        EmbedOptions { question: Some(QuizSubject::Stored), ..EmbedOptions::new(Host::Readme) };
    assert_eq!(
        snippet(SITE, &run(""), &options),
        "[etcd: A pauses for 8 s (guess what will be stored)](<https://your.host/locks/v1/?quiz=stored>)\n"
    );
}

#[test]
fn snippet_includes_every_option() {
    let (run, options) = customized(Host::Iframe);
    let query = "service=redis&amp;scenario=custom&amp;faults=pause:A:work~0.25:8,crash:redis1:4:2\
                &amp;t=6.5&amp;theme=dark&amp;controls=none&amp;explanation=off&amp;state=on&amp;quiz=holder";
    assert_eq!(
        snippet(SITE, &run, &options),
        format!(
            "<iframe src=\"https://your.host/locks/v1/?{query}\" title=\"Who has it?\" name=\"Who has it?\"\n  \
             width=\"100%\" height=\"610\" style=\"border: 0\" loading=\"lazy\"></iframe>\n"
        )
    );
    let element = snippet(SITE, &run, &EmbedOptions { host: Host::Html, ..options });
    let attributes = "service=\"redis\" scenario=\"custom\" \
                      faults=\"pause:A:work~0.25:8,crash:redis1:4:2\" t=\"6.5\" theme=\"dark\" \
                      controls=\"none\" explanation=\"off\" state=\"on\" quiz=\"holder\" title=\"Who has it?\" ";
    assert!(element.contains(attributes), "{element}");
}

#[test]
fn title_is_escaped_for_every_host() {
    let run = run("pause=3");
    let snippet_for = |host| {
        snippet(
            SITE,
            &run,
            &EmbedOptions { title: SPECIAL_TITLE.into(), ..EmbedOptions::new(host) },
        )
    };
    let escaped = "A &#34;quoted&#34; &#60;b&#62;&#38;amp&#59; &#96;tick&#96; &#91;x&#93;(y) &#92; \
                   &#123;z&#125; &#123;&#123;&#60; s &#62;&#125;&#125; &#42;/";
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Hugo) {
        assert!(
            snippet_for(host).contains(escaped) && !snippet_for(host).contains("<b>"),
            "{}",
            snippet_for(host)
        );
    }
    assert!(
        snippet_for(Host::Hugo)
            .contains(r#" title=`A "quoted" <b>&amp; 'tick' [x](y) \ {z} {{< s >}} */` "#)
    );
}

/// Returns the figure URLs in `text`, unescaped as a browser would read them.
fn figure_urls(text: &str) -> Vec<String> {
    let starts = text.match_indices("https://your.host/locks/v1/");
    let all = starts.map(|(start, _)| text[start..].split(['"', '>']).next().unwrap_or_default());
    let figures = all.filter(|url| !url.ends_with(".js"));
    figures.map(|url| url.replace("&amp;", "&")).collect()
}

#[test]
fn snippet_url_parses_back_to_same_query() {
    let queries = [
        "",
        "service=redlock&scenario=clock-jump",
        "service=chubby&storage=fencing&lock-delay=10&t=3",
        "storage=conditional&compare=storage:fencing;lease:7",
        "scenario=custom&starts=1,0&faults=delay:A-storage:write~0.5:8&clients=5&jitter=2.5",
    ];
    for &host in Host::ALL.iter().filter(|&&host| host != Host::Hugo) {
        let defaults = queries.map(|query| (run(query), EmbedOptions::new(host)));
        for (run, options) in defaults.into_iter().chain([customized(host)]) {
            let expected = options.query(&run);
            let found = figure_urls(&snippet(SITE, &run, &options));
            assert_eq!(found, [figure_url(SITE, &expected)], "{host:?}");
            let query = found[0].split_once('?').map_or("", |(_, query)| query);
            let (query, notices) = Query::parse(query);
            assert!(notices.is_empty(), "{notices:?}");
            assert_eq!(query.print(), expected.print());
        }
    }
}

#[test]
fn site_url_with_parentheses_is_preserved() {
    let site = "https://your.host/a(b)/";
    let run = run("");
    let markdown = snippet(site, &run, &EmbedOptions::new(Host::Readme));
    assert!(markdown.ends_with("](<https://your.host/a(b)/v1/>)\n"), "{markdown}");
    let iframe = snippet(site, &run, &EmbedOptions::new(Host::Iframe));
    assert!(iframe.starts_with("<iframe src=\"https://your.host/a(b)/v1/\" "), "{iframe}");
}

#[test]
fn only_hugo_and_typescript_need_support_file() {
    for &host in Host::ALL {
        assert_eq!(
            support_file(SITE, &EmbedOptions::new(host)).is_some(),
            [Host::Hugo, Host::Next].contains(&host)
        );
    }
}

#[test]
fn hugo_shortcode_references_only_site_url() {
    let site = "https://some.where/a&b/";
    let text =
        support_file(site, &EmbedOptions::new(Host::Hugo)).expect("Hugo should need a file").text;
    assert_eq!(text.matches("https://").count(), 2, "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/embed.js\""), "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/?{{ querify "), "{text}");
}

#[test]
fn titles_tell_similar_figures_apart() {
    let queries = [
        "",
        "pause=3",
        "lease=3",
        "storage=fencing",
        "storage=fencing&fence-reads=on",
        "check=on",
        "workload=leader",
        "map=on",
        "client-view=on",
    ];
    let titles = queries.map(|query| EmbedOptions::new(Host::Html).figure_title(&run(query)));
    assert_eq!(std::collections::BTreeSet::from(titles).len(), queries.len());
}

#[test]
fn author_is_warned_of_the_fencing_gap_only_if_readers_can_see_it() {
    let warning = |query| fencing_gap_warning(&run(query).resolve());
    for query in ["storage=fencing", "storage=fencing&controls=lease", "pause=5&controls=storage"] {
        assert!(warning(query).is_some(), "{query}");
    }
    for query in [
        "pause=5",
        "controls=storage",
        "storage=fencing&controls=none",
        "storage=fencing&fence-reads=on&pause=5",
    ] {
        assert_eq!(warning(query), None, "{query}");
    }
}
