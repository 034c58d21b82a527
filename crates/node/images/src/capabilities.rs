//! Linux capabilities that programs depend on, as bit masks.

/// Change the owner of a file.
pub const CHOWN: u64 = 1 << 0;
/// Ignore the permission bits of files.
pub const DAC_OVERRIDE: u64 = 1 << 1;
/// Change the mode of another user's file.
pub const FOWNER: u64 = 1 << 3;
/// Switch to another group and user.
pub const SETGID_SETUID: u64 = 1 << 6 | 1 << 7;
/// Listen on a privileged port.
pub const NET_BIND_SERVICE: u64 = 1 << 10;
/// Open a raw socket.
pub const NET_RAW: u64 = 1 << 13;
/// `CAP_KILL`: signaling the processes of other users.
pub const KILL: u64 = 1 << 5;
/// `CAP_NET_ADMIN`: changing interfaces and routes.
pub const NET_ADMIN: u64 = 1 << 12;
