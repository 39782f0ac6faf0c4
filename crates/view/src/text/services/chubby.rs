//! Sentences about Chubby.

use super::{Election, ServiceWords};

pub static WORDS: ServiceWords = ServiceWords {
    name: "Chubby",
    program: "Chubby",
    server: "chubby",
    without_tokens: None,
    without_values: Some("Chubby has no random lock value."),
    renewal: "The client of Chubby renews its lease by itself, whatever the program does.",
    expired: |client| format!("{client}’s lease is over, and Chubby ends its session."),
    clock_jump: Some(
        "The paper on Chubby asks only that clocks run about equally fast, and says nothing of \
         jumps.",
    ),
    election: Some(Election {
        lost: "Chubby loses its master. Until there is another one, nobody gets an answer.",
        won: "Chubby has a new master. It gives every lease its full length again.",
    }),
    promotion: None,
    in_doubt: Some(|client| {
        format!("{client}’s session is in jeopardy: by {client}’s own clock its lease is over.")
    }),
    unlock: None,
    limits: None,
};
