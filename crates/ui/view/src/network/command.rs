//! The command line that sends test requests to a Service.

use crate::subject::ObjectId;

/// The number of requests sent at once.
pub const REQUEST_COUNT: u32 = 20;

/// The name of the client pod that is created if there is none.
const CLIENT_POD: &str = "caller";

/// Returns the command that sends requests to a Service port from `client`. Without a client, the
/// command creates one, and deletes it afterwards: a pod without a controller would block a drain.
///
/// The requests run in parallel with a one-second timeout, so a failure shows quickly. Repeated
/// errors are printed once. For a server without HTTP, each one `only_connects`.
pub fn send_command(
    service: &ObjectId,
    port: u16,
    only_connects: bool,
    client: Option<&ObjectId>,
) -> String {
    let new_client = ObjectId::pod(&service.namespace, CLIENT_POD);
    let pod = client.unwrap_or(&new_client);
    let mut host = service.name.to_string();
    if pod.namespace != service.namespace {
        host = format!("{host}.{}", service.namespace);
    }
    let request = match port {
        _ if only_connects => format!("nc -zv -w 1 {host} {port}"),
        80 => format!("wget -qT1 -O /dev/null {host}"),
        _ => format!("wget -qT1 -O /dev/null {host}:{port}"),
    };
    let namespace_flag = pod.namespace_flag();
    let send = format!(
        "kubectl exec{namespace_flag} {} -- sh -c 'for i in $(seq {REQUEST_COUNT}); do {request} & \
         done; wait' 2>&1 | uniq -c",
        pod.name
    );
    match client {
        Some(_) => send,
        None => format!(
            "kubectl run{namespace_flag} {CLIENT_POD} --image=busybox -- sleep infinity; kubectl wait{namespace_flag} \
             --for=condition=Ready pod/{CLIENT_POD} && {send}; \
             kubectl delete{namespace_flag} pod {CLIENT_POD} --now"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn service_name_is_relative_to_the_client_namespace() {
        let service = ObjectId::new("Service", "shop", "db");
        let check = |port, client: &ObjectId, end: &str| {
            let line = send_command(&service, port, false, Some(client));
            assert!(
                line.ends_with(&format!("/dev/null {end} & done; wait' 2>&1 | uniq -c")),
                "{line}"
            );
        };
        check(80, &ObjectId::pod("shop", "web"), "db");
        check(5432, &ObjectId::pod("default", "web"), "db.shop:5432");
        let with_new_client = send_command(&service, 80, false, None);
        assert!(
            with_new_client.starts_with("kubectl run -n shop caller --image=busybox"),
            "{with_new_client}"
        );
    }
}
