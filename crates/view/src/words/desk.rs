//! Keeping, opening, saving, and another cluster.

use super::{phrases, words};

words! {
    begin_menu = "New cluster…", "새 클러스터…";
    begin_title = "New cluster", "새 클러스터";
    begin_note = "The cluster you have now is kept. Back takes you to it.",
        "지금 클러스터는 그대로 보관됩니다. 뒤로 가기로 돌아올 수 있습니다.";
    begin = "Create", "만들기";
    worker_size = "Size of a worker", "워커 크기";
    zones = "Zones", "가용 영역";
    pod_network = "Pod network", "파드 네트워크";
    pod_network_there = "Installed", "설치됨";
    pod_network_missing = "None yet", "없음";
    has_begun = "This is a new cluster.", "새 클러스터를 만들었습니다.";
    undo = "Undo", "실행 취소";
    open_files = "Open…", "열기…";
    save_file = "Save as file", "파일로 저장";
    save_told = "Save as a lesson to fill in", "설명을 채울 스크립트로 저장";
    file_opened = "The cluster of the file has been opened.", "파일의 클러스터를 열었습니다.";
    lesson_opened = "This lesson has a cluster of its own. Yours is kept.",
        "이 설명은 별도 클러스터에서 진행됩니다. 내 클러스터는 그대로 보관됩니다.";
    link_opened = "The cluster of the link has been opened.", "링크의 클러스터를 열었습니다.";
    back_to_mine = "Back to mine", "내 클러스터로 돌아가기";
    cannot_keep =
        "This cluster no longer fits into the address, and the browser does not let the page store \
         it. Save it as a file before you leave.",
        "클러스터가 주소에 담기에는 커졌고, 브라우저가 저장도 허용하지 않습니다. 페이지를 떠나기 전에 \
         파일로 저장해 주세요.";
    kept_elsewhere =
        "This address leads to a cluster that only the tab it was made in has kept.",
        "이 주소의 클러스터는 처음 만든 탭에만 저장되어 있어 열 수 없습니다.";
}

phrases! {
    /// Files that were not opened.
    files_refused(names: &[String]) =
        format!("Only 100 text files of up to 5 MB can be opened at once. Left out: {}", few(names)),
        format!(
            "5 MB 이하의 텍스트 파일만 한 번에 100개까지 열 수 있습니다. 제외한 파일: {}",
            few(names)
        );
}

/// The first few of many names.
fn few(names: &[String]) -> String {
    const SHOWN: usize = 3;
    let shown = names[..names.len().min(SHOWN)].join(", ");
    if names.len() > SHOWN { format!("{shown}, …") } else { shown }
}
