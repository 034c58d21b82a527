//! The pages that an unknown sidecar is assumed to write for a web server in its pod.

use super::{ITEMS_MAX, PLACEHOLDER, add_file, probes, words};
use crate::images::{Image, base_name};
use crate::view::View;
use orrery_api::types::{Container, PodSpec};
use orrery_api::{Str, Value};
use orrery_userland::files::{Entry, Files, parent_dir};

/// The names of directories in which a web server keeps something other than pages.
const NOT_PAGES: [&str; 10] =
    ["cache", "certs", "conf", "dev", "etc", "log", "logs", "run", "secrets", "tmp"];

fn serves_files(container: &Container) -> bool {
    let command = container.command.iter().chain(container.args.iter());
    Image::find(&container.image).is_some_and(|it| matches!(it.like(), "httpd" | "nginx"))
        || command
            .flat_map(|it| words(it))
            .any(|it| matches!(base_name(it), "http.server" | "httpd"))
}

/// Returns the paths of a container's pages: in each volume that it shares with a web server, the
/// index and what the server's probes ask for.
pub(super) fn expected(container: &Container, pod: &PodSpec) -> Vec<Str> {
    let mut pages = Vec::new();
    for server in pod.containers.iter().filter(|it| it.name != container.name && serves_files(it)) {
        for own in container.volume_mounts.iter() {
            let holds_pages = |mount: &Value| {
                mount.at("name") == own.at("name")
                    && !mount.at("mountPath").text().split('/').any(|it| NOT_PAGES.contains(&it))
            };
            if !server.volume_mounts.iter().any(holds_pages) || pages.len() >= ITEMS_MAX {
                continue;
            }
            let dir = own.at("mountPath").text().trim_end_matches('/');
            let probed = probes(server).map(|it| it.at("httpGet").at("path").text());
            let names = probed.filter_map(|it| it.strip_prefix('/'));
            let names = names.filter(|it| !it.is_empty() && !it.contains(['/', '?']));
            pages.extend(names.chain(["index.html"]).map(|it| Str::from(format!("{dir}/{it}"))));
        }
    }
    pages
}

/// Writes those pages whose directories are empty.
pub(super) fn write(view: &mut View<'_>, pages: &[Str]) {
    let mut missing = pages.to_vec();
    missing.retain(|page| view.list(parent_dir(page)).is_ok_and(|entries| entries.is_empty()));
    for page in missing {
        add_file(view, &page, Entry::text(PLACEHOLDER));
    }
}
