//! Each test damages a sound manifest, and expects the fixes to bring it back.

use orrery_api::{Resource, Value, decode};
use orrery_manifest::read;

use crate::{Checker, Finding, Live, Offline, Server, Severity, TextFinding, Verdict};

const APP: &str = r#"apiVersion: apps/v1
kind: Deployment
metadata:
  name: web # 이름
spec:
  replicas: 3
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web # pods
    spec:
      containers:
      - name: main
        image: example/web:1 # ours
        imagePullPolicy: Always
        ports:
        - containerPort: 5000 # http
        env:
        - name: LEVEL
          value: "1.10"
        readinessProbe:
          periodSeconds: 60
          tcpSocket: {port: 5000}
        resources:
          limits:
            memory: 512Mi
---
apiVersion: v1
kind: Service
metadata:
  name: front
spec:
  selector:
    app: web # service
  ports:
  - port: 80
    targetPort: 5000
"#;

/// An empty cluster in which every program listens on port 5000.
struct Listening;

impl Server for Listening {
    fn dry_run(&mut self, objects: &[Value]) -> Vec<Verdict> {
        Offline.dry_run(objects)
    }

    fn serves(&self, _: &str, _: &str) -> bool {
        false
    }
}

impl Live for Listening {
    fn listening_ports(&self, _: &Value) -> Option<Vec<u16>> {
        Some(vec![5000])
    }
}

fn check(text: &str) -> Vec<Finding> {
    Checker::default().check(text, &mut Listening)
}

fn only_finding(text: &str) -> Finding {
    let mut findings = check(text);
    assert_eq!(findings.len(), 1, "{text}\n{findings:?}");
    findings.remove(0)
}

fn fix_all(text: &str) -> String {
    Checker::default().fix_all(text, &mut Listening).text
}

fn first_fix(text: &str) -> String {
    only_finding(text).fixes[0].apply(text, &[]).unwrap()
}

fn values(text: &str) -> Vec<Value> {
    let (documents, error) = read(text);
    assert_eq!(error, None, "{text}");
    documents.into_iter().map(|it| it.value).collect()
}

fn each_line(change: impl Fn(usize, &str) -> String) -> String {
    APP.lines().enumerate().map(|(row, line)| change(row + 1, line) + "\n").collect()
}

#[test]
fn a_slip_has_one_finding_whose_fix_restores_the_text() {
    assert_eq!(check(APP), []);
    for (right, wrong) in [
        ("apps/v1", "extensions/v1beta1"),
        ("apiVersion: apps/v1\n", ""),
        ("apiVersion: apps", "apiversion: apps"),
        ("kind: Deployment", "kind: deployment"),
        ("kind: Service", "type: service"),
        ("kind: Service\n", ""),
        ("name: front", "name: Front"),
        ("replicas: 3", "replica: 3"),
        ("replicas: 3", "replicas: \"3\""),
        ("replicas: 3", "replicas:3"),
        ("  replicas: 3", "\treplicas: 3"),
        ("  replicas: 3", "\u{a0}\u{a0}replicas: 3"),
        ("  template:", "  template"),
        ("          periodSeconds", "+          periodSeconds"),
        ("image: example", "image: image: example"),
        ("imagePullPolicy", "image_pull_policy"),
        ("imagePullPolicy", " imagePullPolicy"),
        ("  image:", "- image:"),
        ("Always", "always"),
        ("apiVersion: v1", "  apiVersion: v1"),
        ("  - containerPort", "- containerPort"),
        ("env:", "  env:"),
        ("memory", "Memory"),
        ("memory:", "memory"),
        ("{port:", "{prot:"),
        ("- port", "-port"),
        ("\"1.10\"", "1.10"),
        ("\"1.10\"", "\"1.10"),
        ("Seconds: 60", "Seconds: 1m"),
        ("512Mi", "512MB"),
        ("web # pods", "webs # pods"),
        ("app: web\n", "app: other\n"),
        ("targetPort: 5000", "targetPort: \"5000\""),
    ] {
        let text = APP.replace(right, wrong);
        only_finding(&text);
        assert_eq!(fix_all(&text), APP, "{wrong}");
    }
}

#[test]
fn what_the_server_accepts_is_fixed_only_by_choice() {
    for (right, wrong) in [
        ("512Mi", "512m"),
        ("web # service", "web-app # service"),
        ("targetPort: 5000", "targetPort: 8080"),
        ("---\n", ""),
    ] {
        let text = APP.replace(right, wrong);
        assert_eq!(only_finding(&text).fixes[0].apply(&text, &[]).unwrap(), APP, "{wrong}");
        assert_eq!(fix_all(&text), text, "{wrong}");
        let refused =
            format!("{text}---\napiVersion: v1\nkind: Namespace\nmetadata: {{name: Blog}}\n");
        assert_eq!(fix_all(&refused), refused.replace("Blog", "blog"), "{wrong}");
    }
}

#[test]
fn fixing_all_leaves_any_accepted_text_as_it_is() {
    let mut accepted = 0;
    for seed in 0..400 {
        let mut rng = orrery_sim::Rng::new(seed);
        let words: Vec<&str> = APP.split_inclusive([' ', '\n']).collect();
        let mut draw = || rng.below(words.len() as u64) as usize;
        let mut changed = words.clone();
        changed[draw()] = words[draw()];
        let text = changed.concat();
        let (documents, error) = read(&text);
        let objects: Vec<Value> = documents.into_iter().map(|it| it.value).collect();
        let is_known = |it: &Value| {
            let resource = Resource::of_kind(it.at("apiVersion").text(), it.at("kind").text());
            resource.is_some_and(|kind| decode::examine(kind.ty(), it).unknown.is_empty())
        };
        if error.is_none()
            && objects.iter().all(is_known)
            && Offline.dry_run(&objects).iter().all(Result::is_ok)
        {
            accepted += usize::from(text != APP);
            assert_eq!(fix_all(&text), text);
        }
    }
    assert!(accepted >= 10, "{accepted}");
}

#[test]
fn fixing_all_keeps_values_as_they_are_written() {
    let map =
        |data: &str| format!("apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\n{data}");
    let list = map("data:\n- BROKERS=a:9092,b:9092\n- OPTIONS=c=1 d=2\n");
    let right = map("data: {BROKERS: 'a:9092,b:9092', OPTIONS: c=1 d=2}");
    assert_eq!(values(&fix_all(&list)), values(&right));
    let ambiguous = map("data: BROKERS=a:9092,b:9092\n");
    assert_eq!(fix_all(&ambiguous), ambiguous);
    let with = |args: &str| APP.replace("imagePullPolicy: Always", args);
    assert_eq!(values(&fix_all(&with("args: 1.10"))), values(&with("args: ['1.10']")));
}

#[test]
fn a_thousand_errors_are_fixed_at_once() {
    let with = |quote: &str| {
        let variable = |at| format!("\n        - {{name: V{at}, value: {quote}{at}{quote}}}");
        APP.replace("env:", &format!("env:{}", (0..1000).map(variable).collect::<String>()))
    };
    assert_eq!(fix_all(&with("")), with("\""));
}

#[test]
fn a_patch_is_called_that_and_is_left_alone() {
    let head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec:\n";
    let container =
        |fields: &str| format!("{head}  template: {{spec: {{containers: [{fields}]}}}}\n");
    for text in [
        format!("{head}  replicas: 5\n"),
        container("{name: web, env: [{name: A, value: b}]}"),
        container("{name: web, image: example/web:2}"),
        container("{name: proxy, $patch: delete}"),
        "- {op: replace, path: /spec/replicas, value: 5}\n".to_owned(),
    ] {
        assert!(only_finding(&text).sentence()[0].contains("patch"), "{text}");
        assert_eq!(fix_all(&text), text);
    }
}

#[test]
fn a_stray_key_is_named_and_no_block_is_moved_below_it() {
    let text = APP.replace("      labels:", "  strategy:\n      labels:");
    let finding = only_finding(&text);
    assert_eq!(text.lines().nth(finding.at.span.from.line as usize - 1), Some("  strategy:"));
    assert_eq!(finding.fixes.len(), 1);
    assert_eq!(finding.fixes[0].apply(&text, &[]).unwrap(), APP);
    assert_eq!(fix_all(&text), text);
}

#[test]
fn a_fix_that_writes_a_wrong_value_is_not_offered() {
    let text = APP.replace("image: example/web:1", "image: name: example/web:1");
    let finding = only_finding(&text);
    assert!(finding.fixes.iter().all(|it| !it.label[0].contains("name:example")), "{finding:?}");
    assert!(!fix_all(&text).contains("name:example"));
}

#[test]
fn fixing_all_names_the_problems_that_an_earlier_one_hid() {
    let slip = APP.replace("replicas: 3", "replica: 3");
    let fixed = Checker::default().fix_all(&format!("$ cat app.yaml\n{slip}"), &mut Listening);
    let expected = "The field is called `replicas`, not `replica`. → Change to `replicas`";
    assert_eq!(fixed.labels[1][0], expected);
}

#[test]
fn a_wrong_structure_is_rebuilt_with_its_comments() {
    for (right, wrong) in [
        ("  selector:\n    matchLabels:\n      app: web\n", ""),
        ("    matchLabels:\n  ", ""),
        ("    metadata:\n      labels:\n        app: web", ""),
        ("  app: web # pods", "app: web # pods"),
        ("app: web # pods", "- app: web # pods"),
        ("spec:\n  replicas: 3", "replicas: 3\nspec:"),
        ("ports:\n        - containerPort", "port"),
        ("- containerPort: 5000", "- 5000"),
        ("- name: main", "  name: main"),
        ("- name: LEVEL\n          value: \"1.10\"", "  LEVEL: 1.10"),
        ("name: LEVEL\n          value: \"1.10\"", "LEVEL=1.10"),
        ("resources:\n          limits", "limits"),
        ("app: web # service", "matchLabels:\n      app: web # service"),
        ("---", "--- The Service"),
        ("  template:", "  ...\n  template:"),
    ] {
        let text = APP.replace(right, wrong);
        only_finding(&text);
        let fixed = fix_all(&text);
        assert_eq!(values(&fixed), values(APP), "{fixed}");
        for comment in ["# 이름", "# pods", "# ours", "# http", "# service"] {
            assert!(fixed.contains(comment), "{fixed}");
        }
    }
}

#[test]
fn what_surrounds_the_manifests_is_removed() {
    let fenced = APP.replace("---", "```\n\n### Next\n\n```yaml");
    let markdown = format!("Here:\n```yaml\n{fenced}```\nRun:\n```sh\nkubectl get po\n```\n");
    assert_eq!(only_finding(&markdown).sentence()[0], "This is Markdown with 2 manifests.");
    for text in [
        markdown,
        format!("`{}`", APP.trim_end()),
        format!("$ cat app.yaml\n{APP}"),
        format!("laptop:my notes kim$ cat app.yaml\n{APP}"),
        format!("C:\\work>kubectl get all -o yaml\n{APP}"),
        format!("yaml{APP}"),
        format!("yamlCopy{}", APP.replace("---\n", "front.yaml\nyaml")),
        format!("[root@master ~]# cat app.yaml\n{APP}[root@master ~]# ls\napp.yaml\n"),
        format!("cat <<EOF | kubectl apply -f -\n{APP}EOF\nservice/front created\n"),
        format!("app.yaml:\n{}Why does it fail?\n", APP.replace("---", "서비스는 다음과 같다.")),
        format!("My file:\n\n{}", each_line(|_, line| format!("    {line}"))),
        format!(
            "# Notes\n\n- Save this\n    ```yaml\n{}    ```\n",
            each_line(|_, it| format!("    {it}"))
        ),
        format!("1\n2\n3\n4\n{APP}"),
        each_line(|number, line| format!("{number:>6}\t{line}")),
        each_line(|number, line| format!("{number:<4}{line}")),
        each_line(|number, line| format!("{number} {line}")),
        each_line(|number, line| format!("{number}{line}")),
        each_line(|number, line| format!("{number}\n{line}")),
        each_line(|_, line| format!("> {line}")),
    ] {
        only_finding(&text);
        assert_eq!(fix_all(&text), APP, "{text}");
        assert_eq!(fix_all(&text.replace('\n', "\r\n")), APP.replace('\n', "\r\n"));
    }
}

#[test]
fn a_caption_takes_no_action_of_a_template_with_it() {
    let template = ["{{- if .Values.on }}\n", APP, "{{- end }}\n"].concat();
    assert_eq!(fix_all(&format!("web.yaml\nyaml{template}")), template);
}

#[test]
fn a_doubtful_value_has_a_suggestion() {
    let sound = APP.replace("name: front", "name: front\n  labels:\n    tier: edge");
    for (right, wrong) in [
        ("example/web:1", "EXAMPLE/Web:1"),
        ("example/web:1", "https://example/web:1"),
        ("kind: Service", "kind: Service종류를 적는 곳"),
        ("edge", "edge (or core)"),
        ("edge", "edge 바깥에서 들어오는 요청을 가장 먼저 받는 계층이라는 뜻"),
    ] {
        let text = sound.replace(right, wrong);
        let fix = &only_finding(&text).fixes[0];
        assert!(!fix.is_certain, "{wrong}");
        assert_eq!(fix.apply(&text, &[]).unwrap(), sound);
    }
}

#[test]
fn a_misspelled_key_of_a_map_keeps_its_value() {
    let claim = "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: a}\nspec:\n  \
        accessModes: [ReadWriteOnce]\n  resources:\n    requests:\n      storage: 7Gi\n";
    assert_eq!(fix_all(&claim.replace("storage", "stroage")), claim);
}

#[test]
fn the_width_of_a_tab_is_found_beside_other_slips() {
    let sound = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n    name: a\n    namespace: b\n";
    assert_eq!(fix_all(&sound.replace(": v1", ":v1").replace("    name:", "\tname:")), sound);
}

#[test]
fn old_versions_are_converted() {
    let head = |version: &str, kind: &str| {
        format!("apiVersion: {version}\nkind: {kind}\nmetadata: {{name: a}}\nspec:\n")
    };
    let old = head("extensions/v1beta1", "Ingress")
        + "  rules:\n  - http:\n      paths:\n      - backend:\n          \
           serviceName: a\n          servicePort: http\n";
    let new = head("networking.k8s.io/v1", "Ingress")
        + "  rules: [{http: {paths: [{pathType: ImplementationSpecific, \
           backend: {service: {name: a, port: {name: http}}}}]}}]";
    assert_eq!(values(&fix_all(&old)), values(&new));

    let autoscaler = |version: &str, target: &str| {
        head(version, "HorizontalPodAutoscaler")
            + "  maxReplicas: 3\n  metrics:\n  - type: Resource\n    resource:\n      name: cpu\n"
            + target
    };
    let old = autoscaler("autoscaling/v2beta1", "      targetAverageUtilization: 50");
    let target = "      target: {type: Utilization, averageUtilization: 50}";
    assert_eq!(values(&fix_all(&old)), values(&autoscaler("autoscaling/v2", target)));

    assert!(only_finding(&head("serving.knative.dev/v1", "Service")).fixes.is_empty());
}

#[test]
fn the_fields_of_a_server_are_removed_from_a_list() {
    let clean = "apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: Service\n  \
        metadata:\n    name: a\n  spec:\n    ports:\n    - port: 80\n";
    let exported = clean.replace("  spec:\n", "    uid: b\n  spec:\n    clusterIP: 10.0.0.9\n")
        + "  status:\n    loadBalancer: {}\n";
    assert_eq!(only_finding(&exported).at.span.from.line, 8);
    assert_eq!(first_fix(&exported), clean);
    assert!(first_fix(&exported.replace("10.0.0.9", "None")).contains("clusterIP: None"));
}

#[test]
fn json_stays_json() {
    let clean = values(APP).remove(1);
    let mut exported = clean.clone();
    *exported.entry_path(&["metadata", "uid"]) = "a".into();
    let fixed = first_fix(&exported.to_json_pretty());
    assert_eq!(orrery_manifest::parse_json(&fixed).ok(), Some(clean));
}

#[test]
fn a_template_has_one_form() {
    let replicas = "{{- if not .Values.hpa.enabled }}\n  replicas: {{ .Values.n | default 3 }}\n  \
        {{- end }}";
    let variables = "{{- range $k, $v := .Values.env }}\n        - name: {{ $k }}\n          \
        value: {{ $v | quote }}\n        {{- end }}";
    let text = APP
        .replace("example/web:1", "<registry>/web:${TAG}")
        .replace("name: web", "name: {{ include \"a.name\" . }}")
        .replace("replicas: 3", replicas)
        .replace("- name: LEVEL\n          value: \"1.10\"", variables)
        .replace("memory: 512Mi", "{{- toYaml .Values.limits | nindent 12 }}");
    let finding = only_finding(&text);
    assert_eq!(finding.severity, Severity::Error);
    let fix = &finding.fixes[0];
    assert!(!fix.is_certain);
    assert_eq!(check(&fix.apply(&text, &[]).unwrap()), []);
    let answers = ["example", "1", "web", "false", "3", "{LEVEL: '1.10'}", "memory: 512Mi"];
    assert_eq!(fix.apply(&text, &answers.map(String::from)).unwrap(), APP);
}

#[test]
fn the_content_of_files_and_commands_is_left_alone() {
    let content = "data:\n  page: <b>hi</b>\n  rule: '{{ $labels.pod }}'\n  file: |\n    ```\n    \
        {{ if .Ready }}${HOME} <your-name>{{ end }}\n    ...\n    $ ls\n";
    let config = format!("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\n{content}");
    assert_eq!(check(&config), []);
    let template = config.replace("name: app", "name: {{ .Release.Name }}");
    assert_eq!(only_finding(&template).fixes[0].apply(&template, &[]).unwrap(), config);
    let command = "command: [sh, -c, 'cat <in >${OUT}']";
    assert_eq!(check(&APP.replace("imagePullPolicy: Always", command)), []);
}

#[test]
fn fix_all_does_not_guess() {
    for (right, wrong) in [
        ("replicas: 3", "colour: red"),
        ("replicas: 3", "replicas: many"),
        ("Always", "Sometimes"),
        ("web # service", "database"),
    ] {
        let text = APP.replace(right, wrong);
        assert!(!only_finding(&text).fixes.is_empty());
        assert_eq!(fix_all(&text), text);
    }
    let unknown_program = APP.replace("targetPort: 5000", "targetPort: 80");
    assert_eq!(Checker::default().check(&unknown_program, &mut Offline), []);
}

#[test]
fn a_headless_service_needs_no_port_without_a_cluster() {
    let text = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {clusterIP: None}\n";
    let findings = Checker::default().check(text, &mut Offline);
    assert!(findings.iter().all(|it| it.severity != Severity::Error), "{findings:?}");
}

#[test]
fn lost_indentation_is_said_once() {
    let finding = only_finding(&each_line(|_, line| line.trim_start().to_owned()));
    assert_eq!(finding.sentence()[0].matches("indentation").count(), 1);
    assert_eq!(finding.severity, Severity::Error);
}

#[test]
fn lost_indentation_is_restored_beside_other_slips() {
    let flat = each_line(|_, line| line.trim_start().to_owned());
    for slips in [
        &[("kind: Deployment", "kind: deployment"), ("- name: main", "-name: main")][..],
        &[("imagePullPolicy", "imagepullpolicy"), ("containerPort", "containerPrt")],
        &[("periodSeconds", "          periodSeconds")],
    ] {
        let text = slips.iter().fold(flat.clone(), |text, slip| text.replace(slip.0, slip.1));
        let text = text.replace("resources:\nlimits:\nmemory: 512Mi\n", "");
        let limits = "        resources:\n          limits:\n            memory: 512Mi\n";
        assert_eq!(values(&fix_all(&text)), values(&APP.replace(limits, "")), "{slips:?}");
    }
}

#[test]
fn joined_lines_are_broken() {
    assert_eq!(only_finding(&APP.replace("\nkind: Service", "kind: Service")).fixes.len(), 1);
    for (right, wrong) in [
        ("\nkind: Service", "kind: Service"),
        ("\n  name: front", " name: front"),
        ("front\nspec", "frontspec"),
        ("\n        image:", " image:"),
    ] {
        let text = APP.replace(right, wrong);
        assert_eq!(only_finding(&text).fixes[0].apply(&text, &[]).unwrap(), APP);
    }
}

#[test]
fn a_field_moves_one_level_below_an_empty_parent() {
    assert_eq!(fix_all(&APP.replace("  app: web # pods", "app: web # pods")), APP);
}

#[test]
fn a_template_that_includes_itself_ends() {
    let call = "{{ include \"a\" . }}";
    let text = format!("{{{{ define \"a\" }}}}{call}{call}{{{{ end }}}}\nkind: {call}\n");
    assert!(only_finding(&text).fixes.is_empty());
}

#[test]
fn findings_of_an_unfinished_text_are_within_it() {
    for (end, _) in APP.char_indices().step_by(3) {
        let text = &APP[..end];
        for finding in check(text) {
            assert!(finding.at.span.from.line as usize <= text.lines().count(), "{text}");
            assert!(finding.fixes.iter().all(|it| it.apply(text, &[]).is_some()), "{text}");
        }
    }
}
