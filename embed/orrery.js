// Embeds clusters in any page: <kube-orrery>, a cluster for each YAML block, and an API. See
// docs/teach/embedding.md.

import { addButtons } from "./src/buttons.js";
import { defineElement } from "./src/element.js";
import { serveEmbeds } from "./src/host.js";

export { embed } from "./src/element.js";

// A page may load both the module and the classic script.
const BUTTONS = Symbol.for("orrery.buttons");
if (!(BUTTONS in document)) {
  Reflect.set(document, BUTTONS, true);
  defineElement();
  serveEmbeds();
  addButtons();
}
