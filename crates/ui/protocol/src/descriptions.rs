//! When an engine needs the API's field descriptions, which are a download of their own.
//!
//! Only `kubectl explain` and the OpenAPI documents hold them, so they wait for an input that may
//! ask for one of those.

use crate::remote::encode;
use orrery_ui_model::intent::Intent;

/// The name of the command, and the first segment of the documents' paths.
const WORDS: [&[u8]; 2] = [b"explain", b"openapi"];

/// Returns whether an encoded request names the command or the documents in any of its texts.
pub fn may_explain(request: &[u8]) -> bool {
    WORDS.iter().any(|word| request.windows(word.len()).any(|window| window == *word))
}

/// Returns whether an intent must wait for the descriptions.
pub(crate) fn are_needed_for(intent: &Intent) -> bool {
    match intent {
        Intent::Check { .. } | Intent::PreviewFix(_) | Intent::Complete(_) => false,
        // A link is compressed, so its commands are unknown here.
        Intent::Open(text) if !text.trim().contains([' ', '\n', '=']) => true,
        _ => may_explain(&encode(intent)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_may_run_the_command_waits() {
        for (intent, waits) in [
            (Intent::Type("kubectl get pods".into()), false),
            (Intent::Type("alias ke='kubectl explain'".into()), true),
            (Intent::Type("curl localhost:8001/openapi/v2".into()), true),
            (Intent::Save { file: "crd.yaml".into(), text: "openAPIV3Schema:".into() }, false),
            (Intent::Save { file: "a.sh".into(), text: "k explain pod".into() }, true),
            (Intent::Check { file: "a.sh".into(), text: "k explain pod".into() }, false),
            (Intent::Open("example=spread".into()), false),
            (Intent::Open("example=a\n$ kubectl explain pod".into()), true),
            (Intent::Open("s1.AAAA".into()), true),
        ] {
            assert_eq!(are_needed_for(&intent), waits, "{intent:?}");
        }
    }
}
