//! The manual's list of rules, and the manifests of its examples.

use orrery_lang::{Lang, Texts};

use crate::{RULES, Rule};

/// The sound application to which every example leads.
pub const WEB: &str = "\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: web
        image: acme/web:1
        ports: [{name: http, containerPort: 8080}]
        resources: {limits: {cpu: 500m, memory: 256Mi}}
        readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: http}]
";

const INTRODUCTION: Texts = [
    "# Rules

<!-- Generated from crates/advice/rules. -->

The API server accepts a Service whose selector has a typo, and every request to it then fails. These rules find such
faults between objects, without running anything. The [editor](../../use/editor.md) shows them before you press *Apply*, and
[`orrery check`](../../check/stress-test.md) reports them in the same words. Its runs have [further findings](../findings.md).

A rule reports only a *near miss*: a name or a selector that is almost that of another object in your files. It assumes that
anything else is kept elsewhere. A fix is offered only if it removes its finding and causes no other.

Each example changes this file. The faulty version has the `-` lines in place of the `+` lines, and an example that begins with
`---` adds objects.",
    "# 규칙

<!-- Generated from crates/advice/rules. -->

셀렉터에 오타가 있는 서비스도 API 서버는 허용하지만, 그 서비스로 가는 요청은 모두 실패합니다. 여기 있는 규칙은 오브젝트 사이의 이런 문제를
실행하지 않고 찾아냅니다. [편집기](../../use/editor.ko.md)는 *적용*을 누르기 전에 알려 주고, [`orrery check`](../../check/stress-test.md)도
같은 문장으로 보고합니다. 실행해 봐야 알 수 있는 문제는 [발견 사항](../findings.md)에 있습니다.

규칙은 이름이나 셀렉터가 파일 안의 다른 오브젝트와 거의 같을 때만 문제로 보고합니다. 그 밖에 없는 오브젝트는 다른 곳에 정의되어 있다고
가정합니다. 수정안은 그 문제를 없애고 새 문제를 만들지 않을 때만 제시합니다.

예제는 모두 다음 파일을 바꾼 것입니다. 문제가 있는 파일에는 `+` 줄 대신 `-` 줄이 있고, `---`로 시작하는 예제는 오브젝트를 추가합니다.",
];

/// Returns the page of the manual.
pub fn page(lang: Lang) -> String {
    let mut page = format!("{}\n\n```yaml\n{WEB}```\n", INTRODUCTION[lang]);
    for Rule { name, about, example, .. } in RULES {
        page += &format!("\n## {name}\n\n{}\n\n```diff\n{example}```\n", about[lang]);
    }
    page
}

impl Rule {
    /// Returns the whole application of the example, with its fault.
    pub fn faulty(&self) -> String {
        match self.example.starts_with(" ---") {
            true => WEB.to_owned() + &self.without('+'),
            false => WEB.replace(&self.without('-'), &self.without('+')),
        }
    }

    /// Returns the same application without the fault.
    pub fn sound(&self) -> String {
        match self.example.starts_with(" ---") {
            true => WEB.to_owned() + &self.without('-'),
            false => WEB.to_owned(),
        }
    }

    /// Returns one side of the example: its lines other than those with this sign.
    fn without(&self, sign: char) -> String {
        let lines = self.example.split_inclusive('\n').filter(|line| !line.starts_with(sign));
        lines.map(|line| &line[1..]).collect()
    }
}
