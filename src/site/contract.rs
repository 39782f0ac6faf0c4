//! The attributes and events of an embedded figure. Host pages depend on this public API.

/// A custom element attribute that has no corresponding URL parameter.
pub struct Attribute {
    /// The HTML attribute name.
    pub name: &'static str,
    /// The accepted values, with code in backticks.
    pub values: &'static str,
    /// The description shown in the reference.
    pub description: &'static str,
}

/// The attributes that exist only on the element, not in URLs.
pub const ATTRIBUTES: [Attribute; 4] = [
    Attribute {
        name: "query",
        values: "a query string",
        description: "Sets several keys at once, in the same format as a simulator URL. Other attributes override it.",
    },
    Attribute {
        name: "title",
        values: "text",
        description: "The name of the figure, used by screen readers and shown while it loads. Defaults to its `heading`, to the text of the link inside the element, or else to a list of its keys.",
    },
    Attribute {
        name: "height",
        values: "pixels",
        description: "The minimum height, which is also the height while the figure loads. Defaults to 570. Snippets set `min-height` instead, which applies before the script has loaded.",
    },
    Attribute {
        name: "loading",
        values: "`lazy`, `eager`",
        description: "With `eager`, a figure that is not prerendered loads without waiting for the reader to scroll to it, so its diagram always appears in print.",
    },
];

/// How an event reaches the host page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum EventDelivery {
    /// The iframe posts a message, which the custom element dispatches as a DOM event.
    MessageAndEvent,
    /// The iframe posts a message, which the custom element handles without dispatching a DOM
    /// event.
    MessageOnly,
}

/// An event that a figure sends to its host page.
pub struct FigureEvent {
    /// The message type, which is also the DOM event type.
    pub name: &'static str,
    /// The payload, which is sent in the message itself and in the DOM event's `detail`.
    pub data: &'static str,
    /// A description of when the event fires.
    pub description: &'static str,
    /// How the event reaches the host page.
    pub delivery: EventDelivery,
}

/// All events that a figure sends to its host page.
pub const EVENTS: [FigureEvent; 6] = [
    FigureEvent {
        name: "lock-simulator:ready",
        data: "",
        description: "The run is displayed. Fires again if the element is moved within the page.",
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
        data: "`query`: the query string of the run; `headline`: `corrupted`, `duplicated`, `concurrent`, `stuck`, `interrupted`, `at-risk`, `incomplete`, `protected` or `safe`; it is `null` in the client view, in an exercise, and while a question is unanswered or a long run is being computed",
        description: "The run has changed, a question has been answered, or a long run has been computed. Also fires right after `ready`.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:answer",
        data: "`query`: the run that the question is about; `question`: `stored`, `holder` or `loss`; `answer` and `right`: a client, `A` to `E`, `both`, or `nobody` (holder) or `empty` (stored), or `yes` or `no` (loss); `correct`: `true` or `false`",
        description: "The reader has answered the question.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:exercise",
        data: "`exercise`: the exercise number; `solved`: `true` or `false`; `query`: the answer, for `locksim grade`",
        description: "An answer to an exercise has been graded. The first event is for the exercise’s starting run.",
        delivery: EventDelivery::MessageAndEvent,
    },
    FigureEvent {
        name: "lock-simulator:failure",
        data: "",
        description: "The simulator could not be loaded.",
        delivery: EventDelivery::MessageAndEvent,
    },
];
