//! What a manifest shows of a shutdown: a setting that delays it, or a hook that cannot run.

use std::time::Duration;

use orrery_api::{Resource, Value};
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::conventions::{DELAY_SETTINGS, words};
use orrery_images::facts::KnownProgram;
use orrery_images::{Reference, overrides};
use orrery_load::input::{Input, Item};

pub(super) const HOOK_COMMAND: [&str; 4] = ["lifecycle", "preStop", "exec", "command"];

/// Returns the program of a container's `preStop` hook, if its image is distroless and so lacks it.
pub(super) fn missing_program<'a>(container: &'a Value, behavior: &Behavior) -> Option<&'a str> {
    let program = container.at_path(&HOOK_COMMAND).items().first()?.text();
    let name = program.trim_start_matches("/usr").trim_start_matches("/bin/");
    let is_stated = behavior.stated("shell").or(behavior.stated("tools")).is_some();
    (is_distroless(container.at("image").text())
        && !is_stated
        && matches!(name, "sh" | "bash" | "sleep"))
    .then_some(program)
}

fn is_distroless(image: &str) -> bool {
    let has_word = |wanted: &str| words(image).any(|it| it == wanted);
    let tag = Reference::parse(image).ok().and_then(|it| it.tag);
    let is_version = tag.is_some_and(|it| it.contains('.') && !it.contains('-'));
    let program = KnownProgram::of(image).filter(|it| it.origin() == Origin::Catalog);
    has_word("distroless") && !has_word("debug")
        || is_version && program.is_some_and(|it| it.list("distroless").contains(&"versions"))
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
    let program = KnownProgram::of(container.at("image").text());
    let own = program.map_or(&[][..], |it| it.list("delay-setting"));
    if !own.is_empty() {
        texts.extend(mounted_files(input, workload, container));
    }
    let lines = texts.iter().flat_map(|it| it.lines());
    let lines: Vec<&str> = lines.filter(|it| !it.trim_start().starts_with('#')).collect();
    let text = normalized(&lines.join(" "));
    own.iter().chain(DELAY_SETTINGS.list()).find_map(|name| Some((*name, value_of(name, &text)?)))
}

fn mounted_files<'a>(input: &'a Input, workload: &Item, container: &Value) -> Vec<&'a str> {
    let mounts = container.at("volumeMounts").items();
    let volumes = workload.pod_spec().at("volumes").items().iter();
    let mounted = volumes.filter(|it| mounts.iter().any(|mount| mount.at("name") == it.at("name")));
    let maps = mounted.filter_map(|volume| {
        let name = volume.at("configMap").at("name").as_str()?;
        input.referred(workload, Resource::CONFIGMAPS, name)?.value.at("data").as_map()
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
