//! Commands that failed at once before version 0.9, and would now hold the terminal and swallow the
//! rest of a saved session.

/// Returns the line with an end for each such command.
pub(super) fn bounded(line: &str) -> String {
    if line.trim() == "minikube ssh" {
        return "minikube ssh true".to_owned();
    }
    // A here-document is the user's data.
    if line.contains("<<") {
        return line.to_owned();
    }
    line.split_inclusive([';', '&', '|', '\n']).map(with_ping_count).collect()
}

/// Gives a simple command's `ping` a count, if it has none.
fn with_ping_count(command: &str) -> String {
    for (at, name) in command.match_indices("ping ") {
        let before: Vec<&str> =
            command[..at].trim_end_matches(['\'', '"']).split_whitespace().collect();
        let is_program = match before[..] {
            [] | ["ssh", _] | [.., "sh" | "bash" | "/bin/sh" | "/bin/bash", "-c"] => true,
            [.., last] => matches!(last, "--" | "sudo" | "do" | "then"),
        };
        let begins_word = at == 0 || command[..at].ends_with([' ', '\'', '"']);
        let (head, args) = command.split_at(at + name.len());
        let has_count = args.split_whitespace().any(|it| it.starts_with('-') && it.contains('c'));
        if is_program && begins_word && !has_count {
            return format!("{head}-c 1 {args}");
        }
    }
    command.to_owned()
}

#[cfg(test)]
mod tests {
    use super::bounded;

    #[test]
    fn only_a_command_without_an_end_changes() {
        for line in [
            "ping -c 1 db | wc -c",
            "date; ping -c 1 db",
            "ssh node-1 'ping -c 1 db'",
            "kubectl exec ping -c app -- ping -c 1 db",
            "kubectl exec web -- sh -c \"ping -c 1 db\"",
        ] {
            assert_eq!(bounded(&line.replace("-c 1 ", "")), line);
        }
        for line in ["ping db -qc3", "mysqladmin ping -h db", "ssh shopping ls", "echo ping 별"] {
            assert_eq!(bounded(line), line);
        }
        assert_eq!(bounded("minikube ssh"), "minikube ssh true");
    }
}
