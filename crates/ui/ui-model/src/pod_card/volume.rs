//! A pod's volumes, and the lines to where its containers mount them.

use orrery_i18n::pod_card as texts;
use orrery_view::focus::Part;
use orrery_view::pod_card::{ContainerDetail, Mount, VolumeDetail, VolumeKind};

use super::Context;
use super::element::{Element, group, icon, text};

/// The number of places side by side for the lines of shared volumes.
const LANES: usize = 4;

/// Draws each volume once, in the grid row of its first mount.
pub(super) struct Volumes<'a> {
    volumes: &'a [VolumeDetail],
    /// The row of each volume that has been drawn.
    rows: Vec<Option<usize>>,
}

impl<'a> Volumes<'a> {
    pub(super) fn new(volumes: &'a [VolumeDetail]) -> Self {
        Self { volumes, rows: vec![None; volumes.len()] }
    }

    fn index_of(&self, mount: &Mount) -> Option<usize> {
        self.volumes.iter().position(|it| it.name == mount.volume)
    }

    /// Draws a container's mounts into `pod`, one to a row, and returns how many rows they take.
    pub(super) fn connect(
        &mut self,
        cx: Context,
        pod: &mut Element,
        container: &ContainerDetail,
        first_row: usize,
    ) -> usize {
        let mut row = first_row;
        // Branches to the volumes above come first, so that they cross fewer lines.
        let is_drawn = |it: &&Mount| self.index_of(it).is_some_and(|at| self.rows[at].is_some());
        let (drawn, new): (Vec<_>, Vec<_>) = container.mounts.iter().partition(is_drawn);
        for mount in [drawn, new].concat() {
            let Some(index) = self.index_of(mount) else { continue };
            let mut line = group("pod-mount").in_rows(row, 1).with(path(cx, mount));
            if let Some(drawn) = self.rows[index] {
                let branch = group("pod-mount__branch").var("lane", (index % LANES) as u64);
                pod.push(branch.in_rows(drawn, row - drawn));
            } else {
                self.rows[index] = Some(row);
                line = line.with(group("pod-mount__line")).with(card(cx, &self.volumes[index]));
            }
            pod.push(line);
            row += 1;
        }
        row - first_row
    }

    /// Draws a container's mounts as a list, for a close-up that has no room beside the container.
    pub(super) fn list(&self, cx: Context, container: &ContainerDetail) -> Element {
        let mut list = group("pod-box__mounts");
        for mount in &container.mounts {
            let Some(index) = self.index_of(mount) else { continue };
            let line = group("pod-mount").with(path(cx, mount)).with(group("pod-mount__line"));
            list.push(line.with(card(cx, &self.volumes[index])));
        }
        list
    }

    /// Draws the volumes that no container mounts.
    pub(super) fn unmounted(&self, cx: Context) -> Element {
        let mut list = group("pod-tags close-up__unmounted");
        for (volume, _) in self.volumes.iter().zip(&self.rows).filter(|(_, row)| row.is_none()) {
            list.push(card(cx, volume));
        }
        list
    }
}

fn path(cx: Context, mount: &Mount) -> Element {
    group("pod-mount__path")
        .with(text("mono", &mount.path))
        .with(mount.is_read_only.then(|| cx.label("", texts::READ_ONLY)))
}

fn card(cx: Context, volume: &VolumeDetail) -> Option<Element> {
    let (symbol, kind) = match volume.kind {
        VolumeKind::ConfigMap => ("file", "ConfigMap"),
        VolumeKind::Secret => ("key", "Secret"),
        VolumeKind::Claim => ("disk", *cx.lang.pick(&texts::CLAIM)),
        VolumeKind::EmptyDir => ("folder", "emptyDir"),
        VolumeKind::HostPath => ("folder", "hostPath"),
        VolumeKind::Other => ("folder", ""),
    };
    let mut facts = vec![format!("{kind} {}", volume.source).trim().to_owned()];
    facts.extend((!volume.size.is_empty()).then(|| volume.size.to_string()));
    facts.extend(volume.is_shared.then(|| cx.say(texts::SHARED)));
    facts.extend(volume.is_missing.then(|| cx.say(texts::MISSING)));
    let title = group("pod-volume__title")
        .with(cx.label("pod-kind", texts::VOLUME))
        .with(text("pod-box__name", &volume.name));
    let card = group("pod-volume")
        .class_if("pod-volume--missing", volume.is_missing)
        .with(icon(symbol))
        .with(title)
        .with(text("pod-note", &facts.join(", ")));
    cx.part(Part::Volumes, card)
}
