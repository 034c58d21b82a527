//! The commands that need no cluster and render nothing: `create`, `show`, `dependency list`, `env`
//! and `version`. Models their files in helm/pkg/cmd.

use crate::chart::{self, Chart};
use crate::command::Invocation;
use crate::plan::Plan;
use crate::{Flow, output, repo, semver, values};
use orrery_api::{Value, quote};
use orrery_cli_runtime::printers::go_template::GoTemplate;
use orrery_kubectl::step::Ctx;
use orrery_sim::declined;

/// The chart that `helm create` writes.
const STARTER: &str = include_str!("charts/starter.txt");
const BUILD: [(&str, &str); 5] = [
    ("Version", "v4.2.0"),
    ("GitCommit", "3e5ed4bb52cdc2b6984150f9ae4b97fd441b52f9"),
    ("GitTreeState", "clean"),
    ("GoVersion", "go1.26.3"),
    ("KubeClientVersion", "v1.36"),
];

/// Returns Helm's version information.
pub(crate) fn build() -> Value {
    Value::map(BUILD.map(|(name, text)| (name, text.into())))
}

pub(crate) fn run(ctx: &mut Ctx<'_>, plan: &mut Plan, verb: &str, noun: &str) -> Flow<String> {
    let invocation = plan.invocation.clone();
    let files = &ctx.env().files;
    let first = invocation.args.first().map_or(".", String::as_str);
    Ok(match verb {
        "create" => {
            ctx.println(format!("Creating {first}"));
            let name = first.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
            if name.is_empty()
                || name.contains(|c: char| !c.is_ascii_alphanumeric() && !"._-".contains(c))
            {
                return Err(
                    "chart name must match the regular expression \"^[a-zA-Z0-9._-]+$\"".into()
                );
            } else if files.get(first).is_some() {
                return Err(format!("file {first} already exists and is not a directory").into());
            }
            for (path, text) in repo::unpack(&STARTER.replace("<NAME>", name)) {
                let path = files.path(&format!("{first}/{path}"));
                if files.has(&path) {
                    ctx.eprintln(format!(
                        "WARNING: File {} already exists. Overwriting.",
                        quote(&path)
                    ));
                }
                plan.written.push((path, text));
            }
            plan.written.push((format!("{first}/charts/"), "".into()));
            String::new()
        }
        "show" => show(&chart::locate(first, &invocation, files)?, noun),
        "dependency" => {
            dependencies(&invocation, &chart::locate(first, &invocation, files)?, first)
        }
        "env" => {
            let all = [
                ("HELM_BIN", "helm"),
                (
                    "HELM_KUBECONTEXT",
                    invocation
                        .value("kube-context")
                        .or(invocation.variable("HELM_KUBECONTEXT"))
                        .unwrap_or_default(),
                ),
                ("HELM_MAX_HISTORY", invocation.variable("HELM_MAX_HISTORY").unwrap_or("10")),
                ("HELM_NAMESPACE", &ctx.env().globals.namespace),
                ("HELM_REPOSITORY_CONFIG", &repo::config_path(&invocation)),
            ];
            match all.iter().find(|(name, _)| *name == first) {
                Some((_, value)) => format!("{value}\n"),
                None if first == "." => {
                    all.iter().map(|(name, it)| format!("{name}=\"{it}\"\n")).collect()
                }
                None => return Err(declined!("helm env {first} is not simulated").into()),
            }
        }
        _ if invocation.value("template").is_some() => {
            GoTemplate::parse(invocation.text("template"))?
                .print(&build())
                .map_err(|it| it.message)?
        }
        _ if invocation.is_on("short") => format!("{}+g{}\n", BUILD[0].1, &BUILD[1].1[..7]),
        _ => {
            let fields = BUILD.map(|(name, text)| format!("{name}:\"{text}\""));
            format!("version.BuildInfo{{{}}}\n", fields.join(", "))
        }
    })
}

fn show(chart: &Chart, part: &str) -> String {
    let is_readme =
        |path: &str| matches!(&*path.to_lowercase(), "readme.md" | "readme.txt" | "readme");
    let readme =
        chart.files.iter().find(|(path, _)| is_readme(path)).map(|(_, text)| text.as_str());
    let metadata = values::to_yaml(&chart.metadata);
    let parts =
        [("chart", Some(&*metadata)), ("values", chart.file("values.yaml")), ("readme", readme)];
    let shown = parts.into_iter().filter(|(name, _)| part == "all" || part == *name);
    let shown: Vec<String> = shown.filter_map(|(_, text)| Some(format!("{}\n", text?))).collect();
    let mut out = shown.join("---\n");
    for (_, text) in chart.crds("").into_iter().filter(|_| matches!(part, "all" | "crds")) {
        out += &format!("{}{text}\n", if text.starts_with("---") { "" } else { "---\n" });
    }
    out
}

fn dependencies(invocation: &Invocation, chart: &Chart, dir: &str) -> String {
    if chart.dependencies().is_empty() {
        return format!("WARNING: no dependencies at {}/charts\n", dir.trim_end_matches('/'));
    }
    let row = |dependency: &Value| {
        let [name, version, repository] =
            ["name", "version", "repository"].map(|it| dependency.at(it).text());
        let status = match chart.subcharts.iter().find(|it| it.name() == name) {
            None => "missing",
            Some(it) if semver::is_compatible(it.metadata.at("version").text(), version) => {
                "unpacked"
            }
            Some(_) => "wrong version",
        };
        [name, version, repository, status].map(Value::from).into()
    };
    let rows = chart.dependencies().iter().map(row).collect();
    let width = invocation.number("max-col-width").unwrap_or(80);
    output::table(invocation, "NAME:,VERSION:,REPOSITORY:,STATUS:", rows, width) + "\n"
}
