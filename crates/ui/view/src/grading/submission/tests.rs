//! Files as forms, spreadsheets and mail programs write them. The expectations are model-labelled.

use super::*;
use crate::grading::legacy_encodings;

fn fragment() -> String {
    format!("s1.{}", "a-_9".repeat(80))
}

fn address() -> String {
    format!("https://example.org/#{}", fragment())
}

fn wrap(text: &str, width: usize, separator: &str) -> String {
    let lines: Vec<_> = text.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
    lines.join(separator)
}

/// Returns the headings, and then each row's cells and result. `LINK` stands for a good link.
fn table(name: &str, text: &str) -> Vec<String> {
    let all = Submission::all_in(name, &text.replace("LINK", &address()));
    let columns = Submission::columns(&all);
    let heading = |column: &Column| match column {
        Column::Named(heading, _) => heading.clone(),
        Column::Numbered(number) => number.to_string(),
    };
    let mut lines = vec![columns.iter().map(heading).collect::<Vec<_>>().join("|")];
    for row in &all {
        let result = match &row.error {
            Some(error) => format!("{error:?}"),
            None => row.hand_in.text.replace(&fragment(), "ok"),
        };
        let cells: String = columns.iter().flat_map(|column| [row.cell(column), "|"]).collect();
        lines.push(cells + &result);
    }
    lines
}

#[test]
fn every_row_and_column_is_kept_in_every_dialect() {
    let sheet = "No|Who|Work\n01|Lee|\n02|\"Kim, \"\"MJ\"\";\nB\"|LINK\n||\n03|박|\"LINK\"";
    let expected = ["No|Who", "01|Lee|NoLink", "02|Kim, \"MJ\";\nB|ok", "03|박|ok"];
    for name in ["a.CSV", "pasted"] {
        for start in ["", "\u{feff}", "\n", "sep=|\n", "Week 3||\n\n"] {
            for delimiter in [",", ";", "\t"] {
                for end in ["\n", "\r\n", "\r", " \n"] {
                    let text = format!("{start}{sheet}").replace('|', delimiter).replace('\n', end);
                    let text = text.replace(" \nB", "\nB");
                    assert_eq!(table(name, &text), expected, "{name}: {text:?}");
                }
            }
        }
    }
}

#[test]
fn headers_of_forms_are_recognised() {
    let google = "타임스탬프,학번(예: 20260000),과제\n2026. 3. 2 오후 1:05:09,20260001,LINK\n";
    let expected = ["타임스탬프|학번(예: 20260000)", "2026. 3. 2 오후 1:05:09|20260001|ok"];
    assert_eq!(table("a.csv", google), expected);
    let microsoft = "ID;Email;Name;Name;1. Your work;\n1;anonymous;;Kim, MJ;LINK;\n";
    assert_eq!(table("a.csv", microsoft), ["ID|Email|Name|Name", "1|anonymous||Kim, MJ|ok"]);
    assert_eq!(table("a.csv", "氏名,課題\n佐藤,LINK\n"), ["氏名", "佐藤|ok"]);
    assert_eq!(table("a.csv", "Your link\nLINK\nLINK\n"), ["", "ok", "ok"]);
    assert_eq!(table("a.csv", "Name,Link\nA,\nB,\n"), ["Name|Link", "A||NoLink", "B||NoLink"]);
}

#[test]
fn a_first_learner_without_a_link_is_no_header() {
    assert_eq!(table("pasted", "Lee\t\nKim\tLINK"), ["1", "Lee|NoLink", "Kim|ok"]);
    for first in ["7,forgot", "7,link", "Lee,no link", "Lee,미제출", "Lee,https://example.org/"]
    {
        let second = if first.starts_with('7') { "8,LINK" } else { "Kim,LINK" };
        let rows = table("pasted", &format!("{first}\n{second}"));
        assert_eq!(rows[1], first.replace(',', "|") + "|NoLink");
    }
    assert_eq!(table("a.csv", "7,forgot\n8,LINK")[1], "7|forgot|NoLink");
    assert_eq!(table("a.csv", "Lee,\nKim,LINK")[1], "Lee|NoLink");
}

#[test]
fn a_stray_quote_swallows_no_row() {
    for last in ["Park", "\"Park\""] {
        let rows = table("a.csv", &format!("Name,Link\n\"Kim,LINK\nLee,\n{last},LINK\n"));
        assert_eq!(rows, ["Name", "\"Kim|ok", "Lee|NoLink", &format!("{last}|ok")]);
    }
}

#[test]
fn a_row_names_its_first_line_and_each_of_its_links_is_graded() {
    let text = "Name,Link\r\n\"A\r\nB\",LINK LINKb\r\n\r\nC,\r\n".replace("LINK", &address());
    let sources: Vec<_> =
        Submission::all_in("a.csv", &text).into_iter().map(|it| it.hand_in.source).collect();
    assert_eq!(sources, ["a.csv:2", "a.csv:2", "a.csv:5"]);
}

#[test]
fn columns_of_two_forms_are_matched_by_heading() {
    let mut all = Submission::all_in("a.csv", &format!("ID,Name,Link\n1,A,{}", address()));
    all.extend(Submission::all_in("b.csv", &format!("Link,Team,ID\n{},x,2", address())));
    let cells: Vec<_> = Submission::columns(&all).iter().map(|it| all[1].cell(it)).collect();
    assert_eq!(cells, ["2", "", "x"]);
}

#[test]
fn a_list_keeps_every_line_and_a_letter_only_its_link() {
    assert_eq!(table("pasted", "LINK\nabsent\nLINK"), ["", "ok", "NoLink", "ok"]);
    assert_eq!(table("pasted", "Link\nLINK\nabsent\nLINK"), ["", "NoLink", "ok", "NoLink", "ok"]);
    assert_eq!(table("a.txt", "Hello,\nhere it is, LINK\nThanks, Kim"), ["", "ok"]);
    assert_eq!(table("a.url", "[InternetShortcut]\nURL=LINK\n"), ["", "ok"]);
}

#[test]
fn a_redirect_is_decoded_and_a_stored_session_has_its_own_error() {
    for hash in ["%23", "%2523"] {
        let text = format!("https://example.com/?url=a%2F{hash}{}&data=1", fragment());
        assert_eq!(table("a.txt", &text), ["", "ok"]);
        assert!(HandIn::is_in("A.TXT", &text));
    }
    for hash in ["#tab.19b", "#saved.19b", "%23tab.19b"] {
        assert_eq!(table("a.txt", &format!("https://example.org/{hash}")), ["", "StoredOnDevice"]);
    }
}

#[test]
fn a_wrapped_link_is_joined() {
    for separator in ["\n", " \r\n", "\n> ", "=\r\n"] {
        for indent in 0..76 {
            let link = wrap(&(" ".repeat(indent) + &address()), 76, separator);
            let text = format!("Hello,\n\n{link}\n\nKim");
            assert_eq!(table("a.txt", &text), ["", "ok"], "{text}");
            assert!(HandIn::is_in("a.txt", &text));
        }
    }
    for width in 60..100 {
        let link = wrap(&address(), width, "\n");
        assert_eq!(table("pasted", &format!("{link}\n{link}")), ["", "ok", "ok"]);
        assert_eq!(table("a.csv", &format!("Kim,\"{link}\"")), ["1", "Kim|ok"]);
    }
}

#[test]
fn a_session_loses_only_the_blanks_that_were_added() {
    let session = "# Orrery 0.9.0\ndraft a <<EOF\nown \n\nEOF\nprogress hand-in name=a\n";
    for end in ["\n", "\r\n", "  \n", "\t\r\n"] {
        let text = format!("\u{feff}\n{session}").replace('\n', end);
        assert_eq!(Submission::all_in("a", &text)[0].hand_in.text, session);
        assert!(HandIn::is_in("a", &text));
    }
    let uneven = session.replace("EOF\n", "EOF \n");
    assert_eq!(Submission::all_in("a", &uneven)[0].hand_in.text, session.replace("own ", "own"));
}

#[test]
fn only_a_file_that_is_not_unicode_has_a_legacy_encoding() {
    assert_eq!(legacy_encodings(b"\xb1\xe8\xb9\xce\xc1\xd8")[0], "euc-kr");
    assert_eq!(legacy_encodings(b"O\x92Neil;M\xfcller"), ["windows-1252"]);
    assert!(legacy_encodings("김민준".as_bytes()).is_empty());
    assert!(legacy_encodings(b"\xff\xfe\x40\xae").is_empty());
}

#[test]
fn an_oversized_sheet_has_an_error_and_any_text_gets_a_row() {
    assert_eq!(table("a.csv", &"a\n".repeat(RECORDS_MAX + 1)), ["", "Unread"]);
    assert!(table("a.csv", &("a,".repeat(300) + "LINK"))[1].ends_with("a a|ok"));
    let parts = ["", "\"", ",", "\n", "김%", "LINK"];
    for number in 0..6 * 6 * 6 * 6 {
        let text = [1, 6, 36, 216].map(|unit| parts[number / unit % 6]).concat();
        assert!(table("a.csv", &text).len() > 1, "{text}");
    }
}
