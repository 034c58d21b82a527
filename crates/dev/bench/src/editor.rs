//! Editor benchmark: the time from a keystroke to diagnostics in a 5,000-line manifest.

use super::{Meter, percentile};
use orrery_manifest::Diagnoser;

const LINES: usize = 5000;
/// The number of lines per application in the manifest.
const LINES_EACH: usize = 36;
/// An invalid line inserted in the middle of the manifest.
const INVALID_LINE: &str = "owner: shop\n";
/// The text typed in front of the invalid line, which stays invalid.
pub const TYPED: &str = "the_name_of_the_department_that_is_to_be_asked_about_the_shop_and_of_its_";

/// Returns the 95th percentile of the time per keystroke, in milliseconds.
pub(crate) fn keystroke_ms(meter: Meter) -> f64 {
    let mut diagnoser = Diagnoser::default();
    let mut spent: Vec<f64> = keystrokes()
        .map(|text| {
            let (found, seconds) = meter.time(|| diagnoser.diagnose(&text));
            assert!(!found.is_empty(), "the invalid line must be diagnosed");
            seconds * 1000.0
        })
        // The first text is the initial load, not a keystroke.
        .skip(1)
        .collect();
    percentile(&mut spent, 95)
}

/// Returns the initial text, then the text after each character of [`TYPED`].
pub fn keystrokes() -> impl Iterator<Item = String> {
    let text = manifest();
    let middle = text.match_indices("\nspec:").nth(LINES / LINES_EACH).expect("a middle").0 + 1;
    (0..=TYPED.len()).map(move |count| {
        [&text[..middle], &TYPED[..count], INVALID_LINE, &text[middle..]].concat()
    })
}

/// Builds one manifest of many Deployments and Services, like a course's whole directory.
fn manifest() -> String {
    (0..LINES.div_ceil(LINES_EACH)).map(application).collect()
}

fn application(n: usize) -> String {
    format!(
        "\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-{n}
  labels:
    app: shop-{n}
spec:
  replicas: 3
  selector:
    matchLabels:
      app: shop-{n}
  template:
    metadata:
      labels:
        app: shop-{n}
    spec:
      containers:
        - name: web
          image: nginx:1.28
          ports:
            - containerPort: 80
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
---
apiVersion: v1
kind: Service
metadata:
  name: shop-{n}
spec:
  selector:
    app: shop-{n}
  ports:
    - port: 80
---
"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest::diagnose;

    #[test]
    fn the_manifest_is_long_enough_and_valid() {
        assert_eq!(application(0).lines().count(), LINES_EACH);
        assert!(manifest().lines().count() >= LINES);
        assert_eq!(diagnose(&manifest()), []);
    }

    #[test]
    fn every_keystroke_leaves_an_error() {
        assert!(keystrokes().all(|text| !diagnose(&text).is_empty()));
    }
}
