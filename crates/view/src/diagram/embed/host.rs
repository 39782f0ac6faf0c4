//! The platforms for which embed snippets are available.

use locksim_params::keyword_enum;

keyword_enum! {
    /// A platform that can host a figure. Its keyword is the name that authors know it by.
    Host {
        /// Any page that is allowed to load a script.
        Html = "plain HTML",
        /// Markdown, MDX or a component.
        Astro = "Astro",
        /// MDX, where `style` must be an object.
        Docusaurus = "Docusaurus",
        /// Hugo strips HTML from Markdown, so it needs a shortcode.
        Hugo = "Hugo",
        /// Markdown with Liquid.
        Jekyll = "Jekyll",
        /// A notebook cell.
        Jupyter = "Jupyter",
        /// A Markdown book.
        MdBook = "mdBook",
        /// A Markdown site.
        MkDocs = "MkDocs Material",
        /// Moodle strips scripts, so it needs an iframe.
        Moodle = "Moodle",
        /// JSX, where a custom element needs a type declaration.
        Next = "Next.js with TypeScript",
        /// A slide.
        Reveal = "reveal.js",
        /// Vue rejects script tags and unknown elements unless they are written as `<component>`.
        VitePress = "VitePress",
        /// Any page that is not allowed to load a script.
        Iframe = "an iframe",
        /// Markdown without HTML.
        Readme = "a README",
    }
}

impl Host {
    /// Returns the snippet template, with placeholders such as `@title@`.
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

    /// Returns instructions for using the snippet.
    pub fn hint(self) -> &'static str {
        match self {
            Host::Html => {
                "Paste it into your page. The figure follows the page’s light or dark theme."
            }
            Host::Astro
            | Host::Docusaurus
            | Host::Jekyll
            | Host::MdBook
            | Host::MkDocs
            | Host::VitePress => "Paste it into your Markdown, with a blank line before and after.",
            Host::Hugo => "Paste it into your Markdown. Add the file below to your site once.",
            Host::Jupyter => "Paste it into a code cell, and run the cell.",
            Host::Next => {
                "Paste it into your JSX (React 19). Add the file below to your site once."
            }
            Host::Reveal => {
                "Paste it between your slides. It also works in Marp with the --html flag."
            }
            Host::Moodle => {
                "Paste it into the editor’s source view, or save the figure as a single HTML file and upload it."
            }
            Host::Iframe => {
                "An iframe needs no script on your page. It can’t detect your page’s theme, so it uses the system theme."
            }
            Host::Readme => {
                "Save the animation as a GIF next to your README. With a quiz, the snippet is only a link."
            }
        }
    }
}
