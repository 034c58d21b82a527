//! The built-in chart repositories, and `helm repo`, `helm search repo` and `helm pull`.
//!
//! Models helm/pkg/repo. The added names are in `repositories.yaml`, as in Helm. Invariant: no
//! other address is ever contacted.

use crate::addons::Addon;
use crate::chart::ChartFiles;
use crate::command::Invocation;
use crate::plan::Plan;
use crate::{Flow, output, semver, values};
use orrery_api::{Value, quote};
use orrery_cli_runtime::files::{Files, HOME};
use orrery_kubectl::step::Ctx;
use orrery_sim::{Printout, declined};

const URL: &str = "https://charts.orrery.example";
const REDIS: &str = include_str!("charts/redis.txt");
const WEB: &str = include_str!("charts/web.txt");
/// Each chart's name, version, app version and files; by name, and newest first.
const INDEX: [[&str; 4]; 4] = [
    ["redis", "1.0.0", "7.4", REDIS],
    ["web", "1.2.0", "1.29", WEB],
    ["web", "1.1.0", "1.28", WEB],
    ["web", "1.0.0", "1.27", WEB],
];

/// Splits a text into files, each of which starts with a line `-- PATH --`.
pub(crate) fn unpack(text: &str) -> ChartFiles {
    let files = text.trim_start_matches("-- ").trim_end().split("\n-- ");
    let files = files.filter_map(|file| file.split_once(" --\n"));
    files.map(|(path, text)| (path.into(), format!("{text}\n").into())).collect()
}

fn files_of([_, version, app_version, text]: [&str; 4]) -> ChartFiles {
    unpack(&text.replace("<VERSION>", version).replace("<APP_VERSION>", app_version))
}

pub(crate) fn config_path(invocation: &Invocation) -> String {
    let given =
        invocation.value("repository-config").or(invocation.variable("HELM_REPOSITORY_CONFIG"));
    let home = invocation.variable("HOME").unwrap_or(HOME);
    given.map_or_else(|| format!("{home}/.config/helm/repositories.yaml"), String::from)
}

/// Returns the entries of the added repositories.
fn added(invocation: &Invocation, files: &Files) -> Result<Vec<Value>, Printout> {
    let text = files.get(&config_path(invocation)).map_or("", |text| text.as_str());
    Ok(values::parse_yaml(text)?.at("repositories").items().to_vec())
}

/// Returns the add-on of a repository; `None` for Orrery's own repository.
fn check_url(url: &str) -> Result<Option<&'static Addon>, Printout> {
    match Addon::at(url) {
        None if url.trim_end_matches('/') != URL => Err(declined!(
            "{url} is not simulated. The only chart repositories are {URL} and those of \
             ingress-nginx, MetalLB and metrics-server; to use another chart, drop its folder on \
             the page"
        )),
        addon => Ok(addon),
    }
}

/// Returns the name, the version, the app version and the files of each chart of a repository.
fn charts_at(url: &str) -> Result<Vec<([&'static str; 3], ChartFiles)>, Printout> {
    Ok(match check_url(url)? {
        Some(it) => vec![([it.name, it.version, it.app_version], it.files())],
        None => INDEX.map(|it| ([it[0], it[1], it[2]], files_of(it))).into(),
    })
}

/// Returns the files of the chart `REPO/NAME`, or of `NAME` in the repository of `--repo`.
pub(crate) fn fetch(
    reference: &str,
    invocation: &Invocation,
    files: &Files,
) -> Result<ChartFiles, Printout> {
    let (repo, url, name) = match (invocation.text("repo"), reference.split_once('/')) {
        _ if reference.contains("://") => check_url(reference).and(Err("name a chart".into()))?,
        ("", None) => {
            return Err(format!(
                "non-absolute URLs should be in form of repo_name/path_to_chart, got: {reference}"
            )
            .into());
        }
        ("", Some((repo, name))) => {
            let entry =
                added(invocation, files)?.into_iter().find(|it| it.at("name").text() == repo);
            let entry = entry.ok_or(format!("repo {repo} not found"))?;
            (repo, entry.at("url").text().to_owned(), name)
        }
        (url, _) => (url, url.to_owned(), reference),
    };
    let wanted = invocation.text("version");
    let mut named = charts_at(&url)?;
    named.retain(|(it, _)| it[0] == name);
    let has_name = !named.is_empty();
    // An add-on's one version stands in for all, as its notes say.
    let takes_any = wanted.is_empty() || Addon::at(&url).is_some();
    let found = named.into_iter().find(|(it, _)| takes_any || semver::is_compatible(it[1], wanted));
    found.map(|(_, files)| files).ok_or_else(|| {
        let problem = match has_name {
            true => format!("no chart version found for {name}-{wanted}"),
            false => "no chart name found".into(),
        };
        format!("chart {} matching {wanted} not found in {repo} index. (try 'helm repo update'): {problem}", quote(name)).into()
    })
}

pub(crate) fn run(ctx: &mut Ctx<'_>, plan: &mut Plan, verb: &str, noun: &str) -> Flow<String> {
    let invocation = plan.invocation.clone();
    let files = &ctx.env().files;
    let args = &invocation.args;
    let mut all = added(&invocation, files)?;
    let mut text = String::new();
    let position =
        |all: &[Value], name: &str| all.iter().position(|it| it.at("name").text() == name);
    match (verb, noun) {
        ("pull", _) => return pull(plan, files),
        ("search", _) | (_, "remove") if all.is_empty() => {
            return Err("no repositories configured".into());
        }
        ("search", _) => return search(&invocation, &all),
        (_, "add") if args[0].contains('/') => {
            return Err(format!(
                "repository name ({}) contains '/', please specify a different name without '/'",
                args[0]
            )
            .into());
        }
        (_, "add") => {
            check_url(&args[1])?;
            if position(&all, &args[0]).is_some() {
                return Ok(format!(
                    "{} already exists with the same configuration, skipping\n",
                    quote(&args[0])
                ));
            }
            all.push(Value::map([
                ("name", args[0].as_str().into()),
                ("url", args[1].as_str().into()),
            ]));
            text = format!("{} has been added to your repositories\n", quote(&args[0]));
        }
        (_, "remove") => {
            for name in args {
                all.remove(
                    position(&all, name).ok_or(format!("no repo named {} found", quote(name)))?,
                );
                text += &format!("{} has been removed from your repositories\n", quote(name));
            }
        }
        (_, "list") if all.is_empty() && matches!(invocation.text("output"), "" | "table") => {
            ctx.eprintln("no repositories to show");
            return Ok(text);
        }
        (_, "list") => {
            let rows = all.iter().map(|it| vec![it.at("name").clone(), it.at("url").clone()]);
            return Ok(output::table(&invocation, "NAME:name,URL:url", rows.collect(), 0));
        }
        _ if all.is_empty() => {
            return Err("no repositories found. You must add one before updating".into());
        }
        _ => return update(args, &all),
    }
    let config = Value::map([("apiVersion", "".into()), ("repositories", all.into())]);
    plan.written.push((config_path(&invocation), values::to_yaml(&config).into()));
    Ok(text)
}

fn update(args: &[String], all: &[Value]) -> Flow<String> {
    if let Some(name) = args.iter().find(|name| all.iter().all(|it| it.at("name").text() != *name))
    {
        return Err(
            format!("no repositories found matching '{name}'.  Nothing will be updated").into()
        );
    }
    let mut text =
        String::from("Hang tight while we grab the latest from your chart repositories...\n");
    for entry in all {
        let name = entry.at("name").text();
        if args.is_empty() || args.iter().any(|it| it == name) {
            check_url(entry.at("url").text())?;
            text += &format!(
                "...Successfully got an update from the {} chart repository\n",
                quote(name)
            );
        }
    }
    Ok(text + "Update Complete. ⎈Happy Helming!⎈\n")
}

fn search(invocation: &Invocation, repositories: &[Value]) -> Flow<String> {
    let keyword = invocation.args.join(" ");
    let pattern = if invocation.is_on("regexp") {
        keyword
    } else {
        regex_lite::escape(&keyword.to_lowercase())
    };
    let pattern = regex_lite::Regex::new(&pattern)
        .map_err(|error| format!("error parsing regexp: {error}"))?;
    let mut rows: Vec<Vec<Value>> = Vec::new();
    for repository in repositories {
        for ([name, version, app_version], files) in charts_at(repository.at("url").text())? {
            let name = format!("{}/{name}", repository.at("name").text());
            let description = values::parse_yaml(&files[0].1)?.at("description").clone();
            let is_new =
                invocation.is_on("versions") || rows.iter().all(|row| row[0].text() != name);
            let is_wanted =
                semver::is_compatible(version, invocation.value("version").unwrap_or("*"));
            if is_new
                && is_wanted
                && pattern.is_match(&format!("{name}\n{}", description.text()).to_lowercase())
            {
                rows.push(vec![name.into(), version.into(), app_version.into(), description]);
            }
        }
    }
    match (rows.is_empty(), invocation.text("output")) {
        (true, _) if invocation.is_on("fail-on-no-result") => Err("no results found".into()),
        (true, "" | "table") => Ok("No results found\n".into()),
        _ => {
            let columns =
                "NAME:name,CHART VERSION:version,APP VERSION:app_version,DESCRIPTION:description";
            Ok(output::table(
                invocation,
                columns,
                rows,
                invocation.number("max-col-width").unwrap_or(50),
            ))
        }
    }
}

fn pull(plan: &mut Plan, files: &Files) -> Flow<String> {
    let invocation = plan.invocation.clone();
    for reference in &invocation.args {
        let chart = fetch(reference, &invocation, files)?;
        if !invocation.is_on("untar") {
            return Err(declined!(
                "downloading a chart as an archive is not simulated; add --untar"
            )
            .into());
        }
        let name = reference.rsplit('/').next().unwrap_or_default();
        let dir = match [invocation.text("destination"), invocation.text("untardir")] {
            [_, dir] if dir.starts_with('/') => format!("{dir}/{name}"),
            parts => parts
                .into_iter()
                .filter(|it| !it.is_empty())
                .chain([name])
                .collect::<Vec<_>>()
                .join("/"),
        };
        if files.has(&dir) {
            return Err(format!(
                "failed to untar: a file or directory with the name {dir} already exists"
            )
            .into());
        }
        plan.written.extend(chart.into_iter().map(|(path, text)| (format!("{dir}/{path}"), text)));
    }
    Ok(String::new())
}
