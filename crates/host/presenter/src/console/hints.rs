//! Korean texts of the terminal's hints and of paste artifacts. `Display` gives the English ones.

use orrery_diagnosis::hints::RunHint;
use orrery_i18n::Lang;
use orrery_manifest::artifacts::{Artifact, Lookalike};
use orrery_manifest::{BYTES_MAX, Pos};
use orrery_terminal::{DownloadError, Hint};

/// Translates a hint, with its prefix.
pub(crate) fn korean_hint(hint: &Hint) -> String {
    let text = match hint {
        Hint::InCommand(_, Artifact::Prompt) => korean_artifact(&Artifact::Prompt),
        Hint::InCommand(column, artifact) => format!("{column}열: {}", korean_artifact(artifact)),
        Hint::InFile(name, Pos { line, column }, artifact) => {
            format!("{name}:{line}:{column}: {}", korean_artifact(artifact))
        }
        Hint::NotDownloaded(error) => format!(
            "{}. 브라우저 탭에서 이 주소를 열어 내용을 편집기에 붙여 넣고 적용을 누르세요.",
            korean_reason(*error)
        ),
        Hint::LibraryCopy(file) => format!(
            "다운로드하지 않고 내장 예제 {file} 파일을 사용했습니다. 이 주소의 원본보다 단순하거나 \
             버전이 다를 수 있습니다."
        ),
        Hint::UnsimulatedFlag(component, flag) => {
            format!(
                "{component}의 {flag} 플래그는 시뮬레이션하지 않으므로 여기서는 효과가 없습니다."
            )
        }
        Hint::Profile(file) => format!(
            "kubectl은 {file} 파일의 이미지 프로파일을 불러오지 않으며, 실제 클러스터는 이를 \
             거부합니다. 프로파일은 편집기의 적용 버튼이나 스크립트의 profile 지시어가 불러옵니다."
        ),
        Hint::EtcdCertificates => format!(
            "etcd는 https로만 접속할 수 있고, etcd 전용 CA가 발급한 인증서만 받습니다. 다음 \
             플래그를 사용하세요: {}",
            Hint::ETCD_FLAGS
        ),
        Hint::Detour(detour) => RunHint::of_detour(detour).text[Lang::Ko].clone(),
        Hint::SimulatedProgram(name) => {
            format!(
                "아무것도 다운로드하지 않았습니다. {name} 명령은 시뮬레이션되며, 한 가지 버전이 항상 설치되어 있습니다."
            )
        }
        Hint::SavedCopy => "이 세션에 저장된 사본을 사용했습니다. 다시 다운로드하려면 끝에 ?2를 \
                            붙이는 식으로 주소를 바꾸세요."
            .into(),
        Hint::GitHubPage => {
            "원본(raw) 파일을 대신 읽었습니다. 실제 환경에서는 이 주소가 GitHub 웹 \
                             페이지를 반환하므로 Raw 버튼의 주소를 사용하세요."
                .into()
        }
    };
    format!("힌트: {text}")
}

fn korean_reason(error: DownloadError) -> String {
    match error {
        DownloadError::Offline => "파일은 터미널에 직접 입력한 명령에서만 다운로드합니다".into(),
        DownloadError::Unsupported => {
            "공개 도메인을 쓰고 비밀번호가 없는 https 주소에서만 다운로드합니다".into()
        }
        DownloadError::Declined => "다운로드를 취소했습니다".into(),
        DownloadError::Unreachable => "브라우저가 파일을 읽지 못했습니다. 오프라인이거나 서버가 \
                                       다른 사이트의 요청을 허용하지 않습니다(CORS)"
            .into(),
        DownloadError::Redirected => "서버가 승인하지 않은 주소로 리다이렉트합니다".into(),
        DownloadError::TooLarge => format!("파일이 {} MiB 제한을 넘습니다", BYTES_MAX >> 20),
        DownloadError::NotText => "텍스트 파일이 아닙니다".into(),
        DownloadError::Status(code) => format!("서버가 {code} 오류로 응답했습니다"),
    }
}

/// Translates the explanation of an artifact.
fn korean_artifact(artifact: &Artifact) -> String {
    match artifact {
        Artifact::Lookalike(c, kind) => {
            let (name, advice) = match kind {
                Lookalike::SingleQuote => ("둥근 따옴표", "작은따옴표(')로 바꾸세요"),
                Lookalike::DoubleQuote => ("둥근 따옴표", "큰따옴표(\")로 바꾸세요"),
                Lookalike::NoBreakSpace => ("줄 바꿈 없는 공백(NBSP)", "일반 공백으로 바꾸세요"),
                Lookalike::OtherSpace => ("폭이 다른 특수 공백", "일반 공백으로 바꾸세요"),
                Lookalike::ZeroWidthSpace => ("보이지 않는 폭 없는 공백", "지우세요"),
                Lookalike::EnDash => ("엔 대시(en dash)", "하이픈(- 또는 --)으로 바꾸세요"),
                Lookalike::EmDash => ("엠 대시(em dash)", "하이픈(- 또는 --)으로 바꾸세요"),
                Lookalike::OtherDash => ("특수 대시", "하이픈(-)으로 바꾸세요"),
            };
            let code = format!("U+{:04X}", u32::from(*c));
            let shown = if kind.is_space() { code } else { format!("{c} ({code})") };
            format!("{shown} 문자는 {name}입니다. {advice}")
        }
        Artifact::Prompt => {
            "맨 앞의 $는 함께 복사된 셸 프롬프트입니다. 그 뒤의 명령만 터미널에 입력하세요".into()
        }
        Artifact::Template => "{{ }}는 Helm 등의 템플릿 플레이스홀더이며 kubectl은 값을 채우지 \
                               않습니다. helm template의 출력을 쓰거나 실제 값으로 바꾸세요"
            .into(),
        Artifact::Variable(name) => format!(
            "{name} 부분은 envsubst나 CI 파이프라인이 채우는 플레이스홀더이며 kubectl은 값을 \
             채우지 않습니다. 실제 값으로 바꾸세요"
        ),
        Artifact::Undecoded => {
            "\u{fffd} (U+FFFD) 문자는 CP949처럼 UTF-8이 아닌 바이트가 깨진 것이며 \
                                kubectl도 이대로 저장합니다. 파일을 UTF-8로 저장하세요"
                .into()
        }
    }
}
