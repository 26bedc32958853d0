import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { FLEET, role, textFiles } from "../../../support/desired/text-files.ts";

it.each([
  ['lbctl enable "$NODE_NAME"', ["drain.in uses $NODE_NAME, which rollcall does not set"]],
  ["lbctl enable $node", ["drain.in uses $node, which rollcall does not set"]],
  ['lbctl enable "$NODE" "$NODE_ADDRESS" "$HOME"', []],
  ['NODE_ID=$(id-of "$NODE"); lbctl enable "$NODE_ID"', []],
  ['for node in a b; do lbctl enable "$node"; done', []],
])("the drain command %s gets the warnings %j", (command, expected) => {
  const web = role("web", `drain: ${JSON.stringify({ out: "true", in: command })}\n`);
  const { state, diagnostics } = loadDesired(textFiles({ "roster/fleet.yaml": FLEET, "host-roles/web.yaml": web }));
  expect(state).not.toBeNull();
  expect(diagnostics.flatMap(({ code, message }) => (code === "unknown-drain-variable" ? message : []))).toEqual(
    expected,
  );
});
