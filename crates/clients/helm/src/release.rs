//! Releases and their storage: one Secret for each revision, whose `release` key holds JSON that is
//! compressed with gzip and encoded in base64. Models helm/pkg/storage/driver/secrets.go.

use crate::chart::Chart;
use crate::kube::{self, OPTIONS};
use crate::{Flow, context, values};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, Payload, Selection};
use orrery_api::{Key, Resource, Timestamp, Value, base64};
use orrery_kubectl::step::Ctx;
use orrery_sim::SharedSort;
use orrery_userland::gzip;

pub(crate) const NOT_FOUND: &str = "release: not found";
/// The labels that Helm itself puts on a release's Secret.
pub(crate) const SYSTEM_LABELS: [&str; 6] =
    ["name", "owner", "status", "version", "createdAt", "modifiedAt"];

/// One revision of a release.
#[derive(Clone, Debug, Default)]
pub(crate) struct Release {
    /// The JSON that Helm stores.
    pub value: Value,
    /// The labels of its Secret.
    pub labels: Value,
}

impl Release {
    pub(crate) fn text(&self, path: &str) -> &str {
        values::at_dotted(&self.value, path).text()
    }

    pub(crate) fn name(&self) -> &str {
        self.text("name")
    }

    pub(crate) fn revision(&self) -> i64 {
        self.value.at("version").as_int().unwrap_or(0)
    }

    pub(crate) fn status(&self) -> &str {
        self.text("info.status")
    }

    pub(crate) fn hooks(&self) -> &[Value] {
        self.value.at("hooks").items()
    }

    pub(crate) fn set_info(&mut self, field: &str, text: &str) {
        *self.value.entry_path(&["info", field]) = text.into();
    }

    /// Returns the values that the user supplied.
    pub(crate) fn config(&self) -> Value {
        values::floats(self.value.at("config"))
    }

    /// Returns the user's values with the chart's defaults.
    pub(crate) fn computed_values(&self) -> Value {
        let values = values::floats(self.value.at_path(&["chart", "values"]));
        values::coalesce(&Chart { values, ..Chart::default() }, &self.config(), false)
            .unwrap_or_default()
    }

    /// Returns the labels that the user gave.
    pub(crate) fn custom_labels(&self) -> Value {
        let mut labels = self.labels.clone();
        labels.make_map().retain(|key, _| !SYSTEM_LABELS.contains(&key));
        labels
    }

    fn key(&self) -> Key {
        let name = format!("sh.helm.release.v1.{}.v{}", self.name(), self.revision());
        Key::new(self.text("namespace"), &name)
    }

    /// Writes the release's Secret.
    pub(crate) fn store(&self, ctx: &mut Ctx<'_>, is_new: bool) -> Flow<()> {
        let resource = Resource::SECRETS;
        let key = self.key();
        let mut labels = self.custom_labels();
        for (name, value) in [
            ("name", self.name()),
            ("owner", "helm"),
            ("status", self.status()),
            ("version", &self.revision().to_string()),
            (
                if is_new { "createdAt" } else { "modifiedAt" },
                &Timestamp::at(ctx.now()).0.to_string(),
            ),
        ] {
            *labels.entry(name) = value.into();
        }
        let encoded = base64::encode(&gzip::compress(self.value.to_json().as_bytes()));
        let body = Payload::Text(Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Secret".into()),
            ("metadata", Value::map([("name", key.name().into()), ("labels", labels)])),
            ("type", "helm.sh/release.v1".into()),
            ("data", Value::map([("release", base64::encode(encoded.as_bytes()).into())])),
        ]));
        let (call, failure) = match is_new {
            true => (
                Call::Create { resource, namespace: key.namespace().into(), body },
                "create: failed to create",
            ),
            false => (
                Call::Update { resource, key, part: orrery_api::rpc::Part::Main, body },
                "update: failed to update",
            ),
        };
        context(ctx.request(call, OPTIONS)?, failure).map(drop)
    }

    /// Returns the release's Secret, to delete it.
    pub(crate) fn secret(&self) -> kube::Target {
        kube::Target { resource: Resource::SECRETS, key: self.key(), value: Value::Null }
    }

    fn decode(secret: &Value) -> Option<Self> {
        let encoded = base64::decode(secret.at_path(&["data", "release"]).text()).ok()?;
        let mut bytes = base64::decode(str::from_utf8(&encoded).ok()?).ok()?;
        if bytes.starts_with(&gzip::MAGIC) {
            bytes = gzip::decompress(&bytes).ok()?;
        }
        let value = orrery_manifest::parse_json(str::from_utf8(&bytes).ok()?).ok()?;
        let release = Self { value, labels: secret.at_path(&["metadata", "labels"]).clone() };
        (1..i64::from(i32::MAX)).contains(&release.revision()).then_some(release)
    }
}

/// Returns the revisions in a namespace, or in all if it is empty, whose Secrets match `selector`,
/// by name and revision. As in Helm, a Secret that cannot be decoded is skipped.
pub(crate) fn query(ctx: &mut Ctx<'_>, namespace: &str, selector: &str) -> Flow<Vec<Release>> {
    let namespace = namespace.into();
    let labels = Selector::parse(selector)?;
    let (secrets, _) =
        ctx.list(Selection { namespace, labels, ..Selection::all(Resource::SECRETS) })??;
    let mut all: Vec<Release> =
        secrets.iter().filter_map(|it| Release::decode(&it.to_value())).collect();
    all.shared_sort_by_key(|it| {
        (it.name().to_owned(), it.text("namespace").to_owned(), it.revision())
    });
    Ok(all)
}

/// Returns the revisions of a release, oldest first.
pub(crate) fn history(ctx: &mut Ctx<'_>, name: &str) -> Flow<Vec<Release>> {
    if !is_valid_name(name) {
        return Err(format!("release name is invalid: {name}").into());
    }
    let found = query(ctx, &ctx.env().globals.namespace, &format!("name={name},owner=helm"));
    context(found, "query: failed to query with labels")
}

pub(crate) fn is_valid_name(name: &str) -> bool {
    name.len() <= 53 && orrery_api::formats::dns1123_subdomain(name).is_empty()
}
