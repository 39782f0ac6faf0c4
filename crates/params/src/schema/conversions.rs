//! Converts between the fields of a query and the values of its URL parameters.

use locksim_model::Duration;
use locksim_model::protocol::RequestTimeout;

use super::value::{AUTO, Value};
use crate::ConnectionParams;

pub const NO_EXPIRY: &str = "none";
pub const NO_TIMEOUT: &str = "none";
pub const HALF_DEADLINE: &str = "half";
pub const UNLIMITED: &str = "unlimited";

pub fn duration_or_auto(duration: Option<Duration>) -> Value {
    duration.map_or(Value::Keyword(AUTO), Value::Duration)
}

pub fn to_keyword_value<T>(to_keyword: fn(T) -> &'static str) -> impl Fn(T) -> Value {
    move |variant| Value::Keyword(to_keyword(variant))
}

pub fn from_keyword_value<T>(from_keyword: fn(&str) -> Option<T>) -> impl Fn(Value) -> Option<T> {
    move |value| value.keyword().and_then(from_keyword)
}

pub fn u8_to_value(number: u8) -> Value {
    Value::Number(number.into())
}

pub fn value_to_u8(value: Value) -> Option<u8> {
    value.number().and_then(|number| number.try_into().ok())
}

pub fn server_count_value(nodes: u8) -> Value {
    Value::Keyword(match nodes {
        1 => "1",
        3 => "3",
        7 => "7",
        _ => "5",
    })
}

pub fn timeout_value(timeout: Option<Duration>) -> Value {
    match timeout {
        Some(Duration::FOREVER) => Value::Keyword(NO_TIMEOUT),
        _ => duration_or_auto(timeout),
    }
}

pub fn to_timeout(value: Value) -> Option<Duration> {
    if value == Value::Keyword(NO_TIMEOUT) { Some(Duration::FOREVER) } else { value.duration() }
}

pub fn request_timeout_value(timeout: Option<RequestTimeout>) -> Value {
    match timeout {
        None => Value::Keyword(AUTO),
        Some(RequestTimeout::HalfDeadline) => Value::Keyword(HALF_DEADLINE),
        Some(RequestTimeout::After(time)) => timeout_value(Some(time)),
    }
}

pub fn to_request_timeout(value: Value) -> Option<RequestTimeout> {
    if value == Value::Keyword(HALF_DEADLINE) {
        return Some(RequestTimeout::HalfDeadline);
    }
    to_timeout(value).map(RequestTimeout::After)
}

pub fn retries_value(retries: Option<u32>) -> Value {
    match retries {
        None => Value::Keyword(AUTO),
        Some(ConnectionParams::UNLIMITED_RETRIES) => Value::Keyword(UNLIMITED),
        Some(count) => Value::Number(count),
    }
}

pub fn to_retries(value: Value) -> Option<u32> {
    if value == Value::Keyword(UNLIMITED) {
        return Some(ConnectionParams::UNLIMITED_RETRIES);
    }
    value.number()
}

pub fn fact_value(fact: Option<bool>) -> Value {
    Value::Keyword(match fact {
        None => AUTO,
        Some(true) => "on",
        Some(false) => "off",
    })
}

pub fn to_fact(value: Value) -> Option<bool> {
    if value == Value::Keyword(AUTO) { None } else { Some(value == Value::Keyword("on")) }
}
