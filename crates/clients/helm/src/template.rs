//! `helm template`, and the rendering that it shares with `install`, `upgrade` and `lint`.
//!
//! Models helm/pkg/cmd/template.go and renderResources in pkg/action/action.go.
//!
//! One command may read the cluster with `lookup` fewer than 100 times.

use crate::chart::{self, Chart};
use crate::command::Invocation;
use crate::engine::{self, Context};
use crate::kube::Server;
use crate::manifests::{self, with_source};
use crate::plan::Plan;
use crate::{Flow, Halt, context, release, schema, semver, values};
use orrery_api::{Timestamp, Value, quote};
use orrery_cli_runtime::text::Text;
use orrery_kubectl::step::Ctx;
use orrery_sim::{Printout, VecMap, wrap};
use orrery_userland::glob;

/// The Kubernetes version that Helm assumes without a cluster.
const KUBE_VERSION: &str = "v1.36.0";
/// The API versions that Helm assumes without a cluster: each group, with `.k8s.io` as `*`, and its
/// versions.
const API_VERSIONS: &str = ":v1 admissionregistration*:v1,v1alpha1,v1beta1 internal.apiserver*:v1alpha1 \
    apps:v1,v1beta1,v1beta2 authentication*:v1,v1alpha1,v1beta1 authorization*:v1,v1beta1 \
    autoscaling:v1,v2 batch:v1,v1beta1 certificates*:v1,v1beta1,v1alpha1 \
    coordination*:v1alpha2,v1beta1,v1 discovery*:v1,v1beta1 events*:v1,v1beta1 extensions:v1beta1 \
    flowcontrol.apiserver*:v1,v1beta1,v1beta2,v1beta3 networking*:v1,v1beta1 \
    node*:v1,v1alpha1,v1beta1 policy:v1,v1beta1 rbac.authorization*:v1,v1beta1,v1alpha1 \
    resource*:v1,v1beta2,v1beta1,v1alpha3 scheduling*:v1alpha2,v1beta1,v1 \
    storage*:v1beta1,v1,v1alpha1 storagemigration*:v1beta1 apiextensions*:v1beta1,v1";
/// With this variable, a chart sees only the versions of `--api-versions`. The stress test sets it
/// to render as an installation does, without the check of each kind that needs a server.
const EXACT_API_VERSIONS: &str = "ORRERY_EXACT_API_VERSIONS";

/// The revision that a chart is rendered for.
#[derive(Clone, Copy)]
pub(crate) struct Render<'a> {
    pub name: &'a str,
    pub revision: i64,
    pub is_upgrade: bool,
    /// Whether `lookup` reads the cluster.
    pub is_online: bool,
}

pub(crate) struct Rendered {
    /// The text of each template but the notes, by path.
    pub files: VecMap<String, String>,
    pub notes: String,
}

impl Rendered {
    /// Returns the release's manifest and hooks.
    pub(crate) fn manifest(&self, invocation: &Invocation) -> Result<(String, Vec<Value>), String> {
        let (all, hooks) = manifests::sort(&self.files)?;
        let text = |it: &manifests::Manifest| match it.value.at("kind").text() {
            "Secret" if invocation.is_on("hide-secret") => {
                with_source(&it.path, "# HIDDEN: The Secret output has been suppressed")
            }
            _ => with_source(&it.path, &it.text),
        };
        Ok((all.iter().map(text).collect(), hooks))
    }
}

/// Returns the release name, chart and values of a command line.
pub(crate) fn inputs(ctx: &mut Ctx<'_>, invocation: &Invocation) -> Flow<(String, Chart, Value)> {
    let generates = invocation.is_on("generate-name");
    let (name, source) = match &invocation.args[..] {
        [_, _] if generates => {
            return Err("cannot set --generate-name and also specify a name".into());
        }
        [name, source] => (name.clone(), source),
        [source] if invocation.path == "helm template" => ("release-name".into(), source),
        [source] if generates => {
            let base =
                source.trim_end_matches('/').rsplit('/').next().and_then(|it| it.split('.').next());
            let base = base.filter(|it| !it.is_empty()).unwrap_or("chart");
            (format!("{base}-{}", Timestamp::at(ctx.now()).0), source)
        }
        [_] | [] => return Err("must either provide a name or specify --generate-name".into()),
        [_, _, rest @ ..] => {
            return Err(format!(
                "expected at most two arguments, unexpected arguments: {}",
                rest.join(", ")
            )
            .into());
        }
    };
    let chart = chart::locate(source, invocation, &ctx.env().files)?;
    let given = values::of_flags(invocation, ctx.env())?;
    let missing = chart.missing_dependencies().join(", ");
    if chart.is_library() {
        return Err("library charts are not installable".into());
    } else if !missing.is_empty() {
        return Err(format!(
            "an error occurred while checking for chart dependencies. You may need to run 'helm \
             dependency build' to fetch missing dependencies: found in Chart.yaml, but missing in \
             charts/ directory: {missing}"
        )
        .into());
    } else if !release::is_valid_name(&name) {
        return Err(format!(
            "release name check failed: release name {}: invalid release name, must match regex \
             ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$ and the length must \
             not be longer than 53",
            quote(&name)
        )
        .into());
    }
    if !chart.metadata.at("deprecated").is_empty() {
        ctx.notify("level=WARN msg=\"this chart is deprecated\"");
    }
    Ok((name, chart, given))
}

/// Returns the Kubernetes version and the API versions: the server's, or else the defaults.
fn capabilities(invocation: &Invocation, server: &Server) -> Result<(String, Value), String> {
    if !server.version.is_empty() {
        return Ok((server.version.clone(), server.api_versions().into()));
    }
    let version = invocation.value("kube-version").unwrap_or(KUBE_VERSION);
    semver::Version::parse(version).ok_or(format!("invalid kube version '{version}'"))?;
    let mut all: Vec<Value> = Vec::new();
    let assumed = if invocation.variable(EXACT_API_VERSIONS).is_some() { "" } else { API_VERSIONS };
    for (group, versions) in assumed.split(' ').filter_map(|it| it.split_once(':')) {
        let name = |version| format!("{}/{version}", group.replace('*', ".k8s.io"));
        all.extend(versions.split(',').map(|it| name(it).trim_start_matches('/').into()));
    }
    all.extend(invocation.list("api-versions").into_iter().map(Value::from));
    Ok((format!("v{}", version.trim_start_matches('v')), all.into()))
}

/// Checks the values and renders the chart, whose dependencies have been processed.
pub(crate) fn render(
    ctx: &mut Ctx<'_>,
    plan: &Plan,
    render: Render<'_>,
    chart: &Chart,
    given: &Value,
) -> Flow<Rendered> {
    let invocation = &plan.invocation;
    let now = ctx.now();
    let mut log = Printout::default();
    let is_lint = invocation.path == "helm lint";
    let all = values::coalesce(chart, given, false)?;
    if !invocation.is_on("skip-schema-validation") {
        schema::validate(chart, &all, &mut log).map_err(|report| {
            wrap!(report, "values don't meet the specifications of the schema(s) in the following chart(s):\n{report}")
        })?;
    }
    let (kube_version, api_versions) = capabilities(invocation, &plan.server)?;
    let required = chart.metadata.at("kubeVersion").text();
    if !is_lint && !required.is_empty() && !semver::is_compatible(&kube_version, required) {
        return Err(format!("chart requires kubeVersion: {required} which is incompatible with Kubernetes {kube_version}").into());
    }
    let release = Value::map([
        ("Name", render.name.into()),
        ("Namespace", ctx.env().globals.namespace.clone().into()),
        ("IsUpgrade", render.is_upgrade.into()),
        ("IsInstall", (!render.is_upgrade && !is_lint).into()),
        ("Revision", render.revision.into()),
        ("Service", "Helm".into()),
    ]);
    let mut is_waiting = false;
    let lookup: &mut engine::Lookup<'_> = &mut |key| match plan.server.lookup(ctx, key) {
        Ok(found) => Ok(found),
        Err(Halt::Failed(error)) => Err(error),
        Err(Halt::Waiting) => {
            is_waiting = true;
            Err(String::new().into())
        }
    };
    let lookup = render.is_online.then_some(lookup);
    let context = Context { release, kube_version, api_versions, now, is_lint, lookup };
    let files = engine::render(chart, &all, context, &mut log);
    if is_waiting {
        return Err(Halt::Waiting);
    }
    ctx.eprint(Text::from(log).into_notice());
    let mut files = files?;
    let mut notes = Vec::new();
    let own = format!("{}/templates/NOTES.txt", chart.name());
    files.retain(|path, text| {
        let is_notes = path.ends_with("NOTES.txt");
        if *path == own || is_notes && invocation.is_on("render-subchart-notes") {
            notes.push(std::mem::take(text));
        }
        !is_notes
    });
    Ok(Rendered { files, notes: notes.join("\n") })
}

pub(crate) fn run(ctx: &mut Ctx<'_>, plan: &mut Plan) -> Flow<String> {
    let invocation = plan.invocation.clone();
    let (name, mut chart, given) = inputs(ctx, &invocation)?;
    let is_online = invocation.is_on("validate") || invocation.text("dry-run") == "server";
    if is_online {
        plan.server = context(Server::connect(ctx), "cluster reachability check failed")?.into();
    }
    chart.process_dependencies(&given)?;
    let request =
        Render { name: &name, revision: 1, is_upgrade: invocation.is_on("is-upgrade"), is_online };
    let advise = |error: Printout| match invocation.is_on("debug")
        || error.as_str().starts_with("values don't")
    {
        true => error,
        false => error + "\n\nUse --debug flag to render out invalid YAML",
    };
    let rendered = render(ctx, plan, request, &chart, &given).map_err(|halt| match halt {
        Halt::Failed(error) => advise(error).into(),
        waiting => waiting,
    })?;
    let (manifest, mut hooks) = rendered.manifest(&invocation).map_err(|error| {
        let shown = rendered
            .files
            .iter()
            .filter(|(_, it)| invocation.is_on("debug") && !it.trim().is_empty());
        shown.for_each(|(path, text)| ctx.print(with_source(path, text)));
        advise(error.into())
    })?;
    if is_online {
        let built = plan.server.build(&manifest, &ctx.env().globals.namespace);
        context(built, "unable to build kubernetes objects from release manifest")?;
    }
    let is_skipped =
        |hook: &Value| invocation.is_on("skip-tests") && manifests::has(hook, "events", "test");
    hooks.retain(|hook| !invocation.is_on("no-hooks") && !is_skipped(hook));
    let crds = if invocation.is_on("include-crds") { chart.crds(chart.name()) } else { Vec::new() };
    let crds: String = crds.iter().map(|(path, text)| with_source(path, text)).collect();
    let text = format!("{}\n{}", (crds + &manifest).trim(), manifests::hooks_text(&hooks));
    match invocation.text("output-dir") {
        "" => show_only(&invocation, text),
        dir if invocation.is_on("release-name") => Ok(write(plan, &format!("{dir}/{name}"), &text)),
        dir => Ok(write(plan, dir, &text)),
    }
}

/// Returns the documents of the templates that `--show-only` names.
fn show_only(invocation: &Invocation, text: String) -> Flow<String> {
    let mut out = String::new();
    for pattern in invocation.all("show-only") {
        let is_named = |document: &&str| {
            let source = document
                .lines()
                .next()
                .and_then(|it| it.strip_prefix("# Source: ")?.split_once('/'));
            source.is_some_and(|(_, path)| glob::matches(pattern, path))
        };
        let found: String = manifests::split(&text)
            .into_iter()
            .filter(is_named)
            .map(|it| format!("---\n{it}\n"))
            .collect();
        if found.is_empty() {
            return Err(format!("could not find template {pattern} in chart").into());
        }
        out += &found;
    }
    Ok(if out.is_empty() { text } else { out })
}

/// Writes each document to its template's path below `dir`, and returns the report.
fn write(plan: &mut Plan, dir: &str, text: &str) -> String {
    let mut files = VecMap::<String, String>::new();
    let mut report = String::new();
    for (path, document) in text.split("---\n# Source: ").filter_map(|it| it.split_once('\n')) {
        if !path.is_empty() {
            report += &format!("wrote {dir}/{path}\n");
            *files.entry(format!("{dir}/{path}")).or_default() +=
                &with_source(path, document.trim_end());
        }
    }
    plan.written.extend(files.into_iter().map(|(path, text)| (path, text.into())));
    report + "\n"
}
