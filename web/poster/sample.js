// The script of sample.html, which demonstrates the JavaScript API.

import { embed } from "./orrery.js";

const yaml = document.querySelector("pre.orrery").textContent;
const output = document.getElementById("said");
const cluster = embed("#place", { view: "placement,time", lang: "en", load: "lazy", yaml });
const running = new Set();

cluster.on("pod", ({ name, status }) => {
  if (status === "Running") running.add(name);
  else running.delete(name);
  output.textContent = `${[...running].filter((pod) => pod.startsWith("web-")).length} web pods are running.`;
});
document.getElementById("scale").onclick = async () => {
  await cluster.play({ speed: 5 });
  await cluster.exec("kubectl scale deployment web --replicas=5");
};
document.getElementById("pause").onclick = () => cluster.pause();
