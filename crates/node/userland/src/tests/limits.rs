//! Tests that deep and large inputs give the right result or name a limit, on a 1 MB stack.

use super::run;
use crate::shell::Dialect;

const DEPTH: &str = "simulation limit exceeded: more than 100 levels of nesting";
const BYTES: &str = "simulation limit exceeded: more than 32 MiB of data";
/// Sets `x` to 4 MiB of text.
const LARGE: &str = "x=$(printf %4194304s | tr ' ' a)";

/// Runs a script on a stack as small as that of WebAssembly. Returns its output and exit code.
fn run_on_small_stack(script: &str) -> (String, i32) {
    let text = script.to_owned();
    let thread = std::thread::Builder::new().stack_size(1 << 20);
    let thread = thread.spawn(move || run(&text, Dialect::Bash, 3600)).unwrap();
    let (output, end) = thread.join().unwrap();
    (output, end.unwrap_or_else(|| panic!("{script:.80} does not end")).0)
}

#[track_caller]
fn assert_result(script: &str, expected: &str) {
    assert_eq!(run_on_small_stack(script), (format!("{expected}\n"), 0), "{script:.80}");
}

#[track_caller]
fn assert_refused(script: &str, limit: &str) {
    let (output, code) = run_on_small_stack(script);
    assert!(code != 0 && output.contains(limit), "{script:.80}: {code} {output:.200}");
}

#[test]
fn large_inputs_give_the_right_result() {
    assert_result("seq 200000 | tail -1", "200000");
    assert_result("echo {1..20000} | wc -w", "20000");
    assert_result("mkdir d; for i in $(seq 1500); do touch d/$i; done; ls d/* | wc -l", "1500");
    assert_result("seq 100000 > a; cat a a a a a a a a a a > b; wc -l < b", "1000000");
    assert_result("dd if=/dev/zero of=f bs=1M count=5 2>/dev/null; wc -c < f", "5242880");
    assert_result("dd if=/dev/zero bs=1k count=2 2>/dev/null > f; echo >> f; wc -c < f", "2049");
    assert_result("printf %2000s a | wc -c", "2000");
}

#[test]
fn long_lists_and_streams_are_complete() {
    assert_result("echo {a,b}{,}{,}{,}{,}{,}{,}{,}{,}{,} | wc -w", "1024");
    assert_result("printf '%-70000s%070000d%.70000f' a 1 1 | wc -c", "210002");
    assert_result("printf '%s\\n' $(seq 200000) | tail -1", "200000");
    assert_result("seq 1500 | xargs -n1 echo | tail -1", "1500");
    assert_result("seq 1500 | xargs -I{} echo {} | tail -1", "1500");
    assert_result("echo 힣 | tr 가-힣 x", "x");
    assert_result("yes | head -n 500000 | wc -l", "500000");
    assert_result("yes | sleep 1; echo ended", "ended");
    assert_result(
        "for i in $(seq 20000); do echo $i >> f; done; diff f <(seq 20000); wc -l < f",
        "20000",
    );
    assert_result(
        "seq 2000 > f; timeout 2 tail -f f | tail -2 & sleep 1; echo a >> f; wait",
        "2000\na",
    );
}

#[test]
fn endless_output_fills_a_file() {
    assert_refused("timeout 2 yes > f", BYTES);
}

#[test]
fn large_inputs_are_refused_by_name() {
    for script in [
        "echo $(yes)",
        "yes | wc -l",
        "yes | xargs",
        "seq 9223372036854775807",
        "echo {1..99999999}",
        "printf %99999999999999999999s",
        "dd if=/dev/zero of=f bs=1M count=33; wc -c < f",
        "x=a; while :; do x=$x$x; done",
        "a=(a); while :; do a=(${a[@]} ${a[@]}); done",
        "eval $(printf %300000s | tr ' ' a | sed 's/a/a /g')",
    ] {
        assert_refused(script, BYTES);
    }
    for script in [
        "echo $x > f; cat f f f f f f f f f",
        "for i in $(seq 99); do export v$i=$x; done",
        "for i in $(seq 99); do alias v$i=$x; done",
        "f() { local y=$x; f; }; f",
    ] {
        assert_refused(&format!("{LARGE}; {script}"), BYTES);
    }
    assert_refused("yes | sort", "more than 2000000 lines");
    assert_refused("for i in $(seq 10001); do eval v$i=1; done", "more than 10000 variables");
    assert_refused("touch $(seq 5001)", "more than 5000 files");
    assert_refused("f() { f; }; f", "more than 5000 pending commands");
}

#[test]
fn deep_inputs_run_or_are_refused() {
    for wrapper in ["env ", "command ", "builtin ", "nohup ", "timeout 1 "] {
        assert_result(&(wrapper.repeat(90) + "echo a"), "a");
        assert_refused(&(wrapper.repeat(3000) + "true"), DEPTH);
    }
    assert_refused("echo '#!/s' > /s; /s", DEPTH);
    assert_result(&format!("[ {} a ] && echo a", "a -a ".repeat(20_000)), "a");
    assert_result(&format!("[[ {} a ]] && echo a", "-z a || ".repeat(20_000)), "a");
    for (open, close) in [("a=(", ")"), ("{ ", "; }"), ("echo \"$(", ")\""), ("${a:-", "}")] {
        let nest = |depth| open.repeat(depth) + "true" + &close.repeat(depth);
        assert_eq!(run_on_small_stack(&nest(95)).1, 0, "{open}");
        assert_refused(&nest(20_000), DEPTH);
    }
    assert_refused(&format!("echo $(({}1))", "!".repeat(20_000)), DEPTH);
    assert_refused(&format!("echo {}{}", "{a,".repeat(200), "}".repeat(200)), DEPTH);
}

#[test]
fn odd_arguments_are_handled() {
    assert_result("command exec; builtin exec; echo a", "a");
    assert_refused("echo a | xargs -é", "invalid option -- 'é'");
    assert_result("echo 'a test<1>.' | grep -F 'test<1>.'", "a test<1>.");
    assert_result("echo a | grep -C 18446744073709551615 a", "a");
    assert_result("alias echo='echo a'; echo b", "a b");
    let dir = format!("{0}/{0}", "é".repeat(45));
    assert_result(&format!("mkdir -p {dir}; tar c {dir} | tar t"), &format!("{dir}/"));
    assert_refused(&format!("touch {0}; tar c {0}", "é".repeat(100)), "file name is too long");
}
