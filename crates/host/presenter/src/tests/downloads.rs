//! Which lines may download, and what a replay of them does.

use super::*;
use orrery_view::download::{DownloadFailure, DownloadRequest};

const URL: &str = "https://example.org/dev.yaml";
const MANIFEST: &str = "apiVersion: v1\nkind: Namespace\nmetadata: {name: dev}\n";

fn apply(url: &str) -> String {
    format!("kubectl apply -f {url}")
}

/// Sends an intent, runs until idle, and returns the requests that the page received.
fn send(page: &mut Page, intent: Intent) -> Vec<DownloadRequest> {
    let request = |change| if let Change::Download(request) = change { request } else { None };
    page.record(intent).into_iter().filter_map(request).collect()
}

fn downloaded(result: Result<&str, DownloadFailure>) -> Intent {
    Intent::Downloaded { url: URL.into(), result: result.map(str::to_owned) }
}

fn output(page: &Page) -> String {
    let screen = page.host.session.cluster().terminal().screen();
    screen.output(screen.commands_end() - 1)
}

#[test]
fn a_typed_line_downloads_once_and_replays_without_a_request() {
    let mut page = Page::new();
    let asked = send(&mut page, Intent::Type(apply(URL)));
    assert!(matches!(&asked[..], [it] if it.host == "example.org" && !it.is_confirmed));
    let waiting = page.save(OpenAt::Current).hash;
    let now = page.host.session.cluster().now();
    page.host.send(Intent::Play);
    page.host.run(Duration::from_secs(60));
    assert_eq!(page.host.session.cluster().now(), now, "time stands still");
    page.host.send(Intent::Pause);
    assert_eq!(send(&mut page, downloaded(Ok(MANIFEST))), []);
    assert_eq!(output(&page), "namespace/dev created\n");

    let saved = page.save(OpenAt::Current).hash;
    for intent in [Intent::Seek(SeekTo::Start), Intent::Seek(SeekTo::Now), Intent::Open(saved)] {
        assert_eq!(send(&mut page, intent), []);
    }
    assert_eq!(output(&page), "namespace/dev created\n");
    assert_eq!(send(&mut page, Intent::Open(waiting)), [], "a link saved while waiting");
}

#[test]
fn other_lines_fail_without_a_request() {
    let mut page = Page::new();
    let script = format!("cluster teaching\n$ {}\n", apply(URL));
    for intent in [Intent::Run(apply(URL)), Intent::Open(script)] {
        assert_eq!(send(&mut page, intent), []);
        assert!(output(&page).contains("paste its text into the editor"), "{}", output(&page));
    }
    send(&mut page, Intent::Run(format!("sleep 6; {}", apply(URL))));
    assert_eq!(send(&mut page, Intent::Type("ls".into())), [], "the user typed another line");
}

#[test]
fn a_confirmed_host_is_remembered_only_for_addresses_that_the_user_sees() {
    let mut page = Page::new();
    let mut is_confirmed = |line: String, failure| {
        let asked = send(&mut page, Intent::Type(line));
        send(&mut page, downloaded(Err(failure)));
        asked[0].is_confirmed
    };
    assert!(!is_confirmed(apply(URL), DownloadFailure::Declined));
    assert!(!is_confirmed(apply(URL), DownloadFailure::Status(404)));
    assert!(is_confirmed(apply(URL), DownloadFailure::Unreachable));
    let hidden = format!("name=dev; {}", apply("https://example.org/$name.yaml"));
    assert!(!is_confirmed(hidden, DownloadFailure::Declined));
}
