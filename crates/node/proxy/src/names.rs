//! kube-proxy's chain names, which are derived from hashes of the Service port and endpoint.

use sha2::{Digest, Sha256};

use super::{Endpoint, ServicePort};

/// Returns the Service port name, such as `default/web:http`, used in rule comments and hashes.
pub(crate) fn port(port: &ServicePort) -> String {
    match port.name.as_str() {
        "" => port.service.as_str().to_owned(),
        name => format!("{}:{name}", port.service),
    }
}

/// Returns the hash in the iptables chain names of a port, or of one of its endpoints.
pub(crate) fn iptables_hash(
    port_name: &str,
    port: &ServicePort,
    endpoint: Option<&Endpoint>,
) -> String {
    let endpoint = endpoint.map(Endpoint::to_string).unwrap_or_default();
    hash(&format!("{port_name}{}{endpoint}", port.protocol), 16)
}

/// Returns the nftables chain name suffix of a port, such as `VTHUR5WX-default/edge/tcp/`, or of
/// one of its endpoints.
pub(crate) fn nftables_suffix(port: &ServicePort, endpoint: Option<&Endpoint>) -> String {
    let mut name = format!("{}/{}/{}", port.service, port.protocol, port.name);
    if let Some(endpoint) = endpoint {
        name.push_str(&format!("__{}/{}", endpoint.ip, endpoint.port));
    }
    format!("{}-{name}", hash(&name, 8))
}

/// Returns the first `length` characters of the base32-encoded SHA-256 of `text`.
fn hash(text: &str, length: usize) -> String {
    const DIGITS: &[u8; 32] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    let digest = Sha256::digest(text.as_bytes());
    let bit = |at: usize| usize::from(digest[at / 8] >> (7 - at % 8) & 1);
    let digit = |at: usize| (0..5).fold(0, |digit, offset| digit << 1 | bit(5 * at + offset));
    (0..length).map(|at| char::from(DIGITS[digit(at)])).collect()
}

#[cfg(test)]
mod tests {
    use super::hash;

    #[test]
    fn hashes_match_real_chain_names() {
        assert_eq!(hash("default/kubernetes:httpstcp", 16), "NPX46M4PTMTKRN6Y");
        assert_eq!(hash("kube-system/kube-dns:dnsudp", 16), "TCOU7JCQXEZGVUNU");
        assert_eq!(hash("default/kubernetes/tcp/https", 8), "2QRHZV4L");
    }
}
