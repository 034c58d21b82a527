//! The problems of a machine: a title for each, and a sentence that explains it.

use crate::Lang;

/// A kind of machine problem. Mirrors `orrery_machines::diagnosis::ProblemKind`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ProblemKind {
    /// The machine has not joined a cluster.
    NotJoined,
    /// The program's service was stopped.
    Stopped,
    /// The program exits right after it starts.
    StartupFailure,
    /// The kubelet cannot read the static pod manifest.
    InvalidManifest,
    /// The static pod manifest is missing.
    NoManifest,
    /// The program is configured with a wrong API server address.
    WrongServer,
    /// The program's certificate has expired.
    ExpiredCertificate,
    /// The pod network is not configured.
    NoNetwork,
    /// The disk is nearly full.
    DiskPressure,
    /// The program has a valid flag that has no effect in the simulation.
    IgnoredFlag,
}

crate::texts! {
    go_to(file: &str, line: usize) = "{file}, line {line}", "{file} {line}행 열기";
    not_joined(host: &str) = "{host} has not joined a cluster",
        "{host}: 아직 클러스터에 속하지 않았습니다";
    NOT_JOINED = "Run kubeadm init on the master, then kubeadm join.",
        "마스터에서 kubeadm init을, 워커에서 kubeadm join을 실행하세요.";
    stopped(program: &str, host: &str) = "{program} on {host} is stopped",
        "{host}의 {program}{이} 중지되었습니다";
    STOPPED = "systemd does not restart a manually stopped unit.",
        "직접 중지한 서비스는 systemd가 다시 시작하지 않습니다.";
    startup_failure(program: &str, host: &str) = "{program} on {host} fails to start",
        "{host}의 {program}{이} 시작되지 않습니다";
    STARTUP_FAILURE = "It exits with this error:", "시작할 때마다 다음 오류로 종료됩니다.";
    invalid_manifest(program: &str, host: &str) = "The kubelet on {host} cannot read the {program} manifest",
        "{host}의 kubelet이 {program} 매니페스트를 읽지 못합니다";
    INVALID_MANIFEST = "The error is:", "오류는 다음과 같습니다.";
    no_manifest(program: &str, host: &str) = "{program} on {host} has no manifest",
        "{host}에 {program} 매니페스트가 없습니다";
    NO_MANIFEST = "A static pod runs only while this file exists:",
        "스태틱 파드는 이 파일이 있어야 실행됩니다.";
    wrong_server(program: &str, host: &str) = "{program} on {host} cannot reach the API server",
        "{host}의 {program}{이} API 서버에 연결하지 못합니다";
    WRONG_SERVER = "Nothing is listening at:", "이 주소에는 API 서버가 없습니다.";
    expired_certificate(program: &str, host: &str) = "The {program} certificate on {host} has expired",
        "{host}의 {program} 인증서가 만료되었습니다";
    EXPIRED_CERTIFICATE = "Run kubeadm certs renew apiserver.",
        "kubeadm certs renew apiserver로 갱신하세요.";
    no_network(host: &str) = "{host} has no pod network", "{host}에 파드 네트워크가 없습니다";
    NO_NETWORK = "The runtime needs a valid CNI configuration:",
        "런타임에 올바른 CNI 설정이 필요합니다.";
    disk_pressure(host: &str) = "The disk on {host} is nearly full",
        "{host}의 디스크가 거의 찼습니다";
    DISK_PRESSURE = "DiskPressure clears five minutes after space is freed.",
        "공간을 확보하면 5분 뒤 DiskPressure가 해제됩니다.";
    ignored_flag(program: &str, host: &str) = "{program} on {host} has a flag that is not simulated",
        "{host}의 {program}에 시뮬레이션되지 않는 플래그가 있습니다";
    IGNORED_FLAG = "It is accepted but has no effect here:",
        "오류는 아니지만 여기서는 효과가 없습니다.";
}

/// Returns the title and explanation of a problem with `program` on `host`.
pub fn problem(
    problem: ProblemKind,
    program: &str,
    host: &str,
    lang: Lang,
) -> (String, &'static str) {
    let (title, text) = match problem {
        ProblemKind::NotJoined => (not_joined(host), NOT_JOINED),
        ProblemKind::Stopped => (stopped(program, host), STOPPED),
        ProblemKind::StartupFailure => (startup_failure(program, host), STARTUP_FAILURE),
        ProblemKind::InvalidManifest => (invalid_manifest(program, host), INVALID_MANIFEST),
        ProblemKind::NoManifest => (no_manifest(program, host), NO_MANIFEST),
        ProblemKind::WrongServer => (wrong_server(program, host), WRONG_SERVER),
        ProblemKind::ExpiredCertificate => {
            (expired_certificate(program, host), EXPIRED_CERTIFICATE)
        }
        ProblemKind::NoNetwork => (no_network(host), NO_NETWORK),
        ProblemKind::DiskPressure => (disk_pressure(host), DISK_PRESSURE),
        ProblemKind::IgnoredFlag => (ignored_flag(program, host), IGNORED_FLAG),
    };
    (title.text(lang), text[lang])
}
