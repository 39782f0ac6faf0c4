//! The URL parameter `ask`, which opens an analysis below the run. Its value is a keyword,
//! optionally followed by a colon and [`AnalysisOptions`].

use crate::{Keyword, keyword_enum};

keyword_enum! {
    /// The available analyses.
    AnalysisKind {
        /// A search for faults that make the lock fail.
        Search = "search",

        /// A legacy analysis, which now opens the checker with the run's settings.
        Lease = "lease",
    }
}

/// A request to open an analysis, with its unparsed options. The text is stored inline so that the
/// type is `Copy`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AnalysisRequest {
    /// The requested analysis.
    pub kind: AnalysisKind,
    /// The full text as written in the URL, padded with zeros.
    text: [u8; AnalysisRequest::MAX_LEN],
}

/// The options of an analysis. In a URL they follow the analysis keyword and a colon.
pub trait AnalysisOptions: Copy + PartialEq + Default {
    /// The analysis that these options belong to.
    const KIND: AnalysisKind;

    /// Parses the format that [`AnalysisOptions::print`] produces.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid part and what is allowed.
    fn parse(text: &str) -> Result<Self, String>;

    /// Prints the options for a URL.
    fn print(&self) -> String;
}

impl AnalysisRequest {
    /// The maximum length of the text, in bytes.
    pub const MAX_LEN: usize = 136;

    /// Parses an [`AnalysisKind`] keyword, optionally followed by `:` and options. Only lowercase
    /// letters, digits and `.~:_-` are allowed, so that the text never needs percent-encoding.
    pub fn parse(text: &str) -> Option<AnalysisRequest> {
        let is_allowed = |byte: u8| {
            byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".~:_-".contains(&byte)
        };
        let (keyword, _) = text.split_once(':').unwrap_or((text, ""));
        let mut request = AnalysisRequest {
            kind: AnalysisKind::from_keyword(keyword)?,
            text: [0; AnalysisRequest::MAX_LEN],
        };
        if !text.bytes().all(is_allowed) {
            return None;
        }
        request.text.get_mut(..text.len())?.copy_from_slice(text.as_bytes());
        Some(request)
    }

    /// Returns the full text, in the format that [`AnalysisRequest::parse`] accepts.
    pub fn text(&self) -> String {
        self.text.iter().filter(|byte| **byte > 0).map(|byte| char::from(*byte)).collect()
    }

    /// Returns the text after the first colon, or an empty string if there are no options.
    pub fn options_text(&self) -> String {
        let text = self.text();
        text.split_once(':').map(|(_, options)| options.into()).unwrap_or_default()
    }

    /// Returns a request with these options, which are omitted from the text if they are the
    /// defaults. Returns `None` if the text is not valid for [`AnalysisRequest::parse`].
    pub fn from_options<D: AnalysisOptions>(options: &D) -> Option<AnalysisRequest> {
        let keyword = D::KIND.keyword();
        if *options == D::default() {
            return AnalysisRequest::parse(keyword);
        }
        AnalysisRequest::parse(&[keyword, ":", &options.print()].concat())
    }

    /// Parses the request's options, or returns the defaults if it has none.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid option and what is allowed.
    pub fn parse_options<D: AnalysisOptions>(&self) -> Result<D, String> {
        let options = self.options_text();
        if options.is_empty() {
            return Ok(D::default());
        }
        D::parse(&options)
            .map_err(|error| format!("ask={}: {error} Using the defaults.", self.text()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Query;

    #[test]
    fn request_round_trips() {
        for text in ["search", "search:lost-update:2:pause.delay", "lease:0.01~2"] {
            assert_eq!(AnalysisRequest::parse(text).expect(text).text(), text);
        }
        let request = AnalysisRequest::parse("search:late:1").expect("request is valid");
        assert_eq!((request.kind, request.options_text()), (AnalysisKind::Search, "late:1".into()));
    }

    #[test]
    fn rejects_unknown_kind_overlong_text_and_reserved_characters() {
        let long = ["lease:", &"a".repeat(AnalysisRequest::MAX_LEN)].concat();
        for text in ["", "leases", ":lease", "lease:A", "lease:a b", "lease:ä", "lease:<b>", &long]
        {
            assert_eq!(AnalysisRequest::parse(text), None, "{text}");
        }
        let longest = ["lease:", &"a".repeat(AnalysisRequest::MAX_LEN - 6)].concat();
        assert_eq!(
            AnalysisRequest::parse(&longest).expect("text is exactly MAX_LEN").text(),
            longest
        );
        assert_eq!(AnalysisRequest::parse(&[&longest, "a"].concat()), None);
    }

    #[test]
    fn notice_for_invalid_request_lists_allowed_characters_and_length() {
        let (query, notices) = Query::parse("ask=lease:LEASE.work");
        assert_eq!(query.view.analysis, None);
        let expected = format!(
            "Invalid value for ask: lease:LEASE.work. Expected none, search or lease, with any \
             options after a colon (at most {} characters from a-z, 0-9 and .~:_-). Using none.",
            AnalysisRequest::MAX_LEN
        );
        assert_eq!(notices.iter().map(ToString::to_string).collect::<Vec<String>>(), [expected]);
    }

    /// A number from 0 to 9 that defaults to 5.
    #[derive(Clone, Copy, PartialEq, Debug)]
    struct Digit(u8);

    impl Default for Digit {
        fn default() -> Digit {
            Digit(5)
        }
    }

    impl AnalysisOptions for Digit {
        const KIND: AnalysisKind = AnalysisKind::Lease;

        fn parse(text: &str) -> Result<Digit, String> {
            let digit = text.parse().ok().filter(|digit| *digit < 10).map(Digit);
            digit.ok_or_else(|| format!("Invalid digit: {text}. Expected 0 to 9."))
        }

        fn print(&self) -> String {
            self.0.to_string()
        }
    }

    #[test]
    fn default_options_are_omitted_from_text() {
        for (digit, text) in [(5, "lease"), (7, "lease:7")] {
            let request = AnalysisRequest::from_options(&Digit(digit)).expect("request is valid");
            assert_eq!((request.text(), request.parse_options()), (text.into(), Ok(Digit(digit))));
        }
    }

    #[test]
    fn error_for_invalid_options_names_parameter_and_allowed_values() {
        let request = AnalysisRequest::parse("lease:12").expect("request is valid");
        let expected = "ask=lease:12: Invalid digit: 12. Expected 0 to 9. Using the defaults.";
        assert_eq!(request.parse_options::<Digit>(), Err(expected.into()));
    }
}
