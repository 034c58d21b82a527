//! NFS exports as a client meets them: what the server lets a container's user change.
//!
//! Models the options `ro`, `root_squash` and `all_squash` of exports(5).

/// The ID prefix of the disks that are a folder of a machine which serves it over NFS.
pub const NFS_PREFIX: &str = "pv:nfs:";

/// What an export allows one client. The default restricts nothing.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct NfsAccess {
    pub is_read_only: bool,
    /// True if the server takes root for the anonymous user.
    pub squashes_root: bool,
    /// True if it takes every user for the anonymous one.
    pub squashes_all: bool,
    /// The UID and GID of the anonymous user.
    pub anonymous: (u32, u32),
}

impl NfsAccess {
    /// Returns the UID and GID that the server uses in place of `user`, if it replaces them.
    pub(crate) fn squash(self, user: u32) -> Option<(u32, u32)> {
        (self.squashes_all || self.squashes_root && user == 0).then_some(self.anonymous)
    }
}
