//! `minikube service`: the URLs of node ports. curl takes the place of the browser.

use orrery_api::labels::Selector;
use orrery_api::{Codec, Object, Resource, StrMap, Value};
use orrery_machines::tools::ToolResult;
use orrery_sim::format_declined;
use orrery_userland::getopt::Args;

use super::{exiting, is_on, table};
use crate::Cluster;
use crate::logins::script::{Outcome, echo, printed, run_script};

/// Fetches a page, and retries while the Service's pods start.
const BROWSER: &str = "curl -sS -m 10 --retry 10 --retry-delay 3 --retry-connrefused";

impl Cluster {
    pub(super) fn minikube_service(&self, args: &Args<'_>) -> Outcome {
        let scheme = if is_on(args, "https") { "https" } else { "http" };
        let origin = format!("{scheme}://{}", self.topology.ip(self.running_primary()?));
        let services = self.chosen_services(args)?;
        let listing = listing(&services, &origin);
        if args.operands == ["list"] {
            return Ok(printed(listing));
        }
        let ports = services.iter().flat_map(|it| ports(it));
        let urls: Vec<String> = ports.filter_map(|port| url(&port, &origin)).collect();
        if let (true, Some(service)) = (urls.is_empty(), services.first()) {
            let namespace = service.namespace();
            let name = service.name();
            return Err(ToolResult::failed(
                2,
                format_declined!(
                    "* service {namespace}/{name} has no node port\n\
                 A tunnel to it is not simulated. Use: \
                 kubectl port-forward -n {namespace} service/{name} LOCAL_PORT:PORT\n"
                ),
            ));
        }
        if is_on(args, "url") {
            return Ok(printed(urls.join("\n") + "\n"));
        }
        if let Some(service) = services.first().filter(|it| !self.selects_pods(it)) {
            let reason = format!("no running pod for service {} found", service.name());
            return Err(exiting(115, &format!("SVC_UNREACHABLE: service not available: {reason}")));
        }
        let mut script = echo(listing.trim_end());
        if let Some(url) = urls.first() {
            script += &echo(&format!("* Opening {url} with curl instead of a browser..."));
            script += &format!("{BROWSER} {url}\n");
        }
        Ok(run_script(&script))
    }

    /// Returns whether a Service selects a pod, which may still be starting.
    fn selects_pods(&self, service: &Object) -> bool {
        let labels = StrMap::load(service.to_value().at("spec").at("selector"));
        let selector = Selector::from_map(&labels);
        let mut pods = self.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
        pods.any(|it| it.namespace() == service.namespace() && selector.matches(&it.meta().labels))
    }

    fn chosen_services(&self, args: &Args<'_>) -> Result<Vec<&Object>, ToolResult> {
        let namespace = args.value("n").unwrap_or("default");
        let is_list = args.operands == ["list"];
        if is_list || is_on(args, "all") {
            let all = self.collection(Resource::SERVICES).into_iter().flat_map(|all| all.iter());
            return Ok(all
                .filter(|it| is_list && !args.has("n") || it.namespace() == namespace)
                .collect());
        }
        if args.operands.is_empty() {
            return Err(exiting(14, "MK_USAGE: You must specify service name(s) or --all"));
        }
        let find = |name: &&str| {
            let reason = format!(
                "SVC_NOT_FOUND: Service '{name}' was not found in '{namespace}' namespace.\n\
                 Name another namespace with -n, or list all Services with: minikube service list"
            );
            self.served_object(Resource::SERVICES, namespace, name)
                .ok_or_else(|| exiting(115, &reason))
        };
        args.operands.iter().map(find).collect()
    }
}

fn ports(service: &Object) -> Vec<Value> {
    service.to_value().at("spec").at("ports").items().to_vec()
}

fn url(port: &Value, origin: &str) -> Option<String> {
    Some(format!("{origin}:{}", port.at("nodePort").as_int()?))
}

fn listing(services: &[&Object], origin: &str) -> String {
    let row = |cells: [&str; 4]| cells.map(String::from).to_vec();
    let mut rows = vec![row(["NAMESPACE", "NAME", "TARGET PORT", "URL"])];
    for service in services {
        let before = rows.len();
        for port in &ports(service) {
            let Some(url) = url(port, origin) else { continue };
            let number = port.at("port").as_int().unwrap_or_default();
            let target = format!("{}/{number}", port.at("name").text());
            rows.push(row([
                service.namespace(),
                service.name(),
                target.trim_start_matches('/'),
                &url,
            ]));
        }
        if rows.len() == before {
            rows.push(row([service.namespace(), service.name(), "No node port", ""]));
        }
    }
    table(&rows)
}
