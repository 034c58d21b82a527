//! Validation of an audit policy.
//!
//! Models apiserver/pkg/apis/audit/validation.

use orrery_api::Value;

const LEVELS: [&str; 4] = ["None", "Metadata", "Request", "RequestResponse"];
const STAGES: &str = "RequestReceived,ResponseStarted,ResponseComplete,Panic";
const LISTS: &str = "namespaces nonResourceURLs omitStages resources userGroups users verbs";

/// Returns the API server's error for an invalid policy.
pub(super) fn validate(policy: &Value) -> Result<(), String> {
    let version = policy.at("apiVersion").text();
    let kind = policy.at("kind").text();
    if (version, kind) != ("audit.k8s.io/v1", "Policy") {
        return Err(format!(
            "failed decoding: no kind \"{kind}\" is registered for version \"{version}\""
        ));
    }
    let mut errors = stage_errors("omitStages", policy);
    for (at, rule) in policy.at("rules").items().iter().enumerate() {
        let is_no_list = |field: &&str| !matches!(rule.at(field), Value::Null | Value::List(_));
        if let Some(field) = LISTS.split(' ').find(is_no_list) {
            return Err(format!(
                "failed decoding: json: cannot unmarshal {} into Go struct field \
                 PolicyRule.rules.{field} of type []string",
                if rule.at(field).as_map().is_some() { "object" } else { "string" }
            ));
        }
        errors.extend(rule_errors(rule).into_iter().map(|error| format!("rules[{at}].{error}")));
    }
    match &errors[..] {
        [] if policy.at("rules").is_empty() => Err("loaded illegal policy with 0 rules".to_owned()),
        [] => Ok(()),
        [only] => Err(only.clone()),
        all => Err(format!("[{}]", all.join(", "))),
    }
}

fn invalid(field: &str, value: &Value, reason: &str) -> String {
    format!("{field}: Invalid value: {}: {reason}", value.to_json())
}

fn stage_errors(field: &str, of: &Value) -> Vec<String> {
    let stages = of.at(field).items().iter().enumerate();
    let unknown = stages.filter(|(_, stage)| STAGES.split(',').all(|it| it != stage.text()));
    let reason = format!("allowed stages are {STAGES}");
    unknown.map(|(at, stage)| invalid(&format!("{field}[{at}]"), stage, &reason)).collect()
}

fn rule_errors(rule: &Value) -> Vec<String> {
    let mut errors = match rule.at("level").text() {
        "" => vec!["level: Required value".to_owned()],
        level if LEVELS.contains(&level) => Vec::new(),
        level => vec![format!(
            "level: Unsupported value: \"{level}\": supported values: \"{}\"",
            LEVELS.join("\", \"")
        )],
    };
    let urls = rule.at("nonResourceURLs");
    for (at, url) in urls.items().iter().enumerate().filter(|(_, url)| url.text() != "*") {
        let field = format!("nonResourceURLs[{at}]");
        if !url.text().starts_with('/') {
            errors.push(invalid(
                &field,
                url,
                "non-resource URL rules must begin with a '/' character",
            ));
        }
        if url.text().strip_suffix('*').unwrap_or(url.text()).contains('*') {
            let reason = "non-resource URL wildcards '*' must be the final character of the rule";
            errors.push(invalid(&field, url, reason));
        }
    }
    for group in rule.at("resources").items() {
        let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-.".contains(c);
        if group.at("group").text() != "*" && !group.at("group").text().chars().all(is_allowed) {
            let reason = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric \
                          characters, '-' or '.', and must start and end with an alphanumeric character";
            errors.push(invalid("resources.group", group.at("group"), reason));
        }
        let names = group.at("resourceNames");
        if !names.is_empty() && group.at("resources").is_empty() {
            let reason = "using resourceNames requires at least one resource";
            errors.push(invalid("resources.resourceNames", names, reason));
        }
    }
    errors.extend(stage_errors("omitStages", rule));
    let has_resources = !rule.at("resources").is_empty() || !rule.at("namespaces").is_empty();
    if has_resources && !urls.is_empty() {
        let reason = "rules cannot apply to both regular resources and non-resource URLs";
        errors.push(invalid("nonResourceURLs", urls, reason));
    }
    errors
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_fault_of_a_rule_is_named() {
        let policy = orrery_testkit::document(
            "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: None}, \
             {nonResourceURLs: ['*'], namespaces: [a]}]}",
        );
        assert_eq!(
            super::validate(&policy).unwrap_err(),
            "[rules[1].level: Required value, rules[1].nonResourceURLs: Invalid value: [\"*\"]: \
             rules cannot apply to both regular resources and non-resource URLs]"
        );
    }
}
