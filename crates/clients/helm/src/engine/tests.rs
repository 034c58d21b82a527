//! Tests of rendering. The expected texts are those of Helm v4.2.

use super::{Context, render};
use crate::chart::Chart;
use crate::{repo, schema, values};
use orrery_api::Value;
use orrery_pki::certificate::Certificate;
use orrery_pki::key;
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

fn rendered(template: &str) -> Result<Vec<String>, orrery_sim::Printout> {
    let mut chart =
        Chart::load(repo::unpack(&format!("{CHART}{template}")), &mut Budget::default())?;
    chart.process_dependencies(&Value::Null)?;
    let context = Context {
        release: Value::map([("Name", "r".into()), ("Revision", 1.into())]),
        kube_version: "v1.36.0".into(),
        api_versions: vec!["apps/v1".into()].into(),
        now: Time::from_secs(86_400),
        is_lint: false,
        lookup: None,
    };
    let all = values::coalesce(&chart, &Value::Null, false)?;
    let files = render(&chart, &all, context, &mut Default::default())?;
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
fn from_yaml_adds_no_newline() {
    check(r#"{{ dict "a" "b\n" | toYaml | fromYaml | toJson }}"#, r#"{"a":"b"}"#);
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
        ("{{ fromToml \"\" }}", "error calling fromToml: this function is not simulated"),
        (r#"{{ regexMatch `\pL` "a" }}"#, r"the regular expression `\pL` is not simulated"),
        (r#"{{ regexMatch "(?i)É" "é" }}"#, "is not simulated"),
    ] {
        let error = rendered(template).unwrap_err().into_string();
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
            r#"{{ range 100000 }}{{ $_ := genCA "a" 1 }}{{ end }}"#,
        ] {
            let error = rendered(template).unwrap_err();
            assert!(
                error.is_declined() && error.as_str().contains("exceeded"),
                "{template}: {error:?}"
            );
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
    let mut log = Default::default();
    let result = schema::validate(&chart, &values::parse("{a: x, c: z}").unwrap(), &mut log);
    assert_eq!(
        result.unwrap_err(),
        "t:\n- at '': missing property 'b'\n- at '/a': got string, want integer\n".into()
    );
    let warning = "Warning: values.schema.json: format is not simulated\n";
    assert_eq!(log, orrery_sim::Printout::declined(warning));
}

#[test]
fn only_a_checked_assertion_fails_a_schema() {
    for (schema, value, problem) in [
        (r#"{"if":{"const":1},"then":false}"#, "1", "false schema"),
        (r#"{"if":{"const":1},"then":false}"#, "2", ""),
        (r#"{"oneOf":[{"const":1},{"not":{"const":1}}]}"#, "1", ""),
        (r#"{"oneOf":[{"format":"ipv4"},{"format":"ipv6"}]}"#, "10.0.0.1", ""),
        (r#"{"not":{"format":"ipv4"}}"#, "a", ""),
        (r#"{"pattern":"^[\\w-.]$"}"#, "/", "does not match"),
        (r#"{"patternProperties":{"^x":{"exclusiveMinimum":1}}}"#, "{x: 1}", "got 1, want 1"),
        (r#"{"patternProperties":{"^x":{}},"additionalProperties":false}"#, "{z: 1}", "'z'"),
        (r#"{"propertyNames":{"maxLength":1}}"#, "{ab: 1}", "propertyName 'ab'"),
        (r#"{"uniqueItems":true}"#, "[1, 2, 1]", "items at 0 and 2 are equal"),
    ] {
        let files = vec![("values.schema.json".into(), schema.into())];
        let chart = Chart { files, ..Chart::default() };
        let value = values::parse_yaml(value).unwrap();
        let error =
            schema::validate(&chart, &value, &mut Default::default()).err().unwrap_or_default();
        let error = error.as_str();
        assert!(error.contains(problem) && error.is_empty() == problem.is_empty(), "{schema}");
    }
}

#[test]
fn patterns_have_the_syntax_of_go() {
    for (pattern, text, expected) in [
        (r"^[\w-\.]+$", "a-b.c", "true"),
        (r"^[\d-_]+$", "A", "false"),
        ("{{.*}}a{,2}", "{{a}}a{,2}", "true"),
        ("[[a][a&&b][+--][]a][[:alpha:]-_]", "[&,]-", "true"),
        (r"\<a\>", "a", "false"),
        (r"\Qa.\E+\101\_\x{41}", "a..A_A", "true"),
        (r"^([a-z]{1,63}\.){1,10}[a-z]{1,1000}$", "a.b", "true"),
        ("(?=a)", "a", "false"),
        ("[a", "a", "false"),
    ] {
        check(&format!("{{{{ regexMatch `{pattern}` `{text}` }}}}"), expected);
    }
}

#[test]
fn numbers_and_formats_are_those_of_go() {
    check("{{ 0x1p20 }} {{ 0x1.8p-1 }} {{ -0X.8P+2 }}", "1.048576e+06 0.75 -2");
    check(r#"{{ printf "%[2]s %[1]s %s %[3]s" "a" "b" }}"#, "b a b %!s(BADINDEX)");
    check(r#"{{ printf "%#v %05s %.3g" "a" "a" 1234.5 }}"#, "\"a\" 0000a 1.23e+03");
    check(r#"{{ int "10.00" }} {{ int "-0x10" }} {{ round 1.4 0 0.3 }}"#, "10 -16 2");
    check("{{ divf 0.3 0.1 }} {{ divf 2 3 }}", "3 0.6666666666666667");
}

#[test]
fn rarer_functions_match_sprig() {
    check(r#"{{ (split "/" "a")._1 | quote }} {{ .Chart.Annotations.a | quote }}"#, r#""" """#);
    check(r#"{{ regexSplit "" "abc" -1 }} {{ mustFromJson "[1]" }}"#, "[a b c] [1]");
    check(r#"{{ snakecase "Bld4Floor3rd" }} {{ camelcase "FOO_BAR" }}"#, "bld4_floor_3rd FooBar");
    check(r#"{{ clean "a/../b//c/" }} {{ osDir "/a" }} {{ duration "3700" }}"#, "b/c / 1h1m40s");
    check(r#"{{ now | dateModify "-1.5h" | date "Monday 15:04" }}"#, "Thursday 22:30");
    check(r#"{{ shuffle "abc" | splitList "" | sortAlpha }}"#, "[a b c]");
    check(r#"{{ range 200 }}{{ range lookup "v1" "Secret" "" "a" }}a{{ end }}{{ end }}"#, "");
    check("{{ toToml .Values.map }}", "a = 1.0\n\n[inner]\n  b = 2.0");
    check(
        r#"{{ with urlParse "x://u@h:80/a%20b?q#f" }}{{ .hostname }}{{ .path }} {{ urlJoin . }}
        {{- end }}"#,
        "h/a b x://u@h:80/a%20b?q#f",
    );
}

#[test]
fn certificates_parse_and_the_cluster_does_not_trust_them() {
    let template = r#"{{ with genSignedCert "web" (list "10.0.0.1") (list "a.b") 2 (genCA "ca" 9) }}
        {{- .Cert }}{{ .Key }}{{ end }}"#;
    let text = rendered(template).unwrap().pop().unwrap();
    let expected = Certificate {
        name: "web".into(),
        organizations: Vec::new(),
        issuer: "ca".into(),
        not_before: Time::from_secs(86_400),
        not_after: Time::from_secs(3 * 86_400),
        names: vec!["a.b".into()],
        addresses: vec!["10.0.0.1".into()],
        is_sound: false,
    };
    assert_eq!(Certificate::read(&text), Some(expected));
    assert!(key::modulus(&text).is_some() && !key::is_of_other(&text, &text));
    check(r#"{{ htpasswd "u" "p" | trunc 9 }} {{ len (bcrypt "p") }}"#, "u:$2a$10$ 60");
}
