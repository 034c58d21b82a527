//! Keeps `docs/reference/findings.md` true: each example has its finding, and the fixed manifest
//! has none. The expectations are model-labelled.

use super::*;

fn read(path: &str) -> String {
    std::fs::read_to_string(orrery_testkit::checkout().join(path)).unwrap()
}

/// Returns the text from `start` to the next backtick.
fn code_after<'a>(text: &'a str, start: &str) -> &'a str {
    text.split_once(start).unwrap().1.split('`').next().unwrap()
}

/// Returns one side of a diff: its lines other than those with this sign.
fn without(diff: &str, sign: char) -> String {
    let lines = diff.split_inclusive('\n').filter(|line| !line.starts_with(sign));
    lines.map(|line| &line[1..]).collect()
}

#[test]
fn every_cause_has_a_section() {
    let page = read("docs/reference/findings.md");
    let names = orrery_stress::Cause::ALL.iter().map(|it| it.name());
    let headings = page.lines().filter_map(|line| line.strip_prefix("## "));
    assert_eq!(headings.collect::<Vec<_>>(), names.collect::<Vec<_>>());
}

#[test]
fn each_example_has_its_finding_until_it_is_fixed() {
    let page = read("docs/reference/findings.md");
    let fixed = code_after(&page, "```yaml\n");
    assert_eq!(causes(&report(fixed, &Disruption::ALL, 1)), [""; 0]);
    let mut wrong = Vec::new();
    for section in page.split("\n## ").skip(1).take_while(|it| !it.starts_with("other\n")) {
        let cause = section.lines().next().unwrap();
        // The manual's list of rules has the example of a cause that only a rule finds.
        if !section.contains("```diff") {
            assert!(orrery_rules::RULES.iter().any(|it| it.name == cause), "{cause}");
            continue;
        }
        let diff = code_after(section, "```diff\n");
        let after = without(diff, '-');
        let name = code_after(section, "`--only ");
        let disruption = Disruption::ALL.into_iter().find(|it| it.name() == name).unwrap();
        let mut options = options(&[disruption], 1);
        options.proposes = false;
        if section.contains("`--workload ") {
            options.workloads = vec![code_after(section, "`--workload ").to_owned()];
        }
        let mut check = |text: &str, is_failing: bool| {
            let found = play(text, options.clone()).report(Lang::En);
            if causes(&found).contains(&cause) != is_failing {
                wrong.push(format!("{cause}: {:?}", causes(&found)));
            }
        };
        let before = without(diff, '+');
        if diff.starts_with(" ---") {
            check(&format!("{fixed}{before}"), true);
            check(&format!("{fixed}{after}"), false);
        } else {
            assert_eq!(fixed.matches(&after).count(), 1, "the diff of {cause} must fit one place");
            check(&fixed.replace(&after, &before), true);
        }
    }
    assert_eq!(wrong, [""; 0]);
}

#[test]
fn each_example_of_a_change_has_its_finding() {
    let page = read("docs/reference/findings.md");
    let base = code_after(&page, "```yaml\n");
    for section in page.split_once("\n## other\n").unwrap().1.split("\n## ").skip(1) {
        let diff = code_after(section, "```diff\n");
        let mut old = base.to_owned();
        if diff.starts_with(" ---") {
            old += &without(diff, '+');
        }
        let new = diff.split("@@\n").fold(old.clone(), |text, hunk| {
            assert_eq!(text.matches(&without(hunk, '+')).count(), 1, "{hunk} must fit one place");
            text.replace(&without(hunk, '+'), &without(hunk, '-'))
        });
        assert_eq!(causes(&transition::change(&old, &new)), [section.lines().next().unwrap()]);
    }
}
