//! An entry of `units` in `orrery.yaml`.

use super::settings::Field;
use orrery_api::{Value, parse_duration};
use orrery_repository::{Declared, Renderer, chart};

/// The keys, in the order in which they apply.
const KEYS: &str = "path name namespace command timeout release values set";

pub(super) fn read(entry: &Field) -> Result<Declared, String> {
    let fields = entry.entries(KEYS)?;
    if entry.at("path").value.is_null() {
        return Err(entry.error("a unit needs a path"));
    }
    let mut unit = Declared::default();
    for (key, field) in fields {
        match key {
            "path" => unit.path = field.resolve(&field.text()?),
            "name" => unit.name = Some(field.text()?),
            "namespace" => unit.namespace = Some(field.text()?),
            "command" => unit.renderer = Some(renderer(&field)?),
            "timeout" => set_timeout(&mut unit, &field)?,
            _ if unit.renderer.is_some() => {
                return Err(field
                    .error(&format!("a command does not get {key:?}; add it to the arguments")));
            }
            _ if unit.path.exists() && !chart::is_chart(&unit.path) => {
                return Err(
                    field.error(&format!("{key:?} is for a Helm chart, and the path is none"))
                );
            }
            "release" => unit.release = Some(field.text()?),
            "values" => unit.values = field.each(|it| Ok(it.resolve(&it.text()?)))?,
            _ => unit.flags = set_flags(&field)?,
        }
    }
    Ok(unit)
}

fn renderer(field: &Field) -> Result<Renderer, String> {
    if field.value.items().is_empty() {
        return Err(
            field.error("expected a list such as [helm, template, chart]; no shell reads it")
        );
    }
    Ok(Renderer {
        words: field.each(Field::text)?,
        folder: field.resolve("."),
        timeout: Renderer::TIMEOUT,
    })
}

fn set_timeout(unit: &mut Declared, field: &Field) -> Result<(), String> {
    let renderer =
        unit.renderer.as_mut().ok_or_else(|| field.error("a timeout needs a command"))?;
    let timeout = parse_duration(&field.text()?).ok().filter(|it| *it <= Renderer::TIMEOUT_MAX);
    let expected =
        format!("expected a duration such as 90s, of at most {:?}", Renderer::TIMEOUT_MAX);
    renderer.timeout = timeout.ok_or_else(|| field.error(&expected))?;
    Ok(())
}

/// Returns Helm's flags for a map of values, or for a list of `KEY=VALUE`.
fn set_flags(field: &Field) -> Result<Vec<String>, String> {
    let Some(values) = field.value.as_map() else {
        return field.each(|it| match it.text()? {
            pair if pair.contains('=') => Ok(format!("--set={pair}")),
            _ => Err(it.error("expected KEY=VALUE")),
        });
    };
    // Helm applies `--set-json` first, so that a `--set` of the command line wins.
    let flag = |key: &str, value: &Value| format!("--set-json={key}={}", value.to_json());
    Ok(values.iter().map(|(key, value)| flag(key, value)).collect())
}
