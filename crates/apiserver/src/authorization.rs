//! Authorization: the authorizer chain and the access review APIs.
//!
//! Models WithAuthorization, the union authorizer and pkg/registry/authorization. Invariant:
//! decisions depend only on the cached roles and bindings, the pods bound to a node, and membership
//! in `system:masters`. This holds for components as well as for users.

use std::sync::Arc;

use super::admission::node_restriction;
use super::cache::WatchCache;
use super::{node_authorizer, rbac, tokens};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Access, Call, Request, Review, Subject};
use orrery_api::{Change, Connect, Key, Reason, Resource, Status, Str, Value, quote};
use orrery_sim::{Set, Time};

/// The superuser group, which bypasses RBAC.
const MASTERS: &str = "system:masters";
/// Users that need no role: the apiserver's loopback client and the shared identity of the stand-in
/// kubelets.
const UNBOUND: [&str; 2] = ["system:apiserver", "system:node"];
/// Maximum number of cached decisions; more than components need, unless there are custom
/// resources.
const KNOWN_MAX: usize = 1024;
/// The administrator's user name and its UID in the token file.
const ADMIN: (&str, &str) = ("kubernetes-admin", "1");

/// Cached allow decisions for control plane components, which send many similar requests.
///
/// The key is (user, verb, resource, subresource, lease). An entry covers all objects, except for
/// Leases, where access is granted by name.
#[derive(Clone, Debug, Default)]
pub struct Known(Set<(Str, &'static str, Resource, &'static str, Option<Key>)>);

impl Known {
    /// Returns the same result as [`authorize`], using the cached decisions for components.
    pub fn refusal(&mut self, cache: &WatchCache, request: &Request) -> Option<Status> {
        let (call, user) = (&request.call, &request.user);
        let is_component = user.starts_with("system:kube-")
            || user.starts_with("system:serviceaccount:kube-system:");
        // Components send no groups; the same user name with groups has different permissions.
        let is_itself = request.acts_as.is_none() && request.groups.is_empty();
        if !is_component || !is_itself || matches!(call, Call::Http(_)) {
            return refusal(cache, request);
        }
        let is_named = call.resource() == Resource::LEASES && !call.name().is_empty();
        let lease = is_named.then(|| Key::new(call.namespace(), call.name()));
        let right = (user.clone(), call.verb(), call.resource(), part(call), lease);
        if self.0.contains_key(&right) {
            return None;
        }
        let refusal = refusal(cache, request);
        let anything = Access { name: Str::default(), namespace: Str::default(), ..access(call) };
        if refusal.is_none() && (is_named || is_allowed(cache, &who(request), &anything)) {
            if self.0.len() >= KNOWN_MAX {
                self.0 = Set::new();
            }
            self.0.add(right);
        }
        refusal
    }

    /// Clears the cache if `changes` include a role or a binding.
    pub fn follow(&mut self, changes: &[Arc<Change>]) {
        let mut changed = changes.iter().map(|change| change.object().resource());
        if changed.any(|resource| resource.info().group == "rbac.authorization.k8s.io") {
            self.0 = Set::new();
        }
    }
}

/// Returns the error for an unauthenticated or unauthorized request, or `None` if it is allowed.
/// Models WithAuthentication and WithAuthorization.
pub fn refusal(cache: &WatchCache, request: &Request) -> Option<Status> {
    if request.user.is_empty() {
        return Some(Status::new(401, Reason::Unauthorized, "Unauthorized"));
    }
    let call = &request.call;
    let is_trusted = request.acts_as.is_none() && is_trusted(&request.user);
    if is_trusted || matches!(call, Call::Discover) {
        return None;
    }
    let who = who(request);
    if let Call::Review(review) = call {
        return review_refusal(cache, &who, review);
    }
    let access = access(call);
    if let Err(why) = decide(cache, &who, &access, fields(call)) {
        let measures = measures(call).is_some_and(|part| {
            let access = Access { subresource: part.into(), ..access.clone() };
            decide(cache, &who, &access, None).is_ok()
        });
        if !measures {
            return Some(refused(&request.user, call.resource(), &access, &why));
        }
    }
    let node =
        node_authorizer::identity(&who).filter(|_| cache.options.admits_by("NodeRestriction"))?;
    node_restriction::refusal(cache, node, call)
}

/// Returns the `metrics` or `stats` subresource for a proxied kubelet request. Permission on it
/// suffices, without `nodes/proxy`. Models pkg/kubelet/server/auth.go.
fn measures(call: &Call) -> Option<&'static str> {
    let Call::Connect { resource: Resource::NODES, how, .. } = call else { return None };
    let Connect::Proxy(options) = &**how else { return None };
    let path = options.request.path.as_str();
    match () {
        () if path.starts_with("/metrics") => Some("metrics"),
        () if path.starts_with("/stats") => Some("stats"),
        () => None,
    }
}

/// Returns the error for an unauthorized request to an aggregated API, or `None` if it is allowed.
pub fn refusal_of(cache: &WatchCache, request: &Request, access: &Access) -> Option<Status> {
    if request.acts_as.is_none() && is_trusted(&request.user) {
        return None;
    }
    let why = decide(cache, &who(request), access, None).err()?;
    let text = match access.resource.as_str() {
        "" => format!("User {} cannot get path {}", quote(&request.user), quote(&access.path)),
        resource => format!(
            "{resource}.{} is forbidden: {}",
            access.group,
            cannot(&request.user, access, &why)
        ),
    };
    Some(Status::new(403, Reason::Forbidden, text))
}

/// Returns the error if `subject` may not create this kind of review, or `None` if allowed.
fn review_refusal(cache: &WatchCache, who: &Subject, review: &Review) -> Option<Status> {
    const AUTHENTICATION: &str = "authentication.k8s.io";
    const AUTHORIZATION: &str = "authorization.k8s.io";
    let (group, resource) = match review {
        Review::Access(of, _) if of.user == who.user => (AUTHORIZATION, "selfsubjectaccessreviews"),
        Review::Access(..) => (AUTHORIZATION, "subjectaccessreviews"),
        Review::Rules(..) => (AUTHORIZATION, "selfsubjectrulesreviews"),
        Review::Token(_) => (AUTHENTICATION, "tokenreviews"),
        Review::Who(_) => (AUTHENTICATION, "selfsubjectreviews"),
    };
    let (verb, group, resource) = ("create".into(), group.into(), resource.into());
    let access = Access { verb, group, resource, ..Access::default() };
    let why = decide(cache, who, &access, None).err()?;
    let (resource, group) = (&access.resource, &access.group);
    let text = format!("{resource}.{group} is forbidden: {}", cannot(&who.user, &access, &why));
    Some(Status::new(403, Reason::Forbidden, text))
}

/// Returns the user of a request, including the implied groups.
pub fn who(request: &Request) -> Subject {
    let (user, mut groups) = (request.user.clone(), request.groups.clone());
    // A kubelet's certificate includes the group; an impersonator must pass it explicitly.
    if groups.is_empty() && request.acts_as.is_none() && user.starts_with(node_authorizer::USERS) {
        groups = [Str::new_static(node_authorizer::GROUP)].into();
    }
    full(&Subject { user, groups })
}

/// Returns the authorization attributes of a call. Models
/// apiserver/pkg/endpoints/request/requestinfo.go.
pub fn access(call: &Call) -> Access {
    if let Call::Http(http) = call {
        let (verb, path) = (Str::new_static(call.verb()), http.path.clone());
        return Access { verb, path, ..Access::default() };
    }
    let resource = call.resource();
    // A Namespace object counts as being in its own namespace.
    let namespace = match resource {
        Resource::NAMESPACES if !matches!(call, Call::Create { .. }) => call.name(),
        _ => call.namespace(),
    };
    let name = match (call, fields(call)) {
        (Call::Create { .. }, _) => "",
        // A `metadata.name` field selector scopes the request to that object.
        (_, Some(fields)) => fields.required("metadata.name").map_or("", Str::as_str),
        _ => call.name(),
    };
    let info = resource.info();
    Access {
        verb: Str::new_static(call.verb()),
        group: Str::new_static(info.group),
        resource: Str::new_static(info.plural),
        subresource: Str::new_static(part(call)),
        name: name.into(),
        namespace: namespace.into(),
        path: Str::default(),
    }
}

/// Returns the subresource of a call, or an empty string.
fn part(call: &Call) -> &'static str {
    match call {
        Call::Bind { .. } => "binding",
        Call::Token { .. } => "token",
        Call::Connect { how, .. } => how.part().name(),
        Call::Get { part, .. } | Call::Update { part, .. } | Call::Patch { part, .. } => {
            part.name()
        }
        _ => "",
    }
}

/// Returns the field selector of a collection call.
fn fields(call: &Call) -> Option<&FieldSelector> {
    match call {
        Call::List(selection)
        | Call::Watch { selection, .. }
        | Call::DeleteCollection { selection, .. } => Some(&selection.fields),
        _ => None,
    }
}

/// Builds the 403 status for a denied request. Models responsewriters.Forbidden.
fn refused(user: &str, resource: Resource, access: &Access, why: &str) -> Status {
    if !access.path.is_empty() {
        let (user, verb) = (quote(user), &access.verb);
        let text = format!("forbidden: User {user} cannot {verb} path {}", quote(&access.path));
        return Status::new(403, Reason::Forbidden, text);
    }
    Status::forbidden(resource, &access.name, &cannot(user, access, why))
}

/// Formats the `User … cannot …` message.
fn cannot(user: &str, access: &Access, why: &str) -> String {
    let (user, verb) = (quote(user), &access.verb);
    let part = match access.subresource.as_str() {
        "" => String::new(),
        part => format!("/{part}"),
    };
    let place = match access.namespace.as_str() {
        "" => "at the cluster scope".to_owned(),
        namespace => format!("in the namespace {}", quote(namespace)),
    };
    let why = if why.is_empty() { String::new() } else { format!(": {why}") };
    format!(
        "User {user} cannot {verb} resource \"{}{part}\" in API group {} {place}{why}",
        access.resource,
        quote(&access.group)
    )
}

/// Returns whether the caller may impersonate a user, a group or a service account.
pub fn may_act_as(
    cache: &WatchCache,
    request: &Request,
    (resource, namespace, other): (&str, &str, &str),
) -> bool {
    let who = full(&Subject { user: request.user.clone(), groups: request.groups.clone() });
    let access = Access {
        verb: Str::new_static("impersonate"),
        resource: resource.into(),
        namespace: namespace.into(),
        name: other.into(),
        ..Access::default()
    };
    is_trusted(&request.user) || decide(cache, &who, &access, None).is_ok()
}

/// Returns whether a user bypasses authorization.
fn is_trusted(user: &str) -> bool {
    user == ADMIN.0 || UNBOUND.contains(&user)
}

/// Returns whether the caller is a superuser; `subject` must include the implied groups. Models
/// EscalationAllowed.
pub fn is_almighty(who: &Subject, request: &Request) -> bool {
    request.acts_as.is_none() && is_trusted(&request.user)
        || who.groups.iter().any(|group| group == MASTERS)
}

/// Returns whether `subject`, including its implied groups, is allowed `access`.
pub fn is_allowed(cache: &WatchCache, who: &Subject, access: &Access) -> bool {
    decide(cache, who, access, None).is_ok()
}

/// Evaluates an access, rules, token or self-subject review.
pub fn review(cache: &WatchCache, review: &Review, now: Time) -> Value {
    match review {
        Review::Access(who, access) => {
            let decision = decide(cache, &full(who), access, None);
            let mut status = Value::map([("allowed", Value::from(decision.is_ok()))]);
            let (Ok(why) | Err(why)) = decision;
            if !why.is_empty() {
                *status.entry("reason") = why.into();
            }
            status
        }
        Review::Rules(who, namespace) => {
            let rules = rbac::rules(cache, &full(who), namespace);
            Value::map([("rules", rules.into())])
        }
        Review::Token(token) => tokens::review(cache, token, now),
        Review::Who(who) => {
            let who = full(who);
            let groups: Value = who.groups.iter().map(|group| Value::Str(group.clone())).collect();
            let mut info = Value::map([("groups", groups), ("username", who.user.clone().into())]);
            if who.user == ADMIN.0 {
                *info.entry("uid") = ADMIN.1.into();
            }
            info
        }
    }
}

/// Adds the implied groups to a subject. Models the authenticators and the impersonation filter.
pub fn full(who: &Subject) -> Subject {
    let mut groups: Vec<Str> = who.groups.to_vec();
    if groups.is_empty() {
        if who.user == ADMIN.0 {
            groups.push(MASTERS.into());
        }
        let account = who.user.strip_prefix("system:serviceaccount:");
        if let Some((namespace, _)) = account.and_then(|account| account.split_once(':')) {
            groups.push("system:serviceaccounts".into());
            groups.push(format!("system:serviceaccounts:{namespace}").into());
        }
    }
    let everyone = match who.user.as_str() {
        "system:anonymous" => "system:unauthenticated",
        _ => "system:authenticated",
    };
    if !groups.iter().any(|group| group == everyone) {
        groups.push(everyone.into());
    }
    Subject { user: who.user.clone(), groups: groups.into() }
}

/// Runs the authorizers in order; `subject` must include the implied groups. Both results carry a
/// reason, which may be empty. Models the union authorizer.
fn decide(
    cache: &WatchCache,
    who: &Subject,
    access: &Access,
    fields: Option<&FieldSelector>,
) -> Result<String, String> {
    let options = &cache.options;
    if who.groups.iter().any(|group| group == MASTERS) || options.authorizes_by("AlwaysAllow") {
        return Ok(String::new());
    }
    let node = node_authorizer::identity(who).filter(|_| options.authorizes_by("Node"));
    let mut why = Vec::new();
    if let Some(node) = node {
        match node_authorizer::decide(cache, node, access, fields) {
            Ok(()) => return Ok(String::new()),
            Err(reason) => why.push(reason),
        }
    }
    let decided = match options.authorizes_by("RBAC") {
        true => rbac::decide(cache, who, access),
        false if options.authorizes_by("AlwaysDeny") => Err("Everything is forbidden.".to_owned()),
        false => Err(String::new()),
    };
    decided.map_err(|reason| {
        why.push(reason);
        why.retain(|reason| !reason.is_empty());
        why.join("\n")
    })
}
