//! Tests of link encoding and its backward compatibility.

use sha2::{Digest, Sha256};

use super::*;

/// Links written by earlier versions, with their scripts.
const SAMPLES: &str = include_str!("../../../../../tests/recordings/links.txt");

/// Parses the samples: each is a link, followed by its script's lines prefixed with `| `.
fn samples() -> Vec<(&'static str, String)> {
    let samples = SAMPLES.split("\n\n").map(str::trim).filter(|it| it.starts_with("s1."));
    let read = |sample: &'static str| {
        let mut lines = sample.lines();
        let link = lines.next().unwrap();
        (link, lines.map(|line| format!("{}\n", line.strip_prefix("| ").unwrap_or(""))).collect())
    };
    samples.map(read).collect()
}

#[test]
fn old_links_still_decode() {
    assert!(samples().len() >= 4);
    for (link, script) in samples() {
        assert_eq!(read(link), Ok(DecodedLink { text: script, is_whole: true }), "{link}");
    }
    let digest = Sha256::digest(DICTIONARY);
    let digest: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
    assert_eq!(digest, "cf37fef9282601a5c852368b613f9a2bf35fc11132b2f23c82634909bed087a3");
}

#[test]
fn links_round_trip() {
    let long = "at 5s#100 $ kubectl get pods\n".repeat(20_000);
    for script in ["", "x", "한글 \0\r\n", "cluster teaching\nseed 7\n", &long] {
        let link = write(script);
        assert_eq!(read(&link), Ok(DecodedLink { text: script.to_owned(), is_whole: true }));
        assert_eq!(read(&format!("#{link}==\n")).unwrap().text, script);
    }
    assert!(write(&long).len() < 5000);
}

#[test]
fn truncated_link_decodes_to_a_prefix() {
    for (link, script) in samples() {
        let mut before = 0;
        for length in (FORMAT_PREFIX.len()..link.len()).step_by(7) {
            // Some applications append an ellipsis when they truncate a link.
            let Ok(found) = read(&format!("{}…", &link[..length])) else { continue };
            assert!(!found.is_whole && script.starts_with(&found.text), "{found:?}");
            assert!(found.text.len() >= before);
            before = found.text.len();
        }
        assert!(before > script.len() / 2, "{before} of {}", script.len());
    }
}

#[test]
fn malformed_and_oversized_links_are_handled_safely() {
    assert_eq!(read("s2.abc"), Err(Unreadable::Newer("s2".to_owned())));
    for malformed in
        ["", "#", "s1", "s1.", "s1.%%%", "sx.abc", "s1234.a", "section-2", "🦀.🦀", "s.a"]
    {
        assert_eq!(read(malformed), Err(Unreadable::Damaged), "{malformed}");
    }
    let bomb = vec![b'a'; TEXT_MAX + 1];
    let bomb = write(std::str::from_utf8(&bomb).unwrap());
    assert!(bomb.len() < 20_000);
    assert_eq!(read(&bomb), Err(Unreadable::TooLong));
    for seed in 0..2000_u32 {
        let noise = Sha256::digest(seed.to_be_bytes());
        let found = read(&format!("{FORMAT_PREFIX}{}", base64::encode_url(&noise)));
        // Random data must decode promptly to valid text, or be rejected as damaged.
        assert!(found.is_ok() || found == Err(Unreadable::Damaged), "{found:?}");
    }
}
