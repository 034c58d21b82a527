//! The protocol between clients and apiservers.
//!
//! Requests and responses are typed values that stand in for the HTTP of a real connection.

use std::sync::Arc;

pub use super::access::{Access, Review, Subject};
pub use super::connect::{FromNode, Message, NodeRequest, ToNode};
pub use super::paging::{ListMeta, Version};
pub use super::selection::Selection;
pub use super::subresource::Part;
pub use super::table::{Column, Row, Table};
use super::types::{ObjectMeta, Uid};
use super::{
    Change, Collection, Connect, HttpRequest, HttpResponse, Key, List, Object, Resource, Served,
    Status, Str, Value,
};

/// A message from a client to an apiserver.
#[derive(Clone, Debug)]
pub enum ToServer {
    /// A request and its ID, which the response repeats.
    Request(u32, Arc<Request>),
    /// Cancels a watch, or a request that has not been sent yet.
    Cancel(u32),
    /// Input for a process in a container, framed like a WebSocket message: the channel, then the
    /// data.
    Input(u32, Str),
}

/// A message from an apiserver to a client.
#[derive(Clone, Debug)]
pub enum ToClient {
    /// The response to the request with this ID.
    Response(u32, Arc<Response>),
    /// Watch events, with the ID of the request that opened the watch.
    Events(u32, List<WatchEvent>),
    /// Events of a watch over HTTP, with their serialized frames.
    Frames(u32, List<WatchEvent>, Str),
    /// A chunk of a container's stream, in which its program declines what is not simulated.
    Declining(u32, Str),
    /// The end of a watch, with its error if any.
    WatchClosed(u32, Option<Arc<Status>>),
}

/// The prefix that marks [`Request::user`] as a bearer token for the server to authenticate.
pub const BEARER: &str = "Bearer ";

/// An API request with its credentials and options.
#[derive(Clone, Debug)]
pub struct Request {
    /// The user name, or [`BEARER`] and a token; empty for unrecognized credentials.
    pub user: Str,
    /// The groups claimed for the user.
    pub groups: List<Str>,
    /// The subject to impersonate. The server substitutes it for the user after authorizing the
    /// impersonation.
    pub acts_as: Option<Subject>,
    /// The client program: the first token of the user agent.
    pub agent: Str,
    /// The field manager to record in `managedFields`; empty if the client names none.
    pub manager: Str,
    /// The operation.
    pub call: Call,
    /// True if nothing is to be persisted.
    pub dry_run: bool,
    pub field_validation: FieldValidation,
    /// True to return a Table instead of objects.
    pub as_table: bool,
}

impl Request {
    /// Creates a request as components send it, with no groups and no field manager.
    pub fn new(user: Str, agent: Str, call: Call) -> Self {
        Self {
            user,
            groups: List::default(),
            acts_as: None,
            agent,
            manager: Str::default(),
            call,
            dry_run: false,
            field_validation: FieldValidation::Ignore,
            as_table: false,
        }
    }
}

/// The handling of unknown and duplicate fields.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum FieldValidation {
    /// Drops them.
    Ignore,
    /// Drops them with a warning.
    #[default]
    Warn,
    /// Rejects the request.
    Strict,
}

/// The operation of a request.
#[derive(Clone, Debug)]
pub enum Call {
    /// Gets one object.
    Get {
        resource: Resource,
        key: Key,
        /// The subresource.
        part: Part,
    },
    /// Lists the selected objects.
    List(Selection),
    /// Watches the selected objects.
    Watch {
        selection: Selection,
        /// The revision after which events start.
        from: u64,
        /// True to receive periodic bookmark events (`allowWatchBookmarks`).
        bookmarks: bool,
    },
    /// Creates an object.
    Create {
        resource: Resource,
        /// The namespace; empty for a cluster-scoped resource.
        namespace: Str,
        body: Payload,
    },
    /// Binds a pod to a node.
    Bind {
        /// The pod.
        key: Key,
        /// The pod's UID, in case another pod has taken its name.
        uid: Uid,
        node: Str,
    },
    /// Replaces an object.
    Update {
        resource: Resource,
        key: Key,
        /// The subresource.
        part: Part,
        body: Payload,
    },
    /// Patches an object.
    Patch {
        resource: Resource,
        key: Key,
        /// The subresource.
        part: Part,
        patch: Patch,
    },
    /// Deletes an object.
    Delete { resource: Resource, key: Key, options: DeleteOptions },
    /// Deletes the selected objects.
    DeleteCollection { selection: Selection, options: DeleteOptions },
    /// Runs an authentication or authorization review.
    Review(Review),
    /// Requests a service account token.
    Token {
        /// The service account.
        key: Key,
        /// The TokenRequest.
        asked: Value,
    },
    /// Forwards a log, exec, attach, proxy or port-forward request to a node.
    Connect {
        resource: Resource,
        /// The target object; its name may include a port.
        key: Key,
        /// The operation and its options.
        how: Arc<Connect>,
    },
    /// Lists the custom resources that are served.
    Discover,
    /// A raw HTTP request: any of the above, or a non-resource path.
    Http(Arc<HttpRequest>),
}

/// The object in a create or update request.
#[derive(Clone, Debug)]
pub enum Payload {
    /// A typed object from a component.
    Object(Object),
    /// An undecoded user manifest, which may have unknown or mistyped fields.
    Text(Value),
}

/// The body of a patch request.
#[derive(Clone, Debug)]
pub enum Patch {
    /// A JSON merge patch (RFC 7386).
    Merge(Value),
    /// A strategic merge patch: lists merge by the keys in the field table.
    Strategic(Value),
    /// A JSON patch (RFC 6902).
    Json(Value),
    /// Server-side apply, and whether to force ownership of conflicting fields.
    Apply(Value, bool),
    /// A component's replacement of the whole status, including conditions, of the object with this
    /// UID.
    Status(Object),
    /// A component's metadata change, as the difference between two versions.
    Metadata {
        /// The metadata that the component last read.
        from: Arc<ObjectMeta>,
        /// The desired metadata.
        to: Arc<ObjectMeta>,
    },
}

/// The options of a delete request.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct DeleteOptions {
    /// The time allowed for graceful termination.
    pub grace_period_seconds: Option<i64>,
    /// The `propagationPolicy`.
    pub propagation: Option<Propagation>,
    /// The UID precondition.
    pub uid: Option<Uid>,
    /// The `resourceVersion` precondition.
    pub revision: Option<u64>,
    /// True for an eviction, which a PodDisruptionBudget can block.
    pub evicts: bool,
}

/// The garbage collection policy for the dependents of a deleted object.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Propagation {
    /// Dependents are kept.
    Orphan,
    /// Dependents are deleted after the owner.
    Background,
    /// Dependents are deleted before the owner.
    Foreground,
}

/// An API response.
#[derive(Clone, Debug)]
pub struct Response {
    pub result: Result<ResponseBody, Status>,
    /// Warnings to show to the user.
    pub warnings: List<Str>,
}

/// The body of a successful response.
#[derive(Clone, Debug)]
pub enum ResponseBody {
    /// An object; for a delete, its last state.
    Object(Object),
    /// A subresource with a kind of its own, such as a Scale.
    Value(Value),
    /// A list of objects and its metadata.
    List(Resource, Collection, ListMeta),
    /// Objects rendered as a Table.
    Table(Arc<Table>),
    /// The served custom and aggregated resources, and the stale group versions, whose aggregated
    /// servers do not respond.
    Served(List<Served>, List<Str>),
    /// The watch is open.
    Watching,
    /// Success, with no body.
    Done,
    /// The response to an HTTP request, which may be an error.
    Http(Arc<HttpResponse>),
}

/// One event of a watch.
#[derive(Clone, Debug)]
pub enum WatchEvent {
    /// An object was created or started to match the selection.
    Added(Arc<Change>),
    /// A selected object changed.
    Modified(Arc<Change>),
    /// An object was deleted or stopped matching the selection.
    Deleted(Arc<Change>),
    /// The store reached this revision with no matching change since the last event.
    Bookmark(u64),
}

impl Call {
    /// Returns the call with its resource replaced by the storage version. Bodies are not
    /// converted.
    #[must_use]
    pub fn on_stored(mut self) -> Self {
        match &mut self {
            Self::Get { resource, .. }
            | Self::Update { resource, .. }
            | Self::Patch { resource, .. }
            | Self::Delete { resource, .. } => *resource = resource.stored(),
            Self::List(selection)
            | Self::Watch { selection, .. }
            | Self::DeleteCollection { selection, .. } => {
                selection.resource = selection.resource.stored();
            }
            // A created object is decoded in the version in which it was sent.
            Self::Create { .. }
            | Self::Bind { .. }
            | Self::Review(_)
            | Self::Token { .. }
            | Self::Connect { .. }
            | Self::Discover
            | Self::Http(_) => {}
        }
        self
    }

    /// Returns the target resource.
    pub fn resource(&self) -> Resource {
        match self {
            Self::Get { resource, .. }
            | Self::Create { resource, .. }
            | Self::Update { resource, .. }
            | Self::Patch { resource, .. }
            | Self::Delete { resource, .. }
            | Self::Connect { resource, .. } => *resource,
            Self::List(selection)
            | Self::Watch { selection, .. }
            | Self::DeleteCollection { selection, .. } => selection.resource,
            Self::Bind { .. } => Resource::PODS,
            Self::Token { .. } => Resource::SERVICEACCOUNTS,
            // Reviews, which RBAC decides, and raw HTTP requests are attributed to roles.
            Self::Review(_) | Self::Http(_) => Resource::ROLES,
            Self::Discover => Resource::CUSTOMRESOURCEDEFINITIONS,
        }
    }

    /// Returns the authorization verb.
    pub fn verb(&self) -> &'static str {
        match self {
            Self::Get { .. } | Self::Discover => "get",
            Self::List(_) => "list",
            Self::Watch { .. } => "watch",
            Self::Create { .. } | Self::Bind { .. } | Self::Review(_) | Self::Token { .. } => {
                "create"
            }
            Self::Update { .. } => "update",
            Self::Patch { .. } => "patch",
            Self::Delete { .. } => "delete",
            Self::DeleteCollection { .. } => "deletecollection",
            Self::Connect { how, .. } => how.verb(),
            Self::Http(request) => match request.method.as_str() {
                "POST" => "post",
                "PUT" => "put",
                "PATCH" => "patch",
                "DELETE" => "delete",
                _ => "get",
            },
        }
    }

    /// Returns the target object's name; empty if there is none or it is not known yet.
    pub fn name(&self) -> &str {
        match self {
            Self::Get { key, .. }
            | Self::Bind { key, .. }
            | Self::Token { key, .. }
            | Self::Update { key, .. }
            | Self::Patch { key, .. }
            | Self::Connect { key, .. }
            | Self::Delete { key, .. } => key.name(),
            Self::Create { body: Payload::Object(object), .. } => object.name(),
            Self::Create { body: Payload::Text(value), .. } => {
                value.at_path(&["metadata", "name"]).text()
            }
            Self::List(_)
            | Self::Watch { .. }
            | Self::DeleteCollection { .. }
            | Self::Review(_)
            | Self::Discover
            | Self::Http(_) => "",
        }
    }

    /// Returns the target namespace; empty for all namespaces or a cluster-scoped request.
    pub fn namespace(&self) -> &str {
        match self {
            Self::Get { key, .. }
            | Self::Bind { key, .. }
            | Self::Token { key, .. }
            | Self::Update { key, .. }
            | Self::Patch { key, .. }
            | Self::Connect { key, .. }
            | Self::Delete { key, .. } => key.namespace(),
            Self::Create { namespace, .. } => namespace,
            Self::List(selection)
            | Self::Watch { selection, .. }
            | Self::DeleteCollection { selection, .. } => &selection.namespace,
            Self::Review(_) | Self::Discover | Self::Http(_) => "",
        }
    }

    /// Returns the namespace and the name as a key.
    pub fn key(&self) -> Key {
        match self {
            Self::Get { key, .. }
            | Self::Bind { key, .. }
            | Self::Update { key, .. }
            | Self::Patch { key, .. }
            | Self::Delete { key, .. } => key.clone(),
            Self::Create { namespace, body: Payload::Object(object), .. }
                if object.namespace() == namespace =>
            {
                object.key()
            }
            _ => Key::new(self.namespace(), self.name()),
        }
    }

    /// Returns whether the call writes to the store.
    pub fn is_write(&self) -> bool {
        !matches!(
            self,
            Self::Get { .. }
                | Self::List(_)
                | Self::Watch { .. }
                | Self::Review(_)
                | Self::Token { .. }
                | Self::Connect { .. }
                | Self::Discover
                | Self::Http(_)
        )
    }
}

impl WatchEvent {
    /// Returns the event that a watch on `selection` receives for `change`, which may move the
    /// object into or out of the selection; `None` if it matches neither before nor after.
    pub fn of(change: &Arc<Change>, selection: &Selection) -> Option<Self> {
        let is_selected =
            |object: &Option<Object>| object.as_ref().is_some_and(|o| selection.matches(o));
        match (is_selected(&change.before), is_selected(&change.after)) {
            (false, true) => Some(Self::Added(change.clone())),
            (true, true) => Some(Self::Modified(change.clone())),
            (true, false) => Some(Self::Deleted(change.clone())),
            (false, false) => None,
        }
    }

    /// Returns the store revision of the event.
    pub fn revision(&self) -> u64 {
        match self {
            Self::Added(change) | Self::Modified(change) | Self::Deleted(change) => change.revision,
            Self::Bookmark(revision) => *revision,
        }
    }

    /// Returns the event's object: the new state or, for `Deleted`, the previous state at the
    /// revision of the change. Models cacher.go convertToWatchEvent.
    pub fn object(&self) -> Option<Object> {
        match self {
            Self::Added(change) | Self::Modified(change) => change.after.clone(),
            Self::Deleted(change) => {
                change.before.as_ref().map(|object| object.at_revision(change.revision))
            }
            Self::Bookmark(_) => None,
        }
    }

    /// Returns the underlying change; `None` for a bookmark.
    pub fn change(&self) -> Option<&Arc<Change>> {
        match self {
            Self::Added(change) | Self::Modified(change) | Self::Deleted(change) => Some(change),
            Self::Bookmark(_) => None,
        }
    }

    /// Returns the event's `type` in the API.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Added(_) => "ADDED",
            Self::Modified(_) => "MODIFIED",
            Self::Deleted(_) => "DELETED",
            Self::Bookmark(_) => "BOOKMARK",
        }
    }
}

impl Response {
    /// Creates an error response.
    pub fn refused(status: Status) -> Self {
        Self { result: Err(status), warnings: List::default() }
    }
}
