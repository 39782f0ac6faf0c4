//! The attributes and events of an embedded figure. Other pages rely on them.

/// An attribute of the custom element that is no key of the query.
pub struct Attribute {
    /// Its name in HTML.
    pub name: &'static str,
    /// What it takes, with code between backticks.
    pub values: &'static str,
    /// What it means.
    pub description: &'static str,
}

/// The attributes that exist only on the element, not in links.
pub const ATTRIBUTES: [Attribute; 4] = [
    Attribute {
        name: "query",
        values: "a query",
        description: "Several keys at once, as in a link after its question mark. Other attributes override it.",
    },
    Attribute {
        name: "title",
        values: "a text",
        description: "The name of the figure, for screen readers and while it loads. The default names service and scenario.",
    },
    Attribute {
        name: "height",
        values: "pixels",
        description: "The minimum height, and the height until the figure is loaded.",
    },
    Attribute {
        name: "loading",
        values: "`lazy`, `eager`",
        description: "With `eager`, an unusual run loads before a reader scrolls to it. So its picture is always printed.",
    },
];

/// Who is told of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventDelivery {
    /// The page, by a message from the frame; the custom element hands it on as an event.
    MessageAndEvent,
    /// Only a page that listens to messages from the frame. The custom element uses it itself.
    MessageOnly,
}

/// Something that a figure tells the page around it.
pub struct FigureEvent {
    /// The type of the message and of the event.
    pub name: &'static str,
    /// What comes with it: in the message itself, and in the `detail` of an event.
    pub data: &'static str,
    /// When it is told.
    pub description: &'static str,
    /// Who is told.
    pub delivery: EventDelivery,
}

/// Everything that a figure tells the page around it.
pub const EVENTS: [FigureEvent; 6] = [
    FigureEvent {
        name: "lock-simulator:ready",
        data: "",
        description: "The run is shown. It comes again if the element moves to another place in the page.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:height",
        data: "`height`: the height of the content, in CSS pixels",
        description: "The height has changed.",
        delivery: EventDelivery::MessageOnly,
    },
    FigureEvent {
        name: "lock-simulator:change",
        data: "`query`: the run, as in a link after its question mark; `headline`: `corrupted`, `duplicated`, `concurrent`, `stuck`, `interrupted`, `at-risk`, `incomplete`, `protected` or `safe`, or `null`: behind the veil, in an exercise, and while a question is open or a long run is worked out",
        description: "Another run is shown, a question has been answered, or a long run is there. It also comes right after `ready`.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:answer",
        data: "`query`: the run that was asked; `question`: `stored` or `holder`; `answer` and `right`: a client, `A` to `E`, `both`, or `nobody` (holder) or `empty` (stored); `correct`: `true` or `false`",
        description: "The reader has answered the question.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:exercise",
        data: "`exercise`: its number; `solved`: `true` or `false`; `query`: the answer, for `locksim grade`",
        description: "An answer to an exercise has been graded. The first answer is the start of the exercise.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:failure",
        data: "",
        description: "The simulator could not be loaded.",
        delivery: EventDelivery::MessageAndEvent,
    },
];
