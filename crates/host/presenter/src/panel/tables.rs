//! The objects panel: a table of any resource, with the apiserver's `Table` columns.

use crate::lookup::all_served;
use crate::map::pods::owner_id;
use crate::names::object_id;
use orrery_api::{Clock, Object, Resource};
use orrery_cluster::{Cluster, Search};
use orrery_i18n::{Lang, cluster, dashboards};
use orrery_sim::SharedSort;
use orrery_ui_model::panel::{Block, Cell, Dropdown, Filter, Panel, run_button};
use orrery_view::object::app_namespace;
use orrery_view::subject::ObjectId;
use smol_str::SmolStr;

const ROWS_MAX: usize = 100;

/// Returns the table for the selected resource and namespace.
pub(super) fn panel(cluster: &Cluster, filter: &Filter, lang: Lang) -> Panel {
    let Some(server) = cluster.furthest_apiserver() else {
        return Panel {
            blocks: vec![Block::Note(dashboards::NO_API[lang].into())],
            ..Panel::default()
        };
    };
    let mut kinds: Vec<Resource> = server.resources().filter(|it| *it != Resource::PODS).collect();
    kinds.shared_sort_by_key(|it| it.info().kind);
    kinds.insert(0, Resource::PODS);
    let selected = kinds.iter().find(|it| *it.qualified() == *filter.selected[0]);
    let resource = selected.copied().unwrap_or(Resource::PODS);
    let first = first_namespace(cluster);
    let namespace = match filter.selected[1].as_str() {
        _ if !resource.info().namespaced => "",
        "" => first.as_str(),
        chosen => chosen,
    };
    let objects =
        all_served(cluster, resource).filter(|it| namespace == "*" || it.namespace() == namespace);
    let mut table = server.table(resource, objects, cluster.now(), Clock::default());
    let mut search = Search::new(&filter.search);
    table.rows.retain(|row| {
        let labels = row.object.meta().labels.iter().map(|(key, value)| format!("{key}={value} "));
        search.is_empty() || search.finds(&[&row.cells.join(" "), &labels.collect::<String>()])
    });
    // Of the columns of `-o wide`, those that say where a pod is.
    let is_shown = |at: usize| {
        let column = &table.columns[at];
        column.priority == 0 || resource == Resource::PODS && matches!(&*column.name, "IP" | "Node")
    };
    let has_owners = table.rows.iter().any(|row| row.object.meta().controller().is_some());
    let shown = (0..table.columns.len()).filter(|at| is_shown(*at));
    let mut headers: Vec<String> = shown.map(|at| table.columns[at].name.to_uppercase()).collect();
    headers.extend((namespace == "*").then(|| "NAMESPACE".to_owned()));
    headers.extend(has_owners.then(|| "OWNER".to_owned()));
    headers.push(String::new());
    let rows = table.rows.iter().take(ROWS_MAX).map(|row| {
        let id = object_id(resource, &row.object.key());
        let cell =
            |(at, text)| if at == 0 { Cell::link(text, id.clone()) } else { Cell::text(text) };
        let mut cells: Vec<Cell> =
            row.cells.iter().enumerate().filter(|(at, _)| is_shown(*at)).map(cell).collect();
        cells.extend((namespace == "*").then(|| Cell::text(&id.namespace)));
        cells.extend(has_owners.then(|| owner(&row.object)));
        cells.push(actions(resource, &id, lang));
        cells
    });
    let count = table.rows.len();
    let mut blocks = match count {
        0 => vec![Block::Note(dashboards::NO_MATCHES[lang].into())],
        1..=ROWS_MAX => Vec::new(),
        _ => vec![Block::Note(dashboards::truncated(ROWS_MAX, count).text(lang))],
    };
    blocks.extend((count > 0).then(|| Block::Table(headers, rows.collect())));
    let namespaces = all_served(cluster, Resource::NAMESPACES).map(Object::name);
    Panel { dropdowns: choices(&kinds, &first, namespaces, lang), blocks, is_incomplete: false }
}

/// Returns the namespace that is shown until the user selects one.
fn first_namespace(cluster: &Cluster) -> SmolStr {
    let kinds = [
        Resource::DEPLOYMENTS,
        Resource::STATEFULSETS,
        Resource::DAEMONSETS,
        Resource::CRONJOBS,
        Resource::PODS,
    ];
    let mut ids: Vec<ObjectId> = Vec::new();
    for kind in kinds {
        for object in all_served(cluster, kind) {
            // One pod of a namespace is enough.
            let is_known = ids.last().is_some_and(|id| id.namespace == object.namespace());
            if kind != Resource::PODS || !is_known {
                ids.push(object_id(kind, &object.key()));
            }
        }
    }
    app_namespace(&mut ids.iter())
}

fn choices<'a>(
    kinds: &[Resource],
    first: &'a str,
    namespaces: impl Iterator<Item = &'a str>,
    lang: Lang,
) -> Vec<Dropdown> {
    let kinds = kinds.iter().map(|it| (it.qualified().into(), it.info().kind.to_owned()));
    let others = namespaces.filter(|it| *it != first);
    let options = [first].into_iter().chain(others).map(|it| (it.into(), it.to_owned()));
    let options = options.chain([("*".into(), dashboards::ALL_NAMESPACES[lang].into())]);
    vec![
        Dropdown { label: dashboards::KIND[lang], options: kinds.collect() },
        Dropdown { label: dashboards::NAMESPACE[lang], options: options.collect() },
    ]
}

fn owner(object: &Object) -> Cell {
    let Some(owner) = object.meta().controller() else { return Cell::text("") };
    Cell::link(&owner.kind, owner_id(object, owner))
}

fn actions(resource: Resource, id: &ObjectId, lang: Lang) -> Cell {
    let is_plain = id.name.chars().all(|c| c.is_ascii_alphanumeric() || "-.:".contains(c));
    let name = if is_plain {
        id.name.to_string()
    } else {
        format!("'{}'", id.name.replace('\'', "'\\''"))
    };
    let line =
        |verb| format!("kubectl {verb} {} {name}{}", resource.qualified(), id.namespace_flag());
    Cell::Buttons(vec![
        run_button(dashboards::EDIT[lang], line("edit")),
        run_button(cluster::ACTION_DELETE[lang], line("delete")),
    ])
}
