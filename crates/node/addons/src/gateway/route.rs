//! HTTPRoute matching: selects the rule for a request and applies its filters and backend weights.
//!
//! Models the precedence of HTTPRouteMatch in the Gateway API: exact path before prefix, longer
//! path before shorter, then a method, more headers, more query parameters, the older route.

use super::validation::match_errors;
use crate::http::{redirect, set_header, with_query};
use crate::response::ResponseFilter;
use crate::{HttpReply, RoutingVerdict};
use orrery_api::{HttpRequest, Object, Str, Value};

/// The precedence of a match; the greatest wins.
type Rank = (bool, usize, bool, usize, usize);

/// The route rule that a request matched.
#[derive(Clone, Copy, Debug)]
pub(super) struct MatchedRule<'a> {
    pub route: &'a Object,
    /// The index of the rule.
    pub at: usize,
    pub rule: &'a Value,
    /// The matched path prefix; the whole path for an exact match.
    prefix: &'a str,
}

impl<'a> MatchedRule<'a> {
    /// Returns the best matching rule for a request. `routes` must be sorted oldest first.
    pub(super) fn find(routes: &[&'a Object], request: &HttpRequest) -> Option<Self> {
        let mut best: Option<(Rank, Self)> = None;
        for route in routes {
            for (at, rule) in route.part("spec").at("rules").items().iter().enumerate() {
                let matches = rule.at("matches").items();
                let everything = std::slice::from_ref(Value::null());
                for one in if matches.is_empty() { everything } else { matches } {
                    let Some((rank, prefix)) = rank(one, request) else { continue };
                    let is_better = best.as_ref().is_none_or(|(best_rank, _)| rank > *best_rank);
                    if is_better && match_errors(at, rule).is_empty() {
                        best = Some((rank, Self { route, at, rule, prefix }));
                    }
                }
            }
        }
        best.map(|(_, found)| found)
    }

    /// Returns the route's display name.
    pub(super) fn name(self) -> Str {
        format!("HTTPRoute {}", self.route.key()).into()
    }

    /// Returns the configuration (`field`) of each of the rule's filters of type `kind`.
    fn filters(self, kind: &str, field: &str) -> impl Iterator<Item = &'a Value> {
        let all = self.rule.at("filters").items().iter();
        all.filter(move |it| it.at("type").text() == kind).map(move |it| it.at(field))
    }

    /// Returns the redirect response if the rule has a RequestRedirect filter. The scheme, host and
    /// port are the request's.
    pub(super) fn redirect(
        self,
        (scheme, host, port): (&str, &str, u16),
        request: &HttpRequest,
    ) -> Option<HttpReply> {
        let filter = self.filters("RequestRedirect", "requestRedirect").next()?;
        let code = filter.at("statusCode").as_int().and_then(|code| u16::try_from(code).ok());
        let kept_port = filter.at("scheme").is_null().then_some(port.into());
        let scheme = filter.at("scheme").as_str().unwrap_or(scheme);
        let port = match (scheme, filter.at("port").as_int().or(kept_port)) {
            (_, None) | ("http", Some(80)) | ("https", Some(443)) => String::new(),
            (_, Some(port)) => format!(":{port}"),
        };
        let host = filter.at("hostname").as_str().unwrap_or(host);
        let target = with_query(&self.path(filter.at("path"), &request.path), request);
        Some(redirect(code.unwrap_or(302), self.name(), format!("{scheme}://{host}{port}{target}")))
    }

    /// Adds the rule's ResponseHeaderModifier filters to `response`.
    pub(super) fn filter_response(self, response: &mut ResponseFilter) {
        for filter in self.filters("ResponseHeaderModifier", "responseHeaderModifier") {
            for header in filter.at("set").items() {
                response.set(header.at("name").text(), header.at("value").text());
            }
            for header in filter.at("add").items() {
                response
                    .added
                    .push((header.at("name").text().into(), header.at("value").text().into()));
            }
            response.removed.extend(filter.at("remove").items().iter().map(|it| it.text().into()));
        }
    }

    /// Returns the request with URL rewrites and header modifiers applied.
    pub(super) fn apply_filters(self, request: &HttpRequest) -> HttpRequest {
        let mut filtered = request.clone();
        for filter in self.filters("URLRewrite", "urlRewrite") {
            filtered.path = self.path(filter.at("path"), &request.path);
            if !filter.at("hostname").is_empty() {
                set_header(&mut filtered, "host", filter.at("hostname").text());
            }
        }
        for filter in self.filters("RequestHeaderModifier", "requestHeaderModifier") {
            for header in filter.at("set").items() {
                set_header(&mut filtered, header.at("name").text(), header.at("value").text());
            }
            for header in filter.at("add").items() {
                let name = header.at("name").text().to_ascii_lowercase();
                filtered.headers.push((name.into(), header.at("value").text().into()));
            }
            for name in filter.at("remove").items() {
                filtered.headers.retain(|(key, _)| !key.eq_ignore_ascii_case(name.text()));
            }
        }
        filtered
    }

    /// Applies a filter's path modifier.
    fn path(self, change: &Value, path: &str) -> Str {
        match change.at("type").text() {
            "ReplaceFullPath" => change.at("replaceFullPath").text().into(),
            "ReplacePrefixMatch" => {
                let new = change.at("replacePrefixMatch").text().trim_end_matches('/');
                let rest = path.strip_prefix(self.prefix.trim_end_matches('/')).unwrap_or(path);
                let rest = rest.trim_start_matches('/');
                if rest.is_empty() && !new.is_empty() {
                    new.into()
                } else {
                    format!("{new}/{rest}").into()
                }
            }
            _ => path.into(),
        }
    }

    /// Picks a backendRef by weight and returns it with its index. `random_below` draws a number
    /// below the total weight.
    pub(super) fn backend(
        self,
        random_below: impl FnOnce(u64) -> u64,
    ) -> Result<(usize, &'a Value), RoutingVerdict> {
        let all = self.rule.at("backendRefs").items();
        let weight =
            |it: &Value| it.at("weight").as_int().map_or(1, |it| u64::try_from(it).unwrap_or(0));
        let total: u64 = all.iter().map(weight).sum();
        let mut left = if total > 0 { random_below(total) } else { 0 };
        let found = all.iter().enumerate().find(|(_, backend)| {
            let weight = weight(backend);
            let before = left;
            left = left.saturating_sub(weight);
            before < weight
        });
        found.ok_or_else(|| {
            let reason = format!("spec.rules[{}] has no backendRefs with a weight", self.at);
            RoutingVerdict::InvalidRule(self.name(), reason.into())
        })
    }
}

/// Returns the precedence and path value of a match; `None` if the request does not satisfy it.
fn rank<'a>(one: &'a Value, request: &HttpRequest) -> Option<(Rank, &'a str)> {
    let path = one.at("path");
    let value = Some(path.at("value").text()).filter(|value| !value.is_empty()).unwrap_or("/");
    let is_exact = path.at("type").text() == "Exact";
    let path_matches = match is_exact {
        true => request.path == value,
        false => {
            let rest = request.path.strip_prefix(value.trim_end_matches('/'));
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        }
    };
    let method = one.at("method").text();
    let headers = one.at("headers").items();
    let parameters = one.at("queryParams").items();
    let given = request.parameters();
    let has_header = |it: &Value| {
        let name = it.at("name").text().to_ascii_lowercase();
        request.headers_named(&name).any(|value| value == it.at("value").text())
    };
    let has_parameter = |it: &Value| {
        let name = it.at("name").text();
        let value = it.at("value").text();
        given.iter().any(|(key, actual)| key == name && actual == value)
    };
    let is_match = path_matches
        && (method.is_empty() || request.method == method)
        && headers.iter().all(has_header)
        && parameters.iter().all(has_parameter);
    let rank = (is_exact, value.len(), !method.is_empty(), headers.len(), parameters.len());
    is_match.then_some((rank, value))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    const ROUTE: &str = r#"
metadata: {name: r, namespace: n}
spec:
  rules:
  - matches: [{path: {type: PathPrefix, value: /}}]
    backendRefs: [{name: web, weight: 9}, {name: new, weight: 1}]
  - matches: [{path: {type: PathPrefix, value: /api}}]
    filters:
    - {type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}
    backendRefs: [{name: api}]
  - matches: [{path: {type: Exact, value: /api}, headers: [{name: X-Env, value: test}]}]
    filters:
    - {type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /t}}}
    backendRefs: [{name: test}]
  - matches: [{path: {type: PathPrefix, value: /none}}]
  - matches: [{path: {type: PathPrefix, value: /old}}]
    filters:
    - type: RequestRedirect
      requestRedirect: {scheme: https, statusCode: 301, path: {type: ReplacePrefixMatch, replacePrefixMatch: /new}}
"#;

    #[test]
    fn requests_match_rules_by_precedence() {
        let route = Object::load(super::super::routes(), &document(ROUTE));
        let check = |target: &str, header: &str, draw: u64, expected: &str| {
            let mut request = HttpRequest::get(target);
            request.headers.push(("x-env".into(), header.into()));
            let found = MatchedRule::find(&[&route], &request).expect(target);
            let outcome = match found.redirect(("http", "a.b", 80), &request) {
                Some(HttpReply::Respond(response, _)) => {
                    format!("{} {}", response.code, response.location)
                }
                _ => match found.backend(|total| draw.min(total - 1)) {
                    Ok((_, backend)) => {
                        format!(
                            "{}{}",
                            backend.at("name").text(),
                            found.apply_filters(&request).path
                        )
                    }
                    Err(_) => "nobody".to_owned(),
                },
            };
            assert_eq!(outcome, expected, "{target}");
        };
        check("/", "", 0, "web/");
        check("/x", "", 8, "web/x");
        check("/x", "", 9, "new/x");
        check("/api/v1", "", 0, "api/v1");
        check("/api", "", 0, "api/");
        check("/apis", "", 0, "web/apis");
        check("/api", "test", 0, "test/t");
        check("/none", "", 0, "nobody");
        check("/old/a?q=1", "", 0, "301 https://a.b/new/a?q=1");
    }
}
