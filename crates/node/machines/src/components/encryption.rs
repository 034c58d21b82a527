//! Encryption at rest: reads the API server's `--encryption-provider-config`.
//!
//! Models apiserver/pkg/server/options/encryptionconfig for the providers that have their keys in
//! the file.

use crate::manifest::ContainerFs;
use orrery_api::{Str, Value, base64, quote};
use orrery_manifest as manifest;
use orrery_sim::Fingerprint;
use orrery_userland::files::FileKind;

/// Returns each pattern of resources with the prefix of the values of each of its keys, which is
/// empty for `identity`. The first prefix of a pattern is the one that is written.
///
/// # Errors
///
/// Returns the API server's error for an invalid file.
pub fn prefixes(path: &str, fs: &ContainerFs<'_>) -> Result<Vec<(Str, Str)>, String> {
    let invalid = |reason: String| format!("error while parsing file: {reason}");
    let Ok(FileKind::Text(text)) = fs.entry(path).map(|entry| entry.kind) else {
        return Err(format!(
            "error opening encryption provider configuration file {}",
            quote(path)
        ));
    };
    let (documents, error) = manifest::read(&text);
    let config = documents.first().map_or(Value::null(), |it| &it.value);
    if error.is_some() || config.at("kind").text() != "EncryptionConfiguration" {
        let reason = error
            .map_or("the kind must be EncryptionConfiguration".into(), |it| it.message.to_string());
        let file = quote(path);
        return Err(invalid(format!(
            "error decoding encryption provider configuration file {file}: {reason}"
        )));
    }
    let mut all = Vec::new();
    for (at, group) in config.at("resources").items().iter().enumerate() {
        let providers = group.at("providers").items().iter().enumerate();
        let prefixes = providers.map(|(number, provider)| {
            prefix(provider)
                .map_err(|it| invalid(format!("resources[{at}].providers[{number}]{it}")))
        });
        let prefixes = prefixes.collect::<Result<Vec<_>, _>>()?.concat();
        if prefixes.is_empty() {
            return Err(invalid(format!("resources[{at}].providers: Required value")));
        }
        for pattern in group.at("resources").items() {
            all.extend(prefixes.iter().map(|prefix| (pattern.text().into(), prefix.clone())));
        }
    }
    if all.is_empty() { Err(invalid("resources: Required value".to_owned())) } else { Ok(all) }
}

/// Returns the prefixes of a provider's keys, or its invalid field and the reason. Each ends with
/// the start of a ciphertext, which depends on the secret.
fn prefix(provider: &Value) -> Result<Vec<Str>, String> {
    let kind = provider.as_map().and_then(|all| all.iter().next()).map_or("", |(kind, _)| kind);
    let lengths: &[usize] = match kind {
        "identity" => return Ok(vec![Str::default()]),
        "aescbc" | "aesgcm" => &[16, 24, 32],
        "secretbox" => &[32],
        "kms" => return Err(".kms is not simulated".to_owned()),
        _ => return Err(": Invalid value: provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity".to_owned()),
    };
    let keys = provider.at_path(&[kind, "keys"]).items();
    for (at, key) in keys.iter().enumerate() {
        let reason = match base64::decode(key.at("secret").text()) {
            Ok(secret) if lengths.contains(&secret.len()) => continue,
            Ok(secret) => format!(
                "secret is not of the expected length, got {}, expected one of {}",
                secret.len(),
                format!("{lengths:?}").replace(',', "")
            ),
            Err(_) => "secrets must be base64 encoded".to_owned(),
        };
        return Err(format!(".{kind}.keys[{at}].secret: Invalid value: \"REDACTED\": {reason}"));
    }
    keys.first().ok_or_else(|| format!(".{kind}.keys: Required value"))?;
    let prefix = |key: &Value| {
        let hash = Fingerprint::of_str(key.at("secret").text()).to_le_bytes();
        let noise: String = hash.iter().map(|byte| char::from(b';' + byte % 68)).collect();
        format!("k8s:enc:{kind}:v1:{}:{noise}", key.at("name").text()).into()
    };
    Ok(keys.iter().map(prefix).collect())
}
