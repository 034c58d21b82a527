//! What a program finds around it in its container: variables, files, a name, a time.
//!
//! Models what pkg/kubelet/kubelet_pods.go and the runtime put there.

use super::images::Named;
use orrery_api::Str;
use orrery_programs::Place;
use orrery_sim::Time;

/// What a program finds around it.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Scene {
    /// The name of the container.
    pub name: Str,
    /// When the container started.
    pub started: Time,
    /// Whose machine it seems to be.
    pub place: Place,
    /// Its image.
    pub image: Named,
    /// Where it works.
    pub directory: Str,
    /// Its variables.
    pub env: Vec<(Str, Str)>,
    /// The files that the kubelet writes for it, by their whole paths.
    pub files: Vec<(Str, Str)>,
    /// What is mounted.
    pub mounts: Vec<Mount>,
    /// Whether only what is mounted can be written to.
    pub is_read_only: bool,
    /// The ports that its manifest names.
    pub ports: Vec<u16>,
    /// What the addresses of the pods on its machine begin with.
    pub pods: [u8; 3],
    /// How many thousandths of a processor it may have.
    pub cpu: Option<u64>,
    /// How many bytes of memory it may have.
    pub memory: Option<u64>,
    /// The file in which it leaves a last message, and whether the end of its log will do.
    pub message: (Str, bool),
}

/// A volume, or a part of one, in a container.
#[derive(Clone, PartialEq, Debug)]
pub struct Mount {
    /// The path at which it is seen.
    pub at: Str,
    /// Its disk.
    pub disk: Str,
    /// Which part of the disk is seen; all of it when this is empty.
    pub part: Str,
    /// Whether it cannot be written to there.
    pub is_read_only: bool,
}

impl Mount {
    /// The path on the disk of what is seen at `path`, if that lies here.
    pub fn within(&self, path: &str) -> Option<String> {
        let rest = path.strip_prefix(self.at.trim_end_matches('/'))?;
        match (rest.strip_prefix('/'), self.part.is_empty()) {
            (None, _) if !rest.is_empty() => None,
            (None, _) => Some(self.part.to_string()),
            (Some(rest), true) => Some(rest.to_owned()),
            (Some(rest), false) => Some(format!("{}/{rest}", self.part)),
        }
    }
}
