//! Tests of lines that are typed in the past.

use super::*;

/// Returns a page that is rewound to before its Deployment was scaled, with a file in its editor.
fn rewound() -> Page {
    let mut page = Page::with_web();
    let position = page.clock.position;
    page.run_for("kubectl scale deployment web --replicas=1", 10);
    page.seek(SeekTo::Position(position));
    page.send(Intent::Save { file: "note.txt".into(), text: "from the editor\n".into() });
    page
}

#[test]
fn a_line_that_changes_nothing_prints_its_output_and_starts_no_branch() {
    for (line, output) in [
        ("kubectl get deployment web", "3/3"),
        ("kubectl get pods | grep -c Running", "3"),
        ("kubectl logs deploy/web | head -1", "docker-entrypoint"),
        ("kubectl scale deployment web --replicas=5 --dry-run=server", "dry run"),
        ("kubectl get pod nothing", "NotFound"),
        ("cat note.txt", "from the editor"),
    ] {
        let mut page = rewound();
        let before = (page.clock.position, page.host.report());
        assert_eq!(page.toasts(Intent::Type(line.into())), [""; 0], "{line}");
        assert!(page.output.last().unwrap().contains(output), "{line}: {:?}", page.output);
        assert_eq!((page.clock.position, page.host.report()), before, "{line}");
        assert_eq!(page.host.session.branches().len(), 1, "{line}");
    }
}

#[test]
fn a_line_that_changes_an_object_a_file_or_the_shell_starts_a_branch() {
    for line in [
        "kubectl scale deployment web --replicas=5",
        "kubectl get pods > pods.txt",
        "kubectl config set-context --current --namespace=other",
        "kubectl exec deploy/web -- touch /tmp/a",
        "kubectl get pods -w",
        "export A=1",
        "cd /tmp",
        "sleep 30 &",
        "ssh node-1 sudo systemctl stop kubelet",
        "etcdctl put a b",
        "traffic start deployment/web",
    ] {
        let mut page = rewound();
        page.perform(Intent::Type(line.into()));
        assert_eq!(page.host.session.branches().len(), 2, "{line}: {:?}", page.output);
        assert!(page.host.session.cluster().terminal().file("note.txt").is_some(), "{line}");
    }
}
