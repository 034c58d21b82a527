//! Response encoding: writes results in the format that the client negotiated.
//!
//! Models apiserver/pkg/endpoints/handlers/response.go and responsewriters/writers.go.

use super::media::{self, Media, Shape};
use super::objects::{self, Rows};
use super::options::Beginning;
use super::parameters::{self, Parameters};
use super::path::Place;
use super::{review, status, write};
use orrery_api::rpc::{Answer, ListMeta, Response, Table};
use orrery_api::{
    Clock, Collection, HttpRequest, HttpResponse, Object, Resource, Status, Str, Value,
};
use orrery_sim::Duration;

/// The negotiated encoding of a response.
#[derive(Clone, Debug, Default)]
pub struct Form {
    /// The serialization.
    pub media: Media,
    /// The representation requested with `as=` in the `Accept` header.
    pub shape: Shape,
    /// The content of each table row besides its cells.
    pub rows: Rows,
    /// Whether JSON is indented.
    pub pretty: bool,
    /// The clock in which the client measures time.
    pub clock: Clock,
    /// The requested resource.
    pub resource: Option<Resource>,
    /// The list kind of that resource.
    pub list_kind: Str,
    pub purpose: Purpose,
}

/// The operation, where it affects the response's status code or body.
#[derive(Clone, Debug, Default)]
pub enum Purpose {
    /// A get, list, update or patch.
    #[default]
    Plain,
    Create,
    /// A delete of one object or a collection.
    Delete,
    /// A pod binding, through the named subresource.
    Bind(Str),
    /// A pod eviction.
    Evict,
    /// An authentication or authorization review: its kind and the submitted object.
    Review(&'static str, Value),
    /// A connection upgrade to the named, unsupported protocol.
    Unspoken(Str),
    Watch {
        /// The client's timeout; `None` leaves it to the server.
        timeout: Option<Duration>,
        /// Whether the watch starts with events for all existing objects.
        initial: bool,
        /// Whether a bookmark marks the end of the initial events.
        marked: bool,
    },
}

impl Form {
    /// Negotiates the format from a request's headers and parameters.
    pub fn wanted(
        place: Option<&Place>,
        http: &HttpRequest,
        parameters: &Parameters,
    ) -> Result<Self, Status> {
        let lists = place.is_some_and(|place| place.name.is_empty()) && http.method == "GET";
        let watches = lists && parameters::is_on(parameters, "watch");
        let (media, shape) = media::negotiate(http.header("accept"), lists, watches)?;
        let agent = http.header("user-agent");
        // These user agents get indented output by default. Models isPrettyPrint.
        let looks = ["curl", "Wget", "Mozilla/5.0"].iter().any(|start| agent.starts_with(start));
        let asked = parameters.iter().any(|(name, _)| name == "pretty");
        let pretty = if asked { parameters::is_on(parameters, "pretty") } else { looks };
        let rows = match parameters::text(parameters, "includeObject") {
            "None" => Rows::Bare,
            "Object" => Rows::Objects,
            _ => Rows::Metadata,
        };
        Ok(Self { media, shape, rows, pretty, clock: http.clock, ..Self::default() })
    }

    /// Returns the format for a request that created its object, as server-side apply can.
    pub fn creating(&self) -> Self {
        match self.purpose {
            Purpose::Plain => Self { purpose: Purpose::Create, ..self.clone() },
            _ => self.clone(),
        }
    }

    /// Records the requested resource.
    pub fn about(&mut self, place: &Place) {
        self.resource = place.resource;
        self.list_kind = place.list_kind.clone();
    }

    /// Records that the request is a watch, with its timeout in seconds and its starting point.
    pub fn watches(&mut self, secs: Option<i64>, beginning: Beginning, bookmarks: bool) {
        // The timeout is capped at a day. A negative timeout ends the watch at once.
        let timeout = secs.filter(|secs| *secs != 0).map(|secs| secs.clamp(0, 24 * 3600));
        let lasting = |secs: i64| self.clock.lasting(Duration::from_secs(secs.unsigned_abs()));
        let timeout = timeout.map(lasting);
        let initial = matches!(beginning, Beginning::All(_));
        self.purpose = Purpose::Watch { timeout, initial, marked: initial && bookmarks };
    }

    /// Returns the watch timeout, if the client set one.
    pub fn watch_time(&self) -> Option<Duration> {
        match &self.purpose {
            Purpose::Watch { timeout, .. } => *timeout,
            _ => None,
        }
    }

    /// Returns whether the watch times out immediately.
    pub fn is_over(&self) -> bool {
        self.watch_time() == Some(Duration::ZERO)
    }

    /// Returns the error for an upgrade to an unsupported protocol, if one was requested.
    pub fn unspoken(&self) -> Option<Status> {
        let Purpose::Unspoken(protocol) = &self.purpose else { return None };
        let text = format!("unable to upgrade: {protocol} is not supported, use WebSockets");
        Some(Status::bad_request(text))
    }

    /// Returns whether the watch starts with events for all existing objects.
    pub fn begins_with_all(&self) -> bool {
        matches!(self.purpose, Purpose::Watch { initial: true, .. })
    }

    /// Returns whether the watch sends a bookmark after its initial events.
    pub fn marks_initial(&self) -> bool {
        matches!(self.purpose, Purpose::Watch { marked: true, .. })
    }

    /// Encodes a response in this format.
    pub fn answer(&self, response: Response) -> HttpResponse {
        let Response { result, warnings } = response;
        let answered = match result {
            Ok(Answer::Http(response)) => (*response).clone(),
            Ok(Answer::Watching) => {
                let streams = HttpResponse::new(200, self.media_type(), "");
                HttpResponse { streams: true, ..streams }
            }
            Ok(answer) => match self.document(answer) {
                Ok((code, document)) => self.written(code, document),
                Err(status) => self.refused(status),
            },
            Err(status) => self.refused(status),
        };
        HttpResponse { warnings, ..answered }
    }

    /// Builds a response in this format from a JSON document.
    pub fn written(&self, code: u16, json: String) -> HttpResponse {
        let body = match (self.media, self.pretty) {
            (Media::Yaml, _) => write::yaml(&json),
            (Media::Json, true) => write::indented(&json),
            (Media::Json, false) => json + "\n",
        };
        HttpResponse::new(code, self.media_type(), body)
    }

    /// Encodes a failure `Status` in this format.
    pub fn refused(&self, mut status: Status) -> HttpResponse {
        if let (Purpose::Bind(part), true) = (&self.purpose, status.is_conflict()) {
            // A binding conflict names the subresource: `pods/binding "a"`.
            status.message =
                status.message.replacen("on pods ", &format!("on pods/{part} "), 1).into();
        }
        let retry_after_secs = status.retry_after_secs;
        let response = self.written(status.code, status::failure(&status));
        HttpResponse { retry_after_secs, ..response }
    }

    /// Encodes a watch event as one newline-terminated line. Uses `table` for the object, if given.
    pub fn frame(&self, name: &str, object: &Object, table: Option<Table>) -> String {
        let asked = self.resource.unwrap_or(object.resource());
        let object = match table {
            Some(table) => {
                let meta = ListMeta::complete(object.revision);
                objects::table(asked, &Table { meta, ..table }, self.rows)
            }
            None => self.object(asked, object),
        };
        format!("{{\"type\":\"{name}\",\"object\":{object}}}\n")
    }

    /// Returns whether the client requested a Table.
    pub fn is_table(&self) -> bool {
        self.shape == Shape::Table
    }

    /// Encodes the `ERROR` event that ends a watch.
    pub fn error(&self, why: &Status) -> String {
        format!("{{\"type\":\"ERROR\",\"object\":{}}}\n", status::failure(why))
    }

    const fn media_type(&self) -> &'static str {
        match self.media {
            Media::Json => "application/json",
            Media::Yaml => "application/yaml",
        }
    }

    /// Returns the status code and JSON body for a successful result.
    fn document(&self, answer: Answer) -> Result<(u16, String), Status> {
        Ok(match (&self.purpose, answer) {
            (Purpose::Bind(_) | Purpose::Evict, _) => (201, status::success(201, None)),
            (Purpose::Review(kind, body), Answer::Value(value)) => {
                (201, objects::value(&review::answered(kind, body, value)))
            }
            (Purpose::Delete, Answer::Object(object)) if is_told_by_status(&object) => {
                (200, status::success(200, Some(&object)))
            }
            (purpose, Answer::Object(object)) => {
                let code = if matches!(purpose, Purpose::Create) { 201 } else { 200 };
                (code, self.object(self.resource.unwrap_or(object.resource()), &object))
            }
            (Purpose::Create, Answer::Value(value)) => (201, objects::value(&value)),
            (_, Answer::Value(value)) => (200, objects::value(&value)),
            (_, Answer::List(resource, objects, meta)) => {
                (200, self.list(resource, &objects, &meta))
            }
            (_, Answer::Table(table)) => {
                let asked = self.resource.unwrap_or(table.resource);
                (200, objects::table(asked, &table, self.rows))
            }
            (_, Answer::Done | Answer::Watching | Answer::Served(..) | Answer::Http(_)) => {
                (200, status::success(200, None))
            }
        })
    }

    /// Encodes an object in the requested representation.
    fn object(&self, asked: Resource, object: &Object) -> String {
        let shown = objects::shown(asked, object);
        match self.shape {
            Shape::Metadata => objects::metadata(&shown),
            _ => objects::value(&shown),
        }
    }

    fn list(&self, asked: Resource, all: &Collection, meta: &ListMeta) -> String {
        if self.shape == Shape::Metadata {
            let item = |object: &Object| objects::metadata(&objects::shown(asked, object));
            let items: Vec<String> = all.iter().map(item).collect();
            return objects::list("PartialObjectMetadataList", "meta.k8s.io/v1", meta, &items);
        }
        let item = |object: &Object| objects::item(&objects::shown(asked, object));
        let items: Vec<String> = all.iter().map(item).collect();
        objects::list(&self.list_kind, &asked.api_version(), meta, &items)
    }
}

/// Returns whether a delete responds with a `Status`. It does once the object is gone, except for
/// kinds that return their final state. Models ReturnDeletedObject.
fn is_told_by_status(object: &Object) -> bool {
    const SHOWN: [Resource; 9] = [
        Resource::PODS,
        Resource::SERVICES,
        Resource::SERVICEACCOUNTS,
        Resource::PERSISTENTVOLUMES,
        Resource::PERSISTENTVOLUMECLAIMS,
        Resource::PODTEMPLATES,
        Resource::RESOURCEQUOTAS,
        Resource::STORAGECLASSES,
        Resource::NAMESPACES,
    ];
    let meta = object.meta();
    let stays = meta.is_deleting() && !meta.finalizers.is_empty();
    !stays && !SHOWN.contains(&object.resource())
}
