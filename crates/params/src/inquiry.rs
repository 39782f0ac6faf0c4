//! The question that a link opens below the run. [`Details`] reads the details after the colon.

use crate::{Keyword, keyword_enum};

keyword_enum! {
    /// What can be asked.
    Inquiry {
        /// Whether faults can make this lock fail.
        Search = "search",

        /// An old question. The page opens the check with the settings of the run.
        Lease = "lease",
    }
}

/// A question and its details, as a short text.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Ask {
    /// What is asked.
    pub inquiry: Inquiry,
    /// The whole text as it stands in the link, filled up with zeros.
    text: [u8; Ask::LONGEST],
}

/// The details of a question. In a link they follow the word of the question, after a colon.
pub trait Details: Copy + PartialEq + Default {
    /// The question that these details belong to.
    const INQUIRY: Inquiry;

    /// Reads what [`Details::print`] writes.
    ///
    /// # Errors
    ///
    /// Says in a sentence what is not possible, and what is.
    fn read(text: &str) -> Result<Self, String>;

    /// Writes it for a link.
    fn print(&self) -> String;
}

impl Ask {
    /// The longest text, in bytes.
    pub const LONGEST: usize = 136;

    /// Reads the word of an [`Inquiry`], with or without `:` and details after it. Only small
    /// letters, digits and `.~:_-` are allowed, so that no link has to escape them.
    pub fn parse(text: &str) -> Option<Ask> {
        let is_plain = |byte: u8| {
            byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".~:_-".contains(&byte)
        };
        let (word, _) = text.split_once(':').unwrap_or((text, ""));
        let mut ask = Ask { inquiry: Inquiry::from_word(word)?, text: [0; Ask::LONGEST] };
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
    pub fn details(&self) -> String {
        let text = self.text();
        text.split_once(':').map(|(_, details)| details.into()).unwrap_or_default()
    }

    /// A question with these details. The link leaves them out if they are the default.
    pub fn about<D: Details>(details: &D) -> Option<Ask> {
        let word = D::INQUIRY.word();
        if *details == D::default() {
            return Ask::parse(word);
        }
        Ask::parse(&[word, ":", &details.print()].concat())
    }

    /// The details of the question, or the default ones if it has none.
    ///
    /// # Errors
    ///
    /// Says what cannot be asked, and what can.
    pub fn read<D: Details>(&self) -> Result<D, String> {
        let details = self.details();
        if details.is_empty() {
            return Ok(D::default());
        }
        D::read(&details).map_err(|why| format!("ask={}: {why} The usual is asked.", self.text()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Query;

    #[test]
    fn a_question_is_written_as_it_is_read() {
        for text in ["search", "search:lost-update:2:pause.delay", "lease:0.01~2"] {
            assert_eq!(Ask::parse(text).expect(text).text(), text);
        }
        let ask = Ask::parse("search:late:1").expect("a question");
        assert_eq!((ask.inquiry, ask.details()), (Inquiry::Search, "late:1".into()));
    }

    #[test]
    fn what_is_no_question_is_too_long_or_needs_escaping_is_not_read() {
        let long = ["lease:", &"a".repeat(Ask::LONGEST)].concat();
        for text in ["", "leases", ":lease", "lease:A", "lease:a b", "lease:ä", "lease:<b>", &long]
        {
            assert_eq!(Ask::parse(text), None, "{text}");
        }
        let longest = ["lease:", &"a".repeat(Ask::LONGEST - 6)].concat();
        assert_eq!(Ask::parse(&longest).expect("just short enough").text(), longest);
        assert_eq!(Ask::parse(&[&longest, "a"].concat()), None);
    }

    #[test]
    fn the_notice_of_a_question_that_is_not_read_says_of_what_and_how_long_it_may_be() {
        let (query, notices) = Query::parse("ask=lease:LEASE.work");
        assert_eq!(query.view.ask, None);
        let said = format!(
            "ask=lease:LEASE.work is not possible: it takes none, search or lease, with details \
             after a colon, up to {} small letters, figures and .~:_- in all. none is used.",
            Ask::LONGEST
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

    impl Details for Digit {
        const INQUIRY: Inquiry = Inquiry::Lease;

        fn read(text: &str) -> Result<Digit, String> {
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
            let ask = Ask::about(&Digit(digit)).expect("a question");
            assert_eq!((ask.text(), ask.read()), (text.into(), Ok(Digit(digit))));
        }
    }

    #[test]
    fn what_cannot_be_asked_is_named_with_its_key_and_what_can() {
        let ask = Ask::parse("lease:12").expect("a question");
        let said = "ask=lease:12: 12 is not possible: it takes 0 to 9. The usual is asked.";
        assert_eq!(ask.read::<Digit>(), Err(said.into()));
    }
}
