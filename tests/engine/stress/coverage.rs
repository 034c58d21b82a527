//! `--since` judges or names each changed manifest, and blames nothing that git calls unchanged.

use std::fs;
use std::path::Path;

use super::command::directory;
use super::since::{BUMP, CHART, ONE, committed, findings, git, quick, template};
use super::*;

/// Returns what the report of a change names as not tested.
fn untested(dir: &Path, args: &str) -> String {
    let (code, report) = quick(dir, args);
    assert_eq!(code, 2, "{}", report.to_json());
    report.at("notTested").to_json()
}

fn assert_unchanged(dir: &Path, args: &str) {
    let (code, report) = quick(dir, args);
    assert_eq!(code, 0, "{}", report.to_json());
    assert!(
        report.at("change").at("summary").text().starts_with("No object"),
        "{}",
        report.to_json()
    );
}

#[test]
fn a_changed_manifest_that_no_unit_reads_is_named_with_git() {
    let unread = [
        (".hidden/web.yaml", STURDY),
        ("ignored.yaml", STURDY),
        ("web.yaml.j2", STURDY),
        ("overlay/forgotten.yaml", STURDY),
        ("chart/values-eu.yaml", "replicas: 3\n"),
    ];
    let read = [
        ("overlay/kustomization.yaml", "resources: [web.yaml]\n"),
        ("overlay/web.yaml", STURDY),
        ("chart/Chart.yaml", CHART),
        ("chart/values.yaml", "replicas: 3\n"),
        ("chart/templates/web.yaml", &template()),
        ("compose.yaml", "services: {}\n"),
    ];
    let dir = committed("unread", &[&unread[..], &read].concat());
    fs::write(dir.join(".gitignore"), "ignored.yaml\n").unwrap();
    ["add .gitignore", "commit -m ignore"].into_iter().for_each(|it| git(&dir, it));
    fs::write(dir.join("compose.yaml"), "services: {web: {}}\n").unwrap();
    assert_unchanged(&dir, "--since HEAD");
    for (path, text) in unread {
        fs::write(dir.join(path), text.replace(ONE.0, ONE.1)).unwrap();
        assert!(untested(&dir, "--since HEAD").contains(path), "{path}");
        assert_unchanged(&dir, &format!("--since HEAD --exclude {path}"));
        fs::write(dir.join(path), text).unwrap();
    }
}

#[test]
fn a_branch_is_compared_with_its_merge_base_with_git() {
    let dir = committed("merge-base", &[("web.yaml", STURDY)]);
    git(&dir, "checkout -b ahead");
    fs::write(dir.join("web.yaml"), STURDY.replace("8080", "9090")).unwrap();
    ["commit -am later", "checkout -b topic HEAD~1"].into_iter().for_each(|it| git(&dir, it));
    assert_unchanged(&dir, "--since ahead");
    assert_unchanged(&dir, "--since ahead...HEAD");
}

#[test]
fn a_submodule_is_tested_or_named_with_git() {
    let inner = committed("submodule-inner", &[("web.yaml", STURDY)]);
    let dir = committed("submodule-outer", &[("cart/all.yaml", &STURDY.replace("web", "cart"))]);
    git(
        &dir,
        &format!(
            "-c protocol.file.allow=always submodule add ../{} sub",
            inner.file_name().unwrap().display()
        ),
    );
    ["commit -m add", "tag base"].into_iter().for_each(|it| git(&dir, it));
    fs::write(dir.join("sub/web.yaml"), spoiled(&[ONE])).unwrap();
    git(&dir.join("sub"), "commit -am one");
    git(&dir, "commit -am bump");
    assert_eq!(findings(&dir, "sub --since base"), ["single-replica:web"]);
    git(&dir, "submodule deinit sub");
    assert!(untested(&dir, "--since base").contains("submodules have changed"));
    assert_unchanged(&dir, "cart --since base");
}

#[test]
fn line_ends_and_a_sparse_checkout_are_no_change_with_git() {
    let files = [
        (
            "web/kustomization.yaml",
            "resources: [web.yaml]\nconfigMapGenerator: [{name: a, files: [a.txt]}]\n",
        ),
        ("web/web.yaml", STURDY),
        ("web/a.txt", "one\ntwo\n"),
        ("cart/all.yaml", &STURDY.replace("web", "cart")),
    ];
    let dir = committed("sparse", &files);
    fs::write(dir.join("cart/all.yaml"), spoiled(&[BUMP]).replace("web", "cart")).unwrap();
    ["commit -am bump", "sparse-checkout set web", "config core.autocrlf true"]
        .into_iter()
        .for_each(|it| git(&dir, it));
    assert_unchanged(&dir, "--since HEAD");
    assert!(untested(&dir, "--since HEAD~1").contains("sparse checkout: cart/all.yaml"));
}

#[test]
#[cfg(target_os = "linux")]
fn an_absolute_link_and_an_odd_name_hide_no_change_with_git() {
    use std::os::unix::ffi::OsStrExt;
    let dir = directory("absolute-link", &[("real/web.yaml", STURDY), ("deploy/README", "")]);
    std::os::unix::fs::symlink(dir.join("real/web.yaml"), dir.join("deploy/web.yaml")).unwrap();
    let odd = dir.join(std::ffi::OsStr::from_bytes(b"caf\xe9.yaml"));
    fs::write(&odd, "a: 1\n").unwrap();
    ["init", "add .", "commit -m old"].into_iter().for_each(|it| git(&dir, it));
    fs::write(odd, "a: 2\n").unwrap();
    fs::write(dir.join("real/web.yaml"), spoiled(&[ONE])).unwrap();
    assert_eq!(findings(&dir, "deploy --since HEAD"), ["single-replica:web"]);
}

#[test]
fn an_object_of_lfs_comes_from_the_clone_with_git() {
    let id = "ab".repeat(32);
    let pointer = format!("version https://git-lfs.github.com/spec/v1\noid sha256:{id}\nsize 1\n");
    let files = [
        ("web.yaml", &*pointer),
        ("chart/Chart.yaml", CHART),
        ("chart/charts/db-1.0.0.tgz", &pointer),
    ];
    let dir = committed("lfs", &files);
    let store = dir.join(".git/lfs/objects/ab/ab");
    fs::create_dir_all(&store).unwrap();
    fs::write(store.join(id), spoiled(&[ONE])).unwrap();
    fs::write(dir.join("web.yaml"), spoiled(&[ONE, BUMP])).unwrap();
    let (code, report) = quick(&dir, "--since HEAD");
    assert_eq!((code, report.at("change").at("old").items().len()), (0, 1), "{}", report.to_json());
    fs::write(dir.join("chart/values.yaml"), "a: 1\n").unwrap();
    assert!(untested(&dir, "--since HEAD").contains("is in Git LFS"));
}

#[test]
fn a_part_that_is_not_rendered_counts_only_if_it_changes_with_git() {
    let index = "resources: [web.yaml, 'https://example.org/db.yaml?token=hunter2']\npatches: [{path: db.yaml}]\n";
    let patch =
        "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {name: db}\nspec: {replicas: 3}\n";
    let dir = committed(
        "remote-part",
        &[("kustomization.yaml", index), ("web.yaml", STURDY), ("db.yaml", patch)],
    );
    let whole = untested(&dir, ".");
    assert!(whole.contains("db.yaml` needs the network") && !whole.contains("hunter2"), "{whole}");
    fs::write(dir.join("web.yaml"), spoiled(&[BUMP])).unwrap();
    assert_eq!(quick(&dir, "--since HEAD").0, 0);
    fs::write(dir.join("db.yaml"), patch.replace('3', "0")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("needs the network"));
}

#[test]
fn a_custom_resource_is_named_if_it_refers_to_the_application_with_git() {
    let dir = committed("custom", &[("web.yaml", STURDY)]);
    let rule = "apiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: a}\nspec: {host: HOST}\n";
    fs::write(dir.join("rule.yaml"), rule.replace("HOST", "pay.example.org")).unwrap();
    let (code, report) = quick(&dir, "--since HEAD");
    assert_eq!(code, 0);
    assert!(report.at("change").at("summary").text().contains("DestinationRule a"));
    fs::write(dir.join("rule.yaml"), rule.replace("HOST", "web")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("refers to Service web"));
}

#[test]
fn only_a_new_refusal_is_a_finding_with_git() {
    let lenient = spoiled(&[("  replicas: 3", "  colour: red\n  replicas: 3")]);
    let old = "apiVersion: policy/v1beta1\nkind: PodSecurityPolicy\nmetadata: {name: old}\n";
    let dir = committed("refusals", &[("web.yaml", &lenient), ("old.yaml", old)]);
    fs::write(dir.join("web.yaml"), lenient.replace(BUMP.0, BUMP.1)).unwrap();
    let (code, report) = quick(&dir, "--since HEAD");
    assert_eq!((code, report.at("rows").items().len()), (0, 4), "{}", report.to_json());
    let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: new}\n";
    for text in
        [format!("{map}data: {{a: 1}}\n"), format!("{map}dta: {{}}\n"), map.replace("v1", "v2")]
    {
        fs::write(dir.join("new.yaml"), text).unwrap();
        assert_eq!(findings(&dir, "--since HEAD"), ["apply-refused:configmap/new"]);
        assert_eq!(quick(&dir, "--since HEAD --fail-on broken").0, 1);
    }
    fs::write(dir.join("new.yaml"), map.replace("new", "'${NAME}'")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("${NAME}"));
}

#[test]
fn a_change_is_tested_with_the_units_that_depend_on_it_with_git() {
    let index = "resources: [all.yaml]\nnamespace: shop\n";
    let web = spoiled(&[(
        PRE_STOP,
        &format!("{PRE_STOP}        envFrom: [{{configMapRef: {{name: a}}}}]\n"),
    )]);
    let map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
    let route = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: in}\n\
        spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}\n";
    let shared = [route, map].concat();
    let files = [
        ("web/kustomization.yaml", index),
        ("web/all.yaml", &web),
        ("shared/kustomization.yaml", index),
        ("shared/all.yaml", &shared),
    ];
    let dir = committed("dependents", &files);
    for (web, shared, expected) in [
        (&*web, route, 1),
        (&web, &shared.replace("80", "81"), 1),
        (&web.replace("replicas: 3", "replicas: 0"), &shared, 1),
        (&(web.clone() + map), route, 0),
    ] {
        fs::write(dir.join("web/all.yaml"), web).unwrap();
        fs::write(dir.join("shared/all.yaml"), shared).unwrap();
        let (code, report) = quick(&dir, "--since HEAD --fail-on broken");
        assert_eq!(code, expected, "{}", report.to_json());
    }
}

#[test]
fn a_field_of_flux_is_followed_or_named_with_git() {
    let flux = "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec:\n  path: web\n";
    let files = [
        ("flux.yaml", flux),
        ("web/kustomization.yaml", "resources: [all.yaml]\n"),
        ("web/all.yaml", STURDY),
    ];
    let dir = committed("flux-fields", &files);
    let write = |text: String| fs::write(dir.join("flux.yaml"), text).unwrap();
    let patch = r#"[{"op": "replace", "path": "/spec/replicas", "value": 1}]"#;
    write(format!("{flux}  patches: [{{target: {{kind: Deployment}}, patch: '{patch}'}}]\n"));
    assert_eq!(findings(&dir, "--since HEAD"), ["single-replica:web"]);
    write(format!("{flux}  postBuild: {{substitute: {{A: b}}}}\n"));
    assert!(untested(&dir, "--since HEAD").contains("`postBuild`"));
    write(flux.replace("web", "wbe"));
    assert!(untested(&dir, "--since HEAD").contains("reads `wbe`"));
}

#[test]
fn better_settings_are_no_change_and_a_new_exclusion_is_named_with_git() {
    let template = spoiled(&[("{name: web}", "{name: {{ .Release.Name }}-{{ .Values.a.b }} }")]);
    let files = [
        ("orrery.yaml", "units:\n- path: chart\n"),
        ("chart/Chart.yaml", CHART),
        ("chart/templates/a.yaml", &template),
    ];
    let dir = committed("better-settings", &files);
    fs::write(
        dir.join("orrery.yaml"),
        "exclude: [new.yaml]\nunits: [{path: chart, release: eu, set: {a.b: c}}]\n",
    )
    .unwrap();
    fs::write(dir.join("new.yaml"), STURDY).unwrap();
    assert_unchanged(&dir, "--since HEAD");
    assert!(
        quick(&dir, "--since HEAD")
            .1
            .at("change")
            .at("summary")
            .text()
            .ends_with("files: new.yaml.")
    );
}

#[test]
fn a_filter_of_argo_counts_only_when_it_changes_with_git() {
    let app = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\n\
        spec: {source: {path: web, directory: {include: all.yaml}}}\n";
    let dir = committed("argo-filter", &[("app.yaml", app), ("web/all.yaml", STURDY)]);
    assert_eq!(quick(&dir, ".").0, 0);
    fs::write(dir.join("app.yaml"), app.replace("all.yaml", "none.yaml")).unwrap();
    assert!(untested(&dir, "--since HEAD").contains("`directory.include`"));
}

#[test]
fn a_folder_that_newly_defines_an_object_twice_is_named_with_git() {
    let dir =
        committed("twice", &[("web.yaml", STURDY), ("cart.yaml", &STURDY.replace("web", "cart"))]);
    fs::write(dir.join("shop.yaml"), spoiled(&[BUMP])).unwrap();
    let said = untested(&dir, "--since HEAD");
    assert!(said.contains("Deployment web is now defined in both"), "{said}");
    ["add .", "commit -m twice"].into_iter().for_each(|it| git(&dir, it));
    fs::write(dir.join("shop.yaml"), spoiled(&[BUMP, ONE])).unwrap();
    assert_eq!(quick(&dir, "--since HEAD").1.at("notTested").to_json(), "[]");
}

#[test]
fn what_nothing_deploys_any_longer_is_pruned_with_git() {
    let route = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\n\
        spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}\n";
    let flux = |name: &str, prunes: bool| {
        format!(
            "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\n\
             metadata: {{name: {name}}}\nspec: {{path: apps/{name}, prune: {prunes}}}\n"
        )
    };
    let both = |prunes: bool| flux("edge", prunes) + &flux("web", prunes);
    for (file, old, new, code) in [
        (
            "apps/kustomization.yaml",
            "resources: [edge, web]\n".into(),
            "resources: [edge]\n".into(),
            1,
        ),
        ("flux.yaml", both(true), flux("edge", true), 1),
        ("flux.yaml", both(true), both(true).replace("name: web}", "name: web"), 2),
        ("flux.yaml", both(false), flux("edge", false), 0),
    ] {
        let files = [
            ("apps/web/kustomization.yaml", "resources: [all.yaml]\n"),
            ("apps/web/all.yaml", STURDY),
            ("apps/edge/kustomization.yaml", "resources: [all.yaml]\n"),
            ("apps/edge/all.yaml", route),
            (file, &old),
        ];
        let dir = committed("dropped", &files);
        fs::write(dir.join(file), new).unwrap();
        let (actual, report) = quick(&dir, "--since HEAD --fail-on broken");
        assert_eq!(actual, code, "{old}: {}", report.to_json());
    }
}
