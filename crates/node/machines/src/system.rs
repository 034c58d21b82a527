//! The base OS files of a machine, including container runtime and CNI configuration.
//!
//! Models Debian 12 with containerd, and the packages `kubelet` and `kubernetes-cni` of
//! pkgs.k8s.io.

use super::{DiskBuilder, Engine, MachineInfo, etcd, kernel, packages};
use orrery_userland::files::{Entry, FileKind};

const OS_RELEASE: &str = "PRETTY_NAME=\"Debian GNU/Linux 12 (bookworm)\"\nNAME=\"Debian GNU/Linux\"\n\
    VERSION_ID=\"12\"\nVERSION=\"12 (bookworm)\"\nVERSION_CODENAME=bookworm\nID=debian\n\
    HOME_URL=\"https://www.debian.org/\"\nSUPPORT_URL=\"https://www.debian.org/support\"\n\
    BUG_REPORT_URL=\"https://bugs.debian.org/\"\n";
pub(crate) const UNIT: &str = "[Unit]\nDescription=kubelet: The Kubernetes Node Agent\n\
    Documentation=https://kubernetes.io/docs/\nWants=network-online.target\n\
    After=network-online.target\n\n[Service]\nExecStart=/usr/bin/kubelet\nRestart=always\n\
    StartLimitInterval=0\nRestartSec=10\n\n[Install]\nWantedBy=multi-user.target\n";
pub(crate) const DROP_IN: &str = "# Note: This dropin only works with kubeadm and kubelet v1.11+\n[Service]\n\
    Environment=\"KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \
    --kubeconfig=/etc/kubernetes/kubelet.conf\"\n\
    Environment=\"KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml\"\n\
    EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env\n\
    EnvironmentFile=-/etc/default/kubelet\nExecStart=\n\
    ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS \
    $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS\n";
const USERS: &str = "root:x:0:0:root:/root:/bin/bash\n\
    nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n";
const CRICTL: &str = "runtime-endpoint: unix:///run/containerd/containerd.sock\n\
    image-endpoint: unix:///run/containerd/containerd.sock\n";
/// The directories of every machine, besides the parents of its files.
const DIRS: &str = "/bin /boot /etc/apt/keyrings /etc/apt/sources.list.d \
    /etc/apt/trusted.gpg.d /etc/cni/net.d /etc/default /etc/ssl/certs /usr/share/keyrings \
    /etc/systemd/system /home /lib/modules /media /mnt /opt /proc/sys/kernel /proc/sys/net /root \
    /run/udev /sbin /srv /sys/class /sys/devices /sys/fs/bpf /sys/fs/cgroup /sys/kernel/debug \
    /sys/kernel/security /sys/kernel/tracing /usr/bin /usr/lib/modules /usr/local/bin \
    /usr/local/share/ca-certificates /usr/sbin /usr/share/ca-certificates /usr/src \
    /var/lib/containerd /var/log/containers /var/log/journal /var/log/pods";
/// The devices and other files that pods mount; their content is not simulated.
const SPECIAL_FILES: &str = "/dev/kmsg /dev/net/tun /etc/localtime /etc/machine-id";

/// Writes the files of a freshly installed machine.
pub(crate) fn install(info: &MachineInfo, disk: &mut DiskBuilder) {
    DIRS.split(' ').for_each(|path| disk.dir(path, 0o755));
    ["/dev/shm", "/tmp", "/var/tmp"].into_iter().for_each(|path| disk.dir(path, 0o1777));
    SPECIAL_FILES.split(' ').for_each(|path| disk.text(path, 0o660, ""));
    disk.put(
        "/var/run",
        Entry { kind: FileKind::Link("../run".into()), ..Entry::text("") }.with_mode(0o777),
    );
    let name = &info.name;
    let ip = &info.ip;
    let masters = info.masters.iter().filter(|(_, other)| other != ip);
    let masters: String = masters.map(|(name, ip)| format!("{ip}\t{name}\n")).collect();
    let hosts = format!("127.0.0.1\tlocalhost\n{ip}\t{name}\n{masters}");
    let [a, b, c] = info.pod_prefix;
    let network = format!(
        "{{\n  \"cniVersion\": \"1.0.0\",\n  \"name\": \"bridge\",\n  \"plugins\": [\n    \
         {{\"type\": \"bridge\", \"bridge\": \"cni0\", \"isDefaultGateway\": true, \"hairpinMode\": \
         true,\n     \"ipMasq\": true, \"ipam\": {{\"type\": \"host-local\", \"ranges\": \
         [[{{\"subnet\": \"{a}.{b}.{c}.0/24\"}}]]}}}},\n    {{\"type\": \"portmap\", \
         \"capabilities\": {{\"portMappings\": true}}}}\n  ]\n}}\n"
    );
    if info.has_network {
        disk.text("/etc/cni/net.d/10-bridge.conflist", 0o644, network);
    }
    kernel::install(info, disk);
    packages::install(info, disk);
    let texts = [
        ("/etc/crictl.yaml", CRICTL.replace(Engine::Containerd.socket(), info.runtime.socket())),
        ("/etc/group", "root:x:0:\nnogroup:x:65534:\n".to_owned()),
        ("/etc/hostname", format!("{name}\n")),
        ("/etc/hosts", hosts),
        ("/etc/os-release", OS_RELEASE.to_owned()),
        ("/etc/passwd", USERS.to_owned()),
        ("/etc/resolv.conf", orrery_kubelet::NODE_RESOLV_CONF.to_owned()),
    ];
    texts.into_iter().for_each(|(path, text)| disk.text(path, 0o644, text));
    if info.master_index.is_some() && info.has_joined {
        // The cache exists because root has already run kubectl on this master.
        disk.dir("/root/.kube/cache", 0o750);
        // The member's own files are added by the cluster, which has its data.
        disk.dir(etcd::DATA_DIR, 0o700);
    }
}
