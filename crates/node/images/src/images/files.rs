//! The files that images ship, as far as users inspect them.
//!
//! Paths follow the official images; the file contents are our own.

use super::{Image, ImageBase};
use orrery_userland::Flavour;

/// The content of a compiled program.
pub(crate) const BINARY: &str = "\u{7f}ELF";

const NGINX: &[(&str, &str)] = &[
    (
        "/etc/nginx/nginx.conf",
        "user  nginx;\nworker_processes  auto;\n\nevents {\n    worker_connections  1024;\n}\n\n\
         http {\n    include  mime.types;\n    default_type  application/octet-stream;\n    \
         include  conf.d/*.conf;\n}\n",
    ),
    ("/etc/nginx/mime.types", "types {\n    text/html  html;\n    text/css   css;\n}\n"),
    (
        "/etc/nginx/conf.d/default.conf",
        "server {\n    listen       80;\n    server_name  localhost;\n\n    location / {\n        \
         root   /usr/share/nginx/html;\n        index  index.html;\n    }\n}\n",
    ),
    (
        "/usr/share/nginx/html/index.html",
        "<!DOCTYPE html>\n<html>\n<head>\n<title>Welcome to nginx!</title>\n</head>\n<body>\n\
         <h1>Welcome to nginx!</h1>\n<p>It serves, and waits for pages of yours.</p>\n\
         </body>\n</html>\n",
    ),
    (
        "/usr/share/nginx/html/50x.html",
        "<!DOCTYPE html>\n<html>\n<head><title>Error</title></head>\n<body>\n<h1>An error occurred.</h1>\n\
         </body>\n</html>\n",
    ),
    ("/etc/nginx/fastcgi_params", "fastcgi_param  QUERY_STRING  $query_string;\n"),
    ("/etc/nginx/scgi_params", "scgi_param  QUERY_STRING  $query_string;\n"),
    ("/etc/nginx/uwsgi_params", "uwsgi_param  QUERY_STRING  $query_string;\n"),
];

const HTTPD: &[(&str, &str)] = &[
    (
        "/usr/local/apache2/conf/httpd.conf",
        "ServerRoot \"/usr/local/apache2\"\nListen 80\nDocumentRoot \"/usr/local/apache2/htdocs\"\n",
    ),
    ("/usr/local/apache2/htdocs/index.html", "<html><body><h1>It works!</h1></body></html>\n"),
];

/// The image that runs nginx without root permissions.
const UNPRIVILEGED_NGINX: &[(&str, &str)] = &[
    (
        "/etc/nginx/nginx.conf",
        "worker_processes  auto;\npid  /tmp/nginx.pid;\n\nevents {\n    worker_connections  1024;\n}\n\n\
         http {\n    client_body_temp_path  /tmp/client_temp;\n    include  mime.types;\n    \
         default_type  application/octet-stream;\n    include  conf.d/*.conf;\n}\n",
    ),
    (
        "/etc/nginx/conf.d/default.conf",
        "server {\n    listen       8080;\n    server_name  localhost;\n\n    location / {\n        \
         root   /usr/share/nginx/html;\n        index  index.html;\n    }\n}\n",
    ),
    NGINX[1],
    NGINX[3],
    NGINX[4],
    NGINX[5],
    NGINX[6],
    NGINX[7],
];

/// The frontend of kubernetes.io's task on connecting a frontend to a backend.
const HELLO_FRONTEND: &[(&str, &str)] = &[
    NGINX[0],
    NGINX[1],
    (
        "/etc/nginx/conf.d/frontend.conf",
        "server {\n    listen 80;\n\n    location / {\n        \
         proxy_pass http://hello;\n    }\n}\n",
    ),
];

/// Returns an image's commonly inspected files, by absolute path.
pub(super) fn files(image: Image) -> &'static [(&'static str, &'static str)] {
    match image.name {
        "nginx" => NGINX,
        "nginxinc/nginx-unprivileged" => UNPRIVILEGED_NGINX,
        "gcr.io/google-samples/hello-frontend" => HELLO_FRONTEND,
        "httpd" => HTTPD,
        "gcr.io/google-samples/kubernetes-bootcamp" | "jocatalin/kubernetes-bootcamp" => &[(
            "/server.js",
            "// Orrery lacks this source. The server answers on port 8080 with its host name.\n",
        )],
        "registry.k8s.io/e2e-test-images/kitten" => {
            &[("/data.json", "{\n  \"image\": \"kitten.jpg\"\n}\n"), ("/kitten.jpg", "JFIF")]
        }
        "flannel-io/flannel-cni-plugin" => &[("/flannel", BINARY)],
        "registry.k8s.io/e2e-test-images/agnhost" => &[
            (
                "/etc/group",
                "root:x:0:\ndaemon:x:1:\nwheel:x:10:root\nusers:x:100:\nnobody:x:65534:\n\
                 user-defined-in-image:x:1000:\n\
                 group-defined-in-image:x:50000:user-defined-in-image\n",
            ),
            ("/localhost.crt", "This certificate is not simulated.\n"),
            ("/localhost.key", "This key is not simulated.\n"),
        ],
        "registry.k8s.io/e2e-test-images/nautilus" => {
            &[("/data.json", "{\n  \"image\": \"nautilus.jpg\"\n}\n"), ("/nautilus.jpg", "JFIF")]
        }
        _ => &[],
    }
}

/// Returns an image's directories other than the parents of its files.
pub(super) fn dirs(image: Image) -> &'static [&'static str] {
    match image.like() {
        "nginx" => &["/var/cache/nginx", "/var/log/nginx"],
        "httpd" => &["/usr/local/apache2/logs"],
        _ => &[],
    }
}

/// Returns `/etc/os-release` for a base layer, which is `None` if it is unknown.
pub(super) fn os_release(base: Option<ImageBase>) -> Option<&'static str> {
    Some(match base {
        Some(ImageBase::Scratch | ImageBase::Busybox) => return None,
        Some(ImageBase::Alpine) => {
            "NAME=\"Alpine Linux\"\nID=alpine\nPRETTY_NAME=\"Alpine Linux\"\n"
        }
        Some(ImageBase::Debian) => {
            "PRETTY_NAME=\"Debian GNU/Linux\"\nNAME=\"Debian GNU/Linux\"\nID=debian\n"
        }
        Some(ImageBase::Ubuntu) => {
            "PRETTY_NAME=\"Ubuntu\"\nNAME=\"Ubuntu\"\nID=ubuntu\nID_LIKE=debian\n"
        }
        Some(ImageBase::Rhel) => "NAME=\"Linux\"\nID_LIKE=\"fedora\"\n",
        None => {
            "PRETTY_NAME=\"Linux (the distribution of this image is not simulated)\"\nID=linux\n"
        }
    })
}

/// Returns `/etc/passwd` and `/etc/group` for a userland.
pub(crate) fn account_files(flavour: Flavour) -> [(&'static str, &'static str); 2] {
    match flavour {
        Flavour::Busybox => [
            (
                "/etc/passwd",
                "root:x:0:0:root:/root:/bin/sh\ndaemon:x:1:1:daemon:/usr/sbin:/bin/false\n\
                 bin:x:2:2:bin:/bin:/bin/false\nsys:x:3:3:sys:/dev:/bin/false\n\
                 sync:x:4:100:sync:/bin:/bin/sync\nmail:x:8:8:mail:/var/spool/mail:/bin/false\n\
                 www-data:x:33:33:www-data:/var/www:/bin/false\n\
                 operator:x:37:37:Operator:/var:/bin/false\n\
                 nobody:x:65534:65534:nobody:/home:/bin/false\n",
            ),
            (
                "/etc/group",
                "root:x:0:\ndaemon:x:1:\nwheel:x:10:root\nusers:x:100:\nnobody:x:65534:\n",
            ),
        ],
        Flavour::Gnu => [
            (
                "/etc/passwd",
                "root:x:0:0:root:/root:/bin/bash\ndaemon:x:1:1:daemon:/usr/sbin:/usr/sbin/nologin\n\
                 www-data:x:33:33:www-data:/var/www:/usr/sbin/nologin\n\
                 nobody:x:65534:65534:nobody:/nonexistent:/usr/sbin/nologin\n",
            ),
            ("/etc/group", "root:x:0:\ndaemon:x:1:\nwww-data:x:33:\nnogroup:x:65534:\n"),
        ],
    }
}
