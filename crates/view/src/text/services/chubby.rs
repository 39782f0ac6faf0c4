//! Sentences about Chubby.

use super::{ElectionText, ServiceText};

pub static TEXT: ServiceText = ServiceText {
    name: "Chubby",
    server_software: "Chubby",
    server_prefix: "chubby",
    no_token_reason: None,
    no_value_reason: Some("Chubby has no random lock value."),
    renewal: "The client of Chubby renews its lease by itself, whatever the program does.",
    describe_expiry: |client| format!("{client}’s lease is over, and Chubby ends its session."),
    clock_jump: Some(
        "The paper on Chubby asks only that clocks run about equally fast, and says nothing of \
         jumps.",
    ),
    election: Some(ElectionText {
        leader_lost: "Chubby loses its master. Until there is another one, nobody gets an answer.",
        leader_elected: "Chubby has a new master. It gives every lease its full length again.",
    }),
    promotion: None,
    describe_in_doubt: Some(|client| {
        format!("{client}’s session is in jeopardy: by {client}’s own clock its lease is over.")
    }),
    manual_unlock: None,
    limits_caveat: None,
};
