/** The board page's optional script, which adds the page's age, a filter and copy buttons. */
export const PAGE_SCRIPT = `"use strict";
const age = document.getElementById("age");
const minutes = () => Math.max(0, Math.floor((Date.now() - Date.parse(age.querySelector("time").dateTime)) / 60000));
const words = (count) => count < 60 ? count + " min" : count < 2880 ? Math.floor(count / 60) + " h" : Math.floor(count / 1440) + " days";
const said = age.appendChild(document.createElement("span"));
const tell = () => { said.textContent = ", " + words(minutes()) + " ago"; age.classList.toggle("old", minutes() >= 1440); };
tell();
setInterval(tell, 60000);
for (const command of document.querySelectorAll(".cmd")) {
  if (!navigator.clipboard) break;
  const button = document.createElement("button");
  button.textContent = "copy";
  button.onclick = async () => { await navigator.clipboard.writeText(command.textContent); button.textContent = "copied"; };
  command.after(button);
}
const filter = document.createElement("input");
filter.type = "search";
filter.placeholder = "filter: node, unit, reason ( / )";
filter.setAttribute("aria-label", "Filter");
document.querySelector("header").append(filter);
const names = new Map();
const apply = () => {
  const wanted = filter.value.trim().toLowerCase();
  for (const list of document.querySelectorAll(".names")) {
    if (!names.has(list)) names.set(list, list.textContent);
    const all = names.get(list);
    const some = all.split(" ").filter((name) => name.includes(wanted)).join(" ");
    list.textContent = some || all;
  }
  for (const one of document.querySelectorAll(".f")) one.hidden = !one.textContent.toLowerCase().includes(wanted);
};
filter.oninput = apply;
document.onkeydown = (event) => {
  if (event.key === "/" && document.activeElement !== filter) { event.preventDefault(); filter.focus(); }
  if (event.key === "Escape" && document.activeElement === filter) { filter.value = ""; apply(); }
};`;
