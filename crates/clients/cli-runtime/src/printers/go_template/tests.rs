//! Tests of Go template parsing and execution.

use super::GoTemplate;
use orrery_manifest as manifest;

const OBJECT: &str = r#"{"kind":"List","items":[
    {"metadata":{"name":"a","labels":{"app":"web","b":"c"}},"spec":{"n":2,"on":true}},
    {"metadata":{"name":"b"},"spec":{"n":0,"on":false}}],"data":{"x":"aGk="}}"#;

#[track_caller]
fn check(template: &str, expected: Result<&str, &str>) {
    let value = manifest::parse_json(OBJECT).unwrap();
    let found = GoTemplate::parse(template)
        .and_then(|template| template.print(&value).map_err(|failure| failure.message));
    match expected {
        Ok(text) => assert_eq!(found.as_deref(), Ok(text), "{template}"),
        Err(part) => {
            assert!(found.as_ref().unwrap_err().as_str().contains(part), "{template}: {found:?}")
        }
    }
}

#[test]
fn fields_ranges_and_conditions() {
    check("{{.kind}} {{.missing}}", Ok("List <no value>"));
    check("{{range .items}}{{.metadata.name}}{{\"\\n\"}}{{end}}", Ok("a\nb\n"));
    check("{{range .none}}x{{else}}nothing{{end}}", Ok("nothing"));
    check("{{range .items}}{{if .spec.on}}+{{else if eq .spec.n 0}}0{{end}}{{end}}", Ok("+0"));
    check("{{with (index .items 0)}}{{.metadata.name}}{{end}}", Ok("a"));
    check(
        "{{range $k, $v := (index .items 0).metadata.labels}}{{$k}}={{$v}} {{end}}",
        Ok("app=web b=c "),
    );
    check("{{$x := .kind}}{{range .items}}{{$x}}{{end}}", Ok("ListList"));
    check("a {{- .kind -}} b", Ok("aListb"));
}

#[test]
fn functions_and_pipelines() {
    check("{{len .items}} {{.items | len}}", Ok("2 2"));
    check("{{printf \"%-4s|%3d|%q\" .kind 7 .kind}}", Ok("List|  7|\"List\""));
    check("{{.data.x | base64decode}}", Ok("hi"));
    check("{{index .data \"x\"}}{{/* a remark */}}", Ok("aGk="));
    check("{{and .kind .none}} {{or .none .kind}} {{not .none}}", Ok("<no value> List true"));
    check("{{(index .items 1).spec}}", Ok("map[n:0 on:false]"));
}

#[test]
fn formatting_matches_go() {
    check("{{printf \"%05.1f|%x|%t|%+d|%.2s\" 2.5 255 true 3 .kind}}", Ok("002.5|ff|true|+3|Li"));
    check("{{printf \"%d %s\" .kind 3}}", Ok("%!d(string=List) %!s(int=3)"));
    check("{{printf \"%v %s\" .none}}", Ok("<nil> %!s(MISSING)"));
    check("{{printf \"%*d\" 4 1 2}}", Ok("   1%!(EXTRA int=2)"));
    check("{{print 1 2 \"a\" 3}} {{'a'}} {{0x10}}", Ok("1 2a3 97 16"));
    check("{{html \"<a>\"}} {{js \"a'b\"}} {{urlquery \"a b&c\"}}", Ok("&lt;a&gt; a\\'b a+b%26c"));
}

#[test]
fn control_flow_variables_and_named_templates() {
    check(
        "{{range $i, $x := .items}}{{if $i}}{{break}}{{end}}{{$x.metadata.name}}{{end}}",
        Ok("a"),
    );
    check("{{range .items}}{{if .spec.on}}{{continue}}{{end}}{{.metadata.name}}{{end}}", Ok("b"));
    check("{{$n := 1}}{{range 3}}{{$n = .}}{{end}}{{$n}}", Ok("2"));
    check("{{with .none}}x{{else with .kind}}{{.}}{{end}}", Ok("List"));
    check("{{define \"x\"}}[{{.}}]{{end}}{{template \"x\" .kind}}", Ok("[List]"));
    check("{{block \"x\" .kind}}<{{.}}>{{end}}{{- /* a remark */ -}} !", Ok("<List>!"));
    check("{{exists . \"items\" 1 \"spec\"}} {{exists . \"items\" 2}}", Ok("true false"));
    check("{{slice .kind 1 3}} {{len (slice .items 1)}}", Ok("is 1"));
}

#[test]
fn errors_include_their_position() {
    let at = |position: &str, reason: &str| format!("template: output:{position}: {reason}");
    let check = |template, position, reason| check(template, Err(&at(position, reason)));
    check(
        "{{.kind}}\n {{.kind.x}}",
        "2:8",
        "executing \"output\" at <.kind.x>: can't evaluate field x in type interface {}",
    );
    check(
        "{{index .items 9}}",
        "1:2",
        "executing \"output\" at <index .items 9>: error calling index: index out of range: 9",
    );
    check(
        "{{eq .kind 1}}",
        "1:2",
        "executing \"output\" at <eq .kind 1>: error calling eq: incompatible types for \
         comparison: string and int",
    );
    check(
        "{{.none | base64decode}}",
        "1:10",
        "executing \"output\" at <base64decode>: invalid value; expected string",
    );
    check("{{$x}}", "1", "undefined variable \"$x\"");
    check("{{$x = 1}}", "1:7", "executing \"output\" at <1>: undefined variable: $x");
    check("{{if .kind}}{{else}}{{else}}", "1", "expected end; found {{else}}");
    check("{{break}}", "1", "{{break}} outside {{range}}");
    check("{{.kind | 3}}", "1", "non executable command in pipeline stage 2");
}

#[test]
fn work_is_bounded() {
    let nested = "{{range 100}}".repeat(20) + &"{{end}}".repeat(20);
    check(&nested, Err("10000000 steps"));
    check("{{define \"x\"}}{{template \"x\"}}{{end}}{{template \"x\"}}", Err("exceeded"));
    let deep = format!("{}{{{{template \"x\"}}}}{}", "{{if 1}}".repeat(30), "{{end}}".repeat(30));
    check(&format!("{{{{define \"x\"}}}}{deep}{{{{end}}}}{{{{template \"x\"}}}}"), Err("exceeded"));
    check("{{$x := \"ab\"}}{{range 99}}{{$x = print $x $x}}{{end}}", Err("32 MiB"));
    check("{{printf \"%2000s\" 1}}", Err("a width of more than 1000"));
    let deepest = || {
        let call = format!("{{{{{}1{}}}}}", "(not ".repeat(98), ")".repeat(98));
        let invoke = "{{template \"x\"}}";
        check(&format!("{{{{define \"x\"}}}}{call}{invoke}{{{{end}}}}{invoke}"), Err("exceeded"));
        check(&"{{if 1}}".repeat(200), Err("levels of nesting"));
    };
    std::thread::Builder::new().stack_size(1 << 20).spawn(deepest).unwrap().join().unwrap();
    let long = "{{$x := \"ab\"}}{{range 16}}{{$x = print $x $x}}{{end}}".to_owned();
    check(&(long + "{{range 9999}}{{if eq $x $x}}{{end}}{{end}}"), Err("10000000 steps"));
}

#[test]
fn missing_key_is_an_error_in_strict_mode() {
    let value = manifest::parse_json(OBJECT).unwrap();
    let template = GoTemplate::parse("{{.kind}} {{.none}}").unwrap().strict(true);
    let failure = template.print(&value).unwrap_err();
    assert!(failure.printed.starts_with("List Error executing template: "), "{failure:?}");
    assert!(failure.message.as_str().ends_with("map has no entry for key \"none\""), "{failure:?}");
}

#[test]
fn invalid_templates_report_errors() {
    check("{{.kind", Err("unclosed action"));
    check("{{.items[0].kind}}", Err("template: output:1: bad character U+005B '['"));
    check("{{.kind €}}", Err("unrecognized character in action: U+20AC '€'"));
    check("{{range .items}}", Err("unexpected EOF"));
    check("{{end}}", Err("unexpected {{end}}"));
    check("{{nope .kind}}", Err("function \"nope\" not defined"));
    check("{{.kind.x}}", Err("can't evaluate field x"));
    check("{{index .items 9}}", Err("out of range"));
    check(&"{{if .kind}}".repeat(200), Err("levels of nesting"));
}
