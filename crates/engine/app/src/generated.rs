//! The Secrets that the controllers of well-known custom resources make.

use orrery_api::Value;

pub struct GeneratedSecret<'a> {
    pub name: &'a str,
    /// Empty unless the custom resource lists all of them.
    pub keys: Vec<&'a str>,
    /// Whether it is deleted with the custom resource.
    pub is_owned: bool,
}

fn keys_of(map: &Value) -> Vec<&str> {
    map.as_map().into_iter().flat_map(|it| it.iter()).map(|(key, _)| key.as_str()).collect()
}

/// Returns the Secrets that an object makes in its own namespace.
pub fn secrets<'a>(object: &'a Value) -> Vec<GeneratedSecret<'a>> {
    let spec = object.at("spec");
    let named = |name: &'a Value| GeneratedSecret {
        name: name.as_str().unwrap_or(object.at("metadata").at("name").text()),
        keys: Vec::new(),
        is_owned: true,
    };
    let listed =
        |list: &str, key: &str| spec.at(list).items().iter().map(|it| named(it.at(key))).collect();
    match object.at("kind").text() {
        "ExternalSecret" => {
            let target = spec.at("target");
            let is_owned = matches!(target.at("creationPolicy").text(), "" | "Owner");
            let mut secret = GeneratedSecret { is_owned, ..named(target.at("name")) };
            if is_owned && spec.at("dataFrom").is_empty() && target.at("template").is_null() {
                secret.keys.extend(
                    spec.at("data").items().iter().filter_map(|it| it.at("secretKey").as_str()),
                );
            }
            vec![secret]
        }
        // Its controller ignores the name in the template.
        "SealedSecret" => {
            let keys = [spec.at("encryptedData"), spec.at("template").at("data")].map(keys_of);
            vec![GeneratedSecret { keys: keys.concat(), ..named(Value::null()) }]
        }
        "VaultStaticSecret" | "VaultDynamicSecret" | "VaultPKISecret" => {
            vec![named(spec.at("destination").at("name"))]
        }
        "Certificate" => {
            let mut secret = GeneratedSecret { is_owned: false, ..named(spec.at("secretName")) };
            if spec.at("keystores").is_empty() && spec.at("additionalOutputFormats").is_empty() {
                secret.keys = vec!["tls.crt", "tls.key", "ca.crt"];
            }
            vec![secret]
        }
        "OnePasswordItem" => vec![named(Value::null())],
        "SecretProviderClass" => listed("secretObjects", "secretName"),
        "SopsSecret" => listed("secretTemplates", "name"),
        _ => Vec::new(),
    }
}
