//! Puts objects on a test cluster, with placeholders for what they need and the input lacks.

use super::{Input, Item};
use crate::driver::Driver;
use crate::words::push_new;
use orrery_api::{Object, Resource, Value};
use orrery_cluster::Command;
use orrery_cluster::portable::stripped;
use orrery_diagnosis::applied;
use orrery_diagnosis::shell::{namespace_flag, word};
use orrery_lang::Lang;

/// The most rounds in which placeholders are created.
const PLACEHOLDER_ROUNDS: usize = 10;
/// The kinds of the cluster's own objects that have immutable fields.
const REPLACED: [&str; 7] = [
    "Deployment",
    "StatefulSet",
    "DaemonSet",
    "Service",
    "RoleBinding",
    "ClusterRoleBinding",
    "CSIDriver",
];

impl Input {
    /// Applies objects without pods, and then those with pods. Returns the kinds and names of the
    /// placeholders, or kubectl's output.
    pub fn install(
        &self,
        driver: &mut Driver,
        setup: &[Value],
        workloads: &[Value],
    ) -> Result<Vec<String>, String> {
        for (name, text) in self.profiles.files() {
            driver.execute(Command::Profile { name: name.to_owned(), text: text.to_owned() });
        }
        let all = [setup, workloads].concat();
        make_room(driver, &all);
        driver.apply("stress-setup.yaml", setup, self.apply_flags())?;
        let placeholders = add_placeholders(driver, &all, &self.misnamed())?;
        driver.apply("stress-workloads.yaml", workloads, self.apply_flags())?;
        Ok(placeholders)
    }

    /// Returns the kinds and names that miss an object of the input, and so get no placeholder.
    pub fn misnamed(&self) -> Vec<String> {
        let misses = self.nearly_missed();
        misses.map(|it| format!("{} `{}`", it.resource.info().kind, it.key.name())).collect()
    }
}

/// Creates what objects need and the cluster lacks, except for the `withheld` kinds and names.
pub fn add_placeholders(
    driver: &mut Driver,
    objects: &[Value],
    withheld: &[String],
) -> Result<Vec<String>, String> {
    // The cluster shows which of these exist, in which namespace and with which keys.
    let mut objects = objects.to_vec();
    objects.retain(|it| !matches!(it.at("kind").text(), "Secret" | "ConfigMap"));
    let mut added = Vec::new();
    for _ in 0..PLACEHOLDER_ROUNDS {
        let missing = applied::placeholders(driver.context(Lang::En), &objects).into_iter();
        let (names, commands): (Vec<String>, Vec<String>) =
            missing.filter(|(name, _)| !withheld.contains(name)).unzip();
        if names.is_empty() {
            break;
        }
        driver.run(commands.join(" && "))?;
        names.into_iter().for_each(|name| push_new(&mut added, name.replace('`', "")));
    }
    Ok(added)
}

/// Deletes the cluster's own namesakes of objects, and returns their kinds and names. The pods of
/// one go on under another name, unless the new pods have their labels and so take over their work.
pub fn make_room(driver: &mut Driver, objects: &[Value]) -> Vec<String> {
    let mut replaced = Vec::new();
    for value in objects.iter().filter(|it| REPLACED.contains(&it.at("kind").text())) {
        let Some(resource) =
            Resource::of_kind(value.at("apiVersion").text(), value.at("kind").text())
        else {
            continue;
        };
        let new = Item::at(None, resource, value.clone());
        let old = driver.context(Lang::En).get(resource, new.namespace(), new.name());
        let Some(old) = old.map(Object::to_value) else { continue };
        let target = format!(
            "{} {}{}",
            resource.info().singular,
            word(new.name()),
            namespace_flag(new.namespace())
        );
        _ = driver.run(match resource {
            // The kubelets know the address of the name server, so a Service is changed in place.
            Resource::SERVICES => {
                let patch = ["ports", "selector"].map(|field| {
                    let path = format!("/spec/{field}");
                    Value::map([
                        ("op", "add".into()),
                        ("path", path.into()),
                        ("value", new.spec().at(field).clone()),
                    ])
                });
                let patch = Value::from(patch.to_vec()).to_json();
                format!("kubectl patch {target} --type=json -p {}", word(&patch))
            }
            _ => format!("kubectl delete {target} --cascade=foreground"),
        });
        let mut old = Item::at(None, resource, stripped(resource, &old));
        let labels = new.pod_labels();
        let takes_over = old.pod_labels().iter().any(|(key, it)| labels.get(key) == Some(it));
        if old.has_pods() && !takes_over || new.kind().ends_with("Binding") {
            *old.value.entry_path(&["metadata", "name"]) = format!("cluster-{}", new.name()).into();
            *old.value.entry_path(&["metadata", "namespace"]) = new.namespace().into();
            _ = driver.apply("stress-system.yaml", &[old.value], "");
        }
        replaced.push(new.label());
    }
    replaced
}
