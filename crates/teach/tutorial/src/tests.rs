//! Tables of blocks in the styles of courses. A model wrote the expectations.

use orrery_view::tutorial::Block;

use crate::{Marks, Plan, kind, own_names, placeholder, plan};

const POD: &str = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n";
const SERVICE: &str = "apiVersion: v1\nkind: Service\nmetadata:\n  name: front\n";
const TABLE: &str = "NAME       STATUS   AGE\nminikube   Ready    5m\ntest       Ready    5m\n";

fn sh(text: &str) -> Block {
    Block { language: "bash".into(), text: text.into(), ..Block::default() }
}

fn yaml(text: &str) -> Block {
    Block { language: "yaml".into(), ..sh(text) }
}

fn apply(path: &str) -> Block {
    sh(&format!("kubectl apply -f {path}"))
}

fn commands(blocks: &[Block]) -> Vec<String> {
    let commands = plan(blocks).into_iter().flat_map(|plan| match plan {
        Plan::Shell { commands, .. } => commands,
        _ => Vec::new(),
    });
    commands.map(|command| command.text).collect()
}

#[track_caller]
fn runs(text: &str, expected: &[&str]) {
    assert_eq!(commands(&[sh(text)]), expected, "{text}");
    let pasted = format!("\u{feff}{}", text.replace('\n', "\r\n").replace(' ', "\u{a0}"));
    assert_eq!(commands(&[sh(&pasted)]), expected, "{pasted:?}");
}

/// Checks the names of the files. `!` follows each that is applied at once.
#[track_caller]
fn names(blocks: &[Block], expected: &str) {
    let files = plan(blocks).into_iter().filter_map(|plan| match plan {
        Plan::File { name, applies, .. } => Some(name + if applies { "!" } else { "" }),
        _ => None,
    });
    assert_eq!(files.collect::<Vec<_>>().join(" "), expected);
}

#[test]
fn kinds_follow_the_shared_table() {
    let table = include_str!("../../../../tests/tutorials/kinds.json");
    for row in serde_json::from_str::<Vec<serde_json::Value>>(table).unwrap() {
        let field = |name: &str| row[name].as_str().unwrap().to_owned();
        let block = Block {
            language: field("language"),
            title: field("title"),
            marks: field("marks"),
            ..sh(&field("text"))
        };
        assert_eq!(format!("{:?}", kind(&block)).to_lowercase(), field("kind"), "{row}");
        assert_eq!(commands(&[block]).is_empty(), field("kind") != "shell", "{row}");
    }
}

#[test]
fn marks_keep_the_words_that_they_do_not_know() {
    let marks = Marks::parse("fails, file=a/b.yaml fail");
    assert!(marks.fails && !marks.skip);
    assert_eq!(marks.file.as_deref(), Some("a/b.yaml"));
    assert_eq!(marks.unknown, ["fail"]);
}

#[test]
fn a_manifest_below_its_command_is_the_file_of_that_command() {
    let blocks = [apply("web-pod.yml"), yaml(POD), apply("web-svc.yml"), yaml(SERVICE)];
    names(&blocks, "web-pod.yml web-svc.yml");
    assert_eq!(commands(&blocks)[0], format!("cat > web-pod.yml <<'EOF'\n{POD}EOF"));
    names(&[apply("web-svc.yml"), yaml(POD), apply("web-pod.yml")], "web-pod.yml");
}

#[test]
fn only_prompted_lines_run() {
    let prompts = "$|#|%|>|❯|╰─|╰─➤|λ|ana@laptop:~$|ana@laptop lab %|[root@master ~]#|[ana@cp lab]$\
        |(lab:default) root@k8s:~#|controlplane $|controlplane:~$|controlplane ~ ➜|master#|/ #\
        |/app #|bash-5.2#|PS C:\\>|PS C:\\My Labs>|C:\\lab>";
    for prompt in prompts.split('|') {
        let text =
            format!("# 노드 확인\n{prompt} kubectl get no\n{TABLE}\n{prompt} ls\n{prompt}\n");
        runs(&text, &["kubectl get no", "ls"]);
        let Plan::Shell { commands, is_transcript, .. } = &plan(&[sh(&text)])[0] else { panic!() };
        assert_eq!(commands[1].prompt, prompt);
        assert_eq!(commands[1].line, 6);
        assert!(is_transcript);
    }
    runs("$ helm status a\nNOTES:\nkubectl get svc", &["helm status a"]);
    runs("$ curl web\n% Total    % Received\n> GET / HTTP/1.1", &["curl web"]);
}

#[test]
fn a_comment_is_not_a_prompt() {
    for comment in ["List pods", "kubectl 설치 확인", "watch pods", "kubectl is the client"] {
        for prompt in ["", "$ ", "# "] {
            runs(&format!("# {comment}\n{prompt}kubectl get po\n# {comment}"), &["kubectl get po"]);
        }
    }
    for prompt in ["", "$ "] {
        runs(&format!("# kubectl delete ns a\n{prompt}ls\n# kubectl delete ns b"), &["ls"]);
    }
}

#[test]
fn lines_for_an_inner_shell_run() {
    let exec = "kubectl exec -it web -- sh";
    runs(&format!("$ {exec}\n# ls\nbin\n# exit\n$ pwd"), &[exec, "ls", "exit", "pwd"]);
    runs(&format!("{exec}\n# cat /etc/hosts"), &[exec]);
    runs(&format!("{exec}\n/ # ls\nbin\n/ # exit\npwd"), &[exec, "ls", "exit", "pwd"]);
    runs(&format!("$ {exec}\n127.0.0.1:6379> GET a\n(nil)"), &[exec, "GET a"]);
}

#[test]
fn a_command_takes_the_lines_that_it_needs() {
    for command in [
        "kubectl run a \\\n  --image=nginx",
        "cat <<EOF | kubectl apply -f -\n# ls\n$ ls\n\nkind: Pod\nEOF",
        "kubectl patch pod a -p '{\n  \"spec\": {}\n}'",
        "for i in 1 2; do\n  echo $i\ndone",
        "kubectl get pods |\n  wc -l",
        "kubectl logs <pod-name>",
    ] {
        runs(&format!("{command}\nls"), &[command, "ls"]);
        runs(&format!("$ {command}\nok\n$ ls"), &[command, "ls"]);
        runs(&format!("$ {}\nok\n$ ls", command.replace('\n', "\n> ")), &[command, "ls"]);
    }
    runs("PS C:\\> kubectl get `\n>> pods", &["kubectl get \\\npods"]);
    runs("$ kubectl get po \\ \n> pods.txt", &["kubectl get po \\\n> pods.txt"]);
}

#[test]
fn output_without_prompts_does_not_run() {
    for (command, output) in [
        ("kubectl get nodes", TABLE),
        ("kubectl delete svc a", "service \"a\" deleted"),
        ("kubectl create ns a", "namespace/a created"),
        ("kubectl auth can-i get pods", "yes"),
        ("kubectl logs web", "hello world"),
        ("kubectl get pod web -o yaml", POD),
        ("kubectl exec web -- env", "PATH=/bin\nHOME=/root"),
        ("kubectl describe pod web", "Command:\n    sh\n    sleep 5"),
    ] {
        runs(&format!("{command}\n{output}\nkubectl get ns"), &[command, "kubectl get ns"]);
    }
}

#[test]
fn an_unknown_program_is_not_taken_for_output() {
    let script = ["kubectl get ns", "meshctl install", "A=1", "./load.sh", "bench -n 5 web"];
    runs(&script.join("\n"), &script);
}

#[test]
fn a_skipped_line_is_doubtful_unless_it_is_plainly_output() {
    let lines = |text: String| -> Vec<usize> {
        plan(&[sh(&text)])[0].doubtful().iter().map(|it| it.line).collect()
    };
    for line in ["meshctl install", "meshctl", "bin/load.sh", "python3.12 부하.py", "Get-Date"] {
        assert_eq!(lines(format!("ls\n{line}")), [1], "{line}");
        assert!(lines(format!("$ ls\n{line}")).is_empty(), "{line}");
    }
    assert_eq!(lines("ls\nRemove the probe".into()), [1]);
    for output in [TABLE, POD, "pod/a created", "yes", "...", "# note", "결과 확인"] {
        assert!(lines(format!("kubectl get all\n{output}")).is_empty(), "{output}");
    }
}

#[test]
fn a_file_that_is_shown_in_a_terminal_is_written() {
    let write = format!("cat > a.yaml <<'EOF'\n{POD}EOF");
    let create = "kubectl create -f a.yaml";
    runs(&format!("$ cat a.yaml\n{POD}\n$ {create}"), &[&write, "cat a.yaml", create]);
    runs(&format!("vi a.yaml\n{POD}:wq\n{create}"), &[&write, create]);
    runs(&format!("{POD}\n{create}"), &[&write, create]);
    assert_eq!(commands(&[sh("vi a.yaml"), yaml(POD)]), [write]);
}

#[test]
fn the_readers_own_file_is_not_overwritten() {
    let export = "kubectl get pod web -o yaml > a.yaml";
    runs(&format!("$ {export}\n$ cat a.yaml\n{POD}"), &[export, "cat a.yaml"]);
    runs(&format!("$ cat a.yaml\n{POD}..."), &["cat a.yaml"]);
    runs("/ # cat index.html\nhello", &["cat index.html"]);
}

#[test]
fn a_file_has_the_name_that_the_page_gives_it() {
    let commented = yaml(&format!("# 파일: c.yaml\n{POD}"));
    let titled = Block { title: "t.yaml".into(), ..commented.clone() };
    names(&[Block { marks: "file=m.yaml".into(), ..titled.clone() }], "m.yaml!");
    names(&[titled, apply("./k8s/t.yaml")], "k8s/t.yaml");
    names(&[commented], "c.yaml!");
    names(&[Block { lead: "아래 내용을 l.yaml로 저장합니다.".into(), ..yaml(POD) }], "l.yaml!");
    names(&[Block { lead: "Unlike x.yaml:".into(), ..yaml(POD) }, apply("a.yaml")], "a.yaml");
    names(&[yaml(POD), sh("kubectl logs -f web")], "web-pod.yaml!");
    names(&[yaml(POD), sh("cat a.yaml | kubectl apply -f -")], "a.yaml");
    names(&[yaml(POD), apply("a.yaml --dry-run=client")], "a.yaml!");
    names(&[yaml(POD), apply("https://example.com/pod-web.yaml")], "pod-web.yaml");
    names(&[yaml(POD), apply("https://example.com/mesh/pod.yaml")], "web-pod.yaml!");
}

#[test]
fn several_files_share_the_commands_after_them() {
    let both = |command: Block| [yaml(POD), yaml(SERVICE), command];
    names(&both(apply("svc.yaml -f web.yaml")), "web.yaml svc.yaml");
    names(&both(apply("a.yaml,b.yaml")), "a.yaml b.yaml");
    names(&both(apply("a.yaml")), "web-pod.yaml! a.yaml");
    names(&both(apply(".")), "web-pod.yaml front-service.yaml");
    names(&both(apply("k8s/")), "k8s/web-pod.yaml k8s/front-service.yaml");
    let list = yaml("# kustomization.yaml\nresources:\n- a.yaml\n");
    names(&[yaml(POD), list, sh("kubectl apply -k base")], "base/a.yaml base/kustomization.yaml");
}

#[test]
fn a_second_version_replaces_the_first() {
    let second = || yaml(&format!("{POD}  labels: {{v: two}}\n"));
    names(&[yaml(POD), apply("a.yaml"), second(), apply("a.yaml")], "a.yaml a.yaml");
    names(&[yaml(POD), apply("a.yaml"), second()], "a.yaml a.yaml!");
}

#[test]
fn printed_objects_and_other_files_are_not_applied() {
    names(&[sh("kubectl run web --image=a --dry-run=client -o yaml"), yaml(POD)], "web-pod.yaml");
    names(&[yaml("# values.yaml\nreplicas: 2\n")], "values.yaml");
    names(&[Block { marks: "separate".into(), ..yaml(POD) }], "");
}

#[test]
fn of_two_manifests_for_one_object_the_command_chooses() {
    let titled = |title: &str| Block { title: title.into(), ..yaml(POD) };
    names(&[titled("a.yaml"), titled("b.yaml"), apply("a.yaml")], "a.yaml b.yaml");
}

#[test]
fn a_kustomization_and_a_kubeconfig_need_no_metadata() {
    let after = |lead: &str, text: &str| Block { lead: lead.into(), ..yaml(text) };
    names(&[after("Literals", "secretGenerator:\n- name: a\n")], "kustomization.yaml");
    let config = "apiVersion: v1\nkind: Config\n";
    names(&[after("In my-lab, create lab-2:", config), sh("export KUBECONFIG=a:lab-2")], "lab-2");
    names(&[after("The output shows lab-2:", config)], "");
    let named = Block { language: String::new(), ..after("The output is:", "minikube\n") };
    assert_eq!(commands(&[named]), [""; 0]);
}

#[test]
fn the_authors_generated_names_become_the_readers() {
    let existing = "web-7d4b9c8f55 web-7d4b9c8f55-bbbbb web-7d4b9c8f55-ccccc agent-ddddd pi \
        pi-fffff tick-29460060 tick-29460060-ggggg db-0 shard-0-hhhhh";
    let existing: Vec<&str> = existing.split(' ').collect();
    let listing = sh("$ kubectl get po -l app=web\nweb-6c9d8b7f54-4kq2x\nweb-6c9d8b7f54-b7wzn\n");
    for (authors, own) in [
        ("web-6c9d8b7f54-4kq2x", Some("web-7d4b9c8f55-bbbbb")),
        ("pod/web-6c9d8b7f54-b7wzn:/tmp", Some("pod/web-7d4b9c8f55-ccccc:/tmp")),
        ("web-6c9d8b7f54-4kq2x web-xxxxx-xxxxx", Some("web-7d4b9c8f55-bbbbb web-7d4b9c8f55-ccccc")),
        ("rs web-6c9d8b7f54", Some("rs web-7d4b9c8f55")),
        ("agent-x7k2p pi-5rjx9", Some("agent-ddddd pi-fffff")),
        ("tick-28000001-q2w4z tick-28000001", Some("tick-29460060-ggggg tick-29460060")),
        ("shard-fdhq5", Some("shard-0-hhhhh")),
        ("<pod-name>", Some("web-7d4b9c8f55-bbbbb")),
        ("<파드 이름>", Some("web-7d4b9c8f55-bbbbb")),
        ("<pod name from the last step>", Some("web-7d4b9c8f55-bbbbb")),
        ("<new-pod>", Some("web-7d4b9c8f55-ccccc")),
        ("<pod ip from above>", None),
        ("<pi-pod>", Some("pi-fffff")),
        ("pi-<pod-id>", Some("pi-fffff")),
        ("web-<hash>-<ID>", Some("web-7d4b9c8f55-bbbbb")),
        ("web-6c9d8b7f54-<suffix>", Some("web-7d4b9c8f55-bbbbb")),
        ("rs web-<hash>", Some("rs web-7d4b9c8f55")),
        ("cache-<pod-id>", None),
        ("<pod-ip>", None),
        ("<cache-pod>", None),
        ("web-7d4b9c8f55-ccccc db-1 web-https web-admin api-6c9d8b7f54-4kq2x", None),
    ] {
        let command = format!("kubectl get {authors}");
        let changed = own_names(&command, &existing, &[listing.clone(), sh(&command)]);
        assert_eq!(changed, own.map(|own| format!("kubectl get {own}")), "{command}");
    }
}

#[test]
fn a_pod_of_an_old_kubectl_run_loses_its_suffix() {
    let command = "kubectl logs shop-6c9d8b7f54-4kq2x";
    let own = own_names(command, &["shop"], &[sh("kubectl run shop --image=nginx")]);
    assert_eq!(own.as_deref(), Some("kubectl logs shop"));
    assert_eq!(own_names(command, &["shop"], &[]), None);
}

#[test]
fn the_old_replica_set_stays_the_old_one() {
    let existing = ["web-7777777777", "web-4444444444"];
    for (new_age, old_age) in [("45s", "2m10s"), ("12m", "12m")] {
        let table = [sh(&format!(
            "NAME   DESIRED   AGE\nweb-5555555555   3   {new_age}\nweb-9999999999   0   {old_age}"
        ))];
        for (authors, own) in ["web-9999999999", "web-5555555555"].iter().zip(existing) {
            let changed = own_names(&format!("kubectl get rs {authors}"), &existing, &table);
            assert_eq!(changed, Some(format!("kubectl get rs {own}")));
        }
    }
}

#[test]
fn redirections_and_markup_are_not_placeholders() {
    assert_eq!(placeholder("curl http://<node ip>:80"), Some("<node ip>"));
    assert_eq!(placeholder("kubectl label node a {key}={value}"), Some("{key}"));
    assert_eq!(placeholder("kubectl label node a {key}-"), Some("{key}"));
    for command in ["sort <in >out", "echo '<h1>a</h1>' ${POD}", "cat <<EOF>a\n<html>\nEOF"] {
        assert_eq!(placeholder(command), None, "{command}");
    }
}

#[test]
fn an_open_quote_takes_the_rest_of_a_long_block() {
    let text = format!("echo '{}", "\n가 b".repeat(5_000));
    assert_eq!(commands(&[sh(&text)]), [text]);
}

#[test]
fn a_deleted_pod_is_followed_by_its_replacement() {
    for (blank, own) in [("<pod>", "web-ccccc"), ("<old pod>", "web-bbbbb")] {
        let command = format!("kubectl logs {blank}");
        let page = [&command, "kubectl get ds web", "kubectl delete pod <pod>", &command].map(sh);
        let changed = own_names(&command, &["web-bbbbb", "web-ccccc"], &page);
        assert_eq!(changed, Some(format!("kubectl logs {own}")));
    }
}

#[test]
fn a_distant_command_does_not_name_an_unlike_file() {
    let mut blocks = vec![yaml(POD), apply("https://example.com/mesh.yaml")];
    blocks.extend(vec![sh("ls"); 20]);
    blocks.push(apply("quota.yaml"));
    names(&blocks, "web-pod.yaml!");
}
