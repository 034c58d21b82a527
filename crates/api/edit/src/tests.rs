//! Tests for edits in each style of YAML, and in JSON.

use super::*;
use orrery_manifest::read;

fn parse(text: &str) -> Value {
    read(&format!("it: {text}")).0[0].value.at("it").clone()
}

fn with(text: &str, path: &str, value: &str) -> String {
    set(text, 0, &Path::parse(path).0, &parse(value)).expect("an edit")
}

fn without(text: &str, path: &str) -> String {
    remove(text, 0, &Path::parse(path).0).expect("an edit")
}

#[test]
fn a_new_field_follows_the_style_of_its_map() {
    assert_eq!(
        with("a:\n  # about b\n  b: 1 # one\n", "a.c.d", "2"),
        "a:\n  c:\n    d: 2\n  # about b\n  b: 1 # one\n"
    );
    assert_eq!(
        with("a:\r\n- image: 가 # c\r\n  name: a", "a[0].x.y", "B"),
        "a:\r\n- image: 가 # c\r\n  x:\r\n    \"y\": B\r\n  name: a"
    );
    assert_eq!(
        with("a:\n- b:\n  - 1\n  c: 2\n", "a[0].d", "3"),
        "a:\n- b:\n  - 1\n  d: 3\n  c: 2\n"
    );
    assert_eq!(with("a: {b: 1}\n", "a.c", "{d: [e]}"), "a: {c: {d: [e]}, b: 1}\n");
    assert_eq!(with("a: {} # none\nb: 1\n", "a.c", "2"), "a: # none\n  c: 2\nb: 1\n");
    assert_eq!(with("a:\nb: 1\n", "a.c", "2"), "a:\n  c: 2\nb: 1\n");
    assert_eq!(with("b: 1\n# end\n", "a", "2"), "b: 1\na: 2\n# end\n");
    assert_eq!(with("# empty\n", "a.b", "2"), "# empty\na:\n  b: 2\n");
    assert_eq!(
        with("{\n  \"a\": 1\n}\n", "b.c", "d"),
        "{\n  \"b\":{\"c\":\"d\"},\n  \"a\": 1\n}\n"
    );
}

#[test]
fn a_replaced_value_keeps_its_quotes_and_comment() {
    assert_eq!(with("a: {type: 'A'} # A\n", "a.type", "B"), "a: {type: 'B'} # A\n");
    assert_eq!(with("a: 100% # all\n", "a", "1"), "a: 1 # all\n");
}

#[test]
fn a_removed_field_takes_its_lines_and_its_emptied_parents() {
    assert_eq!(
        without("a:\n  b:\n    c: 1\n# d\nd: 2\ne: 3\n", "d"),
        "a:\n  b:\n    c: 1\n# d\ne: 3\n"
    );
    assert_eq!(without("d: 2\na:\n  b:\n    c: 1\n# e\ne: 3\n", "a.b.c"), "d: 2\n# e\ne: 3\n");
    assert_eq!(without("a: {b: 1, c: 2}\n", "a.b"), "a: {c: 2}\n");
    assert_eq!(without("a: {b: 1, c: 2}\n", "a.c"), "a: {b: 1}\n");
}

#[test]
fn an_edit_that_would_change_an_alias_too_is_refused() {
    let text = "a: &shared\n  b: 1\nc: *shared\n";
    assert_eq!(set(text, 0, &Path::parse("a.b").0, &2.into()), None);
}

#[test]
fn a_document_is_appended_in_the_format_of_the_text() {
    assert_eq!(append("a: 1", &parse("{b: 2}")).unwrap(), "a: 1\n---\nb: 2\n");
    assert!(append("{\"a\": 1}\n", &parse("{b: 2}")).unwrap().ends_with("\"b\": 2\n}\n"));
}

#[test]
fn an_item_is_added_to_the_end_of_its_list() {
    assert_eq!(with("a:\n  - b: 1\nc: 2\n", "a[1]", "{d: 3}"), "a:\n  - b: 1\n  - d: 3\nc: 2\n");
    assert_eq!(with("a: [1]\n", "a[1]", "2"), "a: [1, 2]\n");
}

#[test]
fn a_string_in_flow_style_is_quoted_if_it_must_be() {
    assert_eq!(with("a: {b: 1}\n", "a.c", "'d, e'"), "a: {c: \"d, e\", b: 1}\n");
}

#[test]
fn a_new_map_changes_only_the_entries_that_differ() {
    let text = "a:\n  b: 1 # one\n  c: 2 # two\n  d: 3 # three\n";
    assert_eq!(with(text, "a", "{b: 1, c: 4}"), "a:\n  b: 1 # one\n  c: 4 # two\n  # three\n");
}

#[test]
fn line_ends_and_a_byte_order_mark_stay() {
    assert_eq!(with("\u{feff}a: 1\r\nb: 2\nc: 3\r\n", "a", "4"), "\u{feff}a: 4\r\nb: 2\nc: 3\r\n");
    assert_eq!(with("a: 1\rb: 2\r", "c", "3"), "a: 1\rb: 2\rc: 3\r");
}

#[test]
fn keys_and_scalars_are_replaced_together_and_in_order() {
    let edits = [
        Edit::Set(Path::parse("c[1]"), "2".into()),
        Edit::Move(Path::parse("a"), Path::parse("d")),
        Edit::Set(Path::parse("b"), "y".into()),
        Edit::Set(Path::parse("d"), 5.into()),
    ];
    let edited = apply("a: 1 # 가\nb: 'x'\nc: [1, 2]\n", 0, &edits);
    assert_eq!(edited.unwrap(), "d: 5 # 가\nb: 'y'\nc: [1, \"2\"]\n");
}

#[test]
fn an_entry_is_not_written_anew_at_the_cost_of_digits() {
    let text = "a:\n- b: 1.10\n- c: 2\n";
    let edited = set(text, 0, &Path::parse("a").0, &parse("[{b: 1.1}]")).unwrap_or_default();
    assert!(!edited.contains("1.1\n"), "{edited}");
}

#[test]
fn an_object_is_added_to_a_list_and_json_stays_one_document() {
    let object = parse("{b: 2}");
    let list = add_object("kind: List\nitems:\n- a: 1\n", 0, &object);
    assert_eq!(list.unwrap(), "kind: List\nitems:\n- a: 1\n- b: 2\n");
    let json = add_object("{\"a\": 1}\n", 0, &object).unwrap();
    assert_eq!(read(&json).0[0].value.at("items").items(), [parse("{a: 1}"), object]);
}
