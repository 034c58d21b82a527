//! Parser fuzzing: any text from a user or client is parsed or rejected, without a panic or hang.

use orrery::api::labels::{FieldSelector, Selector};
use orrery::api::{Path, Quantity, parse_rfc3339};
use orrery::manifest::{parse_json, read};
use proptest::prelude::*;

/// Generates strings from the parsers' syntax fragments mixed with arbitrary characters.
fn text() -> impl Strategy<Value = String> {
    let fragments = vec![
        "{",
        "}",
        "[",
        "]",
        "(",
        ")",
        "{{",
        "}}",
        "[?(@.",
        ")]",
        ".",
        "..",
        "*",
        "@",
        "$",
        "\"",
        "'",
        "\\",
        ",",
        ":",
        "-",
        "- ",
        "\n",
        "  ",
        "\t",
        "=",
        "==",
        "!=",
        "!",
        "in",
        "notin",
        "a",
        "b/c",
        "name",
        "metadata",
        "range ",
        "end",
        "if ",
        "&x ",
        "*x",
        "<<: ",
        "|",
        ">-",
        "!!str ",
        "1",
        "0x1f",
        "1e9",
        "9223372036854775808",
        "1Gi",
        "500m",
        "null",
        "true",
        "한",
        "\u{0}",
    ];
    let piece = prop_oneof![5 => proptest::sample::select(fragments).prop_map(str::to_owned),
                            1 => "\\PC{0,4}"];
    proptest::collection::vec(piece, 0..24).prop_map(|pieces| pieces.concat())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 2_000,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn parsers_never_panic_or_hang(text in text()) {
        let _ = read(&text);
        let json = parse_json(&text);
        prop_assert!(json.is_err() || parse_json(&json.unwrap().to_json()).is_ok());
        if let Ok(selector) = Selector::parse(&text) {
            prop_assert!(Selector::parse(&selector.to_string()).is_ok(), "{}", selector);
        }
        let _ = FieldSelector::parse(&text);
        let _ = Path::parse(&text);
        let _ = parse_rfc3339(&text);
        if let Some(quantity) = Quantity::parse(&text) {
            let reparsed = Quantity::parse(&quantity.to_string());
            prop_assert_eq!(reparsed, Some(quantity));
        }
    }
}
