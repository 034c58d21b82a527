//! `kubectl expose`: creates a Service for an existing workload, pod or Service.
//!
//! Models kubectl/pkg/cmd/expose/expose.go and kubectl/pkg/polymorphichelpers.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::last_applied::{annotated, record_change_cause};
use super::options::{self, DryRun};
use super::output::{self, Format};
use super::resources::{self, FindOptions};
use super::run::apply_overrides;
use super::step::{self, CommandEnv, Ctx, Flow, Next};
use super::task::Task;
use super::walk::Walk;
use orrery_api::rpc::{Call, Payload};
use orrery_api::{Fields, Key, Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "expose",
    usage: "(-f FILENAME | TYPE NAME) [--port=port] [--protocol=TCP|UDP|SCTP] \
            [--target-port=number-or-name] [--name=name] [--external-ip=external-ip-of-service] \
            [--type=type]",
    about: "Create a service for a workload, a pod or another service",
    flags: &[
        options::FILES,
        &[Flag::text("selector", "The label selector for the service's pods.")],
        options::DRY_RUN,
        &[options::field_manager("kubectl-expose")],
        options::RECORD,
        output::FLAGS,
        &[
            Flag::text("cluster-ip", "The cluster IP of the service."),
            Flag::text("external-ip", "An additional external IP."),
            Flag::text("labels", "Labels of the service.").short('l'),
            Flag::text("load-balancer-ip", "The address of its load balancer."),
            Flag::text("name", "Its name."),
            Flag::text("override-type", "How --overrides are merged.").default("merge"),
            Flag::text("overrides", "JSON that is merged into the service."),
            Flag::text("port", "The port it listens on."),
            Flag::text("protocol", "The protocol of the port."),
            Flag::switch("save-config", "Remember the configuration for kubectl apply."),
            Flag::text("session-affinity", "ClientIP or None."),
            Flag::text("target-port", "The port of the pods, by number or name."),
            Flag::text("type", "ClusterIP, NodePort, LoadBalancer or ExternalName."),
        ],
    ],
    required: &[],
    start,
};

/// The resources that can be exposed. Models canBeExposed.
const EXPOSABLE: [Resource; 5] = [
    Resource::DEPLOYMENTS,
    Resource::PODS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::SERVICES,
];

/// Maximum length of a Service name derived from the object's name. Models DNS1035LabelMaxLength.
const NAME_MAX: usize = 63;

/// The state of a running `kubectl expose`.
#[derive(Clone, Debug)]
pub struct Expose {
    walk: Walk,
    invocation: Box<Invocation>,
    format: Format,
    dry_run: DryRun,
}

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let finding = FindOptions { ignore_selector: true, ..FindOptions::default() };
    let targets = resources::find(invocation, env, finding)?;
    Ok(Task::from(Expose {
        walk: Walk::of(targets),
        format: Format::of(&invocation.flags, output::OPERATION_FORMATS)?,
        dry_run: DryRun::of(&invocation.flags)?,
        invocation: Box::new(invocation.clone()),
    }))
}

impl Expose {
    /// Creates a Service for the next object.
    pub fn step(&mut self, ctx: &mut Ctx<'_>) -> Flow<Next> {
        let Some(object) = self.walk.next_object(ctx)? else { return Ok(Next::Exit(0)) };
        let (resource, key) = object?;
        let object = ctx.get(resource, &key)??.to_value();
        let service = self.service(resource, &object)?;
        self.create(ctx, &key, service)?;
        Ok(Next::Again)
    }

    /// Builds the Service. Models createService and the defaults that RunExpose derives for it.
    fn service(&self, resource: Resource, object: &Value) -> Result<Value, Error> {
        let flags = &self.invocation.flags;
        if !EXPOSABLE.contains(&resource) {
            let kind = resource.info().with_group(resource.info().kind);
            return Err(Error::plain(format!("cannot expose a {kind}")));
        }
        let selector = match flags.text("selector") {
            "" => selector(resource, object).map_err(|reason| {
                let text = "couldn't retrieve selectors via --selector flag or introspection";
                Error::plain(format!("{text}: {reason}"))
            })?,
            text => labels(text)?,
        };
        let ports = self.ports(resource, object)?;
        let mut name = match flags.text("name") {
            "" => object.at_path(&["metadata", "name"]).text(),
            name => name,
        };
        if flags.text("name").is_empty() {
            name = name.get(..NAME_MAX).unwrap_or(name);
        }
        let mut meta = Value::map([("name", name.into())]);
        let labels = match flags.text("labels") {
            "" => object.at_path(&["metadata", "labels"]).clone(),
            text => labels(text)?,
        };
        if !labels.is_empty() {
            *meta.entry("labels") = labels;
        }
        let mut spec = Value::map([("selector", selector)]);
        if !ports.is_empty() {
            *spec.entry("ports") = ports.into();
        }
        self.set_access_fields(&mut spec)?;
        let mut service = Value::map([
            ("apiVersion", "v1".into()),
            ("kind", "Service".into()),
            ("metadata", meta),
            ("spec", spec),
            ("status", Value::map([("loadBalancer", Fields::new().into())])),
        ]);
        record_change_cause(&mut service, self.invocation.change_cause().as_ref());
        let service = apply_overrides(flags, Resource::SERVICES, service)?;
        Ok(if flags.is_on("save-config") { annotated(&service) } else { service })
    }

    /// Sets the Service's type, IP addresses and session affinity from the flags.
    fn set_access_fields(&self, spec: &mut Value) -> Result<(), Error> {
        let flags = &self.invocation.flags;
        let affinity = flags.text("session-affinity");
        if !matches!(affinity, "" | "None" | "ClientIP") {
            return Err(Error::plain(format!("unknown session affinity: {affinity}")));
        }
        for (flag, field) in [
            ("type", "type"),
            ("cluster-ip", "clusterIP"),
            ("load-balancer-ip", "loadBalancerIP"),
            ("session-affinity", "sessionAffinity"),
        ] {
            // `--load-balancer-ip` applies only to a LoadBalancer Service.
            let is_ignored = flag == "load-balancer-ip" && flags.text("type") != "LoadBalancer";
            if !flags.text(flag).is_empty() && !is_ignored {
                *spec.entry(field) = flags.text(flag).into();
            }
        }
        if !flags.text("external-ip").is_empty() {
            *spec.entry("externalIPs") = vec![flags.text("external-ip").into()].into();
        }
        Ok(())
    }

    /// Builds the Service ports from `--port` or the object's ports, with the protocols the object
    /// declares for them.
    fn ports(&self, resource: Resource, object: &Value) -> Result<Vec<Value>, Error> {
        let flags = &self.invocation.flags;
        let declared = ports_of(resource, object);
        let mut numbers: Vec<&str> = match flags.text("port") {
            "" => declared.iter().map(|(port, _)| port.as_str()).collect(),
            text => text.split(',').collect(),
        };
        if flags.text("port").is_empty() {
            let mut seen = Vec::new();
            numbers.retain(|port| {
                !seen.contains(port) && {
                    seen.push(*port);
                    true
                }
            });
        }
        if numbers.is_empty() && flags.text("cluster-ip") != "None" {
            return Err(Error::plain("couldn't find port via --port flag or introspection"));
        }
        let mut ports = Vec::new();
        for (at, port) in numbers.iter().enumerate() {
            let number: i64 = port.parse().map_err(|_| {
                let port = orrery_api::quote(port);
                Error::plain(format!("strconv.Atoi: parsing {port}: invalid syntax"))
            })?;
            let protocols = declared.iter().filter(|(declared, _)| declared == port);
            let protocols: Vec<&str> = match flags.text("protocol") {
                "" => protocols.map(|(_, protocol)| protocol.as_str()).collect(),
                given => vec![given],
            };
            let name = if numbers.len() > 1 { format!("port-{}", at + 1) } else { String::new() };
            let one = |name: String, protocol: &str| self.port(number, name, protocol);
            match &protocols[..] {
                [] => ports.push(one(name, "TCP")),
                [protocol] => ports.push(one(name, protocol)),
                several => ports.extend(several.iter().map(|protocol| {
                    one(format!("port-{}-{}", at + 1, protocol.to_lowercase()), protocol)
                })),
            }
        }
        Ok(ports)
    }

    fn port(&self, number: i64, name: String, protocol: &str) -> Value {
        let target = match self.invocation.flags.text("target-port") {
            "" => Value::Int(number),
            text => text.parse().map_or(text.into(), Value::Int),
        };
        let mut port = Value::map([
            ("port", Value::Int(number)),
            ("protocol", protocol.into()),
            ("targetPort", target),
        ]);
        if !name.is_empty() {
            *port.entry("name") = name.into();
        }
        port
    }

    fn create(&self, ctx: &mut Ctx<'_>, source: &Key, mut service: Value) -> Flow<()> {
        let namespace = source.namespace();
        let name = service.at_path(&["metadata", "name"]).text().to_owned();
        let key = Key::new(namespace, &name);
        if self.dry_run == DryRun::Client && ctx.env().globals.namespace_given {
            *service.entry_path(&["metadata", "namespace"]) = namespace.into();
        }
        if self.dry_run != DryRun::Client {
            *service.entry_path(&["metadata", "namespace"]) = namespace.into();
            let call = Call::Create {
                resource: Resource::SERVICES,
                namespace: namespace.into(),
                body: Payload::Text(service),
            };
            let response = ctx.request(call, self.dry_run.request_options())?;
            service = response.and_then(|response| step::response_value(&response))?;
        }
        if self.format.is_human() {
            let suffix = self.dry_run.suffix();
            ctx.println(
                output::name_link(Resource::SERVICES, &key).with(format!(" exposed{suffix}")),
            );
            return Ok(());
        }
        ctx.print(self.format.print(&[service])?);
        Ok(())
    }
}

/// Parses `key=value,…` labels. Models parseLabels.
fn labels(text: &str) -> Result<Value, Error> {
    let mut labels = Fields::new();
    for pair in text.split(',') {
        match pair.split_once('=') {
            Some((_, value)) if value.contains('=') => {}
            Some(("", _)) => return Err(Error::plain("unexpected empty label key")),
            Some((key, value)) => {
                labels.insert(key, value.into());
                continue;
            }
            None => {}
        }
        return Err(Error::plain(format!("unexpected label spec: {pair}")));
    }
    Ok(labels.into())
}

/// Returns the label selector for an object's pods. Models mapBasedSelectorForObject.
fn selector(resource: Resource, object: &Value) -> Result<Value, String> {
    let spec = object.at("spec");
    let (selector, missing) = match resource {
        Resource::PODS => {
            let labels = object.at_path(&["metadata", "labels"]);
            (labels, "the pod has no labels and cannot be exposed")
        }
        Resource::SERVICES => (spec.at("selector"), "the service has no pod selector set"),
        Resource::REPLICATIONCONTROLLERS => (spec.at("selector"), ""),
        Resource::DEPLOYMENTS => (
            spec.at_path(&["selector", "matchLabels"]),
            "invalid deployment: no selectors, therefore cannot be exposed",
        ),
        _ => (
            spec.at_path(&["selector", "matchLabels"]),
            "invalid replicaset: no selectors, therefore cannot be exposed",
        ),
    };
    if selector.is_empty() {
        return Err(missing.to_owned());
    }
    let expressions = spec.at_path(&["selector", "matchExpressions"]).items();
    let is_workload = matches!(resource, Resource::DEPLOYMENTS | Resource::REPLICASETS);
    if is_workload && !expressions.is_empty() {
        let one = |expression: &Value| {
            let key = expression.at("key").text();
            let operator = expression.at("operator").text();
            let values: Vec<&str> =
                expression.at("values").items().iter().map(Value::text).collect();
            format!("{{Key:{key} Operator:{operator} Values:[{}]}}", values.join(" "))
        };
        let all: Vec<String> = expressions.iter().map(one).collect();
        return Err(format!(
            "couldn't convert expressions - \"[{}]\" to map-based selector format",
            all.join(" ")
        ));
    }
    Ok(selector.clone())
}

/// Returns an object's ports as pairs of number and protocol. Models portsForObject and
/// multiProtocolsForObject.
fn ports_of(resource: Resource, object: &Value) -> Vec<(String, String)> {
    let spec = object.at("spec");
    let port = |port: &Value, field: &str| {
        let number = port.at(field).as_int().unwrap_or(0).to_string();
        let protocol = port.at("protocol").text();
        (number, if protocol.is_empty() { "TCP".to_owned() } else { protocol.to_owned() })
    };
    if resource == Resource::SERVICES {
        return spec.at("ports").items().iter().map(|p| port(p, "port")).collect();
    }
    let pod = if resource == Resource::PODS { spec } else { spec.at_path(&["template", "spec"]) };
    let containers = pod.at("containers").items().iter();
    let ports = containers.flat_map(|container| container.at("ports").items());
    ports.map(|p| port(p, "containerPort")).collect()
}
