//! Required calls to Services that do not exist, and what can take their place.

use orrery_api::{Codec, Key, Object, Resource, Value};
use orrery_app::{Call, Template, calls_of, workloads_behind};
use orrery_finding_texts::{application as labels, rules as findings};
use orrery_images::behavior::Behavior;

use super::lacks::Need;
use super::{Context, Diagnosis, ObjectRef, calls, missing_images, shell, texts, workload};

/// The port of a stand-in for a database whose address names none.
const DATABASE_PORT: u16 = 5432;
/// Maximum number of workloads that are searched for one without a Service.
const WORKLOADS_MAX: usize = 50;

/// A required call that DNS cannot resolve.
struct Unresolved<'a> {
    caller: &'a Object,
    call: Call,
    service: Key,
}

fn unresolved<'a>(ctx: Context<'_>, caller: &'a Object) -> Vec<Unresolved<'a>> {
    let Some(template) = Template::of(caller) else { return Vec::new() };
    let calls = calls_of(&ctx.cluster.app_sources(), &template);
    let required = calls.into_iter().filter(|it| it.is_required && template.replicas() != Some(0));
    required.filter_map(|call| Unresolved::of(ctx, caller, call)).collect()
}

/// Returns the Services that a workload calls, unless it probably means others or they were
/// deleted.
pub(crate) fn needs(ctx: Context<'_>, caller: &Object) -> Vec<Need> {
    unresolved(ctx, caller).iter().filter_map(|it| it.need(ctx)).collect()
}

/// Diagnoses the first required call of a workload that names no Service.
pub(crate) fn diagnose(ctx: Context<'_>, caller: &Object) -> Option<Diagnosis> {
    unresolved(ctx, caller).first().map(|it| it.with_remedy(ctx))
}

/// Diagnoses a call, if it names no Service.
pub(crate) fn of_call(ctx: Context<'_>, caller: &Object, call: &Call) -> Option<Diagnosis> {
    Unresolved::of(ctx, caller, call.clone()).map(|it| it.with_remedy(ctx))
}

impl<'a> Unresolved<'a> {
    fn of(ctx: Context<'_>, caller: &'a Object, call: Call) -> Option<Self> {
        let service = call.missing_service(caller.namespace())?;
        // Without an apiserver, every Service would seem to be missing.
        let exists = ctx.cluster.collection(Resource::SERVICES)?.get(&service).is_some();
        (!exists).then_some(Self { caller, call, service })
    }

    fn diagnosis(&self, ctx: Context<'_>) -> Diagnosis {
        let source = self.call.source.to_string();
        let mut found =
            ctx.diagnosis(texts::no_callee(self.caller.name(), &self.call.label(), &source));
        if let Some(name) = calls::meant_host(&self.call, self.caller) {
            found.fix = format!("{} {}", ctx.format(findings::did_you_mean(&name)), found.fix);
        }
        if self.call.is_assumed() && !self.call.is_made_by_program {
            found.effect = ctx.format(texts::CALL_IS_ASSUMED);
        }
        Diagnosis { origin: Some(ObjectRef::of(self.caller)), ..found }
    }

    fn with_remedy(&self, ctx: Context<'_>) -> Diagnosis {
        let label =
            if self.server(ctx).is_some() { texts::ADD_SERVICE } else { texts::ADD_STAND_IN };
        self.diagnosis(ctx).remedy(self.need(ctx).and_then(|it| ctx.run(label, it.line)))
    }

    fn need(&self, ctx: Context<'_>) -> Option<Need> {
        let name = self.service.name();
        let is_name = name.starts_with(char::is_alphabetic) && !name.contains('_');
        let was_deleted =
            ctx.cluster.app_sources().objects.deleted_service(&self.service).is_some();
        let has_namespace = ctx.get(Resource::NAMESPACES, "", self.service.namespace()).is_some();
        if !is_name || !has_namespace || self.call.near_miss().is_some() || was_deleted {
            return None;
        }
        let address = self.call.label();
        let (label, line) = match self.server(ctx) {
            Some(server) => {
                (labels::service_for(&address, server.workload.name()), self.expose(&server))
            }
            None if self.call.port == 0 => {
                let caller = self.caller.name();
                (labels::stand_in_on_guessed_port(&address, caller, self.port()), self.stand_in())
            }
            None => (labels::stand_in_server(&address, self.caller.name()), self.stand_in()),
        };
        let mut faults = vec![self.diagnosis(ctx)];
        // nginx does not start without the hosts that it forwards to.
        faults.push(ctx.diagnosis(texts::no_upstream(&self.call.host)));
        Some(Need::new(ctx.format(label), line, faults))
    }

    fn port(&self) -> u16 {
        if self.call.port == 0 { DATABASE_PORT } else { self.call.port }
    }

    /// Returns a workload that has no Service, and has the called name or the called port.
    fn server<'b>(&self, ctx: Context<'b>) -> Option<Template<'b>> {
        let namespace = self.service.namespace();
        let services = ctx.list(Resource::SERVICES, namespace).take(WORKLOADS_MAX);
        let served: Vec<_> = services.flat_map(|it| workloads_behind(ctx.cluster, it)).collect();
        let all = workload::KINDS.iter().flat_map(|kind| ctx.list(*kind, namespace));
        let own = all.filter(|it| it.meta().controller().is_none()).take(WORKLOADS_MAX);
        own.filter_map(Template::of).find(|it| {
            let uid = it.workload.uid();
            uid != self.caller.uid()
                && !it.meta.labels.is_empty()
                && served.iter().all(|other| other.workload.uid() != uid)
                && ports_of(ctx, it).contains(&self.port())
                && (self.port() != 80 || it.workload.name() == self.service.name())
        })
    }

    fn expose(&self, server: &Template<'_>) -> String {
        let port = Value::map([("port", i64::from(self.port()).into())]);
        let spec =
            Value::map([("ports", vec![port].into()), ("selector", server.meta.labels.dump())]);
        let service = &self.service;
        shell::create(("v1", "Service"), service.namespace(), service.name(), ("spec", spec))
    }

    /// The Service keeps its configuration, so that applying the real one replaces its fields.
    fn stand_in(&self) -> String {
        let name = self.service.name();
        let image = missing_images::stand_in("stand-in");
        let flags =
            format!("--port={}{}", self.port(), shell::namespace_flag(self.service.namespace()));
        let workload = format!("{name:.50}-stand-in");
        format!(
            "kubectl create deployment {workload} --image={image} {flags} \
             && kubectl expose deployment {workload} --name={name} --save-config {flags}"
        )
    }
}

fn ports_of(ctx: Context<'_>, template: &Template<'_>) -> Vec<u16> {
    let Template { spec, meta, .. } = template;
    let behaviors =
        spec.containers.iter().map(|it| Behavior::of(it, spec, meta, ctx.cluster.profiles()));
    behaviors.flat_map(|it| it.ports()).map(|(port, _)| port).collect()
}
