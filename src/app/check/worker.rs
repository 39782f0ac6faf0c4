//! Works out answers in a web worker, which runs the same program. An answer can take seconds.

use std::sync::Arc;

use gloo_events::EventListener;
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use serde::de::DeserializeOwned;
use wasm_bindgen::JsCast as _;
use web_sys::{MessageEvent, WorkerOptions, WorkerType};

use crate::analysis::adviser::{advise, tradeoffs};

use crate::link::check::CheckQuery;

use crate::text::check::Answer;

/// How long an input has to stay the same before it is asked about, in milliseconds.
const SETTLED: u32 = 200;

/// The requests that a worker takes: for an [`Answer`], and for the points of the plot.
pub const ANSWER: &str = "answer?";
pub const PLOT: &str = "plot?";

/// What the worker sends back for a request, as JSON. A request is a task and a query.
pub fn reply(request: &str) -> String {
    let query = |link| CheckQuery::parse(link).0;
    let json = match request.strip_prefix(PLOT) {
        Some(link) => serde_json::to_string(&tradeoffs(&query(link))),
        None => {
            serde_json::to_string(&Answer::of(&advise(&query(request.trim_start_matches(ANSWER)))))
        }
    };
    json.unwrap_or_default()
}

/// A result, and what it is about.
pub struct Reply<T> {
    pub query: CheckQuery,
    pub content: T,
}

/// A worker, which ends when this is dropped.
struct Worker {
    handle: web_sys::Worker,
    _listeners: [EventListener; 2],
}

impl Worker {
    /// `on_reply` gets `None` if the worker has failed.
    fn start(on_reply: impl Fn(Option<String>) + Copy + 'static) -> Option<Worker> {
        // The script is in the same folder as the program, whatever a release calls that.
        let program =
            document().query_selector("script[data-script]").ok()??.get_attribute("data-script")?;
        let options = WorkerOptions::new();
        options.set_type(WorkerType::Module);
        let handle = web_sys::Worker::new_with_options(
            &program.replace("lock-simulator.js", "worker.js"),
            &options,
        )
        .ok()?;
        let replies = EventListener::new(&handle, "message", move |event| {
            on_reply(event.unchecked_ref::<MessageEvent>().data().as_string());
        });
        let errors = EventListener::new(&handle, "error", move |_| on_reply(None));
        Some(Worker { handle, _listeners: [replies, errors] })
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.handle.terminate();
    }
}

/// What a worker has said.
pub struct Replies<T: Send + Sync + 'static> {
    /// The last result, which may be for an earlier input.
    pub latest: Signal<Option<Arc<Reply<T>>>>,
    /// What to show while there is none for the present input.
    pub status: Signal<&'static str>,
}

/// Follows an input with the results of a task. Work on an input that has changed since is dropped.
pub fn ask<T: DeserializeOwned + Send + Sync + 'static>(
    task: &'static str,
    input: Signal<Option<CheckQuery>>,
) -> Replies<T> {
    let (reply, pending) = (RwSignal::new(None), StoredValue::new(None::<CheckQuery>));
    let worker = StoredValue::new_local(None::<Worker>);
    let has_failed = RwSignal::new(false);
    // After a failure the request stays pending, so the next one gets a new worker.
    let receive = move |json: Option<String>| match pending
        .get_value()
        .zip(json.and_then(|it| serde_json::from_str(&it).ok()))
    {
        Some((query, content)) => {
            pending.set_value(None);
            reply.set(Some(Arc::new(Reply { query, content })));
        }
        None => has_failed.set(true),
    };
    let send = move |query: CheckQuery| {
        if pending.get_value().is_some() || worker.read_value().is_none() {
            worker.set_value(Worker::start(receive));
        }
        pending.set_value(Some(query));
        let request = [task, &query.print()].concat().into();
        has_failed.set(
            worker.read_value().as_ref().is_none_or(|it| it.handle.post_message(&request).is_err()),
        );
    };
    // Dropping the timer of the last input cancels it.
    let timer = StoredValue::new_local(None::<Timeout>);
    Effect::new(move |before: Option<()>| {
        let delay = if before.is_some() { SETTLED } else { 0 };
        timer.set_value(input.get().map(|query| Timeout::new(delay, move || send(query))));
    });
    let status = move || match has_failed.get() {
        true => "This could not be worked out. Change a value, or reload the page.",
        false => "Checking …",
    };
    Replies { latest: reply.into(), status: Signal::derive(status) }
}
