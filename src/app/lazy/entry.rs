//! The entry points of the page and the worker, which load their code on demand.

use web_sys::HtmlElement;

use super::{LoadError, replace_content};
use crate::app::browser;
use crate::app::check::CheckPage;
use crate::app::check::requests::{PlotRequest, ReportRequest};
use crate::app::components::panels::share::embed::GuideEmbed;
use crate::app::lesson::mount_lesson;
use crate::app::run_page::{mount_figure, mount_page};
use crate::app::tasks::requests::{FollowUpRequest, VerdictRequest};
use crate::app::tasks::worker::{Request as _, reply_as_json};

split!(run_page() -> Mount, from page: mount_page);
split!(figure_page() -> Mount, from figure with page: mount_figure);
split!(lesson_page() -> Mount, from lesson with page: mount_lesson);
split!(guide_page() -> Mount, from share with page: |root| replace_content(root, GuideEmbed));
split!(check_page() -> Mount, from check: |root| replace_content(root, CheckPage));
split!(report(query: &str) -> String, from check: reply_as_json::<ReportRequest>(query));
split!(plot(query: &str) -> String, from check: reply_as_json::<PlotRequest>(query));
split!(verdict(query: &str) -> String, from advice: reply_as_json::<VerdictRequest>(query));
split!(follow_up(query: &str) -> String, from advice: reply_as_json::<FollowUpRequest>(query));

/// A function that replaces the static HTML of a page with its components.
pub type Mount = fn(HtmlElement);

/// Fetches the components of this page.
///
/// # Errors
///
/// Fails if the chunk cannot be fetched.
pub async fn load_components() -> Result<Mount, LoadError> {
    match browser::page_name().as_str() {
        "check" => check_page().await,
        "lesson" => lesson_page().await,
        "guide" => guide_page().await,
        "figure" => figure_page().await,
        _ => run_page().await,
    }
}

/// Computes the worker's reply to a message, or an empty string if the request is unknown.
///
/// # Errors
///
/// Fails if the chunk cannot be fetched.
pub async fn handle_message(message: &str) -> Result<String, LoadError> {
    match message.split_once('?') {
        Some((ReportRequest::NAME, query)) => report(query).await,
        Some((PlotRequest::NAME, query)) => plot(query).await,
        Some((VerdictRequest::NAME, query)) => verdict(query).await,
        Some((FollowUpRequest::NAME, query)) => follow_up(query).await,
        Some(_) | None => Ok(String::new()),
    }
}
