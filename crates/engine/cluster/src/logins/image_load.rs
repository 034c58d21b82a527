//! `minikube image load` and `kind load docker-image`, which put images into the nodes' runtimes.
//!
//! The workstation has no images of its own, so any valid name is taken to have been built there.

use orrery_api::quote;
use orrery_kubelet::cri::Reference;
use orrery_machines::tools::ToolResult;
use orrery_sim::support::Table;
use orrery_sim::{HostId, Printout, declined, wrap};
use orrery_userland::getopt::{Flags, Style};

use super::script::{Outcome, noted};
use crate::Cluster;

/// Maximum number of images in one command.
const IMAGES_MAX: usize = 32;

impl Cluster {
    /// Runs the command of `kind` or `minikube`, with the arguments after its name.
    pub(super) fn run_image_load(&mut self, program: &str, rest: &[&str]) -> Outcome {
        let name = if program == "kind" { "kind load docker-image" } else { "minikube image load" };
        let tables = [Table::of(include_str!("image_load.support"), name)];
        let args = Flags::new(program, &tables, Style::Pflag).parse(rest)?;
        let loaded = self.load_images(&args.operands, &args.values("nodes"));
        loaded.map_err(|reason| ToolResult::failed(1, wrap!(reason, "{program}: {reason}\n")))?;
        let images = args.operands.join(", ");
        Ok(noted(&format!("Orrery loaded {images} by name only, without contents.")))
    }

    /// Loads images onto the nodes in these comma-separated lists, or onto all that are on.
    fn load_images(&mut self, images: &[&str], nodes: &[&str]) -> Result<(), Printout> {
        if !(1..=IMAGES_MAX).contains(&images.len()) {
            return Err(format!("name 1 to {IMAGES_MAX} images").into());
        }
        let mut references = Vec::new();
        for image in images {
            if [".tar", ".tar.gz", ".tgz"].iter().any(|it| image.ends_with(it)) {
                return Err(declined!("loading an archive is not simulated"));
            }
            references.push(Reference::parse(image).map_err(|error| error.to_string())?);
        }
        let can_load = |host: &HostId| self.has_kubelet(*host) && self.network().is_up(*host);
        let mut hosts = Vec::new();
        for name in nodes.iter().flat_map(|list| list.split(',')) {
            let host = self.topology.host(name).filter(can_load);
            hosts.push(host.ok_or_else(|| format!("no running node is called {}", quote(name)))?);
        }
        if nodes.is_empty() {
            hosts.extend(self.topology.hosts().filter(can_load));
        }
        if hosts.is_empty() {
            return Err("no running node has a simulated container runtime".into());
        }
        for host in hosts {
            if let Some(kubelet) = self.hosts.last_kubelet_mut(host) {
                references.iter().for_each(|reference| kubelet.load_image(reference));
            }
        }
        Ok(())
    }
}
