//! Turns an Ingress into goals about requests: which Service gets each, and which nobody gets.
//!
//! Two Services may answer alike. So a goal deletes one on its copy of the cluster, and the request
//! that it served must then fail with 503.

use super::{Comparison, Tested, all, word};
use crate::task::outcomes::{DraftGoal, key};
use orrery_api::{Resource, Value};

/// A host and a path that no Ingress of a lesson has.
const OTHER_HOST: &str = "other.example";
const OTHER_PATH: &str = "/other";

/// One path of an Ingress.
struct Route<'a> {
    /// Empty for any host.
    host: &'a str,
    path: &'a str,
    is_exact: bool,
    service: &'a str,
}

/// Builds the commands of the goals.
struct Requests<'a> {
    comparison: Comparison<'a>,
    namespace: &'a str,
    /// The shell function `code HOST PATH`, which prints a response's status.
    function: String,
}

impl Comparison<'_> {
    pub(super) fn routes(self, ingress: &Value) -> Tested {
        let Some(entrance) = self.entrance() else { return Tested::default() };
        let function = format!(
            "code() {{ curl -s -m 2 -o /dev/null -w '%{{http_code}}' -H \"Host: $1\" \
             \"http://{entrance}$2\"; }}"
        );
        let requests = Requests { comparison: self, namespace: key(ingress).0, function };
        let routes = routes_of(ingress);
        let served: Option<Vec<DraftGoal>> = routes.iter().map(|it| requests.served(it)).collect();
        let Some(mut goals) = served.filter(|it| !it.is_empty()) else { return Tested::default() };
        let first = &routes[0];
        goals.extend(requests.unserved(&routes, OTHER_HOST, first.path));
        goals.extend(requests.unserved(&routes, first.example_host(), OTHER_PATH));
        for route in routes.iter().filter(|it| it.is_exact) {
            goals.extend(requests.unserved(&routes, route.example_host(), &route.below()));
        }
        Tested { goals, keys: vec!["rules", "ingressClassName"] }
    }

    /// Returns the address and the node port at which ingress-nginx takes HTTP.
    fn entrance(self) -> Option<String> {
        let services = all(self.solved, Resource::SERVICES);
        let is_controller = |it: &&Value| {
            it.at("metadata").at("labels").at("app.kubernetes.io/name").text() == "ingress-nginx"
                || key(it).0 == "ingress-nginx"
        };
        let mut ports =
            services.iter().filter(is_controller).flat_map(|it| it.at("spec").at("ports").items());
        let port = ports.find(|it| it.at("port").as_int() == Some(80))?.at("nodePort").as_int()?;
        Some(format!("{}:{port}", self.node_address()?))
    }
}

fn routes_of(ingress: &Value) -> Vec<Route<'_>> {
    let mut routes = Vec::new();
    for rule in ingress.at("spec").at("rules").items() {
        routes.extend(rule.at("http").at("paths").items().iter().map(|it| Route {
            host: rule.at("host").text(),
            path: Some(it.at("path").text()).filter(|it| !it.is_empty()).unwrap_or("/"),
            is_exact: it.at("pathType").text() == "Exact",
            service: it.at("backend").at("service").at("name").text(),
        }));
    }
    routes
}

impl Route<'_> {
    fn example_host(&self) -> &str {
        if self.host.is_empty() { OTHER_HOST } else { self.host }
    }

    /// Returns a path below this one.
    fn below(&self) -> String {
        format!("{}{OTHER_PATH}", self.path.trim_end_matches('/'))
    }
}

fn code(host: &str, path: &str) -> String {
    format!("$(code {} {})", word(&host.replace('*', "any")), word(path))
}

impl Requests<'_> {
    fn deletion(&self, services: &str) -> String {
        format!("kubectl delete service {services} -n {} >/dev/null && sleep 5", self.namespace)
    }

    fn served(&self, route: &Route<'_>) -> Option<DraftGoal> {
        let Route { host, path, service, .. } = route;
        let own = code(route.example_host(), path);
        let below = code(route.example_host(), &route.below());
        let (tests, more) = match route.is_exact {
            true => (format!("test {own} = 503"), ["", ""]),
            false => (
                format!("test {own} = 503 && test {below} = 503"),
                [" and below it", "과 그 하위 경로"],
            ),
        };
        let deletion = self.deletion(service);
        self.comparison.tried(
            format!("{}; test {own} -lt 500 && {deletion} && {tests}", self.function),
            [
                format!("Requests for `{host}{path}`{} reach Service `{service}`.", more[0]),
                format!("`{host}{path}` 요청{}: Service `{service}`에 전달", more[1]),
            ],
        )
    }

    /// Returns the goal that a request reaches none of the Services, while the first route does.
    fn unserved(&self, routes: &[Route<'_>], host: &str, path: &str) -> Option<DraftGoal> {
        let first = routes.first()?;
        let proof = code(first.example_host(), first.path);
        let deletion = self.deletion("--all");
        let other = code(host, path);
        self.comparison.tried(
            format!("{}; {deletion} && test {proof} = 503 && test {other} = 404", self.function),
            [
                format!("The Ingress routes, but not a request for `{host}{path}`."),
                format!("인그레스는 동작하되 `{host}{path}` 요청은 전달하지 않음"),
            ],
        )
    }
}
