//! Messages for the page's frame: header, panels, widgets, and empty and error states.

use super::{counted, messages};
use orrery_view::document::Imported;

messages! {
    open_full = "Open full", "전체 보기";
    app_name = "Orrery", "Orrery";
    skip_to_map = "Skip to the cluster", "클러스터로 바로 가기";
    views = "Views", "보기";
    view_objects = "Objects", "오브젝트";
    break_something = "Break something", "장애 주입";
    switch_language = "한국어로 보기", "View in English";
    other_language = "한국어", "English";
    theme_to_dark = "Dark theme", "다크 모드";
    theme_to_light = "Light theme", "라이트 모드";
    help = "Keyboard and help", "단축키와 도움말";
    file_menu = "File", "파일";
    kubernetes_version = "Kubernetes v1.36", "쿠버네티스 v1.36";
    apply_failed = "kubectl could not apply this manifest", "매니페스트를 적용하지 못했습니다";
    trace = "Trace", "과정 보기";
    vi_save = "Save and close", "저장하고 닫기";
    vi_discard = "Discard", "변경 취소";
    vi_command = "vi command", "vi 명령";
    vi_hint = "Type to edit. Ctrl+S or Esc :wq saves, Esc :q! discards.",
        "바로 입력할 수 있습니다. 저장은 Ctrl+S 또는 Esc :wq, 취소는 Esc :q!";
    vi_unsaved = "E37: No write since last change (add ! to override)",
        "E37: 변경 내용을 저장하지 않았습니다(무시하려면 ! 추가)";
    vi_not_simulated = "Not simulated. The commands are :wq, :x, :q and :q!",
        "시뮬레이션하지 않는 명령입니다. :wq, :x, :q, :q!만 쓸 수 있습니다.";
    key_terminal = "From anywhere: go to the terminal", "어디서나 터미널로 이동";
    panels = "Panels", "패널";
    panel_stage = "Cluster", "클러스터";
    panel_terminal = "Terminal", "터미널";
    panel_record = "Activity", "동작 로그";
    close = "Close", "닫기";
    cancel = "Cancel", "취소";
    more = "More actions", "작업 더 보기";
    copy = "Copy", "복사";
    copied = "Copied", "복사됨";
    download = "Download", "다운로드";
    portable = "Export or import…", "내보내기와 가져오기…";
    portable_title = "Export and import", "내보내기와 가져오기";
    portable_out = "Export this cluster", "이 클러스터 내보내기";
    portable_out_note =
        "A script for your own machine. It creates the same nodes with kind and applies your \
         objects. Your commands are listed at the end.",
        "내 컴퓨터에서 실행할 스크립트입니다. kind로 같은 노드를 만들고 오브젝트를 적용합니다. \
         입력한 명령은 끝에 주석으로 들어 있습니다.";
    portable_in = "Import a real cluster", "실제 클러스터 가져오기";
    portable_in_note =
        "Paste the output of kubectl. If it includes nodes, a new cluster with those nodes \
         replaces this one, and running pods keep their nodes. The command leaves Secrets out; \
         you can create placeholders for them afterwards.",
        "kubectl의 출력을 붙여 넣으세요. 노드가 들어 있으면 그 노드로 구성한 새 클러스터로 \
         바뀌고, 실행 중인 파드는 원래 노드에 배치됩니다. 이 명령은 시크릿을 포함하지 않습니다. \
         시크릿은 가져온 뒤에 더미로 만들 수 있습니다.";
    portable_import = "Import", "가져오기";
    completions = "Completions", "자동 완성 후보";
    resize_left = "Width of the editor panel", "편집기 패널 너비";
    resize_console = "Height of the terminal", "터미널 높이";
    notices = "Notifications", "알림";
    dismiss = "Dismiss", "닫기";
    nothing_selected = "Nothing selected", "선택한 항목 없음";
    nothing_selected_hint = "Click a pod, a node or a component to see why it is in this state.",
        "파드, 노드, 컴포넌트를 누르면 지금 상태가 된 이유를 볼 수 있습니다.";
    empty_cluster = "No pods yet", "아직 파드 없음";
    empty_cluster_hint = "Apply a manifest to see where its pods are scheduled.",
        "매니페스트를 적용하면 파드가 어느 노드에 배치되는지 볼 수 있습니다.";
    empty_cluster_action = "Run an example", "예제 실행";
    applied_paused = "Applied, but time is paused", "적용했지만 시간이 멈춰 있습니다";
    applied_paused_hint = "Press Play to see the effect, or step through every message.",
        "재생을 누르면 결과를 볼 수 있습니다. 메시지를 한 단계씩 따라갈 수도 있습니다.";
    nothing_ahead = "No such event is pending, so time did not advance",
        "예정된 이벤트가 없어 시간이 진행되지 않았습니다";
    keys_title = "Keyboard", "키보드 단축키";
    keys_switch = "Single-key shortcuts", "한 글자 단축키 사용";
    keys_scope = "Stepping, K and ? work anywhere outside a text field. The others need the cluster or the timeline to have focus.",
        "단계 이동과 K, ?는 입력란 밖이면 어디서나 동작합니다. 나머지는 클러스터나 타임라인에 포커스가 있어야 합니다.";
    key_apply = "Apply the file, from the editor", "편집기에서 파일 적용";
    menu_search = "Search", "검색";
    compare_branches = "Compare", "비교";
    copy_denied = "The browser blocked copying. Select the text and press Ctrl+C.",
        "브라우저가 복사를 막았습니다. 텍스트를 선택하고 Ctrl+C를 누르세요.";
    key_play = "Play or pause", "재생, 일시 중지";
    key_step = "Step back or forward", "한 단계 뒤로, 앞으로";
    key_seek = "On the timeline: 1 s back or forward (Shift: 10 s)",
        "타임라인에서 1초 뒤로, 앞으로(Shift: 10초)";
    key_map = "On the cluster: move focus", "클러스터에서 이동";
    key_slower = "Slower or faster", "느리게, 빠르게";
    key_ends = "Jump to start or now", "처음, 현재";
    key_tenths = "Jump to 0–90%", "0~90% 지점으로 이동";
    key_marker = "Previous or next marker", "이전 마커, 다음 마커";
    key_zoom = "Zoom or pan the timeline", "타임라인 확대, 이동";
    key_details = "Select", "선택";
    key_menu = "Actions", "작업 메뉴";
    key_help = "This help", "이 도움말";
    key_leave = "Leave the editor or the terminal", "편집기나 터미널에서 나가기";
    large_text = "Larger text, for projectors", "큰 글씨(프로젝터용)";
    about =
        "This page simulates a whole Kubernetes cluster. It is deterministic: the same steps \
         always give the same result. Nothing leaves your browser.",
        "이 페이지는 쿠버네티스 클러스터 전체를 시뮬레이션합니다. 같은 순서로 조작하면 항상 같은 \
         결과가 나옵니다. 데이터는 브라우저 밖으로 나가지 않습니다.";

    /// The cluster's size and seed, in the page header.
    cluster_summary(masters: usize, workers: usize, seed: u64) =
        format!("{}, {}, seed {seed}", counted(masters as u64, "master"), counted(workers as u64, "worker")),
        format!("마스터 {masters}대, 워커 {workers}대, 시드 {seed}");
    /// The toast after an import from a real cluster.
    imported(it: Imported) =
        format!(
            "Imported {} and {}. Skipped: {} that controllers will recreate, {} built-in.{}{}",
            counted(it.objects as u64, "object"),
            counted(it.nodes as u64, "node"),
            it.owned,
            it.other,
            match it.unknown {
                0 => String::new(),
                count => format!(
                    " Left out for lack of a CRD: {}.",
                    counted(count as u64, "custom resource")
                ),
            },
            if it.has_stand_ins { " So many nodes run no containers and no probes." } else { "" }
        ),
        format!(
            "오브젝트 {}개와 노드 {}개를 가져왔습니다. 컨트롤러가 다시 만들 {}개와 기본 오브젝트 \
             {}개는 제외했습니다.{}{}",
            it.objects,
            it.nodes,
            it.owned,
            it.other,
            match it.unknown {
                0 => String::new(),
                count => format!(" CRD가 없는 커스텀 리소스 {count}개도 제외했습니다."),
            },
            if it.has_stand_ins { " 노드가 많아 컨테이너와 프로브는 실행하지 않습니다." } else { "" }
        );
    /// The accessible name of the button that opens an action menu.
    actions_of(name: &str) = format!("Actions for {name}"), format!("{name} 작업 메뉴");
}
