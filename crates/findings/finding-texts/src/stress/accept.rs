//! The sentences on acceptances that match nothing.

crate::texts! {
    no_finding(finding: &str) =
        "`{finding}` is accepted, but these runs have no such finding.",
        "허용하도록 지정한 `{finding}` 항목이 이번 실행에서는 발견되지 않았습니다.";
    no_workload(finding: &str) =
        "`{finding}` is accepted, but Orrery found no such workload in the input.",
        "허용하도록 지정한 `{finding}` 항목의 워크로드를 입력에서 찾지 못했습니다.";
    misplaced(annotation: &str, object: &str) =
        "`{annotation}` accepts nothing on {object}. Put it on the workload that the finding names.",
        "{object}에 붙인 `{annotation}` 어노테이션은 효과가 없습니다. 발견 사항이 가리키는 워크로드에 붙이세요.";
}
