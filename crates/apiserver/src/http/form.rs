//! The form in which an answer is wanted, and answers in it.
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

/// The form in which an answer is wanted.
#[derive(Clone, Debug, Default)]
pub struct Form {
    /// How it is written.
    pub media: Media,
    /// In what shape objects are.
    pub shape: Shape,
    /// What the rows of a table hold beside their cells.
    pub rows: Rows,
    /// Whether it is written over several lines.
    pub pretty: bool,
    /// By which clock the client reads times.
    pub clock: Clock,
    /// The resource that is asked for.
    pub resource: Option<Resource>,
    /// The kind of lists of it.
    pub list_kind: Str,
    /// What the request is for.
    pub purpose: Purpose,
}

/// What a request is for, where that makes its answer another than what was asked for.
#[derive(Clone, Debug, Default)]
pub enum Purpose {
    /// To read or change an object, or to read several.
    #[default]
    Plain,
    /// To create an object.
    Create,
    /// To delete one, or several.
    Delete,
    /// To bind a pod, through this part of it.
    Bind(Str),
    /// To evict a pod.
    Evict,
    /// To have a question about rights answered: the kind of the review, and the review.
    Review(&'static str, Value),
    /// To talk both ways, over a protocol that is not spoken here.
    Unspoken(Str),
    /// To watch.
    Watch {
        /// How long, if not as long as the server likes.
        timeout: Option<Duration>,
        /// Whether it begins with everything there is.
        initial: bool,
        /// Whether to be told when everything there is has been told.
        marked: bool,
    },
}

impl Form {
    /// The form that the headers and parameters of a request ask for.
    pub fn wanted(
        place: Option<&Place>,
        http: &HttpRequest,
        parameters: &Parameters,
    ) -> Result<Self, Status> {
        let lists = place.is_some_and(|place| place.name.is_empty()) && http.method == "GET";
        let watches = lists && parameters::is_on(parameters, "watch");
        let (media, shape) = media::negotiate(http.header("accept"), lists, watches)?;
        let agent = http.header("user-agent");
        // People who look with such programs want lines. Models isPrettyPrint.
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

    /// The same for a request that made what it is answered with, as applying can.
    pub fn creating(&self) -> Self {
        match self.purpose {
            Purpose::Plain => Self { purpose: Purpose::Create, ..self.clone() },
            _ => self.clone(),
        }
    }

    /// Says what is asked for.
    pub fn about(&mut self, place: &Place) {
        self.resource = place.resource;
        self.list_kind = place.list_kind.clone();
    }

    /// Says that it is a watch, for how many seconds, and how it begins.
    pub fn watches(&mut self, secs: Option<i64>, beginning: Beginning, bookmarks: bool) {
        // No server watches longer than a day, whoever asks; who asks for less than nothing gets
        // nothing.
        let timeout = secs.filter(|secs| *secs != 0).map(|secs| secs.clamp(0, 24 * 3600));
        let lasting = |secs: i64| self.clock.lasting(Duration::from_secs(secs.unsigned_abs()));
        let timeout = timeout.map(lasting);
        let initial = matches!(beginning, Beginning::All(_));
        self.purpose = Purpose::Watch { timeout, initial, marked: initial && bookmarks };
    }

    /// How long a watch is to be, if the client says so.
    pub fn watch_time(&self) -> Option<Duration> {
        match &self.purpose {
            Purpose::Watch { timeout, .. } => *timeout,
            _ => None,
        }
    }

    /// Whether a watch is to be over before it begins.
    pub fn is_over(&self) -> bool {
        self.watch_time() == Some(Duration::ZERO)
    }

    /// Why nobody can talk to a program, though it could be reached.
    pub fn unspoken(&self) -> Option<Status> {
        let Purpose::Unspoken(protocol) = &self.purpose else { return None };
        let text = format!("unable to upgrade: {protocol} is not spoken here, WebSockets are");
        Some(Status::bad_request(text))
    }

    /// Whether a watch begins with everything there is.
    pub fn begins_with_all(&self) -> bool {
        matches!(self.purpose, Purpose::Watch { initial: true, .. })
    }

    /// Whether a watch is to tell when everything there is has been told.
    pub fn marks_initial(&self) -> bool {
        matches!(self.purpose, Purpose::Watch { marked: true, .. })
    }

    /// The answer to a request, in this form.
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

    /// A document, which comes as JSON, in this form.
    pub fn written(&self, code: u16, json: String) -> HttpResponse {
        let body = match (self.media, self.pretty) {
            (Media::Yaml, _) => write::yaml(&json),
            (Media::Json, true) => write::indented(&json),
            (Media::Json, false) => json + "\n",
        };
        HttpResponse::new(code, self.media_type(), body)
    }

    /// A refusal in this form.
    pub fn refused(&self, mut status: Status) -> HttpResponse {
        if let (Purpose::Bind(part), true) = (&self.purpose, status.is_conflict()) {
            // What cannot be bound is told as a part: `pods/binding "a"`.
            status.message =
                status.message.replacen("on pods ", &format!("on pods/{part} "), 1).into();
        }
        let retry_after_secs = status.retry_after_secs;
        let response = self.written(status.code, status::failure(&status));
        HttpResponse { retry_after_secs, ..response }
    }

    /// One event of a watch, a line with its end: what it is about as `table`, if that is wanted.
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

    /// Whether objects are wanted as a table.
    pub fn is_table(&self) -> bool {
        self.shape == Shape::Table
    }

    /// The event that tells a watcher why it ends.
    pub fn error(&self, why: &Status) -> String {
        format!("{{\"type\":\"ERROR\",\"object\":{}}}\n", status::failure(why))
    }

    const fn media_type(&self) -> &'static str {
        match self.media {
            Media::Json => "application/json",
            Media::Yaml => "application/yaml",
        }
    }

    /// The status code and the document of an answer.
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

    /// An object, in the shape that is wanted.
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

/// Whether a deletion is answered by a status: what is gone is, but for kinds whose last state
/// clients want to see. Models ReturnDeletedObject.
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
