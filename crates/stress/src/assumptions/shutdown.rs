//! What a manifest shows of a shutdown: a setting that delays it, or a hook that cannot run.

use std::time::Duration;

use orrery_api::{Resource, Value};
use orrery_images::behavior::Behavior;
use orrery_images::overrides;
use orrery_load::input::{Input, Item};

/// A part of an image's name, and the setting that such an image has.
const SETTINGS: [(&str, &str); 9] = [
    ("traefik", "requestAcceptGraceTimeout"),
    ("ingress", "shutdown-grace-period"),
    ("coredns", "lameduck"),
    ("haproxy", "grace"),
    ("proxy", "min-sigterm-delay"),
    ("proxy", "max-sigterm-delay"),
    ("proxy", "term_timeout"),
    ("", "shutdown-delay-duration"),
    ("", "shutdown-delay"),
];

pub(super) const HOOK_COMMAND: [&str; 4] = ["lifecycle", "preStop", "exec", "command"];

/// Returns the program of a container's `preStop` hook, if its image is distroless and so lacks it.
pub(super) fn missing_program<'a>(container: &'a Value, behavior: &Behavior) -> Option<&'a str> {
    let program = container.at_path(&HOOK_COMMAND).items().first()?.text();
    let name = program.trim_start_matches("/usr").trim_start_matches("/bin/");
    let image = container.at("image").text();
    // The tags of this image that have a shell end in the name of a distribution.
    let proxy_tag = image.strip_prefix("gcr.io/cloud-sql-connectors/cloud-sql-proxy:");
    let is_distroless = image.contains("distroless") && !image.contains("debug")
        || proxy_tag.is_some_and(|it| it.contains('.') && !it.contains('-'));
    let is_stated = behavior.stated("shell").or(behavior.stated("tools")).is_some();
    (is_distroless && !is_stated && matches!(name, "sh" | "bash" | "sleep")).then_some(program)
}

/// Returns the setting that delays a container's shutdown, and by how long. It can be a flag, a
/// variable or a line of a ConfigMap that the container mounts.
pub(super) fn delay(
    input: &Input,
    workload: &Item,
    container: &Value,
) -> Option<(&'static str, Duration)> {
    let arguments = ["command", "args"].into_iter().flat_map(|it| container.at(it).items());
    let mut texts: Vec<&str> = arguments.map(Value::text).collect();
    for variable in container.at("env").items() {
        texts.extend([variable.at("name").text(), variable.at("value").text()]);
    }
    let image = container.at("image").text();
    let settings = || SETTINGS.into_iter().filter(|(part, _)| image.contains(part));
    if settings().any(|(part, _)| !part.is_empty()) {
        texts.extend(mounted_files(input, workload, container));
    }
    let lines = texts.iter().flat_map(|it| it.lines());
    let lines: Vec<&str> = lines.filter(|it| !it.trim_start().starts_with('#')).collect();
    let text = normalized(&lines.join(" "));
    settings().find_map(|(_, name)| Some((name, value_of(name, &text)?)))
}

fn mounted_files<'a>(input: &'a Input, workload: &Item, container: &Value) -> Vec<&'a str> {
    let mounts = container.at("volumeMounts").items();
    let volumes = workload.pod_spec().at("volumes").items().iter();
    let mounted = volumes.filter(|it| mounts.iter().any(|mount| mount.at("name") == it.at("name")));
    let maps = mounted.filter_map(|volume| {
        let name = volume.at("configMap").at("name").as_str()?;
        let id = (Resource::CONFIGMAPS, workload.namespace(), name);
        input.items.iter().find(|it| it.id() == id)?.value.at("data").as_map()
    });
    maps.flat_map(|it| it.iter()).map(|(_, it)| it.text()).collect()
}

/// Spells a flag and its variable alike.
fn normalized(text: &str) -> String {
    text.to_lowercase().replace('_', "-")
}

/// Returns the longest time that follows a name in a normalized text. A bare number is seconds.
fn value_of(name: &str, text: &str) -> Option<Duration> {
    let name = normalized(name);
    let values = text.split(&name).skip(1).filter_map(|after| {
        let value =
            after.split([' ', '\t', '=', ':', '"', '\'', ',', '}']).find(|it| !it.is_empty())?;
        value.parse().ok().map(Duration::from_secs).or_else(|| overrides::duration(value))
    });
    values.max().filter(|it| !it.is_zero()).map(|it| it.min(orrery_load::driver::PATIENCE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_setting_is_read_from_a_flag_a_variable_or_a_file() {
        for (text, seconds) in [
            ("--shutdown-delay=15s --port 80", Some(15)),
            ("--shutdown-delay 10", Some(10)),
            ("APP_SHUTDOWN_DELAY 1m", Some(60)),
            ("shutdown_delay = \"5s\"", Some(5)),
            ("--shutdown-delay=0s", None),
            ("--shutdown-delay-enabled 5", None),
        ] {
            let found = value_of("shutdown-delay", &normalized(text));
            assert_eq!(found, seconds.map(Duration::from_secs), "{text}");
        }
    }
}
