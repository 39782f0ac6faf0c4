//! Runs slow computations in a web worker, which loads the same WebAssembly module as the page.
//!
//! A worker gets a query string, replies with JSON, and is terminated if the query changes.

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

/// How long to let a worker finish an outdated request before terminating it, in milliseconds. Most
/// requests take less time than starting a new worker.
const GRACE_PERIOD: u32 = 200;

/// How long to keep showing the previous response while waiting for a new one, in milliseconds.
const STALE_AFTER: u32 = 300;

thread_local! {
    static FACTORY: OnceCell<Function> = const { OnceCell::new() };
}

/// Registers the JavaScript function that creates a worker. The page's script supplies it, because
/// only that script knows the worker's URL.
pub fn set_factory(factory: Function) {
    FACTORY.with(|cell| drop(cell.set(factory)));
}

/// A request to a worker, which is sent as a message of the form `name?query_string`.
pub trait Request: Clone + PartialEq + Send + Sync + 'static {
    type Reply: Serialize + DeserializeOwned + Send + Sync + 'static;

    /// The name that identifies this type of request in `lazy::entry::handle_message`.
    const NAME: &'static str;

    /// How long to wait for further changes before sending a request, in milliseconds.
    const DEBOUNCE: u32;

    /// Serializes the request.
    fn query_string(&self) -> String;

    /// Computes the reply. This runs in the worker.
    fn reply(query_string: &str) -> Self::Reply;
}

/// Computes the reply to a serialized request, as JSON.
pub fn reply_as_json<R: Request>(query_string: &str) -> String {
    serde_json::to_string(&R::reply(query_string)).unwrap_or_default()
}

/// A web worker that is terminated on drop.
struct Worker {
    handle: web_sys::Worker,
    _listeners: [EventListener; 2],
}

impl Worker {
    /// Starts a worker. `on_reply` receives `None` if the worker fails.
    fn start(on_reply: impl Fn(Option<String>) + Copy + 'static) -> Option<Worker> {
        let handle: web_sys::Worker =
            FACTORY.with(|factory| factory.get()?.call0(&JsValue::NULL).ok())?.unchecked_into();
        let messages = EventListener::new(&handle, "message", move |event| {
            on_reply(event.unchecked_ref::<MessageEvent>().data().as_string());
        });
        let errors = EventListener::new(&handle, "error", move |_| on_reply(None));
        Some(Worker { handle, _listeners: [messages, errors] })
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.handle.terminate();
    }
}

/// A reply together with its request.
pub struct Response<R: Request> {
    pub request: R,
    pub reply: R::Reply,
}

/// A value that a web worker computes from a request. When the request changes, the old computation
/// is canceled and a new one starts.
pub struct WorkerResource<R: Request> {
    latest: RwSignal<Option<Arc<Response<R>>>>,
    /// Whether `latest` is too old to show while waiting for the current response.
    is_stale: RwSignal<bool>,
    /// The most recent request that could not be computed.
    failed: RwSignal<Option<R>>,
    request: Memo<Option<R>>,
    in_flight: StoredValue<Option<R>>,
    worker: StoredValue<Option<Worker>, LocalStorage>,
}

// Deriving these would require them of the request.
impl<R: Request> Clone for WorkerResource<R> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<R: Request> Copy for WorkerResource<R> {}

impl<R: Request> WorkerResource<R> {
    /// Creates the resource. No worker starts while the request is `None`.
    pub fn new(request: Memo<Option<R>>) -> Self {
        let resource = WorkerResource {
            latest: RwSignal::new(None),
            is_stale: RwSignal::new(false),
            failed: RwSignal::new(None),
            request,
            in_flight: StoredValue::new(None),
            worker: StoredValue::new_local(None),
        };
        // Dropping the previous request's timers cancels them.
        Effect::new(move |before: Option<[Timeout; 2]>| {
            // If there is no request, mark the last response as stale, so that it is not shown when
            // the next request starts.
            if request.read().is_none() {
                resource.is_stale.set(true);
            }
            let debounce = if before.is_some() { R::DEBOUNCE } else { 0 };
            let delay = if resource.in_flight.get_value().is_some() {
                debounce.max(GRACE_PERIOD)
            } else {
                debounce
            };
            let expire = move || resource.is_stale.set(untrack(|| resource.current()).is_none());
            [Timeout::new(delay, move || resource.send()), Timeout::new(STALE_AFTER, expire)]
        });
        resource
    }

    /// Returns the most recent response, which may belong to an earlier request.
    pub fn latest(self) -> Option<Arc<Response<R>>> {
        self.latest.get()
    }

    /// Stores a precomputed response, so that no worker has to be started for its request.
    pub fn preload(self, response: Option<Arc<Response<R>>>) {
        self.latest.set(response);
    }

    /// Returns the response to the current request, if it has arrived.
    pub fn current(self) -> Option<Arc<Response<R>>> {
        let request = self.request.get();
        self.latest.get().filter(|response| Some(&response.request) == request.as_ref())
    }

    /// Returns the current response. For a short time after the request changes, falls back to the
    /// previous response, so that the page does not flicker during rapid edits.
    pub fn recent(self) -> Option<Arc<Response<R>>> {
        if let Some(current) = self.current() {
            return Some(current);
        }
        let previous = self.latest.get()?;
        if self.is_stale.get() { None } else { Some(previous) }
    }

    /// Returns whether the current request failed.
    pub fn has_failed(self) -> bool {
        self.failed.read().is_some() && *self.failed.read() == *self.request.read()
    }

    /// Returns the text to display while there is no response: an error message if the worker
    /// failed, or `pending` otherwise.
    pub fn status(self, pending: &'static str) -> &'static str {
        if self.has_failed() {
            "The computation failed. Change a value or reload the page."
        } else {
            pending
        }
    }

    /// Returns the current request if it has no response yet.
    fn unanswered(self) -> Option<R> {
        untrack(|| {
            let request = self.request.get()?;
            if self.current().is_some() { None } else { Some(request) }
        })
    }

    /// Sends the current request, unless it already has a response or is in flight.
    pub fn send(self) {
        let missing = self.unanswered();
        let sent = self.in_flight.get_value();
        if sent == missing {
            return;
        }
        if sent.is_some() {
            self.stop();
        }
        let Some(request) = missing else { return };

        if self.worker.read_value().is_none() {
            self.worker.set_value(Worker::start(move |json| self.receive(json)));
        }
        let message = [R::NAME, "?", &request.query_string()].concat().into();
        let is_sent = self
            .worker
            .read_value()
            .as_ref()
            .is_some_and(|worker| worker.handle.post_message(&message).is_ok());
        if is_sent {
            self.in_flight.set_value(Some(request));
            self.failed.set(None);
        } else {
            self.failed.set(Some(request));
        }
    }

    fn receive(self, json: Option<String>) {
        let reply = json.and_then(|json| serde_json::from_str(&json).ok());
        let Some((request, reply)) = self.in_flight.get_value().zip(reply) else {
            self.failed.set(self.in_flight.get_value());
            return self.stop();
        };
        self.in_flight.set_value(None);
        self.latest.set(Some(Arc::new(Response { request, reply })));
        self.is_stale.set(false);
        if R::DEBOUNCE == 0 {
            self.send();
        }
    }

    fn stop(self) {
        self.worker.set_value(None);
        self.in_flight.set_value(None);
    }
}
