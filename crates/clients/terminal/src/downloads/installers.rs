//! Stand-ins for the downloads that install a program which is simulated: Helm, kubectl and etcd's
//! clients. Each stand-in runs the simulated program, whatever version its address names.

use orrery_api::Str;
use orrery_api::bytes::to_text;
use orrery_userland::{gzip, tar_of_programs};

/// The version that is called the latest stable one.
const STABLE: &str = "v1.36.2";

/// Returns a script that runs a simulated program.
fn program(name: &str) -> String {
    format!("#!/bin/sh\nexec /usr/bin/{name} \"$@\"\n")
}

fn archive(folder: &str, names: &[&str]) -> String {
    let members = names.iter().map(|name| (format!("{folder}/{name}"), program(name)));
    to_text(&gzip::compress(tar_of_programs(members).as_bytes()))
}

/// Returns the program that an address installs, and the text that stands in for its download.
pub(super) fn stand_in(url: &str) -> Option<(&'static str, Str)> {
    let address = url.strip_prefix("https://")?;
    let (folder, file) = address.rsplit_once('/')?;
    let is_release = ["dl.k8s.io/", "storage.googleapis.com/kubernetes-release/"]
        .iter()
        .any(|it| address.starts_with(it));
    let is_of_etcd = ["github.com/etcd-io/etcd/releases/", "storage.googleapis.com/etcd/"]
        .iter()
        .any(|it| address.starts_with(it));
    let archived = file.strip_suffix(".tar.gz").filter(|it| it.ends_with("-linux-amd64"));
    let (name, text) = match (file, archived) {
        _ if address.starts_with("raw.githubusercontent.com/helm/helm/")
            && folder.ends_with("/scripts")
            && file.starts_with("get") =>
        {
            ("helm", "#!/bin/bash\necho 'helm is already installed at /usr/bin/helm'\n".to_owned())
        }
        (_, Some(_)) if folder == "get.helm.sh" => ("helm", archive("linux-amd64", &["helm"])),
        (_, Some(name)) if is_of_etcd => ("etcdctl", archive(name, &["etcdctl", "etcdutl"])),
        ("stable.txt", _) if is_release => ("kubectl", STABLE.to_owned()),
        ("kubectl", _) if is_release => ("kubectl", program("kubectl")),
        _ => return None,
    };
    Some((name, text.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_simulated_program_has_a_stand_in() {
        for (address, name) in [
            ("raw.githubusercontent.com/helm/helm/main/scripts/get-helm-3", Some("helm")),
            ("get.helm.sh/helm-v3.15.0-linux-amd64.tar.gz", Some("helm")),
            ("dl.k8s.io/release/v1.33.0/bin/linux/amd64/kubectl", Some("kubectl")),
            ("dl.k8s.io/release/v1.33.0/bin/linux/amd64/kube-apiserver", None),
            ("github.com/derailed/k9s/releases/download/v1/k9s-linux-amd64.tar.gz", None),
        ] {
            assert_eq!(stand_in(&format!("https://{address}")).map(|it| it.0), name, "{address}");
        }
    }
}
