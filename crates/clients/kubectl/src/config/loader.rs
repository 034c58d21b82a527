//! Kubeconfig loading: parses a file into a [`KubeConfig`].
//!
//! Models client-go/tools/clientcmd/loader.go. Certificates are kept as written and are not parsed
//! here.

use super::{KubeConfig, NamedEntry, get_or_insert};
use orrery_api::{Fields, Value, base64};
use orrery_manifest as manifest;

impl KubeConfig {
    /// Parses a kubeconfig file. Missing fields are left empty.
    ///
    /// # Errors
    ///
    /// Fails on invalid YAML, or on invalid base64 in a `-data` field.
    pub fn read(text: &str) -> Result<Self, String> {
        let (documents, error) = manifest::read(text);
        if let Some(error) = error {
            return Err(error.message.replace("error converting YAML to JSON: ", ""));
        }
        let value = documents.into_iter().next().map(|it| it.value).unwrap_or_default();
        let entries = [("clusters", "cluster"), ("users", "user")];
        let entries = entries.iter().flat_map(|(list, key)| {
            value.at(list).items().iter().filter_map(|item| item.at(key).as_map())
        });
        let data = entries.flat_map(|fields| fields.iter());
        for (_, text) in data.filter(|(name, _)| name.ends_with("-data")) {
            if let Err(error) = base64::decode(text.text()) {
                return Err(format!("illegal base64 data at input byte {}", error.0));
            }
        }
        let all = |list: &str, key: &str| {
            let mut all: Vec<NamedEntry> = Vec::new();
            for item in value.at(list).items() {
                let (found, _) = get_or_insert(&mut all, item.at("name").text());
                found.fields = item.at(key).as_map().cloned().unwrap_or_else(Fields::new);
            }
            all
        };
        Ok(Self {
            clusters: all("clusters", "cluster"),
            contexts: all("contexts", "context"),
            users: all("users", "user"),
            current_context: Value::text(value.at("current-context")).into(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubeconfig_round_trips_through_yaml() {
        let config = KubeConfig::administrator("https://192.168.1.11:6443");
        assert_eq!(KubeConfig::read(&config.to_text()), Ok(config));
        assert_eq!(KubeConfig::read(""), Ok(KubeConfig::default()));
        assert!(KubeConfig::read("a: b: c").is_err());
        let malformed =
            KubeConfig::read("clusters: 7\nusers: [x, {name: [1]}]\n").unwrap_or_default();
        assert_eq!((malformed.clusters.len(), malformed.current_context.as_str()), (0, ""));
    }
}
