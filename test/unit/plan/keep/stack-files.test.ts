import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { sha256Hex } from "../../../../src/kit/digest.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { findResource, keptWrites } from "../../../../src/plan/keep/kept-writes.ts";
import { manualChangeOf, renderedFor } from "../../../../src/plan/keep/manual-change.ts";
import { stackFiles } from "../../resources/compose/stack-fleet.ts";

const compose = (image: string) =>
  `services:\n  proxy:\n    image: ${image}\n    restart: always\n    volumes: ["./conf:/conf:ro"]\n`;
const FILES = { "compose.yaml": compose("proxy:1"), "conf/plain": "one\n", "conf/site": "port {{ port }}\none\n" };

/** Keeps one file of a stack from n1, and returns the edit of its source, or the refusal. */
function keep(name: string, onNode: string, attributes: object = {}) {
  const role = { vars: { port: "80" } };
  const files = stackFiles({ files: FILES, role, stack: { templates: ["conf/site"] }, nodes: ["n1", "n2"] });
  const { state } = loadDesired(files);
  const id = { role: "shop", resource: { type: "file", id: `file:/srv/shop/${name}` } };
  const { spec, content } = renderedFor(state.nodes[0], findResource(state, "n1", id));
  const item = {
    ...id,
    declared: spec,
    observed: { ...spec, ...attributes, sha256: sha256Hex(onNode) },
    action_to_apply: { params: { reasons: ["content", ...Object.keys(attributes)] } },
  };
  const texts = { rendered: contentText(content), onNode };
  const kept = keptWrites({ files, state, node: state.nodes[0], item, change: manualChangeOf(item), texts });
  if (kept.kind === "refused") return kept.why;
  expect(kept.others).toEqual(["n2"]);
  return kept.writes.find(({ path }) => path === `host-roles/shop/files/shop/${name}`)?.text;
}

it.each([
  ["conf/plain", "{{ two }}\n", "{{ two }}\n"],
  ["conf/site", "port 80\ntwo\n", "port {{ port }}\ntwo\n"],
  ["compose.yaml", compose("proxy:2"), compose("proxy:2")],
])("an edit of a stack's %s goes into its source", (name, onNode, source) => {
  expect(keep(name, onNode)).toBe(source);
});

it.each([
  ["conf/site", "port 81\none\n", {}, "the edit touches lines that its template computes"],
  ["conf/plain", "two\n", { mode: "0640" }, "the stack states its mode under modes"],
  ["compose.yaml", "services: { proxy: {} }\n", {}, "the role would be invalid"],
])("the edit of a stack's %s to %j with %j is refused", (name, onNode, attributes, why) => {
  expect(keep(name, onNode, attributes)).toContain(why);
});
