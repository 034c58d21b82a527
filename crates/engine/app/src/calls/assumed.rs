//! Decides which of the addresses that a container receives are calls.

use orrery_api::types::Service;
use orrery_api::{Resource, Str, Typed};
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::facts::Property;
use orrery_images::{Image, Reference, conventions};

use super::address::{self, hinted_port, is_database_port};
use super::inputs::Input;
use super::mentions::{self, Mention};
use super::{Caller, is_apiserver, nginx, resolve};
use crate::{Call, Callee, SourceKind};
use orrery_images::base_name;

impl Caller<'_> {
    /// Returns whether a variable is not meant for the program, because that is a database. One
    /// that is only named so ignores just the objects that it may share with its clients.
    fn ignores(&self, variable: &Input) -> bool {
        let is_named_so = || {
            let reference = Reference::parse(&self.inputs.container.image);
            reference.is_ok_and(|it| conventions::DATABASE_NAMES.ends(&it.path))
        };
        let holder = variable.location.object.resource;
        let may_be_shared = matches!(holder, Resource::CONFIGMAPS | Resource::SECRETS);
        match self.behavior.has(Property::Database) {
            Some(Origin::Assumption) => may_be_shared,
            Some(_) => true,
            None => may_be_shared && !self.behavior.denies(Property::Database) && is_named_so(),
        }
    }

    pub(super) fn assumed_calls(&self) -> Vec<Call> {
        let mut calls: Vec<Call> = Vec::new();
        for mention in self.mentions() {
            let Some(call) = self.assume(&mention) else { continue };
            let is_port_guessed = mention.address.is_bare() && mention.sibling_port.is_none();
            let same = calls
                .iter_mut()
                .find(|it| it.has_same_callee(&call) && (it.port == call.port || is_port_guessed));
            match same {
                Some(known) => merge(known, call),
                None => calls.push(call),
            }
        }
        for call in &mut calls {
            if call.on_paths.iter().any(|path| path == "/") {
                call.on_paths.clear();
            }
        }
        calls
    }

    fn mentions(&self) -> Vec<Mention> {
        let image = &self.inputs.container.image;
        let arguments = self.inputs.arguments();
        let files = self.inputs.files();
        let (proxy_files, mut files): (Vec<&Input>, Vec<&Input>) =
            files.iter().partition(|it| nginx::is_config(it));
        let mut inputs = Vec::new();
        if self.behavior.may_have_unknown_calls() {
            inputs.extend(self.inputs.variables.iter().filter(|it| !self.ignores(it)));
            inputs.extend(&arguments);
            inputs.extend(files);
            let mut found = nginx::mentions(&proxy_files, false);
            found.extend(mentions::in_settings(&inputs));
            found.retain(|it| !self.names_variable(it));
            return found;
        }
        // A simulated program reads only the files that its command or its image names.
        let is_named =
            |file: &Input| arguments.iter().any(|it| it.text.contains(base_name(&file.name)));
        files.retain(|it| is_named(it));
        inputs.extend(&arguments);
        inputs.extend(files);
        let mut found = mentions::in_script(&inputs);
        if Image::find(image).is_some_and(|it| it.like() == "nginx") {
            let mut read = proxy_files;
            read.retain(|it| it.name.starts_with("/etc/nginx/") || is_named(it));
            read.extend(arguments.iter().filter(|it| nginx::is_config(it)));
            let written = nginx::mentions(&read, true);
            found.extend(match self.resolver.running_proxy(&self.inputs.container.name) {
                Some(config) => self.forwarded_by(&config, &written, &arguments),
                None => written,
            });
        }
        found
    }

    /// Returns whether an address is code that reads a variable, as `process.env.DB_HOST` is.
    fn names_variable(&self, mention: &Mention) -> bool {
        let Some((_, last)) = mention.address.host.rsplit_once('.') else { return false };
        last.contains('_')
            || mention.source.kind == SourceKind::Args
                && self.inputs.variables.iter().any(|it| it.name.eq_ignore_ascii_case(last))
    }

    /// Returns the addresses of a running nginx, each with the place where the manifests name it.
    fn forwarded_by(&self, config: &str, written: &[Mention], arguments: &[Input]) -> Vec<Mention> {
        let loaded = Input {
            kind: SourceKind::File { name: "nginx.conf".into(), line: 1 },
            name: Str::default(),
            text: config.into(),
            public: config.into(),
            location: self.inputs.location("image"),
        };
        let mut found = nginx::mentions(&[&loaded], true);
        for mention in &mut found {
            let address = &mention.address;
            let same = written.iter().filter(|it| it.address.host == address.host);
            let same = same.min_by_key(|it| it.proxied_path != mention.proxied_path);
            let mut inputs = arguments.iter().chain(&self.inputs.variables);
            let holder = inputs.find(|it| it.text.to_ascii_lowercase().contains(&*address.host));
            let of_holder = holder.map(|it| Mention::new(address.clone(), it, 1).source);
            if let Some(source) = same.map(|it| it.source.clone()).or(of_holder) {
                mention.source = source;
            }
        }
        found
    }

    fn assume(&self, mention: &Mention) -> Option<Call> {
        let address = &mention.address;
        let (mut call, mut service) = self.call_to(&address.host, mention.source.clone());
        // A Service that was deleted has not moved out of the cluster.
        if service.is_none()
            && call.alias.is_none()
            && let Some(deleted) = self.resolver.deleted_service(&address.host)
        {
            call.callee = Callee::Missing { near_miss: None };
            service = Some(deleted);
        }
        call.is_made_by_program = mention.is_made_by_program;
        call.on_paths.extend(mention.proxied_path.clone());
        let stated = address.port.or(mention.sibling_port).or(address.scheme_port());
        if call.callee == Callee::Loopback {
            call.port = self.loopback_port(stated, &mention.key)?;
        } else if let Some(service) = &service {
            call.port = self.service_port(mention, service);
            if self.resolver.is_own(service)
                || is_apiserver(&service.key())
                || resolve::is_for_datagrams(service, call.port)
            {
                return None;
            }
            call.is_required = resolve::leads_to_database(service, call.port);
        } else {
            // Unlike `APP_SERVER`, `DB_SERVER` always holds a host.
            let names_database = mention.key.starts_with("DB_") && mention.key.ends_with("SERVER");
            if !mention.is_certain && !names_database {
                return None;
            }
            let is_inside = self.resolver.is_cluster_name(&call.host);
            let of_host = || hinted_port(&call.host).filter(|_| is_inside);
            call.port = stated.or(hinted_port(&mention.key)).or_else(of_host).unwrap_or(0);
            call.is_required = is_inside && call.port == 0 && is_of_database(&mention.key);
        }
        // The simulated nginx answers with an error if it cannot forward a request.
        call.is_required |= is_database_port(call.port)
            || address.scheme_port().is_some_and(is_database_port)
            || call.is_made_by_program && mention.proxied_path.is_some();
        if service.is_none() && call.callee != Callee::Loopback {
            self.classify_unmatched(&mut call);
        }
        Some(call)
    }

    fn service_port(&self, mention: &Mention, service: &Typed<Service>) -> u16 {
        let address = &mention.address;
        let of_scheme = address.scheme_port();
        // Beside a URL, a port counts only if the Service has it. It may be the container's.
        let sibling = mention.sibling_port;
        let sibling = sibling.filter(|it| of_scheme.is_none() || resolve::has_port(service, *it));
        let hint = hinted_port(&mention.key).or(hinted_port(service.name()));
        let stated = address.port.or(sibling).or(of_scheme);
        let last_resort = if resolve::is_alias(service) { 0 } else { 80 };
        stated.or_else(|| self.resolver.default_port(service, hint)).or(hint).unwrap_or(last_resort)
    }

    /// Returns the port of a loopback address, if it can mean another container of the pod.
    fn loopback_port(&self, stated: Option<u16>, key: &str) -> Option<u16> {
        self.others().next()?;
        let served = self.ports_of_others();
        let database =
            served.iter().copied().find(|it| is_of_database(key) && is_database_port(*it));
        let port = stated.or(hinted_port(key)).or(database)?;
        let is_own = self.behavior.ports().iter().any(|(own, _)| *own == port);
        // Nothing is known of where a sidecar such as a database proxy listens.
        let is_unknown = self.others().any(Behavior::is_assumed);
        (served.contains(&port) || !is_own && !is_unknown).then_some(port)
    }
}

/// Returns whether a key such as `DB_HOST` holds the address of a database.
fn is_of_database(key: &str) -> bool {
    address::stem(key).is_some_and(|it| conventions::DATABASE_NAMES.ends(it))
}

/// Adds another mention of the same callee and port to a call.
fn merge(known: &mut Call, other: Call) {
    known.is_required |= other.is_required;
    known.is_skipped &= other.is_skipped;
    let without_pod = |call: &Call| call.host.split_once('.').map(|(_, rest)| rest.to_owned());
    // A client that is given a list of replicas needs only one of them.
    if known.host != other.host
        && known.source.location == other.source.location
        && let Some(service) = without_pod(known)
        && without_pod(&other).as_ref() == Some(&service)
        && known.service().map(|it| it.name()) == service.split('.').next()
    {
        known.host = service.into();
    }
    for path in other.on_paths {
        if !known.on_paths.is_empty() && !known.on_paths.contains(&path) {
            known.on_paths.push(path);
        }
    }
}
