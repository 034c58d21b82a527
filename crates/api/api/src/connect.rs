//! The `log`, `exec`, `attach`, `proxy` and `portforward` subresources, which the apiserver
//! forwards to a node.
//!
//! Models PodLogOptions, PodExecOptions, PodAttachOptions, PodProxyOptions and
//! PodPortForwardOptions of staging/src/k8s.io/api/core/v1/types.go.

use std::sync::Arc;

use super::rpc::{Part, ToServer};
use super::{HttpRequest, HttpResponse, Key, List, Str, Timestamp};

/// An operation that is forwarded to a node.
#[derive(Clone, PartialEq, Debug)]
pub enum Connect {
    /// Reads a container's log.
    Log(LogOptions),
    /// Runs a command in a container.
    Exec(ExecOptions),
    /// Attaches to a container's main process.
    Attach(ExecOptions),
    /// Sends an HTTP request to a port.
    Proxy(ProxyOptions),
    /// Forwards connections to these ports until the client disconnects. Without ports, the client
    /// names one for each connection, as kubectl does.
    PortForward(List<u16>),
}

/// The options of a log request.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LogOptions {
    /// The container name; empty if the pod has only one.
    pub container: Str,
    /// True to keep streaming new output.
    pub follow: bool,
    /// True for the log of the previous container instance.
    pub previous: bool,
    /// The maximum age of a line, in seconds.
    pub since_seconds: Option<i64>,
    /// The earliest time of a line.
    pub since_time: Option<Timestamp>,
    /// True to prefix each line with its timestamp.
    pub timestamps: bool,
    /// The number of lines to return from the end of the log.
    pub tail_lines: Option<i64>,
    /// The maximum number of bytes to return.
    pub limit_bytes: Option<i64>,
}

/// The options of an exec or attach request.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ExecOptions {
    /// The container name; empty if the pod has only one.
    pub container: Str,
    /// The program and its arguments.
    pub command: List<Str>,
    pub stdin: bool,
    pub stdout: bool,
    pub stderr: bool,
    pub tty: bool,
    /// The complete stdin, if it is known up front.
    pub input: Option<Str>,
}

/// The options of a proxy request.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ProxyOptions {
    /// A port number or name; empty for the first declared port.
    pub port: Str,
    /// The source address; empty for an apiserver's address.
    pub from: Str,
    /// The request as the backend receives it.
    pub request: Arc<HttpRequest>,
}

/// A message from an apiserver to a kubelet.
#[derive(Clone, Debug)]
pub enum ToNode {
    /// A request and its ID, which the response repeats.
    Ask(u32, Arc<NodeRequest>),
    /// Input for a running process, in the format of [`super::rpc::ToServer::Input`].
    Input(u32, Str),
    /// Cancels the request with this ID.
    Cancel(u32),
}

/// A request from an apiserver to a kubelet.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeRequest {
    /// The target pod; empty for the node itself.
    pub pod: Key,
    /// The target container; empty if there is none.
    pub container: Str,
    /// The operation and its options.
    pub how: Arc<Connect>,
}

/// A message from a node process, which is both a client of apiservers and a server.
#[derive(Clone, Debug)]
pub enum Message {
    /// A client message to an apiserver.
    Server(ToServer),
    /// A response to a request received on a port.
    Answer(FromNode),
}

impl From<ToServer> for Message {
    fn from(message: ToServer) -> Self {
        Self::Server(message)
    }
}

impl From<FromNode> for Message {
    fn from(message: FromNode) -> Self {
        Self::Answer(message)
    }
}

/// A message from a kubelet to an apiserver.
#[derive(Clone, Debug)]
pub enum FromNode {
    /// The response to a request; a streaming body continues in `More`.
    Answer(u32, Arc<HttpResponse>),
    /// The next chunk of a streaming body.
    More(u32, Str),
    /// The next chunk, in which the container's program declines what is not simulated.
    Declining(u32, Str),
    /// The end of a streaming body.
    End(u32),
    /// Connection refused: nothing listens on the target port.
    Refused(u32),
}

impl Connect {
    /// Returns the subresource that serves this operation.
    pub fn part(&self) -> Part {
        match self {
            Self::Log(_) => Part::Log,
            Self::Exec(_) => Part::Exec,
            Self::Attach(_) => Part::Attach,
            Self::Proxy(_) => Part::Proxy,
            Self::PortForward(_) => Part::PortForward,
        }
    }

    /// Returns the authorization verb.
    pub fn verb(&self) -> &'static str {
        match self {
            Self::Log(_) => "get",
            Self::Exec(_) | Self::Attach(_) | Self::PortForward(_) => "create",
            Self::Proxy(options) => match options.request.method.as_str() {
                "POST" => "create",
                "PUT" => "update",
                "PATCH" => "patch",
                "DELETE" => "delete",
                _ => "get",
            },
        }
    }

    /// Returns the container name; empty if it is omitted or does not apply.
    pub fn container(&self) -> &str {
        match self {
            Self::Log(options) => &options.container,
            Self::Exec(options) | Self::Attach(options) => &options.container,
            Self::Proxy(_) | Self::PortForward(_) => "",
        }
    }
}
