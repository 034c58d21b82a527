//! Tests of the search for paste artifacts.

use super::*;

#[test]
fn lookalikes_in_syntax_and_names_are_replaced() {
    for (pasted, meant) in [
        ("image: “nginx:1.27”\n", "image: \"nginx:1.27\"\n"),
        ("data:\n  port: ‘80’ # “a”\n", "data:\n  port: '80' # “a”\n"),
        ("a: \"x”\nb: “y\"\n", "a: \"x\"\nb: \"y\"\n"),
        ("args: [“sh”, “-c”, “echo a, b”]", "args: [\"sh\", \"-c\", \"echo a, b\"]"),
        ("{“kind”:“Pod”}", "{\"kind\":\"Pod\"}"),
        ("a:\r\n\u{a0}\u{a0}b:\u{a0}c\u{a0}\r\n", "a:\r\n  b: c \r\n"),
        ("a: |\n\u{a0} x\u{a0}“y”\nb:\u{3000}1\n", "a: |\n  x\u{a0}“y”\nb: 1\n"),
        ("\u{feff}ki\u{200b}nd: \"Pod\u{200b}\"\n", "\u{feff}kind: \"Pod\"\n"),
        ("a:\n– name: my–app\n", "a:\n- name: my-app\n"),
        ("args:\n- –port=80\n- \"–c\"\n- —all\n", "args:\n- --port=80\n- \"-c\"\n- --all\n"),
        ("a: 1\n—\nb: 2\n---\u{a0}\n", "a: 1\n---\nb: 2\n--- \n"),
        ("$ cat pod.yaml\nkind: Pod\n", "# cat pod.yaml\nkind: Pod\n"),
        ("$ kind: Pod\n", "kind: Pod\n"),
    ] {
        assert_eq!(replace(pasted, &find(pasted)), meant);
        assert_eq!(find(meant), [], "{meant}");
    }
}

#[test]
fn placeholders_and_undecoded_values_are_located() {
    for (text, expected) in [
        ("image: {{ .Values.image }}:{{ .Values.tag }}", "1:8 {{ }}"),
        ("a: 1\n{{- if .Values.on }}\n", "2:1 {{ }}"),
        ("name: web-{{ env }}", "1:11 {{ }}"),
        ("env:\n- value: \"{{ .Release.Name }}\"", "2:11 {{ }}"),
        ("image: repo/app:${TAG}", "1:17 ${TAG}"),
        ("metadata: {name: ${APP}, namespace: a}", "1:18 ${APP}"),
        ("args: [a]\nimage: $IMAGE", "2:8 $IMAGE"),
        ("- command:\n  - a\n- image: ${A:-b}", "3:10 ${A:-b}"),
        ("env:\n- {name: A, value: \"${DB_HOST}\"}", "2:21 ${DB_HOST}"),
        ("data:\n  a: \u{fffd}\u{fffd}", "2:6 \u{fffd} (U+FFFD)"),
    ] {
        let [Found { artifact, span, replacement: None, .. }] = &find(text)[..] else {
            panic!("{text}: {:?}", find(text));
        };
        let shown = format!("{}:{} {artifact}", span.from.line, span.from.column);
        assert!(shown.starts_with(expected), "{text}: {shown}");
    }
}

#[test]
fn prose_comments_and_scripts_are_left_alone() {
    for text in [
        "# “a” – b\u{a0}${C} {{ d }} \u{fffd}\na: 1 # it’s\n",
        "data:\n  run.sh: |\n    $ echo “${HOME}” – {{ .x }}\n\n    \u{a0}b\n  a: “Hi”, she said\n",
        "data:\n  a: it’s 9–5\n  b: 9–5\n  c: \"“quoted”\"\n  d: 👩\u{200d}💻\n  e: http://${HOST}/\n",
        "args: [\"-c\", \"echo ${A} – {{ .b }}\"]\ncommand:\n- sh\n- ${A}\n- $B\n",
        "env:\n- name: A\n  value: $(B)\n- name: C\n  value: ${d:8080}\n- value: $ECRET\n",
        "annotations:\n  summary: \"{{ $labels.pod }} is down\"\n  target: /$2\n",
        "description: A long text\n  “that goes on”\n  – with {{ braces }}\n",
        "a: \"one\n  – “two” ${X}\n  three\"\npath: /a(/|$)(.*)\n$patch: delete\n",
        "apiVersion: argoproj.io/v1alpha1\nspec:\n  name: '{{cluster}}-${app}'\n",
        "{\"a\":{\"b\":{\"c\":\"d\"}},\"data\":{\"e\":\"x – ${F}\"}}",
    ] {
        assert_eq!(find(text), [], "{text}");
    }
}

#[test]
fn every_fragment_of_a_text_can_be_scanned_and_replaced() {
    let text = "$\u{a0}a: “b” #\n– [‘c’, \"d”, {e: ${F}}]: |\u{a0}\n\u{200b} '“\n—\n&a \"\\";
    let bounds: Vec<usize> = text.char_indices().map(|(at, _)| at).collect();
    for (index, start) in bounds.iter().enumerate() {
        for end in &bounds[index..] {
            let fragment = &text[*start..*end];
            let found = find(fragment);
            let changes = found.iter().any(|found| found.replacement.is_some());
            assert_eq!(replace(fragment, &found) != fragment, changes, "{fragment:?}");
        }
    }
}
