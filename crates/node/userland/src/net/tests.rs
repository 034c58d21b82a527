//! Tests of how curl and wget parse URLs and print failures.

use super::*;

fn fetch(line: &str) -> Fetch {
    let argv: Vec<&str> = line.split(' ').collect();
    Fetch::parse(argv[0], &argv[1..]).expect(line)
}

#[test]
fn urls_are_parsed() {
    let check = |line: &str, host: &str, port: u16, path: &str| {
        let found = fetch(line);
        let path_found = found.request.path.as_str();
        assert_eq!((found.host.as_str(), found.port, path_found), (host, port, path), "{line}");
    };
    check("wget -qO- http://web", "web", 80, "/");
    check("wget -T 2 -O- web:8080/a", "web", 8080, "/a");
    check("curl -s -m 3 https://web.shop/x?y=1", "web.shop", 443, "/x");
    check("curl http://jane:pw@web/a#top", "web", 80, "/a");
    assert!(Fetch::parse("curl", &["-s"]).is_err());
    let check = |line: &str, connect_host: &str, host: &str| {
        let found = fetch(line);
        let header = found.request.header("host");
        assert_eq!((found.connect_host(), header), (connect_host, host), "{line}");
    };
    check("curl web:8080", "web", "web:8080");
    check("curl -H Host:shop.org 192.168.1.240", "192.168.1.240", "shop.org");
    check("curl --resolve shop.org:80:1.2.3.4 http://shop.org/a", "1.2.3.4", "shop.org");
    check("curl --resolve shop.org:443:1.2.3.4 http://shop.org", "shop.org", "shop.org");
    assert!(Fetch::parse("curl", &["--resolve", "nonsense", "shop.org"]).is_err());
}

#[test]
fn errors_match_recorded_output() {
    let check = |line: &str, result: &NetResult, text: &str, code: i32| {
        let mut files = crate::tests::FakeWorld::new();
        let (output, next) = fetch(line).advance(result, Time::default(), &mut files);
        let output: String = output.into_iter().map(|(_, text)| text.into_string()).collect();
        assert_eq!((output.as_str(), next), (text, Next::Exit(code)), "{line}");
    };
    let result = &NetResult::Refused(Ipv4Addr::new(10, 96, 77, 1));
    let refused = "wget: can't connect to remote host (10.96.77.1): Connection refused\n";
    check("wget -qO- http://none", result, refused, 1);
    let verbose = format!("Connecting to none (10.96.77.1:80)\n{refused}");
    check("wget -O- http://none", result, &verbose, 1);
    check("wget -qO- http://nosuch", &NetResult::UnknownHost, "wget: bad address 'nosuch'\n", 1);
    check("curl -s http://none", result, "", 7);
}

#[test]
fn a_redirect_keeps_credentials_only_on_the_same_host() {
    let check = |code: u16, location: &str, expected: [&str; 3]| {
        let response =
            HttpResponse { location: location.into(), ..HttpResponse::new(code, "", "") };
        let next = fetch("curl -L -u a:b -d x web/docs/a?q").redirected(&response).expect(location);
        let url = next.url();
        let request = &next.request;
        assert_eq!([&request.method, url.as_str(), request.header("authorization")], expected);
    };
    check(301, "b", ["GET", "http://web/docs/b", "Basic YTpi"]);
    check(307, "/b", ["POST", "http://web/b", "Basic YTpi"]);
    check(302, "https://shop:8443", ["GET", "https://shop:8443/", ""]);
}
