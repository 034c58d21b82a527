//! Tests of CEL evaluation, error messages and limits.

use super::*;
use orrery_testkit::document;

fn run(text: &str) -> Result<Val, String> {
    let object = document(
        "{metadata: {name: web, labels: {app: x}}, spec: {replicas: 3, image: 'repo/nginx:1.28', \
         containers: [{name: a, ports: [80]}, {name: b}], memory: 512Mi, empty: null, ratio: 2.5}}",
    );
    let mut scope = Scope::new([("object", Val::of(&object)), ("oldObject", Val::Null)]);
    CompiledExpression::compile(text, &["object", "oldObject"])?.evaluate(&mut scope)
}

#[test]
fn evaluates_as_cel_specifies() {
    let check = |text: &str, expected: Val| assert_eq!(run(text), Ok(expected), "{text}");
    let check_true = |text: &str| check(text, Val::Bool(true));
    check("1 + 2 * 3 - 4 / 2 % 3", Val::Int(5));
    check("-object.spec.replicas", Val::Int(-3));
    check("'a' + \"b\"", Val::text("ab"));
    check("[1] + [2]", Val::list([Val::Int(1), Val::Int(2)]));
    check("object.spec.replicas > 2 ? 'many' : 'few'", Val::text("many"));
    check("[1, 2, 3].map(x, x * 2)", Val::list([2, 4, 6].map(Val::Int)));
    check("[1, 2, 3].map(x, x > 1, x * 2)", Val::list([4, 6].map(Val::Int)));
    check("{'a': 1}['a']", Val::Int(1));
    check("'%s has %d'.format([object.metadata.name, 3])", Val::text("web has 3"));
    check("'%.2f%%'.format([2.5])", Val::text("2.50%"));
    check("object.spec.containers.map(c, c.name).join(',')", Val::text("a,b"));
    check("object.?spec.?missing.orValue('none')", Val::text("none"));
    check("object.spec[?'replicas'].orValue(0)", Val::Int(3));
    check("cel.bind(n, object.spec.replicas, n + n)", Val::Int(6));
    check("type(1)", Val::Type("int"));
    check("int('12') + int(2.9)", Val::Int(14));
    check("bool('T') && !bool('F')", Val::Bool(true));
    check("string(1.5)", Val::text("1.5"));
    check("'hello'.substring(1, 3)", Val::text("el"));
    check("size('héllo')", Val::Int(5));
    check("'a-b-c'.split('-').size()", Val::Int(3));
    check("[3, 1, 2].max() + math.least(4, 5)", Val::Int(7));
    check("duration('1h30m').getMinutes()", Val::Int(90));
    for text in [
        "has(object.spec.replicas) && !has(object.spec.missing)",
        "has(object.spec.empty)",
        "object.spec.containers.all(c, c.name in ['a', 'b'])",
        "object.spec.containers.exists(c, has(c.ports) && c.ports.exists(p, p == 80))",
        "object.spec.containers.exists_one(c, c.name == 'a')",
        "object.spec.containers.filter(c, has(c.ports)).size() == 1",
        "object.metadata.labels.all(k, object.metadata.labels[k] == 'x')",
        "'app' in object.metadata.labels",
        "object.spec.image.startsWith('repo/') && object.spec.image.endsWith('1.28')",
        "object.spec.image.matches('^repo/[a-z]+:[0-9.]+$')",
        "object.spec.image.contains('nginx')",
        "oldObject == null",
        "1 == 1.0 && 1u == 1",
        "false && object.nope || true",
        "object.nope == 1 || true",
        "true || object.nope == 1",
        "quantity(object.spec.memory).isLessThan(quantity('1Gi'))",
        "isQuantity('5k') && !isQuantity('five')",
        "quantity('1k').compareTo(quantity('1000')) == 0",
        "sets.contains([1, 2, 3], [2]) && !sets.intersects([1], [2])",
        "[1, 2].isSorted() && ![2, 1].isSorted()",
        "{'a': [1]} == {'a': [1]}",
        "object.spec.ratio > 2 && object.spec.ratio < 3.0",
        "timestamp('2026-01-02T00:00:00Z') > timestamp('2026-01-01T00:00:00Z')",
        "timestamp('2026-01-01T01:00:00Z') - timestamp('2026-01-01T00:00:00Z') == duration('1h')",
        "// a remark\n true",
        "[[1, 2], [3]].all(l, l.all(x, x > 0))",
        "optional.none().hasValue() == false",
        "'x'.charAt(0) == 'x' && 'abc'.indexOf('c') == 2 && ' a '.trim() == 'a'",
        "-9223372036854775808 < 0",
    ] {
        check_true(text);
    }
}

#[test]
fn runtime_errors_match_cel_go() {
    let check = |text: &str, expected: &str| assert_eq!(run(text), Err(expected.into()), "{text}");
    check("object.spec.missing == 1", "no such key: missing");
    check("[1][3] == 1", "index out of bounds: 3");
    check("1 / 0 == 1", "division by zero");
    check("1 % 0 == 1", "modulus by zero");
    check("'a' < 1", "no such overload");
    check("9223372036854775807 + 1 > 0", "integer overflow");
    check("int('x') == 1", "type conversion error from 'string' to 'int'");
    check("oldObject.spec == 1", "no such overload");
}

#[test]
fn syntax_errors_and_undeclared_names_fail_compilation() {
    let check = |text: &str, expected: &str| assert_eq!(run(text), Err(expected.into()), "{text}");
    check(
        "1 == foo",
        "ERROR: <input>:1:6: undeclared reference to 'foo' (in container '')\n | 1 == foo\n \
         | .....^",
    );
    check(
        "[1].all(x, y)",
        "ERROR: <input>:1:12: undeclared reference to 'y' (in container '')\n | [1].all(x, y)\n \
         | ...........^",
    );
    check(
        "object.frob()",
        "ERROR: <input>:1:12: undeclared reference to 'frob' (in container '')\n | object.frob()\n \
         | ...........^",
    );
    for text in ["1 +", "(", "a.", "[1", "'x", "1 2", "", "a ? b", "in", "{1}", "!"] {
        let error = run(text).unwrap_err();
        assert!(error.starts_with("ERROR: <input>:1:"), "{text}: {error}");
    }
}

#[test]
fn cost_and_recursion_are_limited() {
    let list = format!("[{}]", vec!["1"; 60].join(","));
    let loops = (0..6).fold("true".to_owned(), |inner, n| format!("{list}.all(x{n}, {inner})"));
    assert_eq!(run(&loops), Err("operation cancelled: actual cost limit exceeded".into()));
    let deep = format!("{}1{}", "(".repeat(500), ")".repeat(500));
    assert!(run(&deep).unwrap_err().contains("recursion limit"));
    let deep = format!("{}true", "!".repeat(500));
    assert!(run(&deep).unwrap_err().contains("recursion limit"));
}

#[test]
fn all_searches_of_an_expression_share_its_budget() {
    let search = |pattern: &str, times: usize| {
        let search = format!("size('{}'.findAll('{pattern}'))", "a".repeat(300));
        run(&format!("{:?}.map(n, {search})[0]", vec![0; times]))
    };
    assert_eq!(search("a*b|a", 1), Ok(Val::Int(300)));
    assert_eq!(search("a|a*b", 100), Ok(Val::Int(300)));
    assert!(search("a*b|a", 100).unwrap_err().contains("limit"));
}

#[test]
fn long_chains_do_not_overflow_the_stack() {
    assert_eq!(run(&format!("1{} > 0", " + 1".repeat(400))), Ok(Val::Bool(true)));
    for chain in [" + 1", ".a", "[0]", ".size()"] {
        let text = format!("object{}", chain.repeat(100_000));
        assert!(run(&text).unwrap_err().contains("recursion limit"), "{chain}");
    }
    let wide = vec!["object.spec.replicas + 1 + 1 > 0"; 300].join(" && ");
    assert_eq!(run(&wide), Ok(Val::Bool(true)));
    assert_eq!(run(&format!("{}1", ".".repeat(1_000_000))), Ok(Val::Int(1)));
}

#[test]
fn the_deepest_expressions_fit_the_stack_of_webassembly() {
    let check = || {
        for chain in [" + 1", ".a", "[0]", ".size()", " && true", ".map(x, x)"] {
            _ = run(&format!("[1]{}", chain.repeat(495)));
        }
        _ = run(&format!("{}1{}", "[".repeat(59), "]".repeat(59)));
        let wrap = format!(".map(x, {}x{})", "[".repeat(50), "]".repeat(50));
        assert!(run(&format!("[1]{}", wrap.repeat(400))).unwrap_err().contains("nesting"));
    };
    std::thread::Builder::new().stack_size(1 << 20).spawn(check).unwrap().join().unwrap();
}

#[test]
fn shared_values_are_charged_per_occurrence() {
    let cancelled = "operation cancelled: actual cost limit exceeded";
    let check = |text: &str| assert_eq!(run(text), Err(cancelled.into()), "{text}");
    let doubled = format!("[1]{}", ".map(x, [x, x])".repeat(60));
    check(&format!("{doubled} == [2]"));
    check(&format!("'%s'.format([{doubled}])"));
    let nested = (0..50).fold("{'a': 1}".to_owned(), |inner, _| {
        format!("cel.bind(x, {inner}, {{'a': x, 'b': x}})")
    });
    check(&format!("{nested} == {nested}"));
    let long = format!("[{}]", vec!["1"; 100].join(","));
    let longer = format!("{long}.map(x, {long}).flatten().map(x, {long}).flatten()");
    check(&format!("{longer}.distinct() == []"));
    check(&format!("{longer}.map(x, {longer}).flatten() == []"));
    let text = format!("'{}'", "a".repeat(50_000));
    let error = run(&format!("{text}.replace('a', {text}, 50000) == ''"));
    let too_large = Err("simulation limit exceeded: more than 32 MiB of data".into());
    assert_eq!(error, too_large);
    assert_eq!(run(&format!("{text}.split('').join({text})")), too_large);
    assert_eq!(run("'aa'.replace('a', 'b', -1) == 'bb'"), Ok(Val::Bool(true)));
}

proptest::proptest! {
    #![proptest_config(proptest::prelude::ProptestConfig {
        cases: 1_000,
        failure_persistence: None,
        ..Default::default()
    })]

    #[test]
    fn no_expression_makes_it_panic_or_hang(pieces in proptest::collection::vec(
        proptest::sample::select(vec![
            "object", ".", "spec", "?", ":", "[", "]", "(", ")", "{", "}", ",", "1", "-1", "2.5",
            "'a'", "\"", "+", "-", "*", "/", "%", "==", "<", "in", "&&", "||", "!", "has(", "all(",
            "x", "map(", "size(", "matches(", "replace(", "format(", "duration(", "quantity(",
            "substring(", "9223372036854775807", "0u", "null", "true", " ", "한",
        ]),
        0..20,
    )) {
        let _ = run(&pieces.concat());
    }
}

#[test]
fn evaluates_addresses_ranges_and_urls() {
    for text in [
        "ip('10.0.0.1').family() == 4 && ip('::1').isLoopback() && ip('8.8.8.8').isGlobalUnicast()",
        "!isIP('::ffff:1.2.3.4') && !isIP('01.2.3.4') && !isCIDR('10.0.0.0/33') && isCIDR('::/0')",
        "cidr('10.1.2.3/8').masked() == cidr('10.0.0.0/8') && cidr('10.1.2.3/8').prefixLength() == 8",
        "cidr('10.0.0.0/8').containsIP('10.9.9.9') && !cidr('0.0.0.0/0').containsIP(ip('::'))",
        "cidr('fe80::/10').containsCIDR('fe80::/64') && !cidr('fe80::/64').containsCIDR('fe80::/10')",
        "url('/é?a=1&a=2').getQuery()['a'] == ['1', '2'] && url('/é').getEscapedPath() == '/%C3%A9'",
        "ip.isCanonical('2001:db8::a') && !ip.isCanonical('2001:DB8::A')",
        "url('https://u@[::1]:80/a b?c').getHostname() == '::1' && url('/a').getScheme() == ''",
        "url('https://a.b:80/').getPort() == '80' && !isURL('../a') && !isURL('https://a:b:c/')",
    ] {
        assert_eq!(run(text), Ok(Val::Bool(true)), "{text}");
    }
    assert!(run("cidr('10.0.0.0')").is_err());
}
