// A stand-in for GitHub's raw files and its listing of a tree, and for a blog. No request leaves.

export const REPOSITORY = "https://github.com/acme/labs";

/** @param {string} commands */
const shell = (commands) => `\n\`\`\`sh\n${commands}\n\`\`\`\n`;
/** @param {string} name */
const pod = (name) =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\nspec:\n  containers:\n  - {name: main, image: nginx}\n`;

/** @type {Record<string, string>} */
const LABS = {
  "README.md": `# Pods

<script>window.hasRun = true</script>

Create the pod of \`pod.yaml\`, and look at it.
${shell("kubectl apply -f pod.yaml")}${shell("kubectl get pods --namspace default")}
Choose a node.
${shell("kubectl get node <node-name>")}${shell("hostname")}
Go on to [the next page](two/).
`,
  "pod.yaml": pod("web"),
  "notes.txt": "from the repository\n",
  "setup.sh": "kubectl create namespace shop\n",
  "two/README.md": `# Settings
${shell("kubectl apply -f pod.yaml")}${shell("kubectl -n shop create configmap sizes")}
${shell("$ kubectl get pod web\nNAME   READY   STATUS    RESTARTS   AGE\nweb    1/1     Running   0          3d")}
${shell("kubectl port-forward web 8080:80 &")}
Open [localhost:8080](http://localhost:8080/).
`,
  "two/pod.yaml": pod("db"),
  "course/structure.json": '{"title": "Course", "items": [{"path": "tea", "title": "Brew tea"}]}',
  "course/tea/index.json": JSON.stringify({
    title: "Tea",
    details: {
      intro: { text: "intro.md", background: "setup.sh" },
      steps: [{ title: "Repair the pod", text: "step.md", verify: "check.sh" }],
    },
    backend: { imageid: "kubernetes-kubeadm-2nodes" },
  }),
  "course/tea/intro.md": "The kubelet cannot start a pod.\n",
  "course/tea/setup.sh": "kubectl run tea --image=nginx:9.99; sleep 20\n",
  "course/tea/step.md": `Look at it with \`kubectl get pods\`{{exec}}.

<details><summary>Solution</summary>

\`\`\`
kubectl set image pod/tea tea=nginx
\`\`\`{{exec}}

</details>
`,
  "course/tea/check.sh": "kubectl wait --for=condition=Ready pod/tea --timeout=15s\n",
};

/** @type {Record<string, string>} */
const WEBSITE = {
  "content/ko/docs/tasks/sample.md": `---
title: 파드 만들기
---

## {{% heading "prerequisites" %}}

{{< include "cluster.md" >}}

1. {{< glossary_tooltip text="파드" term_id="pod" >}}의 매니페스트는 다음과 같다.

   {{% code_sample file="pods/web.yaml" %}}
${shell("kubectl apply -f https://k8s.io/examples/pods/web.yaml")}`,
  "content/ko/includes/cluster.md": "클러스터가 필요하다.\n",
  "content/ko/examples/pods/web.yaml": pod("web"),
};

/** @param {URL} url */
function bodyOf({ host, pathname }) {
  if (host === "api.github.com") {
    const tree = Object.keys(LABS).map((path) => ({ path, type: "blob", mode: "100644" }));
    return JSON.stringify({ sha: "0", tree, truncated: false });
  }
  const [, owner, , , ...path] = pathname.split("/");
  return (owner === "acme" ? LABS : WEBSITE)[path.join("/")];
}

/**
 * Answers every https request of a page. The blog has the pages of `statuses`, and no CORS for others.
 * @param {import("playwright-core").Page} page
 * @param {string[]} requests Gets each address.
 * @param {Record<string, number>} [statuses] By the file's name. GitHub's files get them too.
 */
export function standIn(page, requests, statuses = {}) {
  return page.route(/^https:/, (route) => {
    const url = new URL(route.request().url());
    const headers = { "access-control-allow-origin": "*" };
    requests.push(url.href);
    if (url.host === "blog.example") {
      const status = statuses[url.pathname.slice(1)];
      return status ? route.fulfill({ status, headers }) : route.abort();
    }
    const refusal = statuses[url.pathname.split("/").pop() ?? ""];
    if (refusal) return route.fulfill({ status: refusal, headers });
    const body = bodyOf(url);
    return route.fulfill({ status: body === undefined ? 404 : 200, headers, body });
  });
}
