//! `helm lint`. Models helm/pkg/chart/v2/lint/rules.

use crate::chart::Chart;
use crate::command::Invocation;
use crate::plan::Plan;
use crate::template::{self, Render};
use crate::{Flow, Halt, manifests, schema, semver, values};
use orrery_api::{Resource, Value, discovery, formats, quote};
use orrery_kubectl::step::Ctx;
use orrery_sim::budget::Budget;
use orrery_sim::{Printout, wrap};

/// The findings for one chart, each a line that starts with its severity.
#[derive(Default)]
struct Report(Vec<Printout>);

impl Report {
    fn add(&mut self, severity: &str, path: &str, message: impl Into<Printout>) {
        self.0.push(wrap!(message, "[{severity}] {path}: {message}\n"));
    }

    fn has(&self, start: &str) -> bool {
        self.0.iter().any(|line| line.as_str().starts_with(start))
    }
}

pub(crate) fn run(ctx: &mut Ctx<'_>, invocation: &Invocation) -> Flow<String> {
    let given = values::of_flags(invocation, ctx.env())?;
    let files = &ctx.env().files;
    let mut failed = 0;
    let mut is_quiet = invocation.is_on("quiet");
    for dir in &invocation.args {
        let mut report = Report::default();
        match files.get(&format!("{dir}/Chart.yaml")) {
            None => {
                let missing = format!("stat {dir}/Chart.yaml: no such file or directory");
                let line = format!("Error unable to check Chart.yaml file in chart: {missing}\n");
                report.0.push(line.into());
            }
            Some(text) => {
                check_metadata(&mut report, text);
                check_chart(ctx, invocation, dir, &given, &mut report);
            }
        }
        let has_errors = report.has("[ERROR") || report.has("Error");
        failed += usize::from(has_errors || invocation.is_on("strict") && report.has("[WARNING"));
        report.0.retain(|line| !invocation.is_on("quiet") || !line.as_str().starts_with("[INFO"));
        if !invocation.is_on("quiet") || !report.0.is_empty() {
            is_quiet = false;
            let lines: Printout = report.0.iter().collect();
            ctx.print(Printout::from(format!("==> Linting {dir}\n")) + lines + "\n");
        }
    }
    let summary = format!("{} chart(s) linted, {failed} chart(s) failed", invocation.args.len());
    match failed {
        0 if is_quiet => Ok(String::new()),
        0 => Ok(summary + "\n"),
        _ => Err(summary.into()),
    }
}

fn check_metadata(report: &mut Report, text: &str) {
    let mut add = |severity, message: &str| report.add(severity, "Chart.yaml", message);
    let metadata = match values::parse_yaml(text) {
        Ok(metadata) => metadata,
        Err(error) => return add("ERROR", &format!("unable to parse YAML\n\t{error}")),
    };
    let text = |field| metadata.at(field).text();
    if text("name").is_empty() {
        add("ERROR", "name is required");
    }
    const EITHER: &str = "The value must be either \"v1\" or \"v2\"";
    match text("apiVersion") {
        "v1" | "v2" => {}
        "" => add("ERROR", &format!("apiVersion is required. {EITHER}")),
        other => add("ERROR", &format!("apiVersion '{other}' is not valid. {EITHER}")),
    }
    for field in ["version", "appVersion"] {
        if matches!(metadata.at(field), Value::Int(_) | Value::Float(_)) {
            add("ERROR", &format!("{field} should be of type string but it's of type float64"));
        }
    }
    let version = orrery_api::patch::printed(metadata.at("version"));
    if metadata.at("version").is_empty() {
        add("ERROR", "version is required");
    } else if semver::Version::parse(&version).is_none() {
        add("ERROR", &format!("version '{version}' is not a valid SemVer"));
    }
    if metadata.at("maintainers").items().iter().any(|it| it.at("name").is_empty()) {
        add("ERROR", "each maintainer requires a name");
    }
    if text("icon").is_empty() {
        add("INFO", "icon is recommended");
    }
    if !text("type").is_empty() && text("apiVersion") != "v2" {
        let version = text("apiVersion");
        add(
            "ERROR",
            &format!(
                "chart type is not valid in apiVersion '{version}'. It is valid in apiVersion 'v2'"
            ),
        );
    }
    if version.starts_with('v') || version.matches('.').count() < 2 {
        add(
            "WARNING",
            &format!("version '{}' is not a valid SemVerV2", version.replace("<nil>", "")),
        );
    }
}

fn check_chart(
    ctx: &mut Ctx<'_>,
    invocation: &Invocation,
    dir: &str,
    given: &Value,
    report: &mut Report,
) {
    let files = &ctx.env().files;
    match files.get(&format!("{dir}/values.yaml")).map(|text| values::parse_yaml(text)) {
        None => report.add("INFO", "values.yaml", "file does not exist"),
        Some(Err(error)) => {
            report.add("ERROR", "values.yaml", format!("unable to parse YAML: {error}"))
        }
        Some(Ok(_)) => {}
    }
    let mut chart = match crate::chart_files::read_dir(files, dir)
        .and_then(|all| Chart::load(all, &mut Budget::default()))
    {
        Ok(chart) => chart,
        Err(error) => {
            report.add("ERROR", "templates/", &error);
            return report.add("ERROR", "", wrap!(error, "unable to load chart\n\t{error}"));
        }
    };
    let missing = chart.missing_dependencies().join(",");
    let own = Chart { subcharts: Vec::new(), ..chart.clone() };
    let checked = values::coalesce(&own, given, false)
        .map_err(Printout::from)
        .and_then(|all| schema::validate(&own, &all, &mut Printout::default()));
    if let (Err(error), false) = (checked, invocation.is_on("skip-schema-validation")) {
        report.add(
            "ERROR",
            "values.yaml",
            error.map(|it| it.split_once('\n').map_or(it, |(_, lines)| lines).to_owned()),
        );
    }
    let render = Render { name: "test-release", revision: 0, is_upgrade: false, is_online: false };
    let rendered = chart.process_dependencies(given).map_err(Halt::from);
    let plan = Plan::new(Ok(invocation.clone()));
    match rendered.and_then(|()| template::render(ctx, &plan, render, &chart, given)) {
        _ if !files.is_dir(&format!("{dir}/templates")) => {
            report.add("WARNING", "templates/", "directory does not exist")
        }
        Err(Halt::Failed(error)) => report.add("ERROR", "templates/", &error),
        Err(Halt::Waiting) => {}
        Ok(rendered) => {
            for (path, _) in chart.templates() {
                let text = rendered.files.get(&format!("{}/{path}", chart.name()));
                check_template(report, path, text.map_or("", String::as_str));
            }
        }
    }
    if !missing.is_empty() {
        report.add(
            "WARNING",
            &files.path(dir),
            format!("chart directory is missing these dependencies: {missing}"),
        );
    }
}

fn check_template(report: &mut Report, path: &str, text: &str) {
    match path.rfind('.').map_or("", |at| &path[at..]) {
        ".yaml" | ".yml" => {}
        ".tpl" | ".txt" => return,
        other => {
            let message = format!(
                "file extension '{other}' not valid. Valid extensions are .yaml, .yml, .tpl, or .txt"
            );
            return report.add("ERROR", path, &message);
        }
    }
    if let Some(line) =
        text.lines().find(|it| !it.trim().is_empty()).filter(|it| it.starts_with([' ', '\t']))
    {
        let message = format!(
            "document starts with an illegal indent: {}, which may cause parsing problems",
            quote(line)
        );
        report.add("WARNING", path, &message);
    }
    for document in manifests::split(text) {
        let object = match manifests::parse(document, "rules.k8sYamlStruct") {
            Ok(Value::Null) => continue,
            Ok(object) => object,
            Err(error) => {
                return report.add("ERROR", path, format!("unable to parse YAML: {error}"));
            }
        };
        let version = object.at("apiVersion").text();
        let kind = object.at("kind").text();
        let name = object.at_path(&["metadata", "name"]).text();
        let problems = match kind {
            "Service" => formats::dns1035_label(name),
            _ if kind.contains("Role") => formats::name_is_path_segment(name, false),
            _ => formats::dns1123_subdomain(name),
        };
        let name = quote(name);
        if let Some(problem) = problems.first() {
            let message = format!(
                "object name does not conform to Kubernetes naming requirements: {name}: metadata.name: Invalid value: {name}: {problem}"
            );
            report.add("WARNING", path, &message);
        }
        if version.contains("beta")
            && Resource::of_kind(version, kind).is_none()
            && let Some(current) = discovery::all().iter().find(|it| {
                it.kind == kind
                    && (version.starts_with("extensions/")
                        || version.split('/').next() == Some(it.group))
            })
        {
            report.add(
                "WARNING",
                path,
                format!("{version} {kind} is unavailable; use {} {kind}", current.group_version()),
            );
        }
        let has_selector = text.contains("matchLabels") || text.contains("matchExpressions");
        if matches!(kind, "Deployment" | "ReplicaSet" | "DaemonSet" | "StatefulSet")
            && !has_selector
        {
            report.add(
                "ERROR",
                path,
                format!(
                    "a {kind} must contain matchLabels or matchExpressions, and {name} does not"
                ),
            );
        }
    }
}
