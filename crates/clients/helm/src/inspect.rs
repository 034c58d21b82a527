//! The commands that read releases: `list`, `history`, `status` and `get`. Models their files in
//! helm/pkg/cmd.

use crate::command::Invocation;
use crate::kube::{self, Server};
use crate::output::{self, ANSIC, stored_time};
use crate::release::{self, NOT_FOUND, Release};
use crate::{Flow, context, manifests, revert, values};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, Selection};
use orrery_api::{Codec, Key, Resource, StrMap, Value};
use orrery_kubectl::step::Ctx;
use orrery_sim::{SharedSort, VecMap};

/// The default of `--max`.
const ROWS_MAX: usize = 256;

pub(crate) fn run(
    ctx: &mut Ctx<'_>,
    invocation: &Invocation,
    verb: &str,
    noun: &str,
) -> Flow<String> {
    let server = Server::connect(ctx)?;
    if verb == "list" {
        return list(ctx, invocation);
    }
    let all = release::history(ctx, &invocation.args[0])?;
    let revision = invocation.number("revision").filter(|it| *it > 0);
    let found = all.iter().rfind(|it| revision.is_none_or(|wanted| it.revision() == wanted as i64));
    let mut release = found.ok_or(NOT_FOUND)?.clone();
    Ok(match (verb, noun) {
        ("history", _) => history(invocation, &all),
        ("status", _) => {
            release.value.make_map().remove("chart");
            match output::encoded(invocation, &release.value) {
                Some(text) => text,
                None => status(&release, &resources(ctx, &server, &release)?, false, true),
            }
        }
        (_, "all") => {
            let [name, version, app] =
                ["name", "version", "appVersion"].map(|it| metadata(&release, it));
            let chart =
                format!("\nCHART: {name}\nVERSION: {version}\nAPP_VERSION: {app}\nDESCRIPTION: ");
            status(&release, "", true, true).replacen("\nDESCRIPTION: ", &chart, 1)
        }
        (_, "hooks") => manifests::hooks_text(release.hooks()),
        (_, "manifest") => format!("{}\n", release.text("manifest")),
        (_, "notes") if release.text("info.notes").is_empty() => String::new(),
        (_, "notes") => format!("NOTES:\n{}\n", release.text("info.notes")),
        (_, "values") => {
            let (title, all) = match invocation.is_on("all") {
                true => ("COMPUTED", release.computed_values()),
                false => ("USER-SUPPLIED", release.config()),
            };
            output::encoded(invocation, &all)
                .unwrap_or_else(|| format!("{title} VALUES:\n{}", values::to_yaml(&all)))
        }
        _ => get_metadata(invocation, &release),
    })
}

fn metadata<'a>(release: &'a Release, field: &str) -> &'a str {
    release.value.at_path(&["chart", "metadata", field]).text()
}

/// Returns the cells that `list` and `history` share.
fn cells(release: &Release) -> [Value; 3] {
    let chart = format!("{}-{}", metadata(release, "name"), metadata(release, "version"));
    [release.status().into(), chart.into(), metadata(release, "appVersion").into()]
}

fn history(invocation: &Invocation, all: &[Release]) -> String {
    let row = |release: &Release| {
        let time = release.value.at_path(&["info", "last_deployed"]);
        let is_table = matches!(invocation.text("output"), "" | "table");
        let time = if is_table { stored_time(time, ANSIC).into() } else { time.clone() };
        [
            &[release.revision().into(), time][..],
            &cells(release),
            &[release.text("info.description").into()],
        ]
        .concat()
    };
    let shown = &all[all.len().saturating_sub(invocation.number("max").unwrap_or(ROWS_MAX))..];
    let columns = "REVISION:revision,UPDATED:updated,STATUS:status,CHART:chart,APP VERSION:app_version,DESCRIPTION:description";
    output::table(invocation, columns, shown.iter().map(row).collect(), 0)
}

fn list(ctx: &mut Ctx<'_>, invocation: &Invocation) -> Flow<String> {
    let namespace =
        if invocation.is_on("all-namespaces") { "" } else { &ctx.env().globals.namespace };
    let mut all = context(release::query(ctx, namespace, "owner=helm"), "list: failed to list")?;
    let states = ["deployed", "failed", "pending", "superseded", "uninstalled", "uninstalling"];
    let states: Vec<&str> = states.into_iter().filter(|it| invocation.is_on(it)).collect();
    if states != ["superseded"] {
        all.reverse();
        all.dedup_by(|a, b| (a.name(), a.text("namespace")) == (b.name(), b.text("namespace")));
        all.reverse();
    }
    let filter = regex_lite::Regex::new(invocation.text("filter"));
    let filter = filter.map_err(|error| format!("error parsing regexp: {error}"))?;
    let selector = Selector::parse(invocation.text("selector"))?;
    all.retain(|it| {
        let has_state =
            states.is_empty() || states.iter().any(|state| it.status().starts_with(state));
        has_state && filter.is_match(it.name()) && selector.matches(&StrMap::load(&it.labels))
    });
    if invocation.is_on("date") {
        all.shared_sort_by(|a, b| a.text("info.last_deployed").cmp(b.text("info.last_deployed")));
    }
    if invocation.is_on("reverse") {
        all.reverse();
    }
    let most =
        invocation.number("max").map_or(ROWS_MAX, |it| if it == 0 { usize::MAX } else { it });
    let shown = all.iter().skip(invocation.number("offset").unwrap_or(0)).take(most);
    if invocation.is_on("short") {
        let names: Value = shown.map(|it| it.name().into()).collect();
        let lines = || names.items().iter().map(|it| format!("{}\n", it.text())).collect();
        return Ok(output::encoded(invocation, &names).unwrap_or_else(lines));
    }
    let row = |it: &Release| {
        let layout = invocation.value("time-format").unwrap_or(output::GO_TIME);
        let time = stored_time(it.value.at_path(&["info", "last_deployed"]), layout);
        let own =
            [it.name(), it.text("namespace"), &it.revision().to_string(), &time].map(Value::from);
        [&own[..], &cells(it)].concat()
    };
    let columns = "NAME:name,NAMESPACE:namespace,REVISION:revision,UPDATED:updated,STATUS:status,CHART:chart,APP VERSION:app_version";
    Ok(output::table(invocation, columns, shown.map(row).collect(), 0))
}

fn get_metadata(invocation: &Invocation, release: &Release) -> String {
    let chart = release.value.at_path(&["chart", "metadata"]);
    let fields = [
        ("NAME", "name", release.name().into()),
        ("CHART", "chart", chart.at("name").clone()),
        ("VERSION", "version", chart.at("version").clone()),
        ("APP_VERSION", "appVersion", chart.at("appVersion").text().into()),
        ("ANNOTATIONS", "annotations", chart.at("annotations").clone()),
        ("LABELS", "labels", release.labels.clone()),
        ("DEPENDENCIES", "dependencies", chart.at("dependencies").clone()),
        ("NAMESPACE", "namespace", release.text("namespace").into()),
        ("REVISION", "revision", release.revision().into()),
        ("STATUS", "status", release.status().into()),
        ("DEPLOYED_AT", "deployedAt", release.text("info.last_deployed").into()),
        ("APPLY_METHOD", "applyMethod", release.text("apply_method").into()),
    ];
    let mut all = values::empty();
    let mut table = String::new();
    for (label, key, value) in fields {
        let pairs = values::entries(&value).map(|(key, it)| format!("{key}={}", it.text()));
        let names = value.items().iter().map(|it| it.at("name").text().to_owned());
        let text = match &value {
            Value::Str(text) if key == "applyMethod" && text == "ssa" => "server-side apply".into(),
            Value::Str(_) | Value::Int(_) => orrery_api::patch::printed(&value),
            _ => pairs.chain(names).collect::<Vec<_>>().join(","),
        };
        table += &format!("{label}: {text}\n");
        if !value.is_null() {
            *all.entry(key) = value.clone();
        }
    }
    output::encoded(invocation, &all).unwrap_or(table)
}

/// Returns the tables of a release's objects and of their pods.
fn resources(ctx: &mut Ctx<'_>, server: &Server, release: &Release) -> Flow<String> {
    let mut tables = VecMap::<String, Vec<Vec<String>>>::new();
    for target in server.build(release.text("manifest"), release.text("namespace"))? {
        let mut calls = vec![(
            format!("{}/{}", target.resource.info().version, target.kind()),
            target.get_call(),
        )];
        let labels = target.value.at_path(&["spec", "selector", "matchLabels"]);
        if !labels.is_empty() && !target.value.at_path(&["spec", "template"]).is_null() {
            let namespace = target.key.namespace().into();
            let labels = Selector::from_map(&StrMap::load(labels));
            calls.push((
                "v1/Pod(related)".into(),
                Call::List(Selection { namespace, labels, ..Selection::all(Resource::PODS) }),
            ));
        }
        for (title, call) in calls.into_iter().filter(|_| !target.key.name().is_empty()) {
            let Ok(table) = ctx.table(call)? else { continue };
            let shown = |cells: Vec<String>| -> Vec<String> {
                let all = cells.into_iter().zip(table.columns.iter());
                all.filter(|(_, column)| column.priority == 0).map(|(cell, _)| cell).collect()
            };
            let header =
                || vec![shown(table.columns.iter().map(|it| it.name.to_uppercase()).collect())];
            for row in &table.rows {
                let cells = shown(row.cells.iter().map(ToString::to_string).collect());
                tables.entry(title.clone()).or_insert_with(header).push(cells);
            }
        }
    }
    let mut text = String::new();
    for (title, rows) in &tables {
        text += &format!("==> {title}\n");
        text.extend(output::aligned(rows, "   ").lines().map(|it| format!("{}\n", it.trim_end())));
        text.push('\n');
    }
    Ok(if text.is_empty() { text } else { format!("RESOURCES:\n{text}\n") })
}

/// Formats a release. Models statusPrinter.
fn status(release: &Release, resources: &str, is_verbose: bool, has_notes: bool) -> String {
    let name = release.name();
    let namespace = release.text("namespace");
    let status = release.status();
    let revision = release.revision();
    let time = stored_time(release.value.at_path(&["info", "last_deployed"]), ANSIC);
    let description = release.text("info.description");
    let mut text = format!(
        "NAME: {name}\nLAST DEPLOYED: {time}\nNAMESPACE: {namespace}\nSTATUS: {status}\nREVISION: \
         {revision}\nDESCRIPTION: {description}\n{resources}"
    );
    if tests(release).next().is_none() {
        text += "TEST SUITE: None\n";
    }
    for test in tests(release).filter(|it| has_run(it)) {
        let name = test.at("name").text();
        let run = test.at("last_run");
        let [started, completed] =
            ["started_at", "completed_at"].map(|it| stored_time(run.at(it), ANSIC));
        let phase = run.at("phase").text();
        text += &format!(
            "TEST SUITE:     {name}\nLast Started:   {started}\nLast Completed: {completed}\nPhase:          {phase}\n"
        );
    }
    if is_verbose {
        let [given, all] =
            [release.config(), release.computed_values()].map(|it| values::to_yaml(&it));
        text += &format!("USER-SUPPLIED VALUES:\n{given}\nCOMPUTED VALUES:\n{all}\n");
    }
    if is_verbose || description == "Dry run complete" {
        let hooks = manifests::hooks_text(release.hooks());
        text += &format!("HOOKS:\n{hooks}MANIFEST:\n{}\n", release.text("manifest"));
    }
    if has_notes && !release.text("info.notes").is_empty() {
        text += &format!("NOTES:\n{}\n", release.text("info.notes").trim());
    }
    text
}

fn tests(release: &Release) -> impl Iterator<Item = &Value> {
    release.hooks().iter().filter(|hook| manifests::has(hook, "events", "test"))
}

fn has_run(hook: &Value) -> bool {
    !hook.at_path(&["last_run", "started_at"]).is_null()
}

/// Prints the release that `install`, `upgrade` or `test` has changed.
pub(crate) fn print_status(
    ctx: &mut Ctx<'_>,
    invocation: &Invocation,
    release: &Release,
) -> Flow<()> {
    let has_notes = !invocation.is_on("hide-notes") && invocation.path != "helm test";
    let table = || status(release, "", invocation.is_on("debug"), has_notes);
    ctx.print(output::encoded(invocation, &release.value).unwrap_or_else(table));
    if invocation.is_on("logs") {
        ctx.print("\n");
        let pods = tests(release).filter(|it| has_run(it) && it.at("kind").text() == "Pod");
        for name in
            pods.filter(|it| revert::is_selected(invocation, it)).map(|it| it.at("name").text())
        {
            let log = kube::logs(ctx, &Key::new(release.text("namespace"), name));
            let log = context(log, &format!("unable to get pod logs for {name}"))?;
            ctx.print(format!("POD LOGS: {name}\n{log}\n"));
        }
    }
    Ok(())
}
