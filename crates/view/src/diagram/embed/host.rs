//! The kinds of page that there are snippets for.

use locksim_params::keyword_enum;

keyword_enum! {
    /// A kind of page. Its word is the name that authors know it by.
    Host {
        /// Any page that may load a script.
        Html = "plain HTML",
        /// Markdown, MDX or a component.
        Astro = "Astro",
        /// MDX, in which a style is an object.
        Docusaurus = "Docusaurus",
        /// It drops HTML from Markdown, so it needs a shortcode.
        Hugo = "Hugo",
        /// Markdown with Liquid.
        Jekyll = "Jekyll",
        /// A cell of a notebook.
        Jupyter = "Jupyter",
        /// A book in Markdown.
        MdBook = "mdBook",
        /// A site in Markdown.
        MkDocs = "MkDocs Material",
        /// It removes scripts, so it gets an iframe.
        Moodle = "Moodle",
        /// JSX, in which an element needs a type.
        Next = "Next.js with TypeScript",
        /// A slide.
        Reveal = "reveal.js",
        /// Vue refuses script tags and unknown elements, unless they are a `component`.
        VitePress = "VitePress",
        /// Any page that may not load a script.
        Iframe = "an iframe",
        /// Markdown without HTML.
        Readme = "a README",
    }
}

impl Host {
    /// The snippet, with placeholders such as `@title@`.
    pub(super) fn template(self) -> &'static str {
        match self {
            Host::Html | Host::Astro | Host::Jekyll | Host::MdBook | Host::MkDocs => {
                include_str!("templates/element.html")
            }
            Host::Jupyter => concat!("%%html\n", include_str!("templates/element.html")),
            Host::Docusaurus => include_str!("templates/docusaurus.mdx"),
            Host::Hugo => include_str!("templates/hugo.md"),
            Host::Next => include_str!("templates/next.tsx"),
            Host::Reveal => include_str!("templates/reveal.html"),
            Host::VitePress => include_str!("templates/vitepress.md"),
            Host::Moodle | Host::Iframe => include_str!("templates/iframe.html"),
            Host::Readme => include_str!("templates/readme.md"),
        }
    }

    /// Where the snippet goes.
    pub fn hint(self) -> &'static str {
        match self {
            Host::Html => "Paste it into your page. The figure is as light or dark as the page.",
            Host::Astro
            | Host::Docusaurus
            | Host::Jekyll
            | Host::MdBook
            | Host::MkDocs
            | Host::VitePress => {
                "Paste it into your Markdown, with an empty line before and after."
            }
            Host::Hugo => "Paste it into your Markdown. Add the file below to your site once.",
            Host::Jupyter => "Paste it into a code cell, and run the cell.",
            Host::Next => {
                "Paste it into your JSX (React 19). Add the file below to your site once."
            }
            Host::Reveal => {
                "Paste it between your slides. It also works in Marp, if you start that with --html."
            }
            Host::Moodle => {
                "Paste it into the editor’s source view. Or save the figure as one HTML file, and upload that."
            }
            Host::Iframe => {
                "It needs no script in your page. It cannot see your page’s colours, so it follows the reader’s system."
            }
            Host::Readme => {
                "Save the story as a GIF, and put it beside your README. A question gets only a link."
            }
        }
    }
}
