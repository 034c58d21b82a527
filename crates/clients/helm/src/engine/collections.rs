//! Sprig's functions on defaults, types, lists and dictionaries. A dictionary is a reference, so
//! `set` and `merge` change it for every holder.
//!
//! Departures: `typeOf` calls every list `[]interface {}` and every dictionary
//! `map[string]interface {}`. An empty list is never written as `null`.

use super::functions::Found;
use super::{Failure, data, numbers, strings};
use orrery_cli_runtime::printers::go_template::{NIL, Runtime, TemplateValue};

/// Returns the name of a value's reflect.Kind.
fn kind(value: &TemplateValue) -> &'static str {
    match value {
        TemplateValue::Dict(_) | TemplateValue::Object("files", _) => "map",
        TemplateValue::List(_) | TemplateValue::Object("VersionSet", _) => "slice",
        TemplateValue::Object(..) => "struct",
        _ if value.is_nil() => "invalid",
        _ => value.go_type(),
    }
}

fn deep_equal(run: &mut Runtime, a: &TemplateValue, b: &TemplateValue) -> Result<bool, Failure> {
    run.budget.step(1)?;
    Ok(a.go_type() == b.go_type() && run.freeze(a)? == run.freeze(b)?)
}

fn contains(
    run: &mut Runtime,
    all: &[TemplateValue],
    item: &TemplateValue,
) -> Result<bool, Failure> {
    for other in all {
        if deep_equal(run, other, item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Calls a function that tests, chooses or copies values of any type.
pub(super) fn choose(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    Ok(Some(match name {
        "default" => args.get(1).filter(|given| run.is_true(given)).unwrap_or(&args[0]).clone(),
        "empty" => data(!run.is_true(&args[0])),
        "coalesce" => args.iter().find(|it| run.is_true(it)).cloned().unwrap_or(NIL),
        "all" => data(args.iter().all(|it| run.is_true(it))),
        "any" => data(args.iter().any(|it| run.is_true(it))),
        "ternary" => args[usize::from(!run.is_true(&args[2]))].clone(),
        "typeOf" => data(args[0].go_type()),
        "typeIs" | "typeIsLike" => data(args[0].text() == args[1].go_type()),
        "kindOf" => data(kind(&args[0])),
        "kindIs" => data(args[0].text() == kind(&args[1])),
        "deepEqual" => data(deep_equal(run, &args[0], &args[1])?),
        "deepCopy" => deep_copy(run, &args[0])?,
        _ => return Ok(None),
    }))
}

fn deep_copy(run: &mut Runtime, value: &TemplateValue) -> Result<TemplateValue, Failure> {
    run.budget.enter()?;
    let mut members = run.members(value);
    for (_, member) in &mut members {
        *member = deep_copy(run, member)?;
    }
    run.budget.leave();
    match value {
        TemplateValue::Dict(_) => new_dict(run, members),
        TemplateValue::List(_) => Ok(run.new_list(members.into_iter().map(|it| it.1).collect())?),
        scalar => Ok(scalar.clone()),
    }
}

fn new_dict(
    run: &mut Runtime,
    members: Vec<(TemplateValue, TemplateValue)>,
) -> Result<TemplateValue, Failure> {
    let dict = run.new_dict()?;
    for (key, value) in members {
        let key = strings::printed(run, &key)?;
        // A missing value is stored as a nil interface.
        run.set(&dict, &key, Some(if value.is_nil() { NIL } else { value }))?;
    }
    Ok(dict)
}

/// Returns the items of the list that the function `name` was given.
fn items(
    run: &mut Runtime,
    name: &str,
    list: &TemplateValue,
) -> Result<Vec<TemplateValue>, Failure> {
    run.budget.step(run.length(list) as u64)?;
    match list {
        TemplateValue::List(_) => Ok(run.items(list).to_vec()),
        TemplateValue::Object("VersionSet", all) => {
            Ok(all.items().iter().cloned().map(data).collect())
        }
        _ if list.is_nil() => {
            Err("runtime error: invalid memory address or nil pointer dereference"
                .to_owned()
                .into())
        }
        _ => Err(format!("Cannot find {name} on type {}", kind(list)).into()),
    }
}

pub(super) fn list(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    let mut all = Vec::new();
    match name {
        "list" | "tuple" => all = args.to_vec(),
        "first" => return Ok(Some(items(run, name, &args[0])?.first().cloned().unwrap_or(NIL))),
        "last" => return Ok(Some(items(run, name, &args[0])?.pop().unwrap_or(NIL))),
        "has" if args[1].is_nil() => return Ok(Some(data(false))),
        "has" => {
            let all = items(run, name, &args[1])?;
            return Ok(Some(data(contains(run, &all, &args[0])?)));
        }
        "rest" => all.extend(items(run, name, &args[0])?.into_iter().skip(1)),
        "initial" | "reverse" | "append" | "push" | "prepend" => {
            all = items(run, name, &args[0])?;
            match name {
                "initial" => _ = all.pop(),
                "reverse" => all.reverse(),
                "prepend" => all.insert(0, args[1].clone()),
                _ => all.push(args[1].clone()),
            }
        }
        "concat" => {
            for list in args {
                run.budget.allocate(8 * run.length(list))?;
                all.extend(items(run, name, list)?);
            }
        }
        "uniq" | "without" | "compact" => {
            for item in items(run, name, &args[0])? {
                let is_dropped = match name {
                    "compact" => !run.is_true(&item),
                    _ => contains(run, if name == "uniq" { &all } else { &args[1..] }, &item)?,
                };
                all.extend((!is_dropped).then_some(item));
            }
        }
        "slice" => {
            let whole = items(run, name, &args[0])?;
            if whole.is_empty() {
                return Ok(Some(NIL));
            }
            let bound =
                |at: usize, or| args.get(at).map_or(or, |it| numbers::size(numbers::int(it)));
            let part = whole.get(bound(1, 0)..bound(2, whole.len()));
            let error = || "reflect.Value.Slice: slice index out of bounds".to_owned();
            all = part.ok_or_else(error)?.to_vec();
        }
        "chunk" => {
            for chunk in
                items(run, name, &args[1])?.chunks(numbers::size(numbers::int(&args[0])).max(1))
            {
                all.push(run.new_list(chunk.to_vec())?);
            }
        }
        "pluck" => all.extend(args[1..].iter().filter_map(|dict| run.get(dict, args[0].text()))),
        "keys" | "values" => {
            for dict in args {
                run.budget.allocate(8 * run.length(dict))?;
                let members = run.members(dict).into_iter();
                all.extend(members.map(|(key, value)| if name == "keys" { key } else { value }));
            }
        }
        _ => return Ok(None),
    }
    Ok(Some(run.new_list(all)?))
}

pub(super) fn dict(run: &mut Runtime, name: &str, args: &[TemplateValue]) -> Found {
    Ok(Some(match name {
        "dict" => {
            let pair =
                |it: &[TemplateValue]| (it[0].clone(), it.get(1).cloned().unwrap_or(data("")));
            new_dict(run, args.chunks(2).map(pair).collect())?
        }
        "get" => run.get(&args[0], args[1].text()).unwrap_or(data("")),
        "hasKey" => data(run.get(&args[0], args[1].text()).is_some()),
        "set" if args[0].is_nil() => {
            return Err("assignment to entry in nil map".to_owned().into());
        }
        "set" | "unset" => {
            run.set(&args[0], args[1].text(), args.get(2).cloned())?;
            args[0].clone()
        }
        "pick" | "omit" => {
            let mut members = run.members(&args[0]);
            run.budget.step((members.len() * args.len()) as u64)?;
            members.retain(|(key, _)| args[1..].contains(key) == (name == "pick"));
            new_dict(run, members)?
        }
        "dig" => {
            let [keys @ .., default, dict] = args else {
                return Err("dig needs at least three arguments".to_owned().into());
            };
            let mut found = dict.clone();
            for key in keys {
                if kind(&found) != "map" {
                    let got = found.go_type().replace("<nil>", "nil");
                    let wanted = "map[string]interface {}";
                    return Err(format!(
                        "interface conversion: interface {{}} is {got}, not {wanted}"
                    )
                    .into());
                }
                let Some(inner) = run.get(&found, key.text()) else {
                    return Ok(Some(default.clone()));
                };
                found = inner;
            }
            found
        }
        "merge" | "mergeOverwrite" => {
            let target = if args[0].is_nil() { run.new_dict()? } else { args[0].clone() };
            for source in &args[1..] {
                merge(run, &target, source, name == "mergeOverwrite")?;
            }
            target
        }
        _ => return Ok(None),
    }))
}

/// Merges `source` into `target`. Without `overwrites`, only missing and empty values change.
/// Models mergo.Merge.
fn merge(
    run: &mut Runtime,
    target: &TemplateValue,
    source: &TemplateValue,
    overwrites: bool,
) -> Result<(), Failure> {
    run.budget.enter()?;
    for (key, value) in run.members(source) {
        run.budget.step(1)?;
        match (run.get(target, key.text()), &value) {
            (Some(inner @ TemplateValue::Dict(_)), TemplateValue::Dict(_)) => {
                merge(run, &inner, &value, overwrites)?;
            }
            _ if !overwrites && value.is_nil() => {}
            (Some(kept), _) if !overwrites && run.is_true(&kept) => {}
            _ => run.set(target, key.text(), Some(value))?,
        }
    }
    run.budget.leave();
    Ok(())
}
