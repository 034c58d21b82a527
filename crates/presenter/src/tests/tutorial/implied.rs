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
