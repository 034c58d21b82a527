//! Applying proposals: `--fix`, `--diff`, a proposal's patch, and all proposals in one.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::command::{check, directory};
use super::*;
use orrery::manifest::{parse_json, read};
use orrery::sim::Rng;

const UPDATE: &str = "--only rolling-update --seeds 1";
/// Only the third seed's drains overlap.
const DRAIN: &str = "--only drain --seeds 3";
const IMAGE: &str = "        image: acme/web:1\n";
const HOOK: &str = "        lifecycle:
          preStop:
            sleep:
              seconds: 5\n";

fn without_hook() -> String {
    spoiled(&[(PRE_STOP, "")])
}

fn with_hook() -> String {
    spoiled(&[(PRE_STOP, ""), (IMAGE, &format!("{IMAGE}{HOOK}"))])
}

fn document(text: &str, index: usize) -> &str {
    text.split("---\n").nth(index).unwrap()
}

fn without_budget(text: &str) -> &str {
    text.rsplit_once("---\n").unwrap().0
}

fn text_of(dir: &Path, name: &str) -> String {
    fs::read_to_string(dir.join(name)).unwrap()
}

fn diff(dir: &Path, flags: &str) -> Vec<u8> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_orrery"));
    command.args(["check", ".", "--diff"]).args(flags.split(' ')).current_dir(dir);
    command.output().unwrap().stdout
}

fn git_apply(dir: &Path, patch: &[u8]) {
    fs::write(dir.join("fix.patch"), patch).unwrap();
    for args in ["init -q", "-c core.autocrlf=false apply --whitespace=nowarn fix.patch"] {
        let output = Command::new("git").args(args.split(' ')).current_dir(dir).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    }
}

#[test]
fn a_fix_and_its_patch_keep_the_encoding_and_the_line_ends_with_git() {
    let encodings: [fn(&str) -> Vec<u8>; 5] = [
        |it| it.trim_end().into(),
        |it| format!("\u{feff}{it}").replace('\n', "\r\n").into(),
        |it| format!("\u{feff}# 상점\n{it}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        |it| format!("\u{feff}{it}").encode_utf16().flat_map(u16::to_be_bytes).collect(),
        |it| [b"# caf\xe9\n", it.as_bytes()].concat(),
    ];
    for encode in encodings {
        let dir = directory("fix-encodings", &[("my web.yaml", "")]);
        let path = dir.join("my web.yaml");
        fs::write(&path, encode(&without_hook())).unwrap();
        git_apply(&dir, &diff(&dir, UPDATE));
        assert_eq!(fs::read(&path).unwrap(), encode(&with_hook()));
        fs::write(&path, encode(&without_hook())).unwrap();
        assert_eq!(check(&dir, &format!(". --fix {UPDATE}"), "").0, 0);
        assert_eq!(fs::read(&path).unwrap(), encode(&with_hook()));
    }
}

#[test]
fn lines_that_end_in_a_carriage_return_keep_it() {
    let [old, new] = [without_hook(), with_hook()].map(|it| document(&it, 0).replace('\n', "\r"));
    let dir = directory("fix-cr", &[("web.yaml", &old), ("svc.yaml", document(STURDY, 1))]);
    check(&dir, &format!(". --fix {UPDATE}"), "");
    assert_eq!(text_of(&dir, "web.yaml"), new);
}

#[test]
fn a_second_fix_changes_nothing() {
    let short_grace = format!("      terminationGracePeriodSeconds: 1 # short\n{CONTAINERS}");
    let short_hook = "        lifecycle:\n          preStop:\n            exec: # why\n              \
                      command: [sleep, '1'] # how\n";
    for seed in 0..4 {
        let mut rng = Rng::new(seed);
        let mut faults = vec![
            (PROBE, ""),
            ("replicas: 3", "replicas: 2"),
            (CONTAINERS, &short_grace),
            ("maxUnavailable: 1", "minAvailable: 100% # all"),
        ];
        faults.retain(|_| rng.below(2) == 0);
        faults.push((PRE_STOP, ["", short_hook][rng.below(2) as usize]));
        let text = spoiled(&faults);
        let dir = directory("fix-twice", &[("web.yaml", &text)]);
        let args = "web.yaml --fix --only rolling-update,drain --seeds 1 --no-proposals";
        let (code, output) = check(&dir, args, "");
        let fixed = text_of(&dir, "web.yaml");
        assert_ne!(fixed, text, "seed {seed}: {output}");
        assert_eq!(fixed.matches('#').count(), text.matches('#').count(), "{fixed}");
        assert_eq!(fixed.contains("readinessProbe"), text.contains("readinessProbe"));
        assert_eq!(code, i32::from(!text.contains(PROBE)), "seed {seed}: {output}");
        assert_eq!(check(&dir, args, "").0, code);
        assert_eq!(text_of(&dir, "web.yaml"), fixed, "seed {seed}");
    }
}

#[test]
fn a_spread_is_corrected_but_a_pin_is_left() {
    let spread = "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, \
        topologyKey: topology.kubernetes.io/zone, labelSelector: {matchLabels: {app: web}}}]";
    let corrected = spread.replace("maxSkew", "matchLabelKeys: [pod-template-hash], maxSkew");
    let pin = "nodeSelector: {topology.kubernetes.io/zone: us-east-1a}";
    let with = |field: &str| {
        let fields = format!("      {field}\n{CONTAINERS}");
        spoiled(&[("replicas: 3", "replicas: 2"), (CONTAINERS, &fields)])
    };
    for (old, new) in [(spread, &*corrected), (pin, pin)] {
        let dir = directory("fix-spread", &[("web.yaml", &with(old))]);
        check(&dir, ". --fix --only zone-loss --seeds 3 --zones 2 --rate 1 --no-proposals", "");
        assert_eq!(text_of(&dir, "web.yaml"), with(new));
    }
}

#[test]
fn a_pod_that_is_evicted_before_it_has_started_does_not_stop_early() {
    let text = spoiled(&[(PROBE, ""), ("replicas: 3", "replicas: 2")]);
    assert_eq!(causes(&report(&text, &[Disruption::Drain], 3)), ["no-readiness-probe"]);
}

#[test]
fn a_json_file_with_a_new_budget_is_one_list_with_git() {
    let json = |text: &str| read(document(text, 0)).0[0].value.to_json_pretty();
    let list =
        |text: &str| format!(r#"{{"apiVersion":"v1","kind":"List","items":[{}]}}"#, json(text));
    for text in [json(&without_hook()), parse_json(&list(&without_hook())).unwrap().to_json()] {
        let dir = directory("fix-json", &[("web.json", &text), ("svc.yaml", document(STURDY, 1))]);
        git_apply(&dir, &diff(&dir, DRAIN));
        let fixed = parse_json(&text_of(&dir, "web.json")).unwrap();
        let objects = read(STURDY).0;
        assert_eq!(fixed.at("items").items(), [0, 2].map(|at| objects[at].value.clone()));
    }
}

#[test]
fn a_shared_file_gets_no_change_that_harms_another_unit() {
    let text = without_hook();
    let settings = |name| {
        format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: web}}, data: {{a: {name}}}}}")
    };
    let files = [
        ("base/web.yaml", without_budget(&text)),
        ("dev/settings.yaml", &settings("dev")),
        ("prod/settings.yaml", &settings("prod")),
        ("prod/budget.yaml", &document(STURDY, 2).replace("name: web", "name: own")),
    ];
    let dir = directory("fix-shared", &files);
    let (code, output) = check(&dir, &format!(". --fix --no-proposals {DRAIN}"), "");
    assert_eq!(text_of(&dir, "base/web.yaml"), without_budget(&with_hook()), "{output}");
    assert!(code == 1 && output.contains("not everything that uses its file"), "{output}");
}

#[test]
fn rendered_piped_and_accepted_findings_are_left() {
    let text = without_hook();
    let files = [
        ("chart/Chart.yaml", "apiVersion: v2\nname: web\nversion: 1.0.0\n"),
        ("chart/templates/web.yaml", &text),
        ("base/kustomization.yaml", "resources: [web.yaml]\n"),
        ("base/web.yaml", &text),
    ];
    let dir = directory("fix-left", &files);
    for (args, code, reason) in [
        (".", 1, "edits only plain ones"),
        ("-", 2, "need files"),
        ("base/web.yaml --accept stops-early", 0, "no change to apply"),
    ] {
        let (found, output) = check(&dir, &format!("{args} --fix --no-proposals {UPDATE}"), "");
        assert!(found == code && output.contains(reason), "{output}");
        files.iter().for_each(|(name, text)| assert_eq!(text_of(&dir, name), *text));
    }
}

#[cfg(unix)]
#[test]
fn links_permissions_and_passwords_stay() {
    use std::os::unix::fs::{PermissionsExt, symlink};
    let env = format!("        env: [{{name: DB_PASSWORD, value: hunter2}}]\n{PROBE}");
    let dir = directory("fix-links", &[("web.txt", &without_hook().replace(PROBE, &env))]);
    for name in ["dev", "prod"] {
        fs::create_dir(dir.join(name)).unwrap();
        symlink("../web.txt", dir.join(name).join("web.yaml")).unwrap();
    }
    for (mode, expected) in [(0o440, without_hook()), (0o640, with_hook())] {
        fs::set_permissions(dir.join("web.txt"), fs::Permissions::from_mode(mode)).unwrap();
        let (_, output) = check(&dir, &format!("dev prod --fix --no-proposals {UPDATE}"), "");
        assert_eq!(text_of(&dir, "web.txt"), expected.replace(PROBE, &env), "{output}");
        assert_eq!(fs::metadata(dir.join("web.txt")).unwrap().permissions().mode() & 0o777, mode);
    }
    assert!(dir.join("dev/web.yaml").is_symlink());
    assert_eq!(fs::read_dir(&dir).unwrap().count(), 3);
}

fn proposal(text: &str, disruption: Disruption) -> orrery::stress::Proposal {
    play(text, options(&[disruption], 1)).report(Lang::En).findings.remove(0).proposal.unwrap()
}

#[test]
fn a_proposal_has_a_patch_unless_that_shows_a_password_with_git() {
    let text = without_hook().replace('\n', "\r\n");
    let found = proposal(&text, Disruption::RollingUpdate);
    let dir = directory("fix-patch", &[("web.yaml", &text)]);
    git_apply(&dir, found.patch.as_bytes());
    assert_eq!(text_of(&dir, "web.yaml"), found.edited);
    let [only] = &found.replacements[..] else { panic!("{found:?}") };
    assert_eq!((only.line, only.removed, &only.text), (16, 0, &HOOK.replace('\n', "\r\n")));
    let args = format!("{IMAGE}        args: [--password=hunter2]\n");
    assert_eq!(
        proposal(&without_hook().replace(IMAGE, &args), Disruption::RollingUpdate).patch,
        ""
    );
}

#[test]
fn a_long_line_is_shown_where_it_changes() {
    let text: String = read(&without_hook()).0.iter().map(|it| it.value.to_json() + "\n").collect();
    let diff = proposal(&text, Disruption::RollingUpdate).diff;
    assert!(diff[1].text.starts_with('…') && diff[1].text.contains("preStop"), "{diff:?}");
}

#[test]
fn all_proposals_in_one_leave_no_finding() {
    let one = spoiled(&[(PRE_STOP, ""), (PROBE, "")]);
    let text = format!("{one}---\n{}", without_hook().replace("web", "cart"));
    let update = [Disruption::RollingUpdate];
    let combined = play(&text, options(&update, 1)).report(Lang::En).combined.unwrap();
    assert_eq!((combined.applied, combined.left), (3, 0));
    assert_eq!(causes(&report(&combined.files[0].text, &update, 1)), [""; 0]);
}

#[test]
fn before_and_after_count_unavoidable_failures_apart() {
    let found = proposal(&spoiled(&[(PROBE, "")]), Disruption::NodeLoss);
    let failed = found.rows[0].runs[0].failed;
    assert!(failed > 0);
    assert_eq!(
        found.after,
        format!("Failed requests in 1 run: 0 avoidable and {failed} unavoidable")
    );
    assert!(
        found.before.starts_with("Failed requests in 1 run: ") && !found.before.contains(" 0 ")
    );
}

#[test]
fn a_budget_in_an_untested_file_gets_no_second_one() {
    let text = without_budget(STURDY);
    let own = document(STURDY, 2).replace("name: web", "name: own");
    let foreign = own.replace("app: web", "app: cart");
    for (other, is_added) in [(&*own, false), (&*foreign, true), (STURDY, true)] {
        let files = [(".git/HEAD", ""), ("app/web.yaml", text), ("other/pdb.yaml", other)];
        let dir = directory("fix-budget", &files).join("app");
        let (_, output) = check(&dir, &format!("web.yaml --fix --no-proposals {DRAIN}"), "");
        assert_eq!(text_of(&dir, "web.yaml") != text, is_added, "{output}");
        assert_eq!(output.contains("../other/pdb.yaml has a"), !is_added, "{output}");
    }
}

#[test]
fn lines_that_end_in_a_carriage_return_hide_no_document() {
    for text in [STURDY.to_owned(), format!("---\n{STURDY}")] {
        let dir = directory("cr-documents", &[("web.yaml", &text.replace('\n', "\r"))]);
        let (code, output) = check(&dir, &format!(". {UPDATE}"), "");
        assert!(code == 2 && output.contains("carriage return"), "{output}");
        assert!(!output.contains("acme"), "{output}");
    }
}
