//! `Localhost` seccomp and AppArmor profiles, which must be on the node.
//!
//! Models containerd's loading of them. Departure: no system call is blocked.

use super::container_env::security_setting;
use super::node_context::{NodeContext, Out};
use super::worker::{PodWorker, container_at};

impl PodWorker {
    /// Checks the profiles of container `at`. Fails with the runtime's message.
    pub(super) fn load_profiles(
        &self,
        at: usize,
        host: &mut NodeContext,
        out: &mut Out,
    ) -> Result<(), String> {
        let container = container_at(&self.pod.spec, at);
        let setting = |field| security_setting(&self.pod.spec, container, field);
        if let name = setting("appArmorProfile").at("localhostProfile").text()
            && !name.is_empty()
        {
            return Err(format!(
                "failed to get container spec opts: failed to generate apparmor spec opts: \
                 apparmor profile not found {name} (loading profiles is not simulated)"
            ));
        }
        let name = setting("seccompProfile").at("localhostProfile").text();
        if name.is_empty() || setting("privileged").as_bool() == Some(true) {
            return Ok(());
        }
        let path = format!("/var/lib/kubelet/seccomp/{name}");
        let Some(profile) = host.runtime.disks.machine_file(&path, out.now()) else {
            return Err(format!(
                "failed to create containerd container: cannot load seccomp profile \"{path}\": \
                 open {path}: no such file or directory"
            ));
        };
        let blocks = |action: &str| !action.starts_with("ALLOW") && !action.starts_with("LOG");
        if profile.split("SCMP_ACT_").skip(1).any(blocks) {
            let message = format!("Blocking the system calls of profile {name} is not simulated");
            host.warning(out, &self.container_reference(at), "NotSimulated", message);
        }
        Ok(())
    }
}
