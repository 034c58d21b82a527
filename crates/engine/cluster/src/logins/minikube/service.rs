//! `minikube service`: the URLs of node ports. curl takes the place of the browser.

use orrery_api::labels::Selector;
use orrery_api::{Codec, Object, Resource, StrMap, Value};
use orrery_machines::tools::ToolResult;
use orrery_sim::declined;
use orrery_userland::getopt::Args;

use super::{exiting, is_on, table};
use crate::Cluster;
use crate::logins::script::{Outcome, echo, note, printed, run_script};
use crate::logins::shell_word;

/// Fetches a page, and retries quietly while the Service's pods get ready.
const BROWSER: &str = "curl -s -m 10 --retry 10 --retry-delay 3 --retry-connrefused";
/// The exit code for a Service that is missing or has no running pod.
const UNAVAILABLE: i32 = 115;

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
                declined!(
                    "* service {namespace}/{name} has no node port\n\
                 A tunnel to it is not simulated. Use: \
                 kubectl port-forward -n {namespace} service/{name} LOCAL_PORT:PORT\n"
                ),
            ));
        }
        if is_on(args, "url") {
            return Ok(printed(urls.join("\n") + "\n"));
        }
        let mut script = echo(listing.trim_end());
        if let Some(service) = services.first() {
            script += &self.await_running_pod(service)?;
        }
        if let Some(url) = urls.first() {
            script += &echo(&format!("* Opening {url} with curl instead of a browser..."));
            // The last try shows its error.
            script += &format!("{BROWSER} {url} || curl -sS -m 10 {url}\n");
        }
        Ok(run_script(&script))
    }

    /// Returns the lines of a script that fail unless a pod of the Service runs within 30 seconds.
    /// The real minikube does not wait, but a person is slower to type than a pasted lab.
    fn await_running_pod(&self, service: &Object) -> Result<String, ToolResult> {
        let namespace = service.namespace();
        let labels = StrMap::load(service.to_value().at("spec").at("selector"));
        let selector = Selector::from_map(&labels);
        let all = self.collection(Resource::PODS).into_iter().flat_map(|all| all.iter());
        let pods: Vec<&Object> = all
            .filter(|it| it.namespace() == namespace && selector.matches(&it.meta().labels))
            .collect();
        let reason = format!(
            "SVC_UNREACHABLE: service not available: no running pod for service {} found",
            service.name()
        );
        if pods.is_empty() {
            return Err(exiting(UNAVAILABLE, &reason));
        }
        if pods.iter().any(|it| it.field("status.phase").is_some_and(|phase| phase == "Running")) {
            return Ok(String::new());
        }
        let pairs: Vec<String> = labels.iter().map(|(key, it)| format!("{key}={it}")).collect();
        Ok(format!(
            "runs() {{ kubectl get pods -n {namespace} -l {} -o name \
             --field-selector=status.phase=Running | grep -q .; }}\n\
             for try in $(seq 15); do if runs; then break; fi; sleep 2; done\n\
             runs || {{ {}exit {UNAVAILABLE}; }}\n",
            shell_word(&pairs.join(",")),
            note(&format!("X Exiting due to {reason}"))
        ))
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
                .ok_or_else(|| exiting(UNAVAILABLE, &reason))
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
