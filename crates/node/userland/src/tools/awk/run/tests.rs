//! Tests of awk programs and their limits.

use super::super::parse::parse;
use super::*;

fn printed(interpreter: &AwkInterpreter<'_>) -> String {
    interpreter.outputs.iter().map(|(_, text)| text.as_str()).collect()
}

#[test]
fn programs_run() {
    let check = |source: &str, text: &str, expected: &str| {
        let program = parse(source).unwrap_or_else(|near| panic!("{source}: near {near:?}"));
        let mut interpreter = AwkInterpreter::new(&program);
        interpreter.run(vec![Input::File("", text)]);
        assert_eq!(printed(&interpreter), expected, "{source}");
    };
    let table = "NAME READY STATUS\nweb 1/1 Running\ndb 0/1 Pending\n";
    check("{print $1}", table, "NAME\nweb\ndb\n");
    check("NR>1 {print $1, $3}", table, "web Running\ndb Pending\n");
    check("$3==\"Running\"{print $1\"-\"$2}", table, "web-1/1\n");
    check("/db/", table, "db 0/1 Pending\n");
    check("!/NAME/ && $3 ~ /^R/ {print NR \": \" $NF}", table, "2: Running\n");
    check("{s+=$1} END {print s, NR, s/NR}", "1\n2\n4\n", "7 3 2.33333\n");
    check("NR>1 {print $1-last} {last=$1}", "10\n10\n21\n", "0\n11\n");
    check("{n[$1]++} END {for (k in n) printf \"%s=%d\\n\", k, n[k]}", "a\nb\na\n", "a=2\nb=1\n");
    check("BEGIN {for (i=0; i<3; i++) { if (i==1) continue; print i }}", "", "0\n2\n");
    check("{gsub(/a/, \"<&>\"); print toupper(substr($0, 1, 3))}", "cab\n", "C<A\n");
    check("$4>0{print $1}", "a 1 R 0\nb 1 R 3\n", "b\n");
    check("{$2=\"x\"; print}", "a b c\n", "a x c\n");
    check("{split($0, a, \"[,;]\"); print (2 in a), (4 in a), a[3]}", "x,y;z\n", "1 0 z\n");
    assert!(parse("{print").is_err());
}

/// Runs a program on one line, with the stack of WebAssembly.
fn run(source: String) -> Result<String, Printout> {
    let run = move || {
        let program = parse(&source)?;
        let mut interpreter = AwkInterpreter::new(&program);
        interpreter.run(vec![Input::File("", "ab\n")]);
        interpreter.error.clone().map_or_else(|| Ok(printed(&interpreter)), Err)
    };
    std::thread::Builder::new().stack_size(1 << 20).spawn(run).unwrap().join().unwrap()
}

#[test]
fn long_programs_run() {
    for (source, expected) in [
        ("BEGIN{for(i=0;i<1000000;i++)s+=1; print s}".to_owned(), "1000000\n"),
        ("{$20000 = 1; print NF}".to_owned(), "20000\n"),
        (format!("{{print 0{}}}", "+1".repeat(30_000)), "30000\n"),
        (format!("{{print length({})}}", "$1 ".repeat(30_000)), "60000\n"),
        (format!("{}{{print}}", "# comment\n".repeat(30_000)), "ab\n"),
        (format!("{{print {}1{}}}", "0||1&&1~1<1 1+1*(".repeat(48), ")".repeat(48)), "1\n"),
    ] {
        assert_eq!(run(source).as_deref(), Ok(expected));
    }
}

#[test]
fn limits_are_named() {
    for (source, limit) in [
        ("BEGIN {while (1) {}} END {print 1}".to_owned(), "steps"),
        ("{while (1) $0 = $0 $0}".to_owned(), "MiB"),
        ("{$1000000000 = 1}".to_owned(), "MiB"),
        ("{s = $0; while (1) gsub(/.+/, \"&&&&&&&&&&&&&&&&\", s)}".to_owned(), "limit"),
        ("BEGIN {while (1) n[i++] = sprintf(\"%1000s\", i)}".to_owned(), "MiB"),
        (format!("{{print {}0}}", "$".repeat(30_000)), "nesting"),
        ("(".repeat(30_000), "nesting"),
    ] {
        let error = run(source).unwrap_err();
        assert!(error.is_declined() && error.as_str().contains(limit), "{error:?}");
    }
}
