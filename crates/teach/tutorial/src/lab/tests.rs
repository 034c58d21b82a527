//! Reading labs. A model wrote the inputs and the expectations.

use orrery_view::tutorial::LISTING;

use super::*;

/// Returns the lab in the folder `labs/one`, and the paths that were asked for.
fn load(files: &[(&str, &str)]) -> (Result<Lab, String>, Vec<String>) {
    let paths: Vec<String> = files.iter().map(|it| format!("labs/one/{}", it.0)).collect();
    let mut loader = Loader::new("labs/one/");
    let mut asked = Vec::new();
    loop {
        if let Some(result) = loader.load().map_err(|[english, _]| english).transpose() {
            return (result, asked);
        }
        for path in loader.wanted() {
            let own = paths.iter().position(|it| *it == path).map(|at| files[at].1.to_owned());
            loader.supply(&path, own.or((path == LISTING).then(|| paths.join("\n"))));
            asked.push(path);
        }
    }
}

fn blocks(text: &str) -> Vec<(String, String)> {
    let blocks = Markup::parse(text).blocks.into_iter();
    blocks.map(|it| (it.block.marks, it.block.text)).collect()
}

#[test]
fn a_mark_follows_its_code_wherever_that_stands() {
    for (text, marks, code) in [
        ("Run `ls -l`{{exec}}.", "exec", "ls -l"),
        ("```sh\nls\npwd\n```{{execute T2}}", "exec terminal=2", "ls\npwd"),
        ("```\nls```{{exec interrupt}}", "exec interrupt", "ls"),
        ("1. Go:\n   ```\n   ls\n   ``` {{execute HOST2}}", "exec on=node01", "ls"),
        ("> ```\n> a:\n>   b: 1\n> ```{{copy}}", "", "a:\n  b: 1"),
        ("`ls\npwd`{{execute}}", "exec", "ls\npwd"),
        ("<pre class=\"file\" data-filename=\"a.txt\">\nx &lt; y\n</pre>", "file=a.txt", "x < y"),
        ("A stray ` here.\n\nThen `ls`{{exec}}", "exec", "ls"),
    ] {
        assert_eq!(blocks(text), [(marks.to_owned(), code.to_owned())], "{text}");
    }
    let copied = Markup::parse("Never `rm -r /`{{copy}}, and {{ .Values.a }} stays.");
    assert_eq!(copied.markdown, "Never `rm -r /`, and {{ .Values.a }} stays.");
}

#[test]
fn a_block_knows_its_line_and_whether_it_is_folded() {
    let text = "`a`{{exec}}\n<details>\n\n```\nb\n```\n</details>\n\u{e000}0\u{e001}\n```\nc\n```";
    let markup = Markup::parse(text);
    let found: Vec<_> =
        markup.blocks.iter().map(|it| (it.line, it.is_inline, it.is_folded)).collect();
    assert_eq!(found, [(1, true, false), (5, false, true), (10, false, false)]);
    assert_eq!(markup.markdown.matches('\u{e000}').count(), 3);
}

#[test]
fn no_text_makes_the_scanner_panic() {
    let pieces =
        ["`", "```", "\n", "<pre>", "<pre ", "</pre>", "{{", "}}", "exec", "> ", "한", "~~~"];
    let mut rng = orrery_sim::Rng::new(1);
    for _ in 0..3000 {
        let text: String =
            (0..12).map(|_| pieces[rng.below(pieces.len() as u64) as usize]).collect();
        let markup = Markup::parse(&text);
        assert_eq!(markup.markdown.matches('\u{e000}').count(), markup.blocks.len(), "{text:?}");
    }
}

#[test]
fn a_broken_index_names_its_place() {
    let steps = format!("{{\"details\": {{\"steps\": [{}{{}}]}}}}", "{},".repeat(100));
    for (index, expected) in [
        ("{\n  \"details\": {,\n}", "index.json, line 2, column 15: invalid character ','"),
        (
            r#"{"details": {"steps": [{}, {"text": 4}]}}"#,
            "details.steps[1].text must be a JSON string",
        ),
        (r#"{"details": {"steps": {}}}"#, "details.steps must be a JSON array"),
        (
            r#"{"details": {"intro": {"text": "../../../a.md"}}}"#,
            "details.intro.text leaves the repo",
        ),
        (r#"{"title": "a"}"#, "no intro and no steps"),
        (&steps, "at most 100 steps"),
    ] {
        let error = load(&[("index.json", index)]).0.err().unwrap();
        assert!(error.contains(expected), "{index}: {error}");
    }
    assert_eq!(load(&[]).0.err().unwrap(), "The folder has no index.json.");
}

#[test]
fn only_a_pattern_needs_the_listing() {
    let index = |file: &str| {
        let assets = format!(r#"{{"host02": [{{"file": "{file}", "target": "~/lab"}}]}}"#);
        format!(r#"{{"details": {{"steps": [{{"text": "a.md"}}], "assets": {assets}}}}}"#)
    };
    for (file, expected) in [
        ("a.yaml", &["/root/lab/a.yaml"][..]),
        ("*.yaml", &["/root/lab/a.yaml"]),
        ("**/*.yaml", &["/root/lab/a.yaml", "/root/lab/db/b.yaml"]),
    ] {
        let index = index(file);
        let assets = [("assets/a.yaml", "a"), ("assets/db/b.yaml", "b"), ("assets/c.sh", "c")];
        let (lab, asked) =
            load(&[&[("index.json", index.as_str()), ("a.md", "")], &assets[..]].concat());
        let assets = lab.unwrap().assets;
        assert_eq!(assets.iter().map(|it| it.path.as_str()).collect::<Vec<_>>(), expected);
        assert!(assets[0].is_on_worker);
        assert_eq!(asked.iter().any(|it| it == LISTING), file.contains('*'));
    }
}

#[test]
fn a_lab_says_what_differs_from_its_platform() {
    let lab = |backend: &str, text: &str| {
        let details = r#""details": {"steps": [{"text": "a.md", "verify": "gone.sh"}]}"#;
        let index =
            format!("\u{feff}{{{details},\r\n\"backend\": {{\"imageid\": \"{backend}\"}}}}");
        load(&[("index.json", &index), ("a.md", text)]).0.unwrap()
    };
    let own = lab("kubernetes-kubeadm-1node", "[a]({{TRAFFIC_HOST1_80}}) [[HOST2_IP]]");
    assert!(own.setup().starts_with("cluster killercoda-1\n") && own.is_incomplete);
    assert_eq!(own.parts[1].markup.markdown, "[a](http://localhost:80) 172.30.2.2");
    assert!(own.notes.len() == 1 && own.notes[0][0].ends_with(": gone.sh"));
    assert!(lab("kubernetes-k3s-2nodes", "").notes[0][0].contains("nearest cluster: killercoda-2"));
    assert!(lab("kubernetes-cluster:1.18", "`kubeadm init`{{execute}}").setup().contains("empty"));
}
