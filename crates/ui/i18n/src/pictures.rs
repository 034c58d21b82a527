//! The texts for saving pictures and videos in the Share dialog.

crate::texts! {
    COPY_IMAGE = "Copy image", "이미지 복사";
    COPY_MARKDOWN = "Copy Markdown", "Markdown 복사";
    STEPS = "All steps (ZIP)", "모든 단계(ZIP)";
    VIDEO = "Video", "동영상";
    ANIMATION = "Animated SVG", "SVG 애니메이션";
    GIF = "Animated GIF", "GIF 애니메이션";
    CANCELED = "You canceled, so the page saved nothing.", "취소했습니다. 파일을 저장하지 않았습니다.";
    SAVED = "Saved:", "저장한 파일:";
    WEBM = "This browser cannot encode H.264 for an MP4, and some slide programs do not play WebM.",
        "이 브라우저는 MP4용 H.264 인코딩을 지원하지 않습니다. WebM은 일부 프레젠테이션 프로그램에서 재생되지 않습니다.";
    NO_VIDEO = "This browser cannot encode video on this page. Save an animated SVG instead.",
        "이 브라우저로는 이 페이지에서 동영상을 만들 수 없습니다. SVG 애니메이션으로 저장하세요.";
    NO_VIEW = "No view of the cluster is on the screen. Open one, then choose Share again.",
        "화면에 클러스터가 보이지 않습니다. 클러스터 화면을 연 다음 공유를 다시 누르세요.";
    BAD_SPAN = "The span must start before it ends, within the time that the cluster has run.",
        "클러스터가 실행된 시간 안에서 시작이 끝보다 앞서도록 입력하세요.";
    TOO_LARGE = "The view is too large for this span. Choose a shorter span.",
        "화면에 내용이 많아 이 구간을 담을 수 없습니다. 구간을 줄이세요.";
    IMAGE_DENIED = "The browser blocked copying the image. Save a PNG instead.",
        "브라우저가 이미지 복사를 막았습니다. PNG로 저장하세요.";
    FAILED = "The browser could not create the file.", "브라우저가 파일을 만들지 못했습니다.";
    UNAVAILABLE = "The page could not load its image tools. A build without Node.js has none.",
        "이미지 저장 기능을 불러오지 못했습니다. Node.js 없이 빌드한 페이지에는 이 기능이 없습니다.";
}
