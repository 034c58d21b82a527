//! What a stress test says when it compares two versions.

// The line that sums up what does not count.
crate::texts! {
    NOTHING_CHANGED = "No object that Orrery reads has changed, so nothing was run.",
        "Orrery가 읽은 오브젝트 중 변경된 것이 없어 아무것도 실행하지 않았습니다.";
    old_findings(count: &str, names: &str) =
        "Orrery does not count {count} that the change makes no worse: {names}.",
        "이번 변경으로 나빠지지 않은 {count}{은} 집계하지 않습니다: {names}.";
    fixed_findings(count: &str, names: &str) =
        "The change fixes {count}: {names}.", "이번 변경으로 {count}{이} 해결됩니다: {names}.";
    shuts_down(names: &str) = "The change takes {names} out of service.", "이번 변경으로 다음 대상의 운영이 중단됩니다: {names}.";
    skipped(count: &str) = "Orrery skipped {count} that the change does not touch.",
        "이번 변경과 무관한 {count}{은} 건너뛰었습니다.";
    reaches_nothing(objects: &str) =
        "Nothing ran for the change to {objects}, because Orrery finds no workload to test it on.",
        "다음 오브젝트의 변경은 테스트할 워크로드를 찾지 못해 실행하지 않았습니다: {objects}.";
    findings(count: usize) = "{count} finding", "문제 {count}건";
    units(count: usize) = "{count} unit", "배포 단위 {count}개";
    both_counts(units: &str, workloads: &str) = "{units} and {workloads}", "{units}와 {workloads}";
    new_units(names: &str) =
        "The old version does not have {names}, so every finding there is new.",
        "이전 버전에 없는 배포 단위의 문제는 모두 새 문제로 집계합니다: {names}.";
    gone_units(names: &str) =
        "The new version no longer has {names}, and Orrery does not test the removal of a whole unit.",
        "새 버전에서 사라진 배포 단위가 있습니다: {names}. 배포 단위 전체의 삭제는 테스트하지 않습니다.";
}

// Findings and rows.
crate::texts! {
    uncounted_rows(rows: &str) = "Besides those, failures that do not count are in {rows}.",
        "그 밖에 {rows}에는 집계하지 않는 실패가 있습니다.";
    IS_WORSE = "The old version has this finding too, but the change makes it worse.",
        "이전 버전에도 있던 문제이지만 이번 변경으로 더 심해집니다.";
    no_worse(remark: &str) = "{remark} (no worse than before)", "{remark} (이전보다 나빠지지 않음)";
}

// What could not be compared.
crate::texts! {
    in_old_version(reason: &str) = "In the old version: {reason}", "이전 버전: {reason}";
    old_unreadable(unit: &str) =
        "The change to `{unit}` was not tested, because its old version has an error. To test only the new version, leave out `--from` and `--since`.",
        "이전 버전에 오류가 있어 `{unit}`의 변경은 테스트하지 못했습니다. 새 버전만 테스트하려면 `--from`과 `--since`를 빼고 실행하세요.";
    new_unreadable(unit: &str) =
        "The change to `{unit}` was not tested, because one of its files has an error.",
        "파일에 오류가 있어 `{unit}`의 변경은 테스트하지 못했습니다.";
    only_usual(unit: &str) =
        "`{unit}` was not tested, because it is new and the chosen disruptions need an old version.",
        "`{unit}`{은} 새로 추가되어, 이전 버전이 필요한 장애만으로는 테스트할 수 없습니다.";
    not_compared(workload: &str) =
        "Orrery cannot run the old version of `{workload}`, so each of its findings counts as new.",
        "`{workload}`의 이전 버전을 실행할 수 없어 이 워크로드의 문제는 모두 새 문제로 집계합니다.";
    not_pruned(unit: &str) =
        "The old version of `{unit}` also has the objects of other units, so the test prunes nothing there.",
        "`{unit}`의 이전 버전에는 다른 배포 단위의 오브젝트도 있어 프루닝 없이 테스트합니다.";
    untracked(paths: &str) =
        "Git does not track {paths}, so both versions use the same copy.",
        "Git이 추적하지 않는 파일은 두 버전에서 같은 내용을 사용합니다: {paths}";
}
