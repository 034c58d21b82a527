//! The blanks of a command, such as `<node-name>`, and this cluster's values for them.
//!
//! The first value is filled in, unless the command deletes. The field of a variable starts empty,
//! because the reader may have set it in the terminal.

use std::cmp::Reverse;

use orrery_api::{Object, Resource, Value};
use orrery_cluster::Cluster;
use orrery_sim::SharedSort;
use orrery_view::subject::is_system_namespace;
use orrery_view::tutorial::{Blank, Block};

use super::settling::objects;
use super::steps::NODE_LOGIN;
use super::{Remedy, Runner, lines, own_values};
use crate::text::{is_listed, patterns};
use crate::{Plan, placeholder};

/// The most blanks of one command, candidates for one blank, and values that are kept.
const BLANKS_MAX: usize = 8;
const CANDIDATES_MAX: usize = 30;
const VALUES_MAX: usize = 200;
/// The variables that a shell has by itself.
const SHELL_VARIABLES: &str =
    "HOME HOSTNAME KUBECONFIG OLDPWD PATH PWD RANDOM SECONDS SHELL UID USER";

patterns! {
    VARIABLE = r"\$\{[A-Z][A-Z0-9_]+\}|\$[A-Z][A-Z0-9_]+\b";
}

/// Returns the uses of variables that the reader must set, because no block does. Those for a
/// container or in a here-document are left out.
pub(super) fn unset_variables<'a>(
    command: &'a str,
    blocks: &'a [Block],
) -> impl Iterator<Item = String> {
    let own = lines::outside_container(command).split(['\'', '<']).next();
    let is_unset = |used: &&str| {
        let name = used.trim_matches(['$', '{', '}']);
        let forms = [format!("{name}="), format!(" {name} in "), format!("read {name}")];
        let sets_it = |block: &Block| forms.iter().any(|form| block.text.contains(form));
        !is_listed(SHELL_VARIABLES, name) && !blocks.iter().any(sets_it)
    };
    let uses = VARIABLE.find_iter(own.unwrap_or_default()).take(BLANKS_MAX).map(|it| it.as_str());
    uses.filter(is_unset).map(str::to_owned)
}

/// Returns the blanks of a command.
pub(super) fn blanks(command: &str) -> Vec<String> {
    let mut rest = command.to_owned();
    let mut found = Vec::new();
    while let Some(blank) = placeholder(&rest).filter(|_| found.len() < BLANKS_MAX) {
        found.push(blank.to_owned());
        rest = rest.replace(blank, "_");
    }
    // The namespace decides the candidates of the others.
    found.shared_sort_by_key(|blank| !is_namespace(blank, command));
    found
}

/// Returns the words of a command before a blank.
fn words_before<'a>(blank: &str, command: &'a str) -> impl Iterator<Item = &'a str> {
    let before = command.split(blank).next().unwrap_or_default();
    before.rsplit([' ', '=', '/']).filter(|word| !word.is_empty())
}

fn is_namespace(blank: &str, command: &str) -> bool {
    matches!(words_before(blank, command).next(), Some("-n" | "--namespace"))
}

/// Returns the namespace of the kubeconfig's context.
pub(super) fn current_namespace(cluster: &Cluster) -> &str {
    let config = cluster.terminal().kubeconfig();
    let context = config.and_then(|it| it.context(&it.current_context));
    context.map(|it| it.text("namespace")).filter(|it| !it.is_empty()).unwrap_or("default")
}

/// The field of an object that a blank asks for.
#[derive(Clone, Copy, PartialEq)]
enum Field {
    Name,
    Address,
    NodePort,
    ExternalAddress,
}

/// Returns what a blank asks for, by its place in the command or else by its own words.
fn subject(blank: &str, command: &str) -> Option<(Resource, Field)> {
    if is_namespace(blank, command) {
        return Some((Resource::NAMESPACES, Field::Name));
    }
    let name = blank.to_ascii_lowercase();
    let letters: String = name.chars().filter(char::is_ascii_alphabetic).collect();
    let words = || name.split(|c: char| !c.is_ascii_alphabetic());
    let named = words().filter(|word| word.len() > 2).find_map(Resource::named);
    if letters.ends_with("nodeport") {
        return Some((Resource::SERVICES, Field::NodePort));
    }
    if letters.ends_with("externalip") && named != Some(Resource::NODES) {
        return Some((Resource::SERVICES, Field::ExternalAddress));
    }
    if letters.ends_with("ip") || letters.ends_with("address") {
        let owner = Resource::named(letters.trim_end_matches("ip")).or(named);
        return Some((
            owner.or(letters.contains("cluster").then_some(Resource::SERVICES))?,
            Field::Address,
        ));
    }
    let mut before = words_before(blank, command).filter(|word| !word.starts_with('-'));
    let is_value =
        matches!(words_before(blank, command).next(), Some("-f" | "-k" | "-c" | "-l" | "-o"));
    let is_whole_name = command.split(blank).next()?.ends_with([' ', '/']) && !is_value;
    let resource = match before.next()? {
        _ if !is_whole_name || lines::has(command, &["create", "run", "crictl", "docker"]) => None,
        "logs" | "exec" | "attach" | "port-forward" => Some(Resource::PODS),
        "drain" | "cordon" | "uncordon" | "ssh" => Some(Resource::NODES),
        word => Resource::named(word),
    };
    Some((resource?, Field::Name))
}

fn value_of(object: &Object, field: Field) -> Option<String> {
    let text = |value: &Value| value.as_str().filter(|it| *it != "None").map(str::to_owned);
    if let Field::Name = field {
        return Some(object.name().to_owned());
    }
    let body = object.body_value();
    let spec = body.at("spec");
    let status = body.at("status");
    match (field, object.resource()) {
        (Field::NodePort, _) => {
            Some(spec.at("ports").items().first()?.at("nodePort").as_int()?.to_string())
        }
        (Field::ExternalAddress, _) => {
            text(status.at("loadBalancer").at("ingress").items().first()?.at("ip"))
        }
        (_, Resource::NODES) => text(status.at("addresses").items().first()?.at("address")),
        (_, Resource::PODS) => text(status.at("podIP")),
        _ => text(spec.at("clusterIP")),
    }
}

/// Returns this cluster's values for a blank. The user's own objects come first, the newest ahead.
fn candidates(
    (resource, field): (Resource, Field),
    command: &str,
    cluster: &Cluster,
) -> Vec<String> {
    let namespace = lines::namespace(command).unwrap_or_else(|| current_namespace(cluster));
    let is_visible =
        |it: &&Object| !it.meta().is_deleting() && [namespace, ""].contains(&it.namespace());
    let mut all: Vec<&Object> = objects(cluster, resource).filter(is_visible).collect();
    // No page means the Service `kubernetes`, or another object that every cluster has.
    all.retain(|it| {
        matches!(resource, Resource::NODES | Resource::NAMESPACES)
            || !["kubernetes", "default", "kube-root-ca.crt"].contains(&it.name())
    });
    let topology = cluster.topology();
    all.shared_sort_by_key(|it| match resource {
        Resource::NODES => {
            (topology.host(it.name()).is_some_and(|host| topology.is_master(host)), None)
        }
        _ => (is_system_namespace(it.name()), Some(Reverse(it.meta().creation_timestamp))),
    });
    all.into_iter().filter_map(|it| value_of(it, field)).take(CANDIDATES_MAX).collect()
}

impl Runner {
    /// Gives a blank its value for the whole page; an empty one takes it back.
    pub fn fill(&mut self, blank: String, value: String) {
        let value = value.replace(char::is_control, " ").trim().to_owned();
        if value.is_empty() {
            self.values.remove(&blank);
        } else if self.values.len() < VALUES_MAX && !blank.is_empty() {
            self.values.insert(blank, value);
        }
    }

    /// Returns a command with the values that the reader has given.
    pub(super) fn with_values(&self, command: &str) -> String {
        let given = blanks(command).into_iter().filter_map(|it| self.values.get_key_value(&it));
        let given = given.filter(|_| command != NODE_LOGIN);
        let filled =
            given.fold(command.to_owned(), |text, (blank, value)| text.replace(blank, value));
        let value_of = |used: &regex_lite::Captures<'_>| {
            self.values.get(&used[0]).cloned().unwrap_or_else(|| used[0].to_owned())
        };
        VARIABLE.replace_all(&filled, value_of).into_owned()
    }

    /// Describes a blank. It has a value of its own accord only where any candidate would do.
    fn blank(&self, name: &str, command: &str, block: usize, cluster: &Cluster) -> Blank {
        let given = self.values.get(name).cloned();
        let is_kustomization =
            |it: &Plan| matches!(it, Plan::File { name, .. } if name == "kustomization.yaml");
        if words_before(name, command).next() == Some("-k")
            && self.plans[..block].iter().any(is_kustomization)
        {
            let here = ".".to_owned();
            let value = given.unwrap_or_else(|| here.clone());
            return Blank { name: name.to_owned(), value, candidates: vec![here] };
        }
        let subject = subject(name, command);
        let candidates = subject.map(|it| candidates(it, command, cluster)).unwrap_or_default();
        let pod = || {
            let line = format!("kubectl logs {name}");
            let own = own_values::adapt(&line, cluster, &self.page.blocks, block)?;
            own.rsplit(' ').next().map(str::to_owned).filter(|it| candidates.contains(it))
        };
        let is_harmless = match subject.map(|it| it.0) {
            Some(Resource::NAMESPACES) if !is_namespace(name, command) => {
                lines::only_reads(command)
            }
            _ => !lines::has(command, &["delete"]),
        };
        let suggestion = || match subject?.0 {
            // The reader may have set a variable in the terminal.
            _ if name.starts_with('$') => None,
            Resource::PODS => pod().or_else(|| candidates.first().filter(|_| is_harmless).cloned()),
            _ => candidates.first().filter(|_| is_harmless).cloned(),
        };
        let value = given.or_else(suggestion).unwrap_or_default();
        Blank { name: name.to_owned(), value, candidates }
    }

    /// Describes the blanks of a command, and returns it with their values.
    pub(super) fn describe_blanks(
        &self,
        command: &str,
        names: &[String],
        block: usize,
        cluster: &Cluster,
    ) -> (String, Vec<Blank>) {
        let mut filled = command.to_owned();
        let mut all = Vec::new();
        for name in names {
            let blank = self.blank(name, &filled, block, cluster);
            if !blank.value.is_empty() {
                filled = filled.replace(name, &blank.value);
            }
            all.push(blank);
        }
        (filled, all)
    }

    /// Returns a command with this cluster's values, if it has one for each blank.
    pub(super) fn with_candidates(
        &self,
        command: &str,
        block: usize,
        cluster: &Cluster,
    ) -> Option<(String, Vec<Remedy>)> {
        let (filled, all) = self.describe_blanks(command, &blanks(command), block, cluster);
        let is_filled =
            !all.is_empty() && all.iter().all(|it| !it.value.is_empty()) && command != NODE_LOGIN;
        let remedies =
            all.into_iter().map(|Blank { name, value, .. }| Remedy::Blank { name, value });
        is_filled.then(|| (filled, remedies.collect()))
    }
}
