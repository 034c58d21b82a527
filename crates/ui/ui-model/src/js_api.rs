//! The requests of the JavaScript API that the engine answers, in an embed and in the npm package.

use serde::{Deserialize, Serialize};

/// What a request asks for.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Method {
    Run,
    Apply,
    Advance,
    Seek,
    List,
    Watch,
    Unwatch,
    GetState,
}

impl Method {
    /// Returns the method with this `type` in a message.
    pub fn named(name: &str) -> Option<Self> {
        Some(match name {
            "run" => Self::Run,
            "apply" => Self::Apply,
            "advance" => Self::Advance,
            "seek" => Self::Seek,
            "list" => Self::List,
            "watch" => Self::Watch,
            "unwatch" => Self::Unwatch,
            "getState" => Self::GetState,
            _ => return None,
        })
    }

    /// Returns whether the method changes the cluster or its time.
    pub const fn is_command(self) -> bool {
        matches!(self, Self::Run | Self::Apply | Self::Advance | Self::Seek)
    }
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Request {
    pub id: u32,
    pub method: Method,
    /// The message's `value` as JSON, which nothing has checked yet.
    pub value: String,
}

/// A message to the client, as JSON.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Reply {
    /// The one response to a request: `{id, value}` or `{id, error}`.
    Response(String),
    /// A change that a watch saw: `{id, event}`, with the ID of the request that began it.
    Event(String),
}

impl Reply {
    pub fn json(&self) -> &str {
        let (Self::Response(json) | Self::Event(json)) = self;
        json
    }
}
