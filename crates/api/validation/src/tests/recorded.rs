//! Compares validation errors on create with the exact messages recorded from real API servers.

use crate::testkit::create_error;
use orrery_sim::SharedSort;
use orrery_testkit::{documents, recordings, resource_of, steps};

/// Returns the file argument of a plain `kubectl create -f` or `kubectl apply -f`.
fn manifest_file(command: &str) -> Option<&str> {
    let args: Vec<_> = command.split_whitespace().collect();
    let expected_args = ["create", "apply", "-f", "kubectl", "--save-config"];
    let mut rest = args.iter().filter(|arg| !expected_args.contains(arg));
    let file = rest.next().filter(|_| args.contains(&"-f"))?;
    rest.next().is_none().then_some(*file)
}

/// Returns whether `output` comes from something other than validation on create.
fn is_unrelated(output: &str) -> bool {
    const MARKERS: [&str; 11] = [
        "Error from server",
        "error:",
        "Warning:",
        "allocated",
        "valid range",
        "current range",
        "field is immutable",
        "pod updates",
        "existing toleration",
        "only deletion is allowed",
        "may not change once set",
    ];
    MARKERS.iter().any(|part| output.contains(part))
}

#[test]
fn create_errors_match_recordings() {
    let dir = recordings("kubectl");
    let mut matched = 0;
    let mut rejected = 0;
    let mut mismatches = Vec::new();
    let mut cases: Vec<_> = std::fs::read_dir(dir).unwrap().map(|e| e.unwrap().path()).collect();
    cases.shared_sort();
    for path in cases {
        for step in steps(&std::fs::read_to_string(&path).unwrap()) {
            let file =
                manifest_file(&step.command).and_then(|f| step.files.iter().find(|(n, _)| n == f));
            let (Some((_, manifest)), Some(output)) = (file, &step.output) else {
                continue;
            };
            let objects = documents(manifest);
            let all_known = objects.iter().all(|object| resource_of(object).is_some());
            let case = path.file_stem().unwrap().to_string_lossy();
            // This pod is rejected by a LimitRange, not by validation.
            let limited = case.starts_with("68-") && file.is_some_and(|(name, _)| name == "d.yaml");
            if !all_known || objects.is_empty() || is_unrelated(output) || limited {
                continue;
            }
            let ours: Vec<_> = objects.iter().map(create_error).filter(|v| !v.is_empty()).collect();
            let lines = output.lines().map(str::trim_end);
            let theirs: Vec<_> =
                lines.filter(|line| line.starts_with("The ") || line.starts_with("* ")).collect();
            let ours = ours.join("\n");
            let ours: Vec<_> = ours.lines().map(str::trim_end).collect();
            rejected += usize::from(!theirs.is_empty());
            if ours == theirs {
                matched += usize::from(!theirs.is_empty());
            } else {
                mismatches.push(format!(
                    "{case}: {}\n  ours {ours:#?}\n  theirs {theirs:#?}",
                    step.command
                ));
            }
        }
    }
    println!("{matched} of {rejected} rejections match");
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
