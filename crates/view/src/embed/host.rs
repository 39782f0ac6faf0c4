//! The platforms for which embed snippets are available.

use locksim_params::keyword_enum;

keyword_enum! {
    /// A platform on which a figure can be embedded. Each variant's keyword is its display name.
    Host {
        /// Any page that is allowed to load a script.
        Html = "plain HTML",
        /// An Astro page in Markdown or MDX, or an Astro component.
        Astro = "Astro",
        /// A Docusaurus page. It uses MDX, where `style` must be an object.
        Docusaurus = "Docusaurus",
        /// A Hugo page. Hugo strips HTML from Markdown, so the snippet uses a shortcode.
        Hugo = "Hugo",
        /// A Jekyll page, which uses Markdown with Liquid templates.
        Jekyll = "Jekyll",
        /// A Jupyter notebook.
        Jupyter = "Jupyter",
        /// An mdBook chapter.
        MdBook = "mdBook",
        /// An MkDocs page.
        MkDocs = "MkDocs Material",
        /// A Moodle page. Moodle strips scripts, so the snippet uses an iframe.
        Moodle = "Moodle",
        /// A Next.js page. It uses JSX, where a custom element needs a type declaration.
        Next = "Next.js with TypeScript",
        /// A Quarto document. Its `embed-resources` would inline the script, which then cannot find
        /// its other files, so the snippet marks the script as external.
        Quarto = "Quarto",
        /// A reveal.js slide.
        Reveal = "reveal.js",
        /// A VitePress page. Vue rejects script tags and unknown elements there, so the snippet
        /// writes them as `<component>`.
        VitePress = "VitePress",
        /// Any page that is not allowed to load a script.
        Iframe = "an iframe",
        /// A README, or any other Markdown file that cannot contain HTML.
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
            Host::Quarto => include_str!("templates/quarto.qmd"),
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
            | Host::Quarto
            | Host::VitePress => "Paste it into your Markdown, with a blank line before and after.",
            Host::Hugo => "Paste it into your Markdown. Add the file below to your site once.",
            Host::Jupyter => "Paste it into a code cell, and run the cell.",
            Host::Next => {
                "Paste it into your JSX (React 19). Add the file below to your site once."
            }
            Host::Reveal => {
                "Paste it into your deck as a new slide. It also works in Marp with the --html flag."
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
