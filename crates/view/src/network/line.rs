//! What a person would type to send a Service some requests.

use crate::subject::ObjectId;

/// How many requests are sent at once.
pub const SENT: u32 = 20;

/// The pod that asks where no other can.
const CALLER: &str = "caller";

/// Sends requests to a port of a Service from `caller`. Where no pod can call, one is brought.
///
/// Each request waits for a second at most, and all of them at once: so it is known soon when
/// nobody answers. What many of them complain of is printed once.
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
