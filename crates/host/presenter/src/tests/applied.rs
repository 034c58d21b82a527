//! Tests which text of a file counts as applied.

use super::*;

fn service(name: &str, port: i32) -> String {
    let spec = format!("spec: {{ports: [{{port: {port}}}]}}");
    format!("---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\n{spec}\n")
}

/// Saves a file, runs kubectl on it, and returns the texts that count as applied.
fn kubectl(page: &mut Page, verb: &str, file: &str, text: &str) -> Vec<String> {
    page.send(Intent::Save { file: file.into(), text: text.into() });
    page.run_for(&format!("kubectl {verb} -f {file}"), 2);
    page.editor.applied.iter().map(|it| it.text.clone()).collect()
}

#[test]
fn only_what_reached_the_cluster_counts_as_applied() {
    let page = &mut Page::new();
    let first = &*service("a", 80);
    let second = &*service("a", 81);
    let other = &*service("b", 80);
    assert_eq!(kubectl(page, "apply", "a.yaml", first), [first]);
    assert_eq!(kubectl(page, "get", "a.yaml", second), [first]);
    assert_eq!(kubectl(page, "apply --dry-run=server", "a.yaml", second), [first]);
    assert_eq!(kubectl(page, "apply", "a.yaml", &service("a", -1)), [first]);
    assert_eq!(kubectl(page, "create", "b.yaml", other), [first, other]);
    assert_eq!(kubectl(page, "apply", "newer.yaml", second), [other, second]);
    let half_valid = service("d", 80) + &service("c", -1);
    assert_eq!(kubectl(page, "apply", "b.yaml", &half_valid), [second]);
    assert_eq!(kubectl(page, "apply", "b.yaml", other), [second, other]);
    assert_eq!(kubectl(page, "delete", "b.yaml", other), [second]);
}

#[test]
fn an_apply_counts_and_ends_a_refusal_however_it_is_spelt() {
    for line in [
        "kubectl apply --filename=a.yaml",
        "k  apply -f.",
        "mkdir sub; cd sub; kubectl apply -f ../a.yaml",
        "for file in a.*; do kubectl apply -f $file; done",
    ] {
        let page = &mut Page::new();
        page.apply_text("a.yaml", &service("a", -1));
        let is_refused = |page: &mut Page| format!("{:?}", page.application()).contains("a.yaml");
        assert!(is_refused(page));
        let text = service("a", 80);
        page.host.execute(orrery_cluster::Command::Write {
            name: "a.yaml".into(),
            text: text.as_str().into(),
        });
        page.run_for(line, 2);
        let applied: Vec<_> = page.editor.applied.iter().map(|it| it.text.to_string()).collect();
        assert_eq!(applied, [text], "{line}: {:?}", page.output);
        assert!(!is_refused(page), "{line}: {:?}", page.application());
    }
}
