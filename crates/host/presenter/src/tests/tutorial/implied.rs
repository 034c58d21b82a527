//! The steps that a page leaves to its reader.

use super::*;

#[test]
fn an_excerpt_changes_its_fields_or_leaves_the_file_alone() {
    let mut reader = Reader::new(&[
        &format!("{WEB} --dry-run=client -o yaml > web.yaml"),
        "# web.yaml\nspec:\n  minReadySeconds: 7\n",
        "# web.yaml\nspec:\n  hostNetwork: true\n",
        "kubectl create -f web.yaml -o jsonpath='{.spec.replicas} {.spec.minReadySeconds}'",
    ]);
    reader.run(0);
    assert!(reader.run(1).notes[0][0].contains("merged"));
    assert!(reader.run(2).notes[0][0].ends_with("Edit the file yourself."));
    check(&reader.run(3), Done, "3 7");
}

#[test]
fn a_printed_token_is_offered_for_its_placeholder() {
    let mut reader =
        Reader::new(&["kubectl create token default", "kubectl auth whoami --token=<복사한 토큰>"]);
    reader.run(0);
    assert_eq!(reader.run(1).state, Asking);
    check(&reader.choose(1, 0), Done, "system:serviceaccount:default:default");
}

#[test]
fn a_block_for_the_node_of_a_pod_runs_there_or_nowhere() {
    for lead in ["On that node, print the name.", "해당 노드에 접속해 이름을 봅니다."]
    {
        let start = format!("$ {POD}\n$ kubectl get pod box -o wide");
        let mut page = page("node only", &[&start, "echo at $(hostname)", "hostname"]);
        page.blocks[1].lead = lead.into();
        let mut reader = Reader::open(None, page);
        reader.run(0);
        assert!(reader.run(1).notes[0][0].ends_with("ssh only"));
        check(&reader.choose(1, 0), Done, "at only\n");
        assert_eq!(reader.run(2).output, "workstation\n");
        reader.run(1);
        let declined = reader.choose(1, 1);
        assert!(declined.state == Failed && !declined.output.contains("at workstation"));
    }
}

#[test]
fn pods_start_before_the_same_block_replaces_them() {
    let text = format!("{WEB}\nkubectl set image deploy/web nginx=nginx:absent\nkubectl get pods");
    assert_eq!(Reader::new(&[&text]).run(0).output.matches("Running").count(), 3);
}
