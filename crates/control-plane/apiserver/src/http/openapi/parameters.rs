//! The parameters of OpenAPI operations.
//!
//! Models AddObjectParams of apiserver/pkg/endpoints, and kube-openapi/pkg/builder/parameters.go,
//! by which a v2 document defines most parameters once and refers to them.

use super::json::{object, object_of, string};
use super::schemas::{DELETE_OPTIONS, PATCH, reference};
use super::{OpenApiVersion, SUPPLEMENT};
use orrery_api::schema::descriptions;
use orrery_api::{Fields, base64};
use orrery_sim::VecMap;

/// The parameters that are never shared: `name` differs by kind, and older clients look for the
/// others without following references.
const UNSHARED: [&str; 3] = ["dryRun", "fieldValidation", "name"];

/// A parameter in the path or the query. Its order is that of the documents.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Parameter {
    name: &'static str,
    location: Location,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Location {
    Path { description: String },
    Query { options: &'static str },
}

impl Parameter {
    pub(super) fn in_path(name: &'static str, description: &str) -> Self {
        Self { name, location: Location::Path { description: description.to_owned() } }
    }

    /// Returns the parameter for one field of a type of options, such as `ListOptions`.
    pub(super) fn in_query(name: &'static str, options: &'static str) -> Self {
        Self { name, location: Location::Query { options } }
    }

    /// Returns a parameter for each field of a type of options.
    pub(super) fn of_options(options: &'static str) -> Vec<Self> {
        let fields = SUPPLEMENT.at(options).at("properties").as_map();
        let fields = fields.into_iter().flat_map(Fields::iter);
        fields.map(|(name, _)| Self::in_query(name.as_str(), options)).collect()
    }

    fn to_json(&self, spec: OpenApiVersion) -> String {
        let (location, ty, description) = match &self.location {
            Location::Path { description } => ("path", "string", description.clone()),
            Location::Query { options } => {
                let ty = SUPPLEMENT.at(options).at_path(&["properties", self.name, "type"]);
                ("query", ty.text(), descriptions::of_property(options, self.name))
            }
        };
        let required = if location == "path" { "true" } else { "" };
        match spec {
            OpenApiVersion::V2 => object(&[
                ("uniqueItems", "true"),
                ("type", &string(ty)),
                ("description", &string(&description)),
                ("name", &string(self.name)),
                ("in", &string(location)),
                ("required", required),
            ]),
            OpenApiVersion::V3 => object(&[
                ("name", &string(self.name)),
                ("in", &string(location)),
                ("description", &string(&description)),
                ("required", required),
                ("schema", &object(&[("type", &string(ty)), ("uniqueItems", "true")])),
            ]),
        }
    }
}

/// Writes the parameters of one document, and collects those that its operations share.
pub(super) struct ParameterWriter {
    pub spec: OpenApiVersion,
    /// The result for each parameter, because most are used hundreds of times.
    written: VecMap<Parameter, String>,
    /// The shared definitions, by the name under which they are referred to.
    shared: VecMap<String, String>,
}

impl ParameterWriter {
    pub(super) fn new(spec: OpenApiVersion) -> Self {
        Self { spec, written: VecMap::new(), shared: VecMap::new() }
    }

    /// Returns a parameter's definition, or a reference to it.
    pub(super) fn write(&mut self, parameter: &Parameter) -> String {
        if let Some(json) = self.written.get(parameter) {
            return json.clone();
        }
        let mut json = parameter.to_json(self.spec);
        if self.spec == OpenApiVersion::V2 && !UNSHARED.contains(&parameter.name) {
            json = self.share(parameter.name, json);
        }
        self.written.insert(parameter.clone(), json.clone());
        json
    }

    /// Returns the parameter by which v2 declares a request body of the type `definition`.
    pub(super) fn write_body(&mut self, definition: &str) -> String {
        let json = object(&[
            ("name", r#""body""#),
            ("in", r#""body""#),
            ("required", if definition == DELETE_OPTIONS { "" } else { "true" }),
            ("schema", &reference(definition, self.spec).to_json()),
        ]);
        if [DELETE_OPTIONS, PATCH].contains(&definition) { self.share("body", json) } else { json }
    }

    /// Returns the definitions of the shared parameters.
    pub(super) fn shared(&self) -> String {
        let members = self.shared.iter().map(|(name, json)| (name.as_str(), json.clone()));
        object_of(&members.collect::<Vec<_>>())
    }

    /// Keeps a definition under its name and its hash, and returns a reference to it.
    fn share(&mut self, name: &str, json: String) -> String {
        let hash = fnv1(&json).to_be_bytes();
        let name = format!("{name}-{}", base64::encode_url(&hash[..6]));
        let link = format!("{{\"$ref\":\"#/parameters/{name}\"}}");
        self.shared.insert(name, json);
        link
    }
}

/// Returns the 64-bit FNV-1 hash of a text.
fn fnv1(text: &str) -> u64 {
    const OFFSET: u64 = 0xcbf2_9ce4_8422_2325;
    const PRIME: u64 = 0x0100_0000_01b3;
    text.bytes().fold(OFFSET, |hash, byte| hash.wrapping_mul(PRIME) ^ u64::from(byte))
}
