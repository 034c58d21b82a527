//! Tests of rendering. The expected texts are those of Helm v4.2.

use super::{Context, render};
use crate::chart::Chart;
use crate::{repo, schema, values};
use orrery_api::Value;
use orrery_sim::Time;
use orrery_sim::budget::Budget;

const CHART: &str = "-- Chart.yaml --
{name: t, version: 0.1.0, dependencies: [
  {name: sub, version: 1.x, alias: db, import-values: [{child: port, parent: imported}]},
  {name: sub, version: 1.x, alias: spare, condition: spare.enabled}]}
-- values.yaml --
{big: 1000000, count: 3, none: null, map: {a: 1, inner: {b: 2}}, global: {env: dev},
  spare: {enabled: false}, db: {user: root}}
-- conf/a.txt --
one
-- charts/sub/Chart.yaml --
{name: sub, version: 1.2.0}
-- charts/sub/values.yaml --
{user: guest, port: {number: 5432}}
-- charts/sub/templates/b.yaml --
{{ .Chart.Name }} {{ .Values.user }} {{ .Values.global.env }}
-- templates/a.yaml --
";

fn rendered(template: &str) -> Result<Vec<String>, String> {
    let mut chart =
        Chart::load(repo::unpack(&format!("{CHART}{template}")), &mut Budget::default())?;
    chart.process_dependencies(&Value::Null)?;
    let context = Context {
        release: Value::map([("Name", "r".into()), ("Revision", 1.into())]),
        kube_version: "v1.36.0".into(),
        api_versions: vec!["apps/v1".into()].into(),
        now: Time::from_secs(86_400),
        is_lint: false,
        lookup: &mut |_| Ok(values::empty()),
    };
    let all = values::coalesce(&chart, &Value::Null, false)?;
    let files = render(&chart, &all, context, &mut String::new())?;
    Ok(files.values().map(|text| text.trim_end().to_owned()).collect())
}

#[track_caller]
fn check(template: &str, expected: &str) {
    assert_eq!(
        rendered(template).map(|mut all| all.pop()),
        Ok(Some(expected.into())),
        "{template}"
    );
}

#[test]
fn subcharts_get_aliases_globals_and_conditions() {
    assert_eq!(rendered("{{ .Values.imported.number }}").unwrap(), ["db root dev", "5432"]);
}

#[test]
fn functions_match_sprig() {
    check(
        "{{ .Values.big }} {{ int .Values.big }} {{ toYaml .Values.big }}",
        "1e+06 1000000 1000000",
    );
    check("{{ .Values.none | default 1 }}{{ .Values.none }}{{ (.Values.none).x }}", "1");
    check(
        r#"{{ quote 1 nil "a" }} {{ "aBc" | snakecase }} {{ trunc -2 "abc" }}"#,
        r#""1" "a" a_bc bc"#,
    );
    check(
        "{{ list 1 2 2 | uniq | reverse | join \"-\" }} {{ until 2 }} {{ add 1 \"2\" }}",
        "2-1 [0 1] 3",
    );
    check(r#"{{ regexReplaceAll "(a+)" "baac" "<${1}>" }} {{ (split "/" "a/b")._1 }}"#, "b<aa>c b");
    check(r#"{{ (.Files.Glob "{conf,x}/**").AsConfig }}"#, "a.txt: |\n  one");
    check(
        r#"{{ .Capabilities.APIVersions.Has "apps/v1" }} {{ .Capabilities.KubeVersion.Minor }}"#,
        "true 36",
    );
    check(r#"{{ tpl "{{ .Release.Name }}" . }} {{ now | date "2006-01-02" }}"#, "r 1970-01-02");
}

#[test]
fn dictionaries_are_references() {
    check(
        r#"{{ $m := .Values.map }}{{ $_ := set $m.inner "c" 3 }}{{ .Values.map.inner }}"#,
        "map[b:2 c:3]",
    );
    check(r#"{{ $_ := set (deepCopy .Values.map) "a" 9 }}{{ .Values.map.a }}"#, "1");
    check(
        r#"{{ merge (dict "a" 0 "inner" (dict "b" 7)) .Values.map | toJson }}"#,
        r#"{"a":1,"inner":{"b":7}}"#,
    );
    check(
        r#"{{ mergeOverwrite .Values.map (dict "a" 0) | toJson }}"#,
        r#"{"a":0,"inner":{"b":2}}"#,
    );
}

#[test]
fn errors_read_as_in_helm() {
    for (template, expected) in [
        (
            "{{ .Values.x.y }}",
            "t/templates/a.yaml:1:10\n  executing \"t/templates/a.yaml\" at <.Values.x.y>:\n    nil pointer evaluating interface {}.y",
        ),
        ("{{ required \"need\" .Values.x }}", "execution error at (t/templates/a.yaml:1:3): need"),
        ("{{ foo }}", "parse error at (t/templates/a.yaml:1): function \"foo\" not defined"),
        ("{{ .Values.count | b64enc }}", "wrong type for value; expected string; got float64"),
        ("{{ eq .Values.count 3 }}", "incompatible types for comparison: float64 and int"),
        ("{{ genCA \"a\" 1 }}", "error calling genCA: this function is not simulated"),
    ] {
        let error = rendered(template).unwrap_err();
        assert!(error.ends_with(expected), "{error}");
    }
}

#[test]
fn work_is_bounded() {
    let run = || {
        for template in [
            r#"{{ define "x" }}{{ include "x" . }}{{ end }}{{ include "x" . }}"#,
            r#"{{ $t := "{{ tpl . . }}" }}{{ tpl $t $t }}"#,
            r#"{{ $d := dict }}{{ set $d "self" $d | toYaml }}"#,
            "{{ $l := list }}{{ range 60 }}{{ $l = list $l $l }}{{ end }}{{ toJson $l }}",
            r#"{{ repeat 2000000000 "ab" }}"#,
            "{{ until 2000000000 }}",
        ] {
            let error = rendered(template).unwrap_err();
            assert!(error.contains("exceeded"), "{template}: {error}");
        }
    };
    std::thread::Builder::new().stack_size(1 << 20).spawn(run).unwrap().join().unwrap();
}

#[test]
fn values_are_checked_against_the_schema() {
    let schema = r#"{"required":["b"],"properties":{"a":{"type":"integer"},"c":{"format":"uri"}}}"#;
    let files =
        format!("-- Chart.yaml --\n{{name: t, version: 1}}\n-- values.schema.json --\n{schema}");
    let chart = Chart::load(repo::unpack(&files), &mut Budget::default()).unwrap();
    let mut log = String::new();
    let result = schema::validate(&chart, &values::parse("{a: x, c: z}").unwrap(), &mut log);
    assert_eq!(
        result.unwrap_err(),
        "t:\n- at '': missing property 'b'\n- at '/a': got string, want integer\n"
    );
    assert_eq!(log, "Warning: values.schema.json: format is not simulated\n");
}
