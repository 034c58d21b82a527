//! Seeded fuzzing of every parser, on the 1 MB stack of WebAssembly: mutations of valid inputs, and
//! inputs in which one fragment repeats many times. A panic or stack overflow fails the test.

use orrery::api::cron::{Schedule, Zone};
use orrery::api::labels::{FieldSelector, Selector};
use orrery::api::{Path, Quantity, SigningRequest, Value, base64, der, parse_duration};
use orrery::dns::{Corefile, KUBEADM, Resolver};
use orrery::machines::Certificate;
use orrery::manifest::{artifacts, parse_json, read};
use orrery::programs::regex::Regex;
use orrery::programs::shell::{Dialect, parse_interactive};
use orrery::scenario::{Script, link};
use orrery::sim::Rng;
use orrery_cli_runtime::printers::go_template::GoTemplate;
use orrery_cli_runtime::printers::jsonpath::JsonPathTemplate;

use crate::helpers::{run, run_script};

const CLUSTER: &str = "cluster kubeadm\nmaster master-1\nnodes 1";
const STACK_BYTES: usize = 1 << 20;
const REPEATS: usize = 20_000;
/// The number of mutations of each sample, for a parser that is called directly.
const MUTATIONS: usize = 500;
/// The same, for a parser that is reached through the terminal.
const TERMINAL_MUTATIONS: usize = 60;

/// Text that is inserted into samples.
const INSERTIONS: [&str; 16] = [
    "(",
    ")",
    "[",
    "]",
    "{",
    "}",
    "\"",
    "\\",
    "\n",
    " ",
    "-",
    "*",
    "é",
    "한",
    "0",
    "9223372036854775807",
];

const JSON: &str = r#"{"items":[{"name":"a\u00e9","n":1.5e3,"on":true},{"n":-2,"x":null}]}"#;

/// Deletes, copies or inserts text in one to three places.
fn mutate(sample: &str, rng: &mut Rng) -> String {
    let mut text: Vec<char> = sample.chars().collect();
    let mut below = |end: usize| rng.below(end as u64) as usize;
    for _ in 0..=below(3) {
        let from = below(text.len() + 1);
        let to = text.len().min(from + 1 + below(6));
        let at = below(text.len() + 1);
        let (range, with) = match below(7) {
            0 => (from..text.len(), Vec::new()),
            1 | 2 => (from..to, Vec::new()),
            3 | 4 => (at..at, text[from..to].to_vec()),
            _ => (at..at, INSERTIONS[below(INSERTIONS.len())].chars().collect()),
        };
        text.splice(range, with);
    }
    text.into_iter().collect()
}

/// Calls `parse` with mutations of each sample, and with one input for each fragment that a sample
/// marks as `«fragment»`, in which that fragment repeats.
fn fuzz(samples: &[&str], mutations: usize, mut parse: impl FnMut(&str)) {
    let unmarked = |text: &str| text.replace(['«', '»'], "");
    let mut check = |text: &str| {
        let result = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| parse(text)));
        assert!(result.is_ok(), "panic on {:?}", text.chars().take(300).collect::<String>());
    };
    for sample in samples {
        let plain = unmarked(sample);
        let mut rng = Rng::new(1).split(sample);
        check(&plain);
        (0..mutations).for_each(|_| check(&mutate(&plain, &mut rng)));
        for (at, mark) in sample.match_indices('«') {
            let (fragment, rest) =
                sample[at + mark.len()..].split_once('»').expect("a closing mark");
            check(&(unmarked(&sample[..at]) + &fragment.repeat(REPEATS) + &unmarked(rest)));
        }
    }
}

/// Runs `test` in a thread that has the test's name, which a stack overflow reports.
fn on_small_stack(test: fn()) {
    let name = std::thread::current().name().unwrap_or_default().to_owned();
    let thread = std::thread::Builder::new().name(name).stack_size(STACK_BYTES);
    assert!(thread.spawn(test).expect("a thread").join().is_ok());
}

fn object() -> Value {
    parse_json(JSON).expect("valid JSON")
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

/// Fuzzes a program that takes its source as an argument and reads `input`.
fn fuzz_program(program: &str, input: &str, samples: &[&str]) {
    let mut session = run_script(CLUSTER);
    let mut call = |source: &str| {
        run(&mut session, &format!("echo {} | {program} {} | wc -c", quoted(input), quoted(source)))
    };
    let output = call(&samples[0].replace(['«', '»'], ""));
    assert!(output.trim().parse::<u32>().is_ok_and(|bytes| bytes > 0), "{output}");
    fuzz(samples, TERMINAL_MUTATIONS, |source| _ = call(source));
}

#[test]
#[cfg(debug_assertions)]
#[should_panic(expected = "overflow")]
fn overflow_checks_are_on() {
    _ = std::hint::black_box(u8::MAX) + 1;
}

#[test]
fn yaml_and_json() {
    on_small_stack(|| {
        let samples = [
            "a: &a «[»1, «{b: »c}]\n«k: *a\n»m:\n  <<: {x: !!str 0x1f}\n«---\n»«- »«? »d\n",
            "«# c\n»a: |+2\n«   x\n»b: \"«\\u00e9»\"\nc: '«''»'\nd: 2026-01-02T03:04:05Z\ne: «1»\n",
            "«{\"a\":»«[»«1,»\"«\\n»\",-1.«5»e3]}",
            JSON,
        ];
        fuzz(&samples, MUTATIONS, |text| {
            _ = (read(text), parse_json(text), artifacts::replace(text, &artifacts::find(text)))
        });
    });
}

#[test]
fn shell() {
    on_small_stack(|| {
        let samples = [
            "«! »«a | »«b && »«c; »«( »«{ »d «>f »2>&1; } ) &",
            "«if a; then »b; «elif c; then d; »fi; «for i in 1; do »«while a; do »b; done; done",
            "echo «\"$(»a)\" «${a:-»b} $((«(»1«+1»))) `a` «{a,»b} «<(»a) $'\\x41'",
            "«f() { »«case a in b) »c;; esac; }; [[ «! »a «&& a »]]; cat <<E\n«$a\n»E\n",
        ];
        fuzz(&samples, MUTATIONS, |text| {
            _ = parse_interactive(text, Dialect::Interactive);
            _ = parse_interactive(text, Dialect::Ash);
        });
    });
}

#[test]
fn jq() {
    on_small_stack(|| {
        let samples = [
            ".items[0].x«.a»«?»«[0]»« | .»«, 1»« // 2»« + 1»« and true»« | [.]»",
            "«[»«(»«-»1)], «{a:»{(\"k\"): «\"\\(».items[1:])\"}}",
            "«if . then ».items «elif . then 1 »else 2 end | «map(».n) | sort | add« | [., .]»",
        ];
        fuzz_program("jq", JSON, &samples);
    });
}

#[test]
fn awk() {
    on_small_stack(|| {
        let samples = [
            "«# c\n»{ print «$»1 «$2 », «(»«!»«- »1«+1»)«||1», «a[»1], «a=»«1?1:»2 }",
            "/«(a)»/ { «if (1) »«n[$1]++; »for (k in n) printf \"«%5s»\", k; s = $0; «s = s s; »}",
            "{ gsub(/b/, \"«&»\"); split($0, a, \"[ ,]\"); $3 = «substr(»$0, 2, 3) } END { print }",
        ];
        fuzz_program("awk", "a b,é 1", &samples);
    });
}

#[test]
fn sed() {
    on_small_stack(|| {
        let samples = ["«p;»1,/«b»/!d;y/aé/éa/;$a «x»", r"s/\(«a»\)b*/[«\1»&]/2g;«s/.*/&&/;»=;2q"];
        fuzz_program("sed", "abb é\nab", &samples);
    });
}

#[test]
fn nginx_conf() {
    on_small_stack(|| {
        let mut session = run_script(CLUSTER);
        run(&mut session, "kubectl run web --image=nginx");
        run(&mut session, "kubectl wait --for=condition=Ready pod/web --timeout=120s");
        let mut test = |text: &str| {
            let command = "kubectl exec -i web -- sh -c 'cat > /etc/nginx/nginx.conf; nginx -t'";
            run(&mut session, &format!("echo {} | {command}", quoted(text)))
        };
        let output = test("nonsense;");
        assert!(output.contains("unknown directive"), "{output}");
        let sample = "«# c\n»events {} http { server { listen «8»0; «location / { »\
                      return 200 \"«a»\"; } «root /a; »} }";
        fuzz(&[sample], TERMINAL_MUTATIONS, |text| _ = test(text));
    });
}

#[test]
fn regular_expressions() {
    on_small_stack(|| {
        let samples = [r"^«(»a«|b»)«*»«(c)»[^«a-z»[:digit:]]«{1,2}»\<é$", r"«\(»a\)\{2,\}«.»\+"];
        fuzz(&samples, MUTATIONS, |text| {
            for is_extended in [false, true] {
                _ = Regex::new(text, is_extended, true).map(|regex| regex.find("aac1 é", 0));
            }
        });
    });
}

#[test]
fn cel() {
    on_small_stack(|| {
        let samples = [
            "«!»(«(»«-»1« + 1») > 2u)« && true» ? «[»1.5]«[0]» : «{'a': »b'\\x41'}«.a»",
            "[«1, »2]«.map(x, [x])».all(x, «size(»x) > 0) || 'é%s'.format(['a'])«.trim()» == r'a'",
            "duration('1h') > duration('«1s»') && 'a,b'.split(',')[1].substring(0, 1).matches('b+')",
        ];
        fuzz(&samples, MUTATIONS, |text| {
            _ = orrery_cel::type_check(text, Vec::new());
            if let Ok(program) = orrery_cel::CompiledExpression::compile(text, &[]) {
                _ = program.evaluate(&mut orrery_cel::Scope::new([]));
            }
        });
    });
}

#[test]
fn output_templates() {
    on_small_stack(|| {
        let object = object();
        let samples = [
            "«{range .none[*]}»{«.a»«..»b}{\"\\n\"}{end}{.items[«0,»1]['name']}{.items[-1:2:1].*}",
            "{.items«[?(@.n»>1.0)].name}«{.items[0]}»",
        ];
        fuzz(&samples, MUTATIONS, |text| {
            _ = JsonPathTemplate::parse(text).map(|it| it.print(&object))
        });
        let samples = [
            "«{{if 1}}»{{«(»len .items)« | print»}}«{{else if 2}}»{{.x«.a»}}{{end}}{{/* c */ -}}",
            "{{range $i, $v := .items}}{{printf \"«%5.2v»%q\" «$i »(index $v \"n\")}}{{end}}",
        ];
        fuzz(&samples, MUTATIONS, |text| _ = GoTemplate::parse(text).map(|it| it.print(&object)));
    });
}

#[test]
fn dns_configuration() {
    on_small_stack(|| {
        let samples = [
            KUBEADM,
            "«a:53 »{\n«hosts {\n»«10.0.0.1 a\n»}\n«cache 30\n»}\n",
            "«nameserver 10.0.0.1\n»search «a.b »\noptions ndots:«5»\n",
        ];
        fuzz(&samples, MUTATIONS, |text| _ = (Corefile::parse(text), Resolver::parse(text)));
    });
}

#[test]
fn api_fields() {
    on_small_stack(|| {
        let selectors = ["«a=b,»«!»c,d in «(»«e,»f),g/h!=i,j>1", "spec«.a»«[0]».b!=c«\\,»"];
        fuzz(&selectors, MUTATIONS, |text| {
            _ = (Selector::parse(text), FieldSelector::parse(text), Path::parse(text));
        });
        fuzz(&["-«1».«5»Gi", "12e«3»", "«0».001m", "«1h»2.«5»s"], MUTATIONS, |text| {
            _ = (Quantity::parse(text).map(|it| it.to_string()), parse_duration(text));
        });
        fuzz(
            &["*/«5» «1,»2-4 «* »JAN-mar mon", "@every «1h»", "TZ=UTC @daily"],
            MUTATIONS,
            |text| {
                _ = Schedule::parse(text, Zone::default()).map(|it| it.next(1_800_000_000));
            },
        );
    });
}

#[test]
fn der_and_pem() {
    on_small_stack(|| {
        let mut session = run_script(CLUSTER);
        run(&mut session, "ssh master-1 openssl genrsa -out k 2048");
        run(&mut session, "ssh master-1 openssl req -new -key k -subj /CN=a/O=b -out r");
        run(&mut session, "ssh master-1 openssl req -x509 -new -key k -subj /CN=a/O=b -out c");
        let parse = |text: &str| _ = (SigningRequest::parse(text), Certificate::from_pem(text));
        let mut rng = Rng::new(1);
        for (file, label) in [("r", "CERTIFICATE REQUEST"), ("c", "CERTIFICATE")] {
            let pem = run(&mut session, &format!("ssh master-1 cat {file}"));
            let bytes = der::from_pem(label, &pem).unwrap_or_else(|| panic!("{pem}"));
            fuzz(&[&pem], MUTATIONS, parse);
            for _ in 0..MUTATIONS {
                let mut changed = bytes.clone();
                changed[rng.below(bytes.len() as u64) as usize] = rng.next_u64() as u8;
                parse(&der::to_pem(label, &changed));
            }
            for fragment in [[0x30, 0x00], [0x30, 0x82], [0x30, 0x7f]] {
                parse(&der::to_pem(label, &fragment.repeat(REPEATS)));
            }
        }
        fuzz(&["«YWJj»ZA=«=»"], MUTATIONS, |text| _ = base64::decode(text));
    });
}

#[test]
fn scripts_and_links() {
    on_small_stack(|| {
        let script = "«# c\n»cluster kubeadm\nnodes «2»\nfile a <<EOF\n«x\n»EOF\n«wait 1s\n»\
                      $ echo «a »\n«| a\n»";
        fuzz(&[script], MUTATIONS, |text| _ = Script::parse(text));
        let link = link::write(&script.replace(['«', '»'], ""));
        fuzz(&[&format!("«#»{link}«A»«)»")], MUTATIONS, |text| _ = link::read(text));
        fuzz(&[&link], MUTATIONS, |text| _ = link::read(text).map(|it| Script::parse(&it.text)));
    });
}
