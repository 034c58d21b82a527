//! ImageLocality: prefers nodes that already have the pod's images. Each image's size is scaled by
//! the fraction of nodes that have it.
//!
//! Models pkg/scheduler/framework/plugins/imagelocality/image_locality.go.

use crate::framework::{Ctx, Plugin, PreScore, SCORE_MAX, Score};
use crate::node_info::NodeInfo;
use orrery_api::Str;

/// The total scaled size, in bytes, at or below which the score is 0.
const MIN_THRESHOLD: i64 = 23 << 20;

/// The scaled size per container, in bytes, at which the score saturates.
const MAX_CONTAINER_THRESHOLD: i64 = 1000 << 20;

pub(super) struct ImageLocality;

/// The pod's images that some node has, with their scaled sizes, and the total at which the score
/// saturates.
struct ImageScorer {
    images: Vec<(Str, i64)>,
    max_threshold: i64,
}

impl Plugin for ImageLocality {
    fn name(&self) -> &'static str {
        "ImageLocality"
    }

    fn as_pre_score(&self) -> Option<&dyn PreScore> {
        Some(self)
    }
}

impl PreScore for ImageLocality {
    fn pre_score<'a>(&self, ctx: &Ctx<'a>, _: &[&'a NodeInfo]) -> Option<Box<dyn Score + 'a>> {
        let spec = ctx.pod.spec();
        let containers = spec.init_containers.iter().chain(spec.containers.iter());
        let volumes = spec.volumes.iter().map(|volume| volume.at_path(&["image", "reference"]));
        let images = containers
            .map(|container| container.image.as_str())
            .chain(volumes.filter_map(|reference| reference.as_str()));
        let scaled_size = |image| {
            let name = normalized_image_name(image);
            let state = ctx.cache.image(&name)?;
            let spread = f64::from(state.nodes) / ctx.cache.len() as f64;
            Some((name, (state.size as f64 * spread) as i64))
        };
        let count = spec.init_containers.len() + spec.containers.len();
        let max_threshold = MAX_CONTAINER_THRESHOLD * count.max(1) as i64;
        Some(Box::new(ImageScorer {
            images: images.filter_map(scaled_size).collect(),
            max_threshold,
        }))
    }
}

impl Score for ImageScorer {
    fn score(&self, node: &NodeInfo) -> i64 {
        let has = |name: &Str| node.images().binary_search(name).is_ok();
        let present = self.images.iter().filter(|(name, _)| has(name));
        let sum: i64 = present.map(|(_, scaled_size)| scaled_size).sum();
        SCORE_MAX * (sum.clamp(MIN_THRESHOLD, self.max_threshold) - MIN_THRESHOLD)
            / (self.max_threshold - MIN_THRESHOLD)
    }

    fn score_all(&self, nodes: &[&NodeInfo], scores: &mut Vec<i64>) {
        match self.images.is_empty() {
            true => scores.resize(scores.len() + nodes.len(), 0),
            false => scores.extend(nodes.iter().map(|node| self.score(node))),
        }
    }
}

/// Appends `:latest` to an untagged image, to match the names that nodes report. Models
/// image_locality.go normalizedImageName.
fn normalized_image_name(image: &str) -> Str {
    if image.rfind(':') > image.rfind('/') {
        return image.into();
    }
    [image, ":latest"].concat().into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plugins::testing::score;

    #[test]
    fn scores_by_image_size_and_spread() {
        let has = |images: &str| format!("}}, status: {{images: [{images}]");
        let big = "{names: [big:1], sizeBytes: 1048576000}";
        let small = "{names: [r/s:latest], sizeBytes: 41943040}";
        let both = has(&format!("{big}, {small}"));
        let nodes = [both.as_str(), &has(small), "", ""];
        let check = |pod: &str, expected: &[i64]| {
            score(&ImageLocality, pod, &nodes, Some((expected, expected)));
        };
        check("containers: [{image: big:1}]", &[23, 0, 0, 0]);
        check("containers: [{image: big:2}]", &[0, 0, 0, 0]);
        // 40 MiB on half of the nodes scales to 20 MiB, which is below the threshold.
        check("containers: [{image: r/s}]", &[0, 0, 0, 0]);
        check("containers: [{image: big:1}, {image: r/s}]", &[12, 0, 0, 0]);
        check("containers: [{image: big:1}], initContainers: [{image: big:1}]", &[24, 0, 0, 0]);
    }

    #[test]
    fn a_missing_tag_means_latest() {
        for (image, name) in [
            ("nginx", "nginx:latest"),
            ("nginx:1", "nginx:1"),
            ("localhost:5000/nginx", "localhost:5000/nginx:latest"),
            ("localhost:5000/nginx:1", "localhost:5000/nginx:1"),
        ] {
            assert_eq!(normalized_image_name(image), name);
        }
    }
}
