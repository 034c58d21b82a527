//! Stand-ins for the public charts of the add-ons that are simulated.
//!
//! Each is made from the add-on's manifest in the examples. It has a few of the real chart's
//! values, and its notes name any other that was given.

use crate::chart::ChartFiles;
use crate::repo::unpack;

pub(crate) struct Addon {
    /// The address of its repository.
    pub url: &'static str,
    pub name: &'static str,
    pub version: &'static str,
    pub app_version: &'static str,
    manifest: &'static str,
    /// The namespace that the manifest names.
    namespace: &'static str,
    values: &'static str,
    /// The texts of the manifest that the values replace.
    templates: &'static [(&'static str, &'static str)],
}

pub(crate) const ADDONS: [Addon; 3] = [
    Addon {
        url: "https://kubernetes.github.io/ingress-nginx",
        name: "ingress-nginx",
        version: "4.14.1",
        app_version: "1.14.1",
        manifest: include_str!("../../../../examples/ingress-nginx.yaml"),
        namespace: "ingress-nginx",
        values: "controller:\n  replicaCount: 1\n  service:\n    type: LoadBalancer\n    \
                 nodePorts: {http: '', https: ''}\n  ingressClassResource: {default: false}\n",
        templates: &[
            ("ingress-nginx-controller", "{{ include \"fullname\" . }}-controller"),
            ("type: LoadBalancer", "type: {{ .Values.controller.service.type }}"),
            ("nodePort: 30080", "nodePort: {{ .Values.controller.service.nodePorts.http | int }}"),
            ("nodePort: 30443", "nodePort: {{ .Values.controller.service.nodePorts.https | int }}"),
            ("  annotations: {orrery.sim/yield-node-ports: \"true\"}\n", ""),
            (
                "spec:\n  selector:\n",
                "spec:\n  replicas: {{ .Values.controller.replicaCount }}\n  selector:\n",
            ),
            (
                "  name: nginx\n",
                "  name: nginx\n  annotations:\n    ingressclass.kubernetes.io/is-default-class: \
                 {{ .Values.controller.ingressClassResource.default | quote }}\n",
            ),
        ],
    },
    Addon {
        url: "https://metallb.github.io/metallb",
        name: "metallb",
        version: "0.15.2",
        app_version: "0.15.2",
        manifest: include_str!("../../../../examples/metallb.yaml"),
        namespace: "metallb-system",
        values: "{}\n",
        templates: &[],
    },
    Addon {
        url: "https://kubernetes-sigs.github.io/metrics-server",
        name: "metrics-server",
        version: "3.13.0",
        app_version: "0.8.0",
        manifest: include_str!("../../../../examples/metrics-server.yaml"),
        namespace: "kube-system",
        values: "{}\n",
        templates: &[],
    },
];

impl Addon {
    pub(crate) fn at(url: &str) -> Option<&'static Self> {
        ADDONS.iter().find(|it| it.url == url.trim_end_matches('/'))
    }

    pub(crate) fn files(&self) -> ChartFiles {
        // Helm creates the release's namespace, if it is asked to.
        let objects = self.manifest.split("---\n").filter(|it| !it.contains("\nkind: Namespace\n"));
        let mut manifest = Vec::from_iter(objects).join("---\n").replace(
            &format!("namespace: {}", self.namespace),
            "namespace: {{ .Release.Namespace | quote }} ",
        );
        for (text, template) in self.templates {
            manifest = manifest.replace(text, template);
        }
        let chart = include_str!("charts/addon.txt")
            .replace("<NAME>", self.name)
            .replace("<VERSION>", self.version)
            .replace("<APP_VERSION>", self.app_version)
            .replace("<VALUES>", self.values)
            .replace("<MANIFEST>", &manifest);
        unpack(&chart)
    }
}
