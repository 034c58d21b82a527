// Packs the built page and a launch page as a SCORM 1.2 package: `node page/scorm/pack.mjs FILE
// NAME…` writes the zip file and prints its path.
//
// The package is one SCO. Invariant: its manifest lists every other file in it.

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { zipSync } from "fflate";

const root = fileURLToPath(new URL("../../", import.meta.url));
const dist = join(root, "dist");
const LAUNCH_FILES = ["page/scorm/index.html", "page/scorm/launch.js", "page/scorm/platform.js", "style/scorm.css"];
// These go in the package's root. They cover all of it, because the launch page uses no library.
const LICENSE_FILES = ["LICENSE", "NOTICES.txt"];

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(message);
  process.exit(2);
}

/** Returns the built page's paths, without Brotli copies, the manual and static lesson pages. */
function pageFiles() {
  const paths = readdirSync(dist, { recursive: true, encoding: "utf8" }).map((path) => path.replaceAll("\\", "/"));
  return paths.filter((path) => !/^(docs|lessons)\/|\.br$/.test(path) && statSync(join(dist, path)).isFile()).sort();
}

/**
 * Returns a lesson's name with its title in each language.
 * @param {string} bundle The built page's lessons, in the format of `orrery_bundle::pack`.
 * @param {string} name
 */
function lessonOf(bundle, name) {
  const [en, ko] = ["en", "ko"].map((lang) => {
    const file = bundle.split("\x1e\n").find((file) => file.split("\n", 1)[0].endsWith(`/${name}.${lang}.md`));
    const title = /^# (.*)/m.exec(file ?? "")?.[1] ?? fail(`the built page has no lesson \`${name}\``);
    return title.replaceAll("`", "");
  });
  return { name, title: { en, ko } };
}

/** @param {string} text */
const escapeXml = (text) => text.replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);

/**
 * @param {ReturnType<typeof lessonOf>[]} lessons
 * @param {string[]} paths
 */
function manifest(lessons, paths) {
  // Platforms tell packages apart by identifier, and keep progress if an update has the same one.
  const id = createHash("sha256").update(lessons.map(({ name }) => name).join()).digest("hex").slice(0, 12);
  const title = escapeXml(lessons.length === 1 ? lessons[0].title.en : "Kubernetes lessons");
  return `<?xml version="1.0" encoding="UTF-8"?>
<manifest identifier="orrery-${id}" version="1"
    xmlns="http://www.imsproject.org/xsd/imscp_rootv1p1p2"
    xmlns:adlcp="http://www.adlnet.org/xsd/adlcp_rootv1p2">
  <metadata>
    <schema>ADL SCORM</schema>
    <schemaversion>1.2</schemaversion>
  </metadata>
  <organizations default="course">
    <organization identifier="course">
      <title>${title}</title>
      <item identifier="lessons" identifierref="launch">
        <title>${title}</title>
      </item>
    </organization>
  </organizations>
  <resources>
    <resource identifier="launch" type="webcontent" adlcp:scormtype="sco" href="index.html">
${paths.map((path) => `      <file href="${escapeXml(path)}"/>`).join("\n")}
    </resource>
  </resources>
</manifest>
`;
}

const [file, ...names] = process.argv.slice(2);
if (names.length === 0 || !existsSync(join(dist, "NOTICES.txt"))) {
  fail("usage: node page/scorm/pack.mjs FILE NAME…, once `cargo xtask build --release` has run");
}
const paths = pageFiles();
const bundles = paths.filter((path) => path.startsWith("lazy/lessons-"));
const bundle = bundles.map((path) => readFileSync(join(dist, path), "utf8")).join("");
const lessons = names.map((name) => lessonOf(bundle, name));

/** @type {Record<string, Uint8Array>} */
const files = {};
for (const path of LAUNCH_FILES) files[path.replace(/.*\//, "")] = readFileSync(join(root, path));
const list = JSON.stringify(lessons).replaceAll("<", "\\u003c");
files["index.html"] = Buffer.from(String(files["index.html"]).replace("[]</script>", () => `${list}</script>`));
for (const path of paths) files[LICENSE_FILES.includes(path) ? path : `page/${path}`] = readFileSync(join(dist, path));
mkdirSync(dirname(file), { recursive: true });
writeFileSync(file, zipSync({ "imsmanifest.xml": Buffer.from(manifest(lessons, Object.keys(files))), ...files }));
console.log(file);
