//! The command line that sends test requests to a Service.

use crate::subject::ObjectId;

/// The number of requests sent at once.
pub const SENT: u32 = 20;

/// The name of the client pod that is created if there is none.
const CALLER: &str = "caller";

/// Returns the command that sends requests to a Service port from `client`. Without a client, the
/// command creates one first.
///
/// The requests run in parallel with a one-second timeout, so a failure shows quickly. Repeated
/// errors are printed once.
pub fn sending(service: &ObjectId, port: u16, caller: Option<&ObjectId>) -> String {
    let own = ObjectId::pod(&service.namespace, CALLER);
    let pod = caller.unwrap_or(&own);
    let mut host = service.name.to_string();
    if pod.namespace != service.namespace {
        host = format!("{host}.{}", service.namespace);
    }
    if port != 80 {
        host = format!("{host}:{port}");
    }
    let space = pod.namespace_flag();
    let send = format!(
        "kubectl exec{space} {} -- sh -c 'for i in $(seq {SENT}); do wget -qT1 -O /dev/null {host} & \
         done; wait' 2>&1 | uniq -c",
        pod.name
    );
    match caller {
        Some(_) => send,
        None => format!(
            "kubectl run{space} {CALLER} --image=busybox -- sleep infinity; kubectl wait{space} \
             --for=condition=Ready pod/{CALLER} && {send}"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_is_called_as_its_caller_finds_it() {
        let service = ObjectId::new("Service", "shop", "db");
        let check = |port, caller: &ObjectId, end: &str| {
            let line = sending(&service, port, Some(caller));
            assert!(
                line.ends_with(&format!("/dev/null {end} & done; wait' 2>&1 | uniq -c")),
                "{line}"
            );
        };
        check(80, &ObjectId::pod("shop", "web"), "db");
        check(5432, &ObjectId::pod("default", "web"), "db.shop:5432");
        let brought = sending(&service, 80, None);
        assert!(brought.starts_with("kubectl run -n shop caller --image=busybox"), "{brought}");
    }
}
