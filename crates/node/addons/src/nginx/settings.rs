//! The settings of a location: the annotations of its Ingress, and the controller's ConfigMap.
//!
//! Models internal/ingress/annotations and controller/template/configmap.go. Like upstream, it
//! ignores names that it does not know.

use super::SUPPORT;
use super::locations::{Location, hosts};
use crate::unsimulated::{annotations, is_unsimulated};
use orrery_api::{Fields, Object, Value, parse_bool};
use orrery_sim::support::{Support, Table};

const PREFIX: &str = "nginx.ingress.kubernetes.io/";
/// Parts of the names of options that can deny or redirect a request, or send it elsewhere.
const DECISIVE: &str = "/auth- global-auth- snippet modsecurity owasp block- ssl-passthrough ssl-reject \
    proxy-ssl-secret proxy-ssl-verify fastcgi- backend-protocol use-proxy-protocol bind-address \
    app-root";

/// The controller's ConfigMap.
#[derive(Clone, Default, Debug)]
pub(crate) struct Config {
    honored: Fields,
    /// The keys that are set and not simulated.
    pub unsimulated: Vec<String>,
}

impl Config {
    pub(crate) fn read(object: &Object) -> Self {
        let table = Table::of(SUPPORT, "ingress-nginx ConfigMap");
        let mut honored = object.to_value().at("data").as_map().cloned().unwrap_or_default();
        let mut unsimulated = Vec::new();
        honored.retain(|key, value| {
            unsimulated.extend(is_unsimulated(table, key, value.text()).then(|| key.to_owned()));
            table.support(key) == Some(Support::Honored)
        });
        Self { honored, unsimulated }
    }

    pub(crate) fn get(&self, key: &str) -> &str {
        self.honored.at(key).text()
    }

    pub(crate) fn is_on(&self, key: &str, default: bool) -> bool {
        parse_bool(self.get(key)).unwrap_or(default)
    }
}

/// The annotations of an Ingress, each of which defaults to the ConfigMap key of its name.
#[derive(Clone, Copy)]
pub(super) struct Settings<'a> {
    /// `None` for the default backend.
    pub ingress: Option<&'a Object>,
    pub config: &'a Config,
}

impl<'a> Settings<'a> {
    /// Returns a setting; empty if absent.
    pub(super) fn get(self, name: &str) -> &'a str {
        match self.ingress.map_or("", |ingress| annotation(ingress, name)) {
            "" => self.config.get(name),
            value => value,
        }
    }

    pub(super) fn get_or(self, name: &str, default: &'a str) -> &'a str {
        Some(self.get(name)).filter(|value| !value.is_empty()).unwrap_or(default)
    }

    pub(super) fn is_on(self, name: &str, default: bool) -> bool {
        parse_bool(self.get(name)).unwrap_or(default)
    }

    pub(super) fn number(self, name: &str, default: u32) -> u32 {
        self.get(name).parse().unwrap_or(default)
    }

    /// Returns the options in effect that are not simulated: those that would decide the response,
    /// and the others.
    pub(super) fn unsimulated(self) -> (Vec<String>, Vec<String>) {
        let mut all = self.ingress.map(unsimulated_options).unwrap_or_default();
        all.extend_from_slice(&self.config.unsimulated);
        all.into_iter().partition(|option| DECISIVE.split(' ').any(|part| option.contains(part)))
    }
}

/// Returns an ingress-nginx annotation; empty if absent.
pub(super) fn annotation<'a>(ingress: &'a Object, name: &str) -> &'a str {
    ingress.meta().annotation(&format!("{PREFIX}{name}")).unwrap_or_default().trim()
}

/// Returns whether a boolean annotation is true.
pub(super) fn is_on(ingress: &Object, name: &str) -> bool {
    parse_bool(annotation(ingress, name)) == Ok(true)
}

/// Splits a comma-separated setting.
pub(super) fn list(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Returns the annotations, or their values, that are not simulated.
fn unsimulated_options(ingress: &Object) -> Vec<String> {
    let mut all = annotations(ingress, PREFIX, Table::of(SUPPORT, "ingress-nginx annotations"));
    for (name, simulated) in [("auth-type", "basic"), ("backend-protocol", "http https auto_http")]
    {
        let value = annotation(ingress, name);
        if !value.is_empty() && !simulated.split(' ').any(|it| it.eq_ignore_ascii_case(value)) {
            all.push(format!("{PREFIX}{name}: {value}"));
        }
    }
    all
}

/// Returns the annotations and regular expressions of an Ingress that are not simulated.
pub(crate) fn unsimulated_annotations(ingress: &Object) -> Vec<String> {
    let mut all = unsimulated_options(ingress);
    let locations = hosts(ingress).into_iter().flat_map(|host| Location::of(ingress, &host));
    all.extend(locations.filter(Location::has_unsimulated_regex).map(|it| path_option(&it)));
    all
}

/// Names a location's path as an option that is not simulated.
pub(super) fn path_option(location: &Location) -> String {
    format!("path {}", Value::from(location.path.clone()).to_json())
}
