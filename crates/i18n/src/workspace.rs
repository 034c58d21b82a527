//! Messages for saving, opening and creating clusters.

use super::messages;

messages! {
    new_cluster_menu = "New cluster…", "새 클러스터…";
    new_cluster_title = "New cluster", "새 클러스터";
    new_cluster_note = "Your current cluster is kept. Your browser’s Back button returns to it.",
        "현재 클러스터는 보관됩니다. 브라우저의 뒤로 가기로 돌아올 수 있습니다.";
    new_cluster_create = "Create", "만들기";
    worker_size = "Worker size", "워커 크기";
    zones = "Zones", "가용 영역";
    pod_network = "Pod network", "파드 네트워크";
    pod_network_installed = "Installed", "설치됨";
    pod_network_missing = "None", "없음";
    new_cluster_created = "Created a new cluster.", "새 클러스터를 만들었습니다.";
    undo = "Undo", "실행 취소";
    leave_lesson = "Leave lesson", "레슨 나가기";
    open_files = "Open…", "열기…";
    save_file = "Save as file", "파일로 저장";
    file_opened = "Opened the cluster from the file.", "파일의 클러스터를 열었습니다.";
    lesson_opened = "This lesson runs in its own cluster. Yours is kept.",
        "이 레슨은 별도 클러스터에서 진행됩니다. 내 클러스터는 보관됩니다.";
    link_opened = "Opened the cluster from the link.", "링크의 클러스터를 열었습니다.";
    back_to_mine = "Back to my cluster", "내 클러스터로 돌아가기";
    cannot_save =
        "This cluster is too large for the URL, and browser storage is unavailable. Save it as a \
         file before you leave.",
        "클러스터가 URL에 담기에는 너무 크고, 브라우저 저장소도 쓸 수 없습니다. 페이지를 떠나기 \
         전에 파일로 저장하세요.";
    saved_in_other_tab = "The cluster at this URL is stored only in the tab that created it.",
        "이 URL의 클러스터는 처음 만든 탭에만 저장되어 있어 열 수 없습니다.";

    /// The toast that lists the files that were not opened.
    files_rejected(names: &[String]) =
        format!("You can open up to 300 text files of 5 MB each. Skipped: {}", first_few(names)),
        format!(
            "5 MB 이하의 텍스트 파일만 한 번에 300개까지 열 수 있습니다. 제외한 파일: {}",
            first_few(names)
        );
}

/// Joins the first few of `names`.
fn first_few(names: &[String]) -> String {
    const NAMES_MAX: usize = 3;
    let joined = names[..names.len().min(NAMES_MAX)].join(", ");
    if names.len() > NAMES_MAX { format!("{joined}, …") } else { joined }
}
