//! The question that a link opens below the run. [`AnalysisOptions`] reads the details after the colon.

use crate::{Keyword, keyword_enum};

keyword_enum! {
    /// What can be asked.
    AnalysisKind {
        /// Whether faults can make this lock fail.
        Search = "search",

        /// An old question. The page opens the check with the settings of the run.
        Lease = "lease",
    }
}

/// A question and its details, as a short text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AnalysisRequest {
    /// What is asked.
    pub kind: AnalysisKind,
    /// The whole text as it stands in the link, filled up with zeros.
    text: [u8; AnalysisRequest::MAX_LEN],
}

/// The details of a question. In a link they follow the word of the question, after a colon.
pub trait AnalysisOptions: Copy + PartialEq + Default {
    /// The question that these details belong to.
    const KIND: AnalysisKind;

    /// Reads what [`AnalysisOptions::print`] writes.
    ///
    /// # Errors
    ///
    /// Says in a sentence what is not possible, and what is.
    fn parse(text: &str) -> Result<Self, String>;

    /// Writes it for a link.
    fn print(&self) -> String;
}

impl AnalysisRequest {
    /// The longest text, in bytes.
    pub const MAX_LEN: usize = 136;

    /// Reads the word of an [`AnalysisKind`], with or without `:` and details after it. Only small
    /// letters, digits and `.~:_-` are allowed, so that no link has to escape them.
    pub fn parse(text: &str) -> Option<AnalysisRequest> {
        let is_plain = |byte: u8| {
            byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".~:_-".contains(&byte)
        };
        let (word, _) = text.split_once(':').unwrap_or((text, ""));
        let mut ask = AnalysisRequest {
            kind: AnalysisKind::from_keyword(word)?,
            text: [0; AnalysisRequest::MAX_LEN],
        };
        if !text.bytes().all(is_plain) {
            return None;
        }
        ask.text.get_mut(..text.len())?.copy_from_slice(text.as_bytes());
        Some(ask)
    }

    /// The text, for [`Ask::parse`].
    pub fn text(&self) -> String {
        self.text.iter().filter(|byte| **byte > 0).map(|byte| char::from(*byte)).collect()
    }

    /// The details; empty, if there are none.
    pub fn options_text(&self) -> String {
        let text = self.text();
        text.split_once(':').map(|(_, details)| details.into()).unwrap_or_default()
    }

    /// A question with these details. The link leaves them out if they are the default.
    pub fn from_options<D: AnalysisOptions>(details: &D) -> Option<AnalysisRequest> {
        let word = D::KIND.keyword();
        if *details == D::default() {
            return AnalysisRequest::parse(word);
        }
        AnalysisRequest::parse(&[word, ":", &details.print()].concat())
    }

    /// The details of the question, or the default ones if it has none.
    ///
    /// # Errors
    ///
    /// Says what cannot be asked, and what can.
    pub fn parse_options<D: AnalysisOptions>(&self) -> Result<D, String> {
        let details = self.options_text();
        if details.is_empty() {
            return Ok(D::default());
        }
        D::parse(&details).map_err(|why| format!("ask={}: {why} The usual is asked.", self.text()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Query;

    #[test]
    fn a_question_is_written_as_it_is_read() {
        for text in ["search", "search:lost-update:2:pause.delay", "lease:0.01~2"] {
            assert_eq!(AnalysisRequest::parse(text).expect(text).text(), text);
        }
        let ask = AnalysisRequest::parse("search:late:1").expect("a question");
        assert_eq!((ask.kind, ask.options_text()), (AnalysisKind::Search, "late:1".into()));
    }

    #[test]
    fn what_is_no_question_is_too_long_or_needs_escaping_is_not_read() {
        let long = ["lease:", &"a".repeat(AnalysisRequest::MAX_LEN)].concat();
        for text in ["", "leases", ":lease", "lease:A", "lease:a b", "lease:ä", "lease:<b>", &long]
        {
            assert_eq!(AnalysisRequest::parse(text), None, "{text}");
        }
        let longest = ["lease:", &"a".repeat(AnalysisRequest::MAX_LEN - 6)].concat();
        assert_eq!(AnalysisRequest::parse(&longest).expect("just short enough").text(), longest);
        assert_eq!(AnalysisRequest::parse(&[&longest, "a"].concat()), None);
    }

    #[test]
    fn the_notice_of_a_question_that_is_not_read_says_of_what_and_how_long_it_may_be() {
        let (query, notices) = Query::parse("ask=lease:LEASE.work");
        assert_eq!(query.view.analysis, None);
        let said = format!(
            "ask=lease:LEASE.work is not possible: it takes none, search or lease, with details \
             after a colon, up to {} small letters, figures and .~:_- in all. none is used.",
            AnalysisRequest::MAX_LEN
        );
        assert_eq!(notices.iter().map(ToString::to_string).collect::<Vec<String>>(), [said]);
    }

    /// A number from 0 to 9, and usually 5.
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
            digit.ok_or_else(|| format!("{text} is not possible: it takes 0 to 9."))
        }

        fn print(&self) -> String {
            self.0.to_string()
        }
    }

    #[test]
    fn the_usual_is_asked_by_the_word_alone_and_anything_else_by_its_details() {
        for (digit, text) in [(5, "lease"), (7, "lease:7")] {
            let ask = AnalysisRequest::from_options(&Digit(digit)).expect("a question");
            assert_eq!((ask.text(), ask.parse_options()), (text.into(), Ok(Digit(digit))));
        }
    }

    #[test]
    fn what_cannot_be_asked_is_named_with_its_key_and_what_can() {
        let ask = AnalysisRequest::parse("lease:12").expect("a question");
        let said = "ask=lease:12: 12 is not possible: it takes 0 to 9. The usual is asked.";
        assert_eq!(ask.parse_options::<Digit>(), Err(said.into()));
    }
}
