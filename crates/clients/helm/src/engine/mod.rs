//! The rendering engine: executes a chart's templates with its values.
//!
//! Models helm/pkg/engine. Invariant: one render shares one budget, and its result depends only on
//! the chart, the values and the [`Context`].

mod collections;
mod crypto;
mod dates;
mod functions;
mod numbers;
mod strings;
#[cfg(test)]
mod tests;
mod toml;
mod urls;

use crate::chart::Chart;
use orrery_api::{Value, quote};
use orrery_cli_runtime::printers::go_template::{NIL, Runtime, TemplateValue};
use orrery_sim::budget::Exceeded;
use orrery_sim::{Printout, Rng, SharedSort, Time, VecMap};

/// Reads an object, or a list if the name is empty: API version, kind, namespace and name.
pub(crate) type Lookup<'a> = dyn FnMut([&str; 4]) -> Result<Value, Printout> + 'a;

/// What templates know besides the chart and its values.
pub(crate) struct Context<'a> {
    /// `.Release`.
    pub release: Value,
    /// The Kubernetes version, such as `v1.36.0`.
    pub kube_version: String,
    pub api_versions: Value,
    pub now: Time,
    /// Whether `required` and `fail` are only logged, as `helm lint` has it.
    pub is_lint: bool,
    /// Without it, `lookup` finds nothing.
    pub lookup: Option<&'a mut Lookup<'a>>,
}

/// The library of template functions, and their state.
struct Functions<'a> {
    now: Time,
    is_lint: bool,
    lookup: Option<&'a mut Lookup<'a>>,
    rng: Rng,
    log: Printout,
}

/// The error of a template function.
struct Failure(Printout);

impl From<Exceeded> for Failure {
    fn from(limit: Exceeded) -> Self {
        Self(limit.into())
    }
}

impl From<crate::regexp::Error> for Failure {
    fn from(error: crate::regexp::Error) -> Self {
        Self(error.into())
    }
}

impl From<String> for Failure {
    fn from(message: String) -> Self {
        Self(message.into())
    }
}

impl From<Printout> for Failure {
    fn from(message: Printout) -> Self {
        Self(message)
    }
}

type Returned = Result<TemplateValue, Failure>;

/// Marks the message of `required` and `fail` in an error.
const CHART_MESSAGE: &str = "HELM_ERR_START";
const NO_VALUE: &str = "<no value>";

/// A template file, with its `.Template.BasePath` and its dot.
struct Renderable<'a> {
    path: String,
    base: String,
    source: &'a str,
    dot: TemplateValue,
}

fn data(value: impl Into<Value>) -> TemplateValue {
    TemplateValue::Data(value.into())
}

/// Renders every template that is not a partial. Returns the texts by path, and appends what the
/// functions logged to `log`.
pub(crate) fn render(
    chart: &Chart,
    values: &Value,
    context: Context<'_>,
    log: &mut Printout,
) -> Result<VecMap<String, String>, Printout> {
    let Context { release, kube_version, api_versions, now, is_lint, lookup } = context;
    let rng = Rng::new(now.as_micros()).keyed("helm", release.at("Name").text());
    let mut library = Functions { now, is_lint, lookup, rng, log: Printout::default() };
    let mut runtime = Runtime::new(&library);
    let mut files = Vec::new();
    let mut prepare = || -> Result<_, Exceeded> {
        let capabilities = runtime.thaw(&Value::map([("HelmVersion", crate::local::build())]))?;
        for (name, kind, value) in [
            ("KubeVersion", "KubeVersion", kube_version.as_str().into()),
            ("APIVersions", "VersionSet", api_versions.clone()),
        ] {
            runtime.set(&capabilities, name, Some(TemplateValue::Object(kind, value)))?;
        }
        let shared = runtime.thaw(&release)?;
        let revision = release.at("Revision").as_int().map(TemplateValue::Int);
        runtime.set(&shared, "Revision", revision)?;
        let values = runtime.thaw(values)?;
        collect(&mut runtime, (chart, chart.name()), values, &[shared, capabilities], &mut files)
    };
    prepare()?;
    // The parent's definitions are parsed last, so that they replace those of its subcharts.
    let depth = |file: &Renderable<'_>| file.path.matches('/').count();
    files.shared_sort_by(|a, b| (depth(b), &b.path).cmp(&(depth(a), &a.path)));
    for file in &files {
        runtime.parse(&file.path, file.source).map_err(|error| {
            error.map(|error| {
                let mut parts = error.split(": ");
                let location = parts.next().unwrap_or_default();
                format!("parse error at ({location}): {}", parts.last().unwrap_or_default())
            })
        })?;
    }
    let mut rendered = VecMap::new();
    for Renderable { path, base, dot, .. } in files {
        if !strings::base(&path).starts_with('_') {
            let template = Value::map([("Name", path.as_str().into()), ("BasePath", base.into())]);
            let set =
                runtime.thaw(&template).and_then(|it| runtime.set(&dot, "Template", Some(it)));
            set?;
            let (text, result) = runtime.execute(&mut library, &path, &dot);
            *log += std::mem::take(&mut library.log);
            result.map_err(|error| error.map(reformat))?;
            rendered.insert(path, text.replace(NO_VALUE, ""));
        }
    }
    Ok(rendered)
}

/// Adds the templates of a chart and its subcharts to `files`, and returns the chart's dot.
/// `shared` is `.Release` and `.Capabilities`.
fn collect<'a>(
    runtime: &mut Runtime,
    (chart, path): (&'a Chart, &str),
    values: TemplateValue,
    shared: &[TemplateValue; 2],
    files: &mut Vec<Renderable<'a>>,
) -> Result<TemplateValue, Exceeded> {
    runtime.values.push(values.clone());
    let dot = runtime.new_dict()?;
    let subcharts = runtime.new_dict()?;
    for subchart in &chart.subcharts {
        let name = subchart.name();
        let path = format!("{path}/charts/{name}");
        let values = runtime.get(&values, name);
        let inner = collect(runtime, (subchart, &path), values.unwrap_or(NIL), shared, files)?;
        runtime.set(&subcharts, name, Some(inner))?;
    }
    let mut metadata = chart.template_metadata();
    *metadata.entry("IsRoot") = (!path.contains('/')).into();
    let metadata = runtime.thaw(&metadata)?;
    runtime.declare_strings(&runtime.get(&metadata, "Annotations").unwrap_or(NIL));
    let others = chart.other_files().map(|(name, text)| (name.into(), text.clone().into()));
    let others: orrery_api::Fields = others.collect();
    for (name, value) in [
        ("Chart", metadata),
        ("Files", TemplateValue::Object("files", others.into())),
        ("Release", shared[0].clone()),
        ("Capabilities", shared[1].clone()),
        ("Values", values),
        ("Subcharts", subcharts),
    ] {
        runtime.set(&dot, name, Some(value))?;
    }
    for (name, source) in chart.templates() {
        if !chart.is_library() || strings::base(name).starts_with('_') {
            let base = format!("{path}/templates");
            let path = format!("{path}/{name}");
            files.push(Renderable { path, base, source, dot: dot.clone() });
        }
    }
    Ok(dot)
}

/// Rewrites an execution error as Helm prints it. Models reformatExecErrorMsg.
fn reformat(error: &str) -> String {
    const INCLUDE: &str = "error calling include:";
    if let Some((before, message)) = error.rsplit_once(CHART_MESSAGE) {
        let location = before.split(": ").nth(1).unwrap_or_default();
        return format!("execution error at ({location}): {message}");
    }
    let frames: Vec<&str> = error.split(INCLUDE).map(str::trim_start).collect();
    if frames.iter().any(|frame| frame.contains(">: error calling ")) {
        return error.to_owned();
    }
    let frames = frames.iter().map(|frame| match frame.split_once(": executing ") {
        Some((location, rest)) => {
            let location = location.trim_start_matches("template: ");
            format!("{location}\n  executing {}", rest.replacen(">: ", ">:\n    ", 1))
        }
        None => format!("{frame} associated with template {}", quote("gotpl")),
    });
    frames.collect::<Vec<_>>().join(&format!("{INCLUDE}\n"))
}
