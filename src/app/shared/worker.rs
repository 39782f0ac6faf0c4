//! Works out in a web worker what can take seconds. The worker runs the same program.

use std::cell::OnceCell;
use std::sync::Arc;

use gloo_events::EventListener;
use gloo_timers::callback::Timeout;
use leptos::prelude::*;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::MessageEvent;
use web_sys::js_sys::Function;

/// How long a worker may go on with an earlier request, in milliseconds. To start another takes
/// longer than most requests.
const GRACE: u32 = 200;

/// From when a reader notices that a reply is missing, in milliseconds.
const NOTICEABLE: u32 = 300;

thread_local! {
    static START: OnceCell<Function> = const { OnceCell::new() };
}

/// Takes the function that starts a worker. Only the page's script knows where its files are.
pub fn start_with(start: Function) {
    START.with(|it| drop(it.set(start)));
}

/// What a worker is asked. Its message is the name, a question mark and the link.
pub trait Request: Copy + PartialEq + Send + Sync + 'static {
    /// What comes back.
    type Reply: Serialize + DeserializeOwned + Send + Sync + 'static;

    /// What `lazy::work` knows it by.
    const NAME: &'static str;

    /// How long a changed request has to stay the same before it is sent, in milliseconds.
    const DEBOUNCE: u32;

    /// What it is about.
    fn link(&self) -> String;

    /// The work itself.
    fn reply(link: &str) -> Self::Reply;
}

/// What a worker sends back, as JSON.
pub fn json<R: Request>(link: &str) -> String {
    serde_json::to_string(&R::reply(link)).unwrap_or_default()
}

/// A worker, which ends when this is dropped.
struct Worker {
    handle: web_sys::Worker,
    _listeners: [EventListener; 2],
}

impl Worker {
    /// `on_reply` gets `None` if the worker has failed.
    fn start(on_reply: impl Fn(Option<String>) + Copy + 'static) -> Option<Worker> {
        let handle: web_sys::Worker =
            START.with(|it| it.get()?.call0(&JsValue::NULL).ok())?.unchecked_into();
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

/// A request, and what came back.
pub struct Replied<R: Request> {
    pub request: R,
    pub reply: R::Reply,
}

/// Follows a request that changes with its replies. Work on one that has changed since is dropped.
#[derive(Clone, Copy)]
pub struct Replies<R: Request> {
    /// The last reply, which may be for an earlier request.
    pub latest: RwSignal<Option<Arc<Replied<R>>>>,
    /// Whether that is too old to stand in for the present one.
    is_late: RwSignal<bool>,
    has_failed: RwSignal<bool>,
    wanted: Memo<Option<R>>,
    /// What the worker is at.
    sent: StoredValue<Option<R>>,
    worker: StoredValue<Option<Worker>, LocalStorage>,
}

impl<R: Request> Replies<R> {
    /// No worker starts until something is wanted.
    pub fn to(wanted: Memo<Option<R>>) -> Self {
        let replies = Replies {
            latest: RwSignal::new(None),
            is_late: RwSignal::new(false),
            has_failed: RwSignal::new(false),
            wanted,
            sent: StoredValue::new(None),
            worker: StoredValue::new_local(None),
        };
        // Dropping the timers of the last request cancels them.
        Effect::new(move |before: Option<[Timeout; 2]>| {
            // A reply from before a pause in the requests is not recent.
            if wanted.read().is_none() {
                replies.is_late.set(true);
            }
            let debounce = if before.is_some() { R::DEBOUNCE } else { 0 };
            let delay =
                if replies.sent.get_value().is_some() { debounce.max(GRACE) } else { debounce };
            let look = move || replies.is_late.set(untrack(|| replies.current()).is_none());
            [Timeout::new(delay, move || replies.send()), Timeout::new(NOTICEABLE, look)]
        });
        replies
    }

    /// The reply to the present request, if it has come.
    pub fn current(self) -> Option<Arc<Replied<R>>> {
        let wanted = self.wanted.get();
        self.latest.get().filter(|it| Some(it.request) == wanted)
    }

    /// The same, or for a moment still the reply before. So quick changes do not flicker.
    pub fn recent(self) -> Option<Arc<Replied<R>>> {
        self.current().or_else(|| self.latest.get().filter(|_| !self.is_late.get()))
    }

    /// Whether the present request could not be answered.
    pub fn has_failed(self) -> bool {
        self.has_failed.get()
    }

    /// What to show while there is no reply: these words, unless the worker has failed.
    pub fn status(self, at_work: &'static str) -> &'static str {
        match self.has_failed() {
            true => "This could not be worked out. Change a value, or reload the page.",
            false => at_work,
        }
    }

    /// The present request, if it has no reply yet.
    fn missing(self) -> Option<R> {
        untrack(|| self.wanted.get().filter(|_| self.current().is_none()))
    }

    /// Sends the present request, unless it has its reply or is under way.
    pub fn send(self) {
        let missing = self.missing();
        let sent = self.sent.get_value();
        if sent.is_some() && sent != missing {
            self.stop();
        }
        let Some(request) = missing.filter(|_| sent != missing) else {
            return;
        };
        if self.worker.read_value().is_none() {
            self.worker.set_value(Worker::start(move |json| self.receive(json)));
        }
        let message = [R::NAME, "?", &request.link()].concat().into();
        let is_sent = self
            .worker
            .read_value()
            .as_ref()
            .is_some_and(|it| it.handle.post_message(&message).is_ok());
        self.sent.set_value(is_sent.then_some(request));
        self.has_failed.set(!is_sent);
    }

    fn receive(self, json: Option<String>) {
        let reply = json.and_then(|it| serde_json::from_str(&it).ok());
        let Some((request, reply)) = self.sent.get_value().zip(reply) else {
            self.stop();
            return self.has_failed.set(true);
        };
        self.sent.set_value(None);
        self.latest.set(Some(Arc::new(Replied { request, reply })));
        self.is_late.set(false);
        if R::DEBOUNCE == 0 {
            self.send();
        }
    }

    fn stop(self) {
        self.worker.set_value(None);
        self.sent.set_value(None);
    }
}
