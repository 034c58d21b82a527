//! Stand-ins for the storage of a real cluster: claims, volumes, classes and the nodes' paths.

use super::item::{field_mut, items_mut};
use super::stand_ins::has;
use super::{Input, Item, Notes};
use orrery_api::{Key, Resource, Value, volumes};
use orrery_finding_texts::stress as texts;
use orrery_images::Reference;

/// The driver of the add-on `csi-disk`.
const DISK_DRIVER: &str = "disk.csi.example.com";
/// The words in the names of the drivers that attach nothing.
const FILE_SYSTEMS: [&str; 6] = ["nfs", "efs", "cephfs", "smb", "azurefile", "filestore"];
const LOCAL_PROVISIONER: &str = "rancher.io/local-path";
/// The annotation of the default StorageClass.
pub const DEFAULT_CLASS: &str = "storageclass.kubernetes.io/is-default-class";
/// The class that the test adds as the default one.
const PLACEHOLDER_CLASS: &str = "placeholder-default";
/// The address of the master, at which an NFS server is assumed.
const NFS_SERVER: &str = "192.168.1.11";

impl Input {
    pub(super) fn supply_storage(&mut self) {
        self.add_claims();
        self.drop_cloud_disks();
        self.move_claim_references();
        self.share_file_claims();
        for item in &mut self.items {
            if item.resource == Resource::PERSISTENTVOLUMES {
                let name = item.name().to_owned();
                replace_source(item.value.entry("spec"), &name, &mut self.notes);
            }
            let volumes = item.pod_spec_mut().into_iter().flat_map(|it| items_mut(it, "volumes"));
            for volume in volumes.filter(|it| it.at("csi").is_null()) {
                let name = volume.at("name").text().to_owned();
                replace_source(volume, &name, &mut self.notes);
            }
        }
        add_shared_volumes(&mut self.items, &mut self.notes);
        let known = &self.surroundings.storage_classes;
        add_storage_classes(&mut self.items, known, &mut self.notes);
        let mut images =
            self.items.iter().flat_map(Item::containers).map(|it| it.at("image").text());
        let has_provisioner = images.any(|image| {
            Reference::parse(image).is_ok_and(|it| it.path.ends_with("/local-path-provisioner"))
        });
        self.needs_local_provisioner = !has_provisioner
            && self.items.iter().any(|it| it.value.at("provisioner").text() == LOCAL_PROVISIONER);
    }

    /// Returns whether a claim gets a disk only because nothing defines its class.
    pub fn has_assumed_disks(&self) -> bool {
        let is_known = |class: &Item| {
            self.surroundings.storage_classes.iter().any(|it| {
                it[0] == class.name() || it[0].is_empty() && class.name() == PLACEHOLDER_CLASS
            })
        };
        self.items.iter().any(|it| it.needs_disk_driver() && it.place.is_none() && !is_known(it))
    }

    /// Lets any node mount the claims of a network file system, whatever their access mode says.
    fn share_file_claims(&mut self) {
        if self.all_of(Resource::PERSISTENTVOLUMES).next().is_some() {
            return;
        }
        for claim in claims_mut(&mut self.items) {
            let class = volumes::class_of(&claim.value);
            let known = self.surroundings.storage_classes.iter().find(|it| it[0] == class);
            let mut words = known.map_or(class, |it| &it[1]).split(['-', '.', '/']);
            if words.any(|it| FILE_SYSTEMS.contains(&it)) {
                let spec = field_mut(&mut claim.value, &["spec"]).into_iter();
                let modes = spec.flat_map(|it| items_mut(it, "accessModes"));
                for mode in modes.filter(|it| it.text() == "ReadWriteOnce") {
                    *mode = "ReadWriteMany".into();
                }
            }
        }
    }

    /// Lets a volume reserve a claim whose namespace the test does not know.
    fn move_claim_references(&mut self) {
        let claims = self.all_of(Resource::PERSISTENTVOLUMECLAIMS);
        let unplaced = claims
            .filter(|it| it.namespace() == "default" && self.written_namespace(it).is_empty());
        let names: Vec<String> = unplaced.map(|it| it.name().to_owned()).collect();
        for volume in &mut self.items {
            if let Some(claim) = field_mut(&mut volume.value, &["spec", "claimRef"])
                && names.iter().any(|it| it == claim.at("name").text())
            {
                *claim.entry("namespace") = "default".into();
            }
        }
    }

    /// Drops the volumes that are disks of a provider, so that their claims get the test's disks.
    fn drop_cloud_disks(&mut self) {
        let sources = ["csi", "awsElasticBlockStore", "azureDisk", "gcePersistentDisk"];
        let disks = self.items.extract_if(.., |it| {
            it.resource == Resource::PERSISTENTVOLUMES
                && !is_shared(it.spec())
                && sources.iter().any(|source| !it.spec().at(source).is_null())
        });
        for disk in disks.collect::<Vec<_>>() {
            let class = volumes::class_of(&disk.value);
            let unbound =
                claims_mut(&mut self.items).filter(|it| it.spec().at("volumeName").is_empty());
            for claim in unbound.filter(|it| volumes::class_of(&it.value) == class) {
                let spec = claim.value.entry("spec").make_map();
                spec.retain(|key, _| !matches!(key, "selector" | "storageClassName"));
            }
        }
    }

    /// Adds the claims that are kept elsewhere. Any node can mount them, as nothing says otherwise.
    fn add_claims(&mut self) {
        let resource = Resource::PERSISTENTVOLUMECLAIMS;
        for at in 0..self.items.len() {
            let item = self.items[at].clone();
            for claim in item.references().iter().filter(|it| it.resource == resource) {
                let id = orrery_app::ObjectRef::new(resource, item.namespace(), claim.name);
                if self.referred(&item, resource, claim.name).is_some()
                    || self.nearly_missed().any(|it| *it == id)
                {
                    continue;
                }
                let mut fields = Value::Null;
                *fields.entry_path(&["spec", "accessModes"]) =
                    vec![Value::from("ReadWriteMany")].into();
                *fields.entry_path(&["spec", "resources", "requests", "storage"]) = "1Gi".into();
                let claim = Item::new(resource, &Key::new(item.namespace(), claim.name), fields);
                self.notes.add(texts::placeholder(&claim.label()));
                self.items.push(claim);
            }
        }
    }
}

fn claims_mut(items: &mut [Item]) -> impl Iterator<Item = &mut Item> {
    items.iter_mut().filter(|it| it.resource == Resource::PERSISTENTVOLUMECLAIMS)
}

/// Returns whether the spec of a claim or a volume lets several nodes mount it.
fn is_shared(spec: &Value) -> bool {
    spec.at("accessModes").items().iter().any(|it| it.text().ends_with("Many"))
}

fn nfs_share(name: &str) -> Value {
    Value::map([("server", NFS_SERVER.into()), ("path", format!("/srv/nfs/{name}").into())])
}

/// Makes a volume mount that needs a path of real nodes, or a server outside the cluster.
fn replace_source(volume: &mut Value, name: &str, notes: &mut Notes) {
    // The node affinity still ties the volume to its node.
    if !volume.at("nodeAffinity").is_null()
        && let Some(local) = volume.make_map().remove("local")
    {
        *volume.entry("hostPath") =
            Value::map([("path", local.at("path").clone()), ("type", "Directory".into())]);
    }
    let host = volume.at("hostPath");
    let kind = host.at("type").text();
    if matches!(kind, "Directory" | "File" | "Socket" | "CharDevice" | "BlockDevice") {
        notes.add(texts::supply::host_path(host.at("path").text()));
        let created = if kind == "File" { "FileOrCreate" } else { "" };
        *volume.entry_path(&["hostPath", "type"]) = created.into();
    }
    let mut sources = ["nfs"]
        .into_iter()
        .chain(volumes::unsimulated_source(volume))
        .chain(is_shared(volume).then_some("csi"));
    if let Some(source) = sources.find(|it| !volume.at(it).is_null()) {
        volume.make_map().remove(source);
        *volume.entry("nfs") = nfs_share(name);
        notes.add(texts::supply::outside_volume(name));
    }
}

/// Binds each claim that several nodes mount to an NFS volume, unless the input has volumes.
fn add_shared_volumes(items: &mut Vec<Item>, notes: &mut Notes) {
    let volumes = items.iter().filter(|it| it.resource == Resource::PERSISTENTVOLUMES);
    let volumes: Vec<String> = volumes.map(|it| it.name().to_owned()).collect();
    let mut added = Vec::new();
    for claim in claims_mut(items) {
        let (key, Some(spec)) = (claim.key(), field_mut(&mut claim.value, &["spec"])) else {
            continue;
        };
        if spec.at("volumeName").as_str().is_some_and(|name| volumes.iter().all(|it| it != name)) {
            spec.make_map().retain(|key, _| !matches!(key, "volumeName" | "storageClassName"));
        }
        if !is_shared(spec) || !volumes.is_empty() && claim.place.is_some() {
            continue;
        }
        let name = format!("placeholder-{}-{:.150}", key.namespace(), key.name());
        let volume = Value::map([
            ("accessModes", spec.at("accessModes").clone()),
            ("capacity", spec.at("resources").at("requests").clone()),
            ("nfs", nfs_share(&name)),
        ]);
        let fields = Value::map([("spec", volume)]);
        added.push(Item::new(Resource::PERSISTENTVOLUMES, &Key::new("", &name), fields));
        *spec.entry("volumeName") = name.into();
        *spec.entry("storageClassName") = "".into();
        notes.add(texts::shared_volume(key.name()));
    }
    items.extend(added);
}

/// Returns the stand-in for a provisioner, or for a class of which only the name is known.
fn provisioner_for(name: &str) -> &'static str {
    let is_local =
        name.split(['-', '.', '/']).any(|it| matches!(it, "local" | "hostpath" | "topolvm"));
    // Helm charts name their provisioners after the cluster's domain.
    if is_local && (!name.starts_with("cluster.local/") || name.contains("local-path")) {
        LOCAL_PROVISIONER
    } else {
        DISK_DRIVER
    }
}

/// Gives a provisioner to every claim that nothing in the input would serve. `known` has the
/// classes of the other units.
fn add_storage_classes(items: &mut Vec<Item>, known: &[[String; 2]], notes: &mut Notes) {
    let claims = items.iter().flat_map(|item| {
        let own = (item.resource == Resource::PERSISTENTVOLUMECLAIMS).then_some(&item.value);
        let volumes = item.pod_spec().at("volumes").items().iter();
        let ephemeral = volumes.map(|it| it.at("ephemeral").at("volumeClaimTemplate"));
        let templates = item.spec().at("volumeClaimTemplates").items().iter();
        own.into_iter().chain(templates).chain(ephemeral.filter(|it| !it.is_null()))
    });
    let claims = claims.filter(|it| it.at("spec").at("volumeName").is_empty());
    let class =
        |claim: &Value| volumes::has_class(claim).then(|| volumes::class_of(claim).to_owned());
    let wanted: Vec<Option<String>> = claims.map(class).collect();
    if wanted.is_empty() {
        return;
    }

    for class in items.iter_mut().filter(|it| it.resource == Resource::STORAGECLASSES) {
        let provisioner = match class.value.at("provisioner").text() {
            "" | "kubernetes.io/no-provisioner" | LOCAL_PROVISIONER => continue,
            other => provisioner_for(other),
        };
        if !class.value.at("allowedTopologies").is_empty() {
            notes.leave_out(texts::ignored_field(&class.label(), "allowedTopologies"));
        }
        class.value.make_map().retain(|key, _| !matches!(key, "parameters" | "allowedTopologies"));
        *class.value.entry("provisioner") = provisioner.into();
        if provisioner == LOCAL_PROVISIONER {
            *class.value.entry("volumeBindingMode") = "WaitForFirstConsumer".into();
        }
    }
    for class in wanted {
        let is_default = |it: &Item| {
            it.value.at_path(&["metadata", "annotations", DEFAULT_CLASS]).text() == "true"
        };
        let volumes = || items.iter().filter(|it| it.resource == Resource::PERSISTENTVOLUMES);
        let has_volume = |name: &str| {
            volumes().any(|it| it.place.is_some() && volumes::class_of(&it.value) == name)
        };
        let written = class.as_deref().unwrap_or_default();
        let provisioner = match known.iter().find(|it| it[0] == written) {
            Some([_, own]) if own == "kubernetes.io/no-provisioner" => LOCAL_PROVISIONER,
            Some([_, own]) => provisioner_for(own),
            None => provisioner_for(written),
        };
        let mut fields = Value::map([
            ("provisioner", provisioner.into()),
            ("volumeBindingMode", "WaitForFirstConsumer".into()),
        ]);
        let name = match &class {
            None if items.iter().any(is_default) || has_volume("") => continue,
            None => {
                *fields.entry_path(&["metadata", "annotations", DEFAULT_CLASS]) = "true".into();
                PLACEHOLDER_CLASS
            }
            Some(name) if name.is_empty() || has_volume(name) => continue,
            Some(name) if has(items, Resource::STORAGECLASSES, name) => continue,
            Some(name) => name,
        };
        items.push(Item::new(Resource::STORAGECLASSES, &Key::new("", name), fields));
    }
    if items.iter().any(Item::needs_disk_driver) {
        notes.add(texts::DISK_DRIVER);
    }
}

impl Item {
    pub fn needs_disk_driver(&self) -> bool {
        self.value.at("provisioner").text() == DISK_DRIVER
    }
}
