//! RequestInfo: parses a URL path into a resource, namespace, name and subresource.
//!
//! Models apiserver/pkg/endpoints/request/requestinfo.go.

use orrery_api::discovery;
use orrery_api::{Key, List, Resource, Served, Str};

/// Rewrites a deprecated watch path into query parameters: `/api/v1/watch/pods` becomes a watch,
/// and `/api/v1/watch/namespaces/default/pods/a` a watch on that one pod.
pub(super) fn rewrite_watch_path(
    segments: &mut Vec<String>,
    parameters: &mut Vec<(String, String)>,
) {
    let at = if segments.first().is_some_and(|first| first == "apis") { 3 } else { 2 };
    if segments.get(at).is_none_or(|segment| segment != "watch") || segments.len() == at + 1 {
        return;
    }
    segments.remove(at);
    parameters.insert(0, ("watch".to_owned(), "true".to_owned()));
    let is_namespaced = segments[at] == "namespaces" && segments.len() > at + 2;
    if segments.len() == at + if is_namespaced { 4 } else { 2 }
        && let Some(name) = segments.pop()
    {
        parameters.insert(0, ("fieldSelector".to_owned(), format!("metadata.name={name}")));
    }
}

/// The resource, object or subresource that a path names.
#[derive(Clone, Debug)]
pub(crate) struct RequestInfo {
    /// `None` for resources that are never stored, such as reviews.
    pub resource: Option<Resource>,
    /// The `apiVersion`, such as `apps/v1`.
    pub group_version: String,
    /// The resource name in the path.
    pub plural: Str,
    pub kind: &'static str,
    pub list_kind: Str,
    /// The verbs that the resource supports.
    pub verbs: &'static [&'static str],
    pub namespaced: bool,
    /// Empty for all namespaces and for cluster-scoped resources.
    pub namespace: Str,
    /// Empty for a collection.
    pub name: Str,
    /// A subresource such as `status`; empty for the object itself.
    pub subresource: Str,
}

impl RequestInfo {
    /// Parses a path such as `/api/v1/namespaces/default/pods/a/status`; `None` if it names no
    /// resource. `custom` lists the resources that CRDs serve, and is called only if no built-in
    /// resource matches.
    pub(crate) fn parse(segments: &[String], custom: impl Fn() -> List<Served>) -> Option<Self> {
        let segments: Vec<&str> = segments.iter().map(String::as_str).collect();
        let (group, version, rest) = match segments[..] {
            ["api", version, ref rest @ ..] => ("", version, rest),
            ["apis", group, version, ref rest @ ..] => (group, version, rest),
            _ => return None,
        };
        let (namespace, rest) = match rest {
            // A Namespace has two subresources; anything else after its name is a namespaced
            // resource.
            ["namespaces", _, "status" | "finalize"] => ("", rest),
            ["namespaces", namespace, within @ ..] if !within.is_empty() => (*namespace, within),
            _ => ("", rest),
        };
        let (plural, rest) = rest.split_first()?;
        let subresource = rest.get(1).copied().unwrap_or_default();
        let info = Self::builtin(group, version, plural, subresource)
            .or_else(|| Self::custom(group, version, plural, subresource, &custom()))?;
        // A namespaced object can be named only within a namespace.
        let is_scope_valid = match info.namespaced {
            true => !namespace.is_empty() || rest.is_empty(),
            false => namespace.is_empty(),
        };
        let is_length_valid = subresource == "proxy" || rest.len() <= 2;
        let name = Str::from(rest.first().copied().unwrap_or_default());
        (is_scope_valid && is_length_valid).then(|| Self {
            namespace: namespace.into(),
            name,
            ..info
        })
    }

    /// Looks up a built-in resource.
    fn builtin(group: &str, version: &str, plural: &str, subresource: &str) -> Option<Self> {
        let entry = discovery::entries()
            .find(|entry| (entry.group, entry.version, entry.plural) == (group, version, plural))?;
        let resource = Resource::served().find(|resource| {
            let info = resource.info();
            (info.group, info.version, info.plural) == (group, version, plural)
        });
        (subresource.is_empty() || entry.subresources.contains(&subresource)).then(|| Self {
            resource,
            group_version: entry.group_version(),
            plural: plural.into(),
            kind: entry.kind,
            list_kind: format!("{}List", entry.kind).into(),
            verbs: entry.verbs,
            namespaced: entry.namespaced,
            namespace: Str::default(),
            name: Str::default(),
            subresource: subresource.into(),
        })
    }

    /// Looks up a custom resource.
    fn custom(
        group: &str,
        version: &str,
        plural: &str,
        subresource: &str,
        custom: &[Served],
    ) -> Option<Self> {
        let served = custom.iter().find(|served| {
            let info = served.resource.info();
            (info.group, info.version, info.plural) == (group, version, plural)
        })?;
        let info = served.resource.info();
        (subresource.is_empty() || served.subresources.iter().any(|name| name == subresource)).then(
            || Self {
                resource: Some(served.resource),
                group_version: served.resource.api_version(),
                plural: plural.into(),
                kind: info.kind,
                list_kind: served.list_kind.clone(),
                verbs: info.verbs,
                namespaced: info.namespaced,
                namespace: Str::default(),
                name: Str::default(),
                subresource: subresource.into(),
            },
        )
    }

    pub(crate) fn key(&self) -> Key {
        Key::new(&self.namespace, &self.name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_api::HttpRequest;

    #[test]
    fn paths_name_resources() {
        let check = |path: &str, expected: Option<[&str; 4]>| {
            let info = RequestInfo::parse(&HttpRequest::get(path).segments(), List::default);
            let found = info
                .as_ref()
                .map(|info| [info.plural.as_str(), &info.namespace, &info.name, &info.subresource]);
            assert_eq!(found, expected, "{path}");
        };
        check("/api/v1/pods", Some(["pods", "", "", ""]));
        check("/api/v1/namespaces/a/pods/b/status", Some(["pods", "a", "b", "status"]));
        check("/api/v1/namespaces/a/status", Some(["namespaces", "", "a", "status"]));
        check("/api/v1/namespaces/a", Some(["namespaces", "", "a", ""]));
        check("/api/v1/namespaces", Some(["namespaces", "", "", ""]));
        check("/apis/apps/v1/namespaces/a/deployments/b/scale/", {
            Some(["deployments", "a", "b", "scale"])
        });
        check("/api/v1/namespaces/a/services/b/proxy/x/y", Some(["services", "a", "b", "proxy"]));
        let none = [
            "/",
            "/api",
            "/api/v1",
            "/apis/apps/v1",
            "/api/v1/pods/b",
            "/api/v1/namespaces/a/nodes",
            "/api/v1/namespaces/a/pods/b/scale",
            "/api/v1/namespaces/a/pods/b/status/c",
            "/apis/apps/v2/deployments",
            "/api/v1/nope",
        ];
        none.iter().for_each(|path| check(path, None));
    }
}
