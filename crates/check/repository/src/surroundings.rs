//! The objects that other units deploy beside a unit.

use std::collections::BTreeSet;
use std::path::Path;

use crate::part::Part;
use crate::units::environment_of;

/// The kinds that a unit may need from another.
const SHARED: [&str; 6] =
    ["NetworkPolicy", "Service", "Secret", "ConfigMap", "ServiceAccount", "PersistentVolumeClaim"];

/// Returns what the `others` put into the namespaces of a unit. One that has an object of the unit
/// too, or that names another environment, goes to another cluster. Nothing is known of the
/// namespace `default`, where the objects without one land.
pub(crate) fn objects(own: &[&Part], others: &[Vec<&Part>]) -> Vec<[String; 3]> {
    let ids: BTreeSet<&[String; 3]> = own.iter().flat_map(|it| it.objects.keys()).collect();
    let namespaces: BTreeSet<&str> = ids.iter().map(|it| it[1].as_str()).collect();
    let environment = |parts: &[&Part]| environment_of(Path::new(&parts.first()?.name));
    let own_environment = environment(own);
    let mut all = BTreeSet::new();
    for other in others {
        let objects = other.iter().flat_map(|it| it.objects.keys());
        let is_rival = objects.clone().any(|it| it[0] != "Namespace" && ids.contains(it))
            || own_environment.zip(environment(other)).is_some_and(|(own, its)| own != its);
        if !is_rival {
            all.extend(objects.chain(other.iter().flat_map(|it| &it.generated_secrets)));
        }
    }
    all.retain(|[kind, namespace, _]| {
        SHARED.contains(&&**kind) && namespace != "default" && namespaces.contains(&**namespace)
    });
    all.into_iter().cloned().collect()
}
