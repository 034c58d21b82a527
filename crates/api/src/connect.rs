//! What reaches through an apiserver to a node: what a container has printed, a program in it, a
//! port of it.
//!
//! Models PodLogOptions, PodExecOptions, PodAttachOptions, PodProxyOptions and
//! PodPortForwardOptions of staging/src/k8s.io/api/core/v1/types.go.

use std::sync::Arc;

use super::rpc::{Part, ToServer};
use super::{HttpRequest, HttpResponse, Key, List, Str, Timestamp};

/// What is asked of a node.
#[derive(Clone, PartialEq, Debug)]
pub enum Connect {
    /// What a container has printed.
    Log(LogOptions),
    /// To run a program in a container.
    Exec(ExecOptions),
    /// To follow the first process of a container.
    Attach(ExecOptions),
    /// An answer from a port.
    Proxy(ProxyOptions),
    /// Connections to these ports, for as long as somebody wants them.
    PortForward(List<u16>),
}

/// What is wanted of what a container has printed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LogOptions {
    /// Which container; empty for the only one.
    pub container: Str,
    /// Whether to go on with what it prints from now on.
    pub follow: bool,
    /// Whether the container before this one is meant.
    pub previous: bool,
    /// Not older than so many seconds.
    pub since_seconds: Option<i64>,
    /// Not older than this moment.
    pub since_time: Option<Timestamp>,
    /// Whether each line begins with its time.
    pub timestamps: bool,
    /// Only so many lines from the end.
    pub tail_lines: Option<i64>,
    /// At most so many bytes.
    pub limit_bytes: Option<i64>,
}

/// How a program is run, or followed.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ExecOptions {
    /// In which container; empty for the only one.
    pub container: Str,
    /// The program and its arguments.
    pub command: List<Str>,
    /// Whether something is to be piped into it.
    pub stdin: bool,
    /// Whether its output is wanted.
    pub stdout: bool,
    /// Whether its complaints are wanted.
    pub stderr: bool,
    /// Whether it is to have a terminal.
    pub tty: bool,
    /// Everything that is piped into it, where that is known from the start.
    pub input: Option<Str>,
}

/// What is asked of a port.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ProxyOptions {
    /// The port; empty for the first that is declared, and a name for one that is.
    pub port: Str,
    /// From which address it comes; empty for an apiserver's.
    pub from: Str,
    /// The request, as whoever listens at the port gets it.
    pub request: Arc<HttpRequest>,
}

/// From an apiserver to a kubelet.
#[derive(Clone, Debug)]
pub enum ToNode {
    /// A request; the answer carries the same number.
    Ask(u32, Arc<NodeRequest>),
    /// More for a program that runs, as [`super::rpc::ToServer::Input`] has it.
    Input(u32, Str),
    /// Nobody waits for more of an answer.
    Cancel(u32),
}

/// What an apiserver asks a kubelet.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeRequest {
    /// The pod that is meant; empty for the node itself.
    pub pod: Key,
    /// The container; empty where none is meant.
    pub container: Str,
    /// What is asked.
    pub how: Arc<Connect>,
}

/// From a process of a node, which asks apiservers and answers them.
#[derive(Clone, Debug)]
pub enum Message {
    /// To an apiserver, as its client.
    Server(ToServer),
    /// To whoever has asked something at a port.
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

/// From a kubelet to an apiserver.
#[derive(Clone, Debug)]
pub enum FromNode {
    /// The answer to a request; its body may go on.
    Answer(u32, Arc<HttpResponse>),
    /// More of the body.
    More(u32, Str),
    /// The end of a body that went on.
    End(u32),
    /// Nobody listens where the request was to go.
    Refused(u32),
}

impl Connect {
    /// The part of the object by which it is asked for.
    pub fn part(&self) -> Part {
        match self {
            Self::Log(_) => Part::Log,
            Self::Exec(_) => Part::Exec,
            Self::Attach(_) => Part::Attach,
            Self::Proxy(_) => Part::Proxy,
            Self::PortForward(_) => Part::PortForward,
        }
    }

    /// The verb, as authorization knows it.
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

    /// The container that is meant; empty for the only one, or none.
    pub fn container(&self) -> &str {
        match self {
            Self::Log(options) => &options.container,
            Self::Exec(options) | Self::Attach(options) => &options.container,
            Self::Proxy(_) | Self::PortForward(_) => "",
        }
    }
}
