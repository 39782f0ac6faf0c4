//! The URL parameter `ask`, which starts a fault search below the run. Its value is `search`,
//! optionally followed by a colon and the bounds.

use locksim_model::search::Bounds;

use crate::search::{parse_bounds, print_bounds};

const KEYWORD: &str = "search";

/// A request for a fault search. Its bounds stay text until a search needs them, which keeps their
/// parser out of a figure’s download. The text is stored inline so that the type is `Copy`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SearchRequest {
    /// The full text as written in the URL, padded with zeros.
    text: [u8; SearchRequest::MAX_LEN],
}

impl SearchRequest {
    /// The maximum length of the text, in bytes.
    pub const MAX_LEN: usize = 136;

    /// Parses `search`, optionally followed by `:` and options. Only lowercase letters, digits and
    /// `.~:_-` are allowed, so that the text never needs percent-encoding.
    pub fn parse(text: &str) -> Option<SearchRequest> {
        let is_allowed = |byte: u8| {
            byte.is_ascii_lowercase() || byte.is_ascii_digit() || b".~:_-".contains(&byte)
        };
        let (keyword, _) = text.split_once(':').unwrap_or((text, ""));
        if keyword != KEYWORD || !text.bytes().all(is_allowed) {
            return None;
        }

        let mut request = SearchRequest { text: [0; SearchRequest::MAX_LEN] };
        request.text.get_mut(..text.len())?.copy_from_slice(text.as_bytes());
        Some(request)
    }

    /// Returns a request with these bounds, which are omitted from the text if they are the
    /// defaults. Returns `None` if the text would exceed [`SearchRequest::MAX_LEN`].
    pub fn with_bounds(bounds: Bounds) -> Option<SearchRequest> {
        if bounds == Bounds::default() {
            return SearchRequest::parse(KEYWORD);
        }
        SearchRequest::parse(&[KEYWORD, ":", &print_bounds(bounds)].concat())
    }

    /// Returns the full text, in the format that [`SearchRequest::parse`] accepts.
    pub fn text(&self) -> String {
        self.text.iter().filter(|byte| **byte > 0).map(|byte| char::from(*byte)).collect()
    }

    /// Returns the bounds that the request states, if any.
    ///
    /// # Errors
    ///
    /// Returns a message that names the invalid option and what is allowed.
    pub fn bounds(&self) -> Result<Option<Bounds>, String> {
        let text = self.text();
        let options = text.split_once(':').map_or("", |(_, options)| options);
        if options.is_empty() {
            return Ok(None);
        }
        let describe = |error| format!("ask={text}: {error} Using the defaults.");
        parse_bounds(options).map(Some).map_err(describe)
    }
}

#[cfg(test)]
mod tests {
    use locksim_model::Property;

    use super::*;
    use crate::Query;

    #[test]
    fn request_round_trips() {
        for text in ["search", "search:lost-update:2:pause.delay", "search:0.01~2"] {
            assert_eq!(SearchRequest::parse(text).expect(text).text(), text);
        }
    }

    #[test]
    fn rejects_unknown_keyword_overlong_text_and_reserved_characters() {
        for text in ["", "searches", ":search", "search:A", "search:a b", "search:ä", "search:<b>"]
        {
            assert_eq!(SearchRequest::parse(text), None, "{text}");
        }
        let longest = ["search:", &"a".repeat(SearchRequest::MAX_LEN - 7)].concat();
        assert_eq!(SearchRequest::parse(&longest).expect("the text fits").text(), longest);
        assert_eq!(SearchRequest::parse(&[&longest, "a"].concat()), None);
    }

    #[test]
    fn notice_for_invalid_request_lists_allowed_characters_and_length() {
        let (query, notices) = Query::parse("ask=search:LATE");
        assert_eq!(query.view.search, None);
        let expected = format!(
            "Invalid value for ask: search:LATE. Expected none, or search with any options after a \
             colon (at most {} characters from a-z, 0-9 and .~:_-). Using none.",
            SearchRequest::MAX_LEN
        );
        assert_eq!(notices.iter().map(ToString::to_string).collect::<Vec<String>>(), [expected]);
    }

    #[test]
    fn default_bounds_are_omitted_from_text() {
        let request = SearchRequest::with_bounds(Bounds::default()).expect("the text fits");
        assert_eq!((request.text(), request.bounds()), ("search".into(), Ok(None)));

        let bounds = Bounds { max_faults: 1, ..Bounds::new(Property::Stuck) };
        let request = SearchRequest::with_bounds(bounds).expect("the text fits");
        assert_eq!((request.text(), request.bounds()), ("search:stuck:1".into(), Ok(Some(bounds))));
    }

    #[test]
    fn error_for_invalid_options_names_parameter_and_allowed_values() {
        let request = SearchRequest::parse("search:late:12").expect("request is valid");
        let expected = "ask=search:late:12: Invalid number of faults: 12. Expected 0 to 4. Using the defaults.";
        assert_eq!(request.bounds(), Err(expected.into()));
    }
}
