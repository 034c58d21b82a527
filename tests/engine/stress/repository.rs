//! `orrery check` on a repository: its units, what it skips, and what it could not test.

use std::path::Path;

use super::command::{QUICK, check, directory, json};
use super::*;
use orrery::api::Value;

const CHART: &str = "apiVersion: v2\nname: web\nversion: 1.0.0\n";

fn single() -> String {
    spoiled(&[("replicas: 3", "replicas: 1")])
}

fn quick(dir: &Path, args: &str) -> (i32, Value) {
    json(dir, &format!("{args} -o json {QUICK}"))
}

/// Returns one field of each row or finding.
fn each<'a>(report: &'a Value, list: &str, field: &str) -> Vec<&'a str> {
    report.at(list).items().iter().map(|it| it.at(field).text()).collect()
}

#[test]
fn overlays_are_tested_apart_and_their_base_is_not() {
    let dir = directory(
        "overlays",
        &[
            ("base/kustomization.yaml", "resources: [env=all.yaml, empty.yaml]\n"),
            ("base/env=all.yaml", &single()),
            ("base/empty.yaml", ""),
            ("large/kustomization.yaml", "kind: Component\nreplicas: [{name: web, count: 3}]\n"),
            ("prod/kustomization.yaml", "resources: [../base]\ncomponents: [../large]\n"),
            ("test/kustomization.yaml", "resources: [../base]\n"),
        ],
    );
    let (code, report) = quick(&dir, ". --page p");
    assert_eq!(each(&report, "rows", "workload"), ["web@prod", "web@test"]);
    assert_eq!((code, each(&report, "findings", "workload")), (1, vec!["web@test"]));
    let link = report.at("findings").items()[0].at("worst").at("link").text();
    assert_eq!(check(&dir, ". --page p --link web@test:crash:1", "").1.trim(), link);
    assert!(check(&dir, ". --link web:crash:1", "").1.contains("web@prod, web@test"));
    for (args, code) in [
        (". --accept single-replica:web", 0),
        (". --accept single-replica:web@prod", 1),
        (". --workload default/web@prod", 0),
        (". --exclude web@test", 0),
        (". --exclude **/t*t/", 0),
    ] {
        assert_eq!(quick(&dir, args).0, code, "{args}");
    }
}

#[test]
fn what_is_no_manifest_is_only_listed() {
    let lock = format!("{{\"a\": \"{}\"}}", "x".repeat(4 << 20));
    let files = [
        ("web.yaml", STURDY),
        ("skaffold.yaml", "apiVersion: skaffold/v4beta6\nkind: Config\nmetadata: {name: x}\n"),
        ("kind.yaml", "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n"),
        ("grafana.yaml", "apiVersion: 1\ndatasources: []\n"),
        ("cart.yaml.j2", "kind: {{ kind }}\n"),
        ("package-lock.json", &lock),
        ("node_modules/web.yaml", &single()),
        ("common/Chart.yaml", &format!("{CHART}type: library\n")),
    ];
    let (code, report) = quick(&directory("bystanders", &files), ".");
    assert_eq!(code, 0);
    for (path, _) in &files[1..] {
        assert!(report.at("notCovered").to_json().contains(path.split('/').next().unwrap()));
    }
}

#[test]
fn what_git_ignores_is_read_only_if_it_is_named() {
    let dir = directory(
        "gitignore",
        &[
            (".git/HEAD", ""),
            (".gitignore", "*.gen.yaml\n/app/build/\n"),
            ("app/.gitignore", "!web.gen.yaml\n"),
            ("app/web.gen.yaml", STURDY),
            ("app/old.gen.yaml", &single()),
            ("app/build/all.gen.yaml", &single()),
        ],
    );
    for path in [".", "app"] {
        let (code, report) = quick(&dir, path);
        assert_eq!(code, 0);
        assert!(report.at("notCovered").to_json().contains("app/build, app/old.gen.yaml"));
    }
    assert_eq!(quick(&dir, "app/build").0, 1);
}

#[test]
fn an_unreadable_part_is_named_first_and_ends_no_other() {
    let dir = directory(
        "unreadable",
        &[
            ("app/web.yaml", STURDY),
            ("app/x-typo.yaml", "apiversion: apps/v1\nkind: Deployment\nmetadata: {name: b}\n"),
            ("app/x-refused.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: c}\n"),
            ("loop/kustomization.yaml", "resources: [.]\n"),
            ("remote/kustomization.yaml", "resources: ['https://example.org/base']\n"),
            ("vendor/Chart.yaml", &format!("{CHART}dependencies: [{{name: db}}]\n")),
        ],
    );
    let (code, text) = check(&dir, &format!(". {QUICK}"), "");
    let (first, _) = text.split_once("\n\n").unwrap();
    assert!(code == 2 && first.contains("not everything was tested"), "{text}");
    for expected in [
        "app/x-typo.yaml:1",
        "app/x-refused.yaml:",
        "cycle detected",
        "kubectl kustomize loop | orrery check -",
        "https://example.org/base needs the network",
        "subchart db is missing",
    ] {
        assert!(first.contains(expected), "{expected}: {first}");
    }
    assert_eq!(quick(&dir, ".").1.at("notTested").items().len(), 5);
    assert!(check(&dir, &format!("app -o sarif {QUICK}"), "").1.contains("Successful\": true"));
    assert_eq!(quick(&dir, ". --exclude loop,remote,vendor,app/x-*").0, 0);
}

#[test]
fn a_chart_is_rendered_as_an_installation_with_helms_flags() {
    let name = "{{ .Release.Name }}-{{ .Values.a }}{{ .Values.b }}{{ .Values.c }}{{ len .Values.d }}\
        -{{ .Capabilities.KubeVersion.Minor }}\
        {{ range list `policy/v1/PodDisruptionBudget` `a.io/v1/A` `b.io/v1` `c.io/v1` }}\
        -{{ $.Capabilities.APIVersions.Has . }}{{ end }}";
    let definition = "spec: {group: a.io, names: {kind: A}, versions: [{name: v1, served: true}]}";
    let dir = directory(
        "installation",
        &[
            ("web/Chart.yaml", CHART),
            ("web/.helmignore", "dump/\n"),
            ("web/dump/large", &"x".repeat(33 << 20)),
            ("web/crds/a.yaml", definition),
            ("web/templates/all.yaml", &spoiled(&[("name: web", &format!("name: {name}"))])),
            ("x,y/a.yaml", "a: 1\n"),
            ("empty.yaml", ""),
            ("c.txt", "3"),
        ],
    );
    let flags = "--release r -f x,y/a.yaml -f empty.yaml,- --set-file c=c.txt --set-literal d=a,bc \
                 --kube-version 1.30.0 -a b.io/v1";
    let (code, text) = check(&dir, &format!("web -v {flags} {QUICK}"), "b: 2\n");
    assert!(code == 0 && text.contains("r-1234-30-true-true-true-false"), "{text}");
}

#[test]
fn a_rendering_error_has_no_password() {
    let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData:\n  p: ";
    let template = "{{ .Values.p }}{{ with .Values.dbPassword }}{{ fail . }}{{ end }}\
        {{ with .Values.dsn }}{{ fail (print `bad dsn: ` . ` ` (upper .) ` given`) }}{{ end }}";
    let dir = directory(
        "passwords",
        &[
            ("web/Chart.yaml", CHART),
            ("web/values.schema.json", r#"{"properties": {"q": {"pattern": "^a$"}}}"#),
            ("web/templates/secret.yaml", &format!("{secret}{template}\n")),
            ("int.yaml", "p: !!int hunter2\n"),
            (
                "a/kustomization.yaml",
                "secretGenerator: [{name: s, literals: [a=hunter2, hunter2]}]",
            ),
            ("b/kustomization.yaml", "resources: [secret.yaml]\n"),
            ("b/secret.yaml", &format!("{secret}{{{{hunter2}}}}\n")),
            ("url/kustomization.yaml", "resources: ['https://me:hunter2@example.org/a']\n"),
            ("c/kustomization.yaml", "patches: [{patch: 'stringData: {p: hunter2}'}]\n"),
        ],
    );
    for args in [
        "web --set p=a,hunter2",
        "web --set p=*hunter2",
        "web --set q=hunter2",
        "web --set dbPassword=hunter2",
        "web -f int.yaml",
        "a",
        "b",
        "c",
        "url",
    ] {
        let (code, text) = check(&dir, args, "");
        assert!(code == 2 && text.contains("in orrery.yaml"), "{args}: {text}");
        assert!(!text.contains("hunter2"), "{args}: {text}");
    }
    let (_, text) = check(&dir, "web --set dsn=hunter2", "");
    assert!(text.contains("bad dsn: … … given"), "{text}");
}

#[test]
fn findings_are_sorted_by_severity_which_decides_the_exit_code() {
    let broken = spoiled(&[("targetPort: 8080", "targetPort: 8081")]);
    let dir = directory("severity", &[("a/web.yaml", &single()), ("b/web.yaml", &broken)]);
    let (code, report) = quick(&dir, ". --fail-on error");
    assert_eq!((code, each(&report, "findings", "severity")), (1, vec!["error", "warning"]));
    assert_eq!(each(&report, "findings", "workload"), ["web@b", "web@a"]);
    assert_eq!(quick(&dir, "a --fail-on error").0, 0);
    assert_eq!(quick(&dir, "a --fail-on warning").0, 1);
    for (format, expected) in [("markdown", "### 1. Broken: "), ("sarif", r#""level": "error""#)] {
        assert!(check(&dir, &format!("b -o {format} {QUICK}"), "").1.contains(expected));
    }
}

#[test]
fn a_finding_in_a_subchart_names_its_folder_and_not_its_alias() {
    let parent = "apiVersion: v2\nname: all\nversion: 1.0.0\n\
                  dependencies: [{name: web, version: 1.0.0, alias: shop}]\n";
    let template = "charts/front/templates/all.yaml";
    let files = [("Chart.yaml", parent), ("charts/front/Chart.yaml", CHART), (template, &single())];
    assert_eq!(each(&quick(&directory("alias", &files), ".").1, "findings", "file"), [template]);
}

#[test]
fn a_workload_that_cannot_be_tested_is_no_pass_until_it_is_excluded() {
    let rollout = "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: cart}\n\
                   spec: {workloadRef: {kind: Deployment, name: elsewhere}}\n";
    let dir = directory("untested", &[("web.yaml", STURDY), ("cart.yaml", rollout)]);
    let (code, report) = quick(&dir, ".");
    assert!(code == 2 && report.at("notTested").to_json().contains("cart"));
    assert_eq!(quick(&dir, ". --exclude cart").0, 0);
}

#[test]
fn each_environment_of_a_chart_is_a_unit() {
    let template = spoiled(&[("replicas: 3", "replicas: {{ .Values.pods }}")]);
    let dir = directory(
        "environments",
        &[
            ("web/Chart.yaml", CHART),
            ("web/templates/all.yaml", &template),
            ("web/values.yaml", "pods: 3\n"),
            ("web/values-prod.yaml", "pods: 1\n"),
            ("web/values-example.yaml", "pods: 1\n"),
            ("web/envs/qa/values.yaml", ""),
        ],
    );
    let qa = "web@web/envs/qa/values.yaml";
    let (_, report) = quick(&dir, ".");
    assert_eq!(each(&report, "rows", "workload"), ["web@web/values-prod.yaml", qa]);
    assert_eq!(each(&report, "findings", "workload"), ["web@web/values-prod.yaml"]);
    assert!(report.at("notCovered").to_json().contains("values-example.yaml"));
    let (_, report) = quick(&dir, ". --exclude web/values-prod.yaml");
    assert_eq!(each(&report, "rows", "workload"), [qa, "web@web"]);
    assert_eq!(each(&quick(&dir, "web").1, "rows", "workload"), ["web"]);
}

#[test]
fn a_workload_whose_budget_is_refused_is_not_tested() {
    let (web, budget) = STURDY.rsplit_once("---\n").unwrap();
    let cart = web.replace("web", "cart");
    for (old, new, expected) in
        [("policy/v1", "policy/v1beta1", 2), ("spec:", "spec: [", 2), (": 1", ": -1", 1)]
    {
        let budget = budget.replace(old, new);
        let files = [("apps/web.yaml", web), ("apps/cart.yaml", &cart), ("pdb/a.yaml", &budget)];
        let (code, report) = quick(&directory("refused", &files), ".");
        assert_eq!((code, each(&report, "rows", "workload")), (expected, vec!["cart"]), "{new}");
        let reason = "`web` was not tested, because its PodDisruptionBudget is in";
        assert!(report.at("notTested").to_json().contains(reason));
    }
}

#[test]
fn an_overlay_gets_the_argo_application_that_names_its_folder() {
    let app = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}
spec: {source: {path: web}, syncPolicy: {syncOptions: [Replace=true]}}";
    let overlay = ("web/kustomization.yaml", "resources: [web.yaml]");
    let dir = directory("argo-app", &[("web/web.yaml", STURDY), overlay, ("argo/app.yaml", app)]);
    let (_, report) = quick(&dir, ".");
    assert!(report.at("added").to_json().contains("Argo CD Application `shop`"));
}
