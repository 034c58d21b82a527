//! The values that the picture highlights, found again in the terminal's output.

use std::ops::Range;

use smol_str::{SmolStr, ToSmolStr};

use crate::focus::{Focus, Part};
use crate::pod::PodView;
use orrery_bundle::picture::find_words;

/// A pod's present value, or a text that a lesson cites.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Citation {
    /// A text that means the same wherever it stands, such as an address or an image.
    Word(SmolStr),
    /// A cell of the pod's row in `kubectl get pods`, so many columns after `READY`.
    Cell { pod: SmolStr, offset: usize, value: SmolStr },
}

/// Returns the highlighted values of a pod that has these images.
pub fn of_pod(focus: &Focus, pod: &PodView, images: &[SmolStr]) -> Vec<Citation> {
    let cell = |offset, value| vec![Citation::Cell { pod: pod.name.clone(), offset, value }];
    let of_part = |part: &Part| match part {
        Part::Address if !pod.ip.is_empty() => vec![Citation::Word(pod.ip.clone())],
        Part::Image => images.iter().cloned().map(Citation::Word).collect(),
        Part::Containers => cell(1, pod.status.clone()),
        Part::Restarts => cell(2, pod.restarts.to_smolstr()),
        _ => Vec::new(),
    };
    focus.highlighted.iter().flat_map(of_part).collect()
}

/// Splits the bytes `piece` of a line into runs, each with whether it is highlighted.
pub fn runs<'a>(line: &'a str, piece: Range<usize>, cited: &[Citation]) -> Vec<(&'a str, bool)> {
    let found: Vec<Range<usize>> = cited.iter().filter_map(|it| it.find(line)).collect();
    let mut runs = Vec::new();
    let mut from = piece.start;
    while from < piece.end {
        let bounds = found.iter().flat_map(|range| [range.start, range.end]);
        let to = bounds.filter(|at| *at > from).fold(piece.end, usize::min);
        runs.push((&line[from..to], found.iter().any(|range| range.contains(&from))));
        from = to;
    }
    runs
}

impl Citation {
    fn find(&self, line: &str) -> Option<Range<usize>> {
        match self {
            Self::Word(word) => find_words(line, word),
            Self::Cell { pod, offset, value } => {
                let cells = line.split("  ").map(str::trim).filter(|cell| !cell.is_empty());
                let mut after = cells.skip_while(|cell| cell != pod).skip(1).peekable();
                after.peek().filter(|ready| ready.contains('/'))?;
                let cell = after.nth(*offset).filter(|it| it.split(' ').next() == Some(value))?;
                let start = cell.as_ptr().addr() - line.as_ptr().addr();
                Some(start..start + cell.len())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_present_values_of_the_pod_are_marked() {
        let cited = [
            Citation::Word("10.244.1.3".into()),
            Citation::Cell { pod: "shop".into(), offset: 2, value: "1".into() },
        ];
        for expected in [
            "shop   1/1   Running   [1 (3s ago)]   6s   [10.244.1.3]   node-1",
            "shop   1/1   Running   0   1s   10.244.1.30",
            "shop-b   1/1   Running   1   6s",
            "주소 http://[10.244.1.3]:8080",
        ] {
            let line = expected.replace(['[', ']'], "");
            let mark = |(text, is_cited): (&str, bool)| {
                if is_cited { format!("[{text}]") } else { text.to_owned() }
            };
            let marked: String = runs(&line, 0..line.len(), &cited).into_iter().map(mark).collect();
            assert_eq!(marked, expected);
        }
    }
}
