//! What other pages are given: snippets.

use lock_simulator::link::Subject;
use lock_simulator::link::{Query, ThemeChoice};
use lock_simulator::tools::embed::{Choices, Form, Freedom, address, file, height, snippet};

const SITE: &str = "https://your.host/locks/";
/// A title with characters that mean something in HTML, Markdown, MDX or Hugo.
const NASTY: &str = r#"A "quoted" <b>&amp; `tick` [x](y) \ {z} {{< s >}} */"#;

fn run(link: &str) -> Query {
    let (query, notices) = Query::parse(link);
    assert!(notices.is_empty(), "{link}: {notices:?}");
    query
}

fn plain(form: Form, link: &str) -> String {
    snippet(SITE, &run(link), &Choices::new(form))
}

/// A run and choices in which nothing is left at its default.
fn chosen(form: Form) -> (Query, Choices) {
    let run =
        run("service=redis&scenario=custom&faults=pause:A:work~0.25:8,crash:redis1:4:2&t=6.5");
    let choices = Choices {
        form,
        theme: ThemeChoice::Dark,
        freedom: Freedom::Nothing,
        question: Some(Subject::Holder),
        title: "Who has it?".into(),
    };
    (run, choices)
}

#[test]
fn a_usual_run_takes_two_lines_and_a_link_for_those_without_scripts() {
    assert_eq!(
        plain(Form::Element, "service=redlock&scenario=clock-jump"),
        "<script src=\"https://your.host/locks/v1/embed.js\" async></script>\n\
         <lock-simulator service=\"redlock\" scenario=\"clock-jump\">\n  \
         <a href=\"https://your.host/locks/v1/?service=redlock&amp;scenario=clock-jump\">Redlock: \
         a clock jumps ahead</a>\n</lock-simulator>\n"
    );
    assert_eq!(
        plain(Form::Hugo, "service=redlock&scenario=clock-jump"),
        "{{< lock-simulator service=\"redlock\" scenario=\"clock-jump\" >}}\n"
    );
}

#[test]
fn the_site_for_the_browser_tests_uses_the_snippets_of_the_page() {
    let post = include_str!("../../browser/sites/hugo/content/posts/figures.md");
    let shortcode = include_str!("../../browser/sites/hugo/layouts/shortcodes/lock-simulator.html");
    assert!(post.contains(&plain(Form::Hugo, "service=redlock&scenario=clock-jump")));
    assert_eq!(file(Form::Hugo, SITE).map(|file| file.text).as_deref(), Some(shortcode));
}

#[test]
fn an_iframe_is_lazy_and_has_a_title_and_room_for_its_run() {
    let rest = "title=\"etcd: A freezes\"\n  width=\"100%\" height=\"420\"";
    let end = "loading=\"lazy\"></iframe>\n";
    let src = "https://your.host/locks/v1/";
    assert_eq!(
        plain(Form::Iframe, ""),
        format!("<iframe src=\"{src}\" {rest} style=\"border: 0\" {end}")
    );
    assert_eq!(
        plain(Form::Mdx, "storage=fencing&pause=9"),
        format!(
            "<iframe src=\"{src}?storage=fencing&amp;pause=9\" {rest} style={{{{ border: 0 }}}} {end}"
        )
    );
    assert!(height(&run("clients=5")) > 500);
}

#[cfg(feature = "ssr")]
#[test]
fn a_usual_run_is_at_most_420_px_high_unless_five_servers_need_lanes() {
    for (name, preset) in lock_simulator::site::presets() {
        let has_lanes = ["redlock-clock-jump", "redlock-failover"].contains(&name.as_str());
        assert_eq!(height(&preset), if has_lanes { 480 } else { 420 }, "{name}");
    }
}

#[test]
fn markdown_has_a_picture_if_there_is_one_and_no_question() {
    assert_eq!(
        plain(Form::Markdown, "storage=fencing"),
        "[![etcd: A freezes](https://your.host/locks/v1/pictures/etcd-pause-fencing.svg)]\
         (https://your.host/locks/v1/?storage=fencing)\n"
    );
    assert_eq!(
        plain(Form::Markdown, "pause=3"),
        "[etcd: A freezes](https://your.host/locks/v1/?pause=3)\n"
    );
    let choices = Choices { question: Some(Subject::Stored), ..Choices::new(Form::Markdown) };
    assert_eq!(
        snippet(SITE, &run(""), &choices),
        "[etcd: A freezes](https://your.host/locks/v1/?quiz=stored)\n"
    );
}

#[test]
fn every_choice_is_in_the_snippet() {
    let (run, choices) = chosen(Form::Iframe);
    let link = "service=redis&amp;scenario=custom&amp;faults=pause:A:work~0.25:8,crash:redis1:4:2\
                &amp;t=6.5&amp;theme=dark&amp;controls=none&amp;quiz=holder";
    assert_eq!(
        snippet(SITE, &run, &choices),
        format!(
            "<iframe src=\"https://your.host/locks/v1/?{link}\" title=\"Who has it?\"\n  \
             width=\"100%\" height=\"420\" style=\"border: 0\" loading=\"lazy\"></iframe>\n"
        )
    );
    let element = snippet(SITE, &run, &Choices { form: Form::Element, ..choices });
    let attributes = "service=\"redis\" scenario=\"custom\" \
                      faults=\"pause:A:work~0.25:8,crash:redis1:4:2\" t=\"6.5\" theme=\"dark\" \
                      controls=\"none\" quiz=\"holder\" title=\"Who has it?\">";
    assert!(element.contains(attributes), "{element}");
}

#[test]
fn a_title_is_text_and_nothing_else_in_every_form() {
    let run = run("pause=3");
    let of = |form| snippet(SITE, &run, &Choices { title: NASTY.into(), ..Choices::new(form) });
    let in_html =
        "title=\"A &quot;quoted&quot; &lt;b&gt;&amp;amp; `tick` [x](y) \\ {z} {{&lt; s &gt;}} */\"";
    for form in [Form::Element, Form::Iframe, Form::Mdx] {
        assert!(of(form).contains(in_html), "{}", of(form));
    }
    assert!(of(Form::Element).contains("\">A \"quoted\" &lt;b&gt;&amp;amp;"));
    assert_eq!(
        of(Form::Markdown),
        "[A \"quoted\" \\<b\\>\\&amp\\; \\`tick\\` \\[x\\]\\(y\\) \\\\ \\{z\\} \\{\\{\\< s \
         \\>\\}\\} \\*\\/](https://your.host/locks/v1/?pause=3)\n"
    );
    assert_eq!(
        of(Form::Hugo),
        "{{< lock-simulator pause=\"3\" title=`A \"quoted\" <b>&amp; 'tick' [x](y) \\ {z} {{< s >}} \
         */` >}}\n"
    );
}

/// The addresses of figures in a text, as a browser takes them.
fn addresses(text: &str) -> Vec<String> {
    let starts = text.match_indices("https://your.host/locks/v1/");
    let all = starts.map(|(start, _)| text[start..].split(['"', ')']).next().unwrap_or_default());
    let figures = all.filter(|address| !address.ends_with(".js") && !address.ends_with(".svg"));
    figures.map(|address| address.replace("&amp;", "&")).collect()
}

#[test]
fn every_address_in_a_snippet_is_the_query_that_was_chosen() {
    let links = [
        "",
        "service=redlock&scenario=clock-jump",
        "service=chubby&storage=fencing&lockdelay=10&t=3",
        "storage=conditional&compare=storage:fencing;lease:7",
        "scenario=custom&starts=1,0&faults=delay:A-storage:write~0.5:8&clients=5&jitter=2.5",
    ];
    for form in [Form::Element, Form::Iframe, Form::Markdown, Form::Mdx] {
        let plain = links.map(|link| (run(link), Choices::new(form)));
        for (run, choices) in plain.into_iter().chain([chosen(form)]) {
            let wanted = choices.query(&run);
            let found = addresses(&snippet(SITE, &run, &choices));
            assert_eq!(found, [address(SITE, &wanted)], "{form:?}");
            let query = found[0].split_once('?').map_or("", |(_, query)| query);
            let (query, notices) = Query::parse(query);
            assert!(notices.is_empty(), "{notices:?}");
            assert_eq!(query.print(), wanted.print());
        }
    }
}

#[test]
fn the_address_of_a_site_stays_whole_in_every_form() {
    let site = "https://your.host/a(b)/";
    let run = run("");
    let markdown = snippet(site, &run, &Choices::new(Form::Markdown));
    assert!(markdown.ends_with("](https://your.host/a%28b%29/v1/)\n"), "{markdown}");
    let iframe = snippet(site, &run, &Choices::new(Form::Iframe));
    assert!(iframe.starts_with("<iframe src=\"https://your.host/a(b)/v1/\" "), "{iframe}");
}

#[test]
fn only_a_shortcode_needs_a_file() {
    for form in Form::ALL {
        assert_eq!(file(form, SITE).is_some(), form == Form::Hugo);
    }
}

#[test]
fn the_file_for_a_shortcode_has_the_address_of_the_site_and_no_other() {
    let site = "https://some.where/a&b/";
    let text = file(Form::Hugo, site).expect("it needs one").text;
    assert_eq!(text.matches("https://").count(), 2, "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/embed.js\""), "{text}");
    assert!(text.contains("\"https://some.where/a&amp;b/v1/?{{ querify "), "{text}");
}
