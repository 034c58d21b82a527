//! Messages for downloading manifests and for correcting pasted ones.

crate::texts! {
    DOWNLOAD_TITLE = "Download this file?", "이 파일을 다운로드할까요?";
    DOWNLOAD_FOR_SCRIPT = "A script of the lab asks for this file.", "실습의 스크립트가 요청한 파일입니다.";
    DOWNLOAD_FROM = "Your browser will contact this host on the real internet:",
        "브라우저가 실제 인터넷의 다음 호스트에 접속합니다.";
    DOWNLOAD_NOTE =
        "It sends no cookies or referrer. The file becomes part of this session and of links \
         that you share.",
        "쿠키와 리퍼러는 보내지 않습니다. 받은 파일은 이 세션과 공유 링크에 포함됩니다.";
    DOWNLOAD_CONFIRM = "Download", "다운로드";
    DOWNLOADING = "Downloading…", "다운로드 중…";
}
