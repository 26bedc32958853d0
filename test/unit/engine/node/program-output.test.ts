import { expect, it } from "vitest";
import {
  showableOutput,
  withShowableOutput,
  withShowableRollbackOutput,
} from "../../../../src/engine/node/program-output.ts";
import { historyHash } from "../../../../src/plan/drift/secret-history.ts";
import { caseFacts } from "../../../support/resources/resource-case.ts";

const OLD = "0ld/pass word!";

function work(whyHeld = null) {
  const hashes = new Map([["salt", new Set([historyHash("salt", OLD)])]]);
  return {
    node: { name: "n1" },
    everyRole: [{ resources: [{ spec: { type: "health", id: "health:a" } }] }],
    queries: { checks: [{ key: "assert:a", isMessage: true }] },
    earlierSecrets: { known: ["current-value"], unknown: new Map([["n1", { whyHeld, hashes }]]) },
  };
}

it.each([OLD, `url=db://app:${OLD}@db`, `first\n  "${OLD}",\nlast`])(
  "program output is withheld when it contains a rotated secret: %j",
  (output) => {
    expect(showableOutput(work(), output)).toMatch(/^output withheld/);
  },
);

it("program output is shown if it contains no earlier value of a secret", () => {
  expect(showableOutput(work(), "line 3: unknown key")).toBe("line 3: unknown key");
});

it("a failed rollback's output is withheld while the node may hold an unknown secret", () => {
  const undo = { result: "undo-failed", why: "anything" };
  expect(withShowableRollbackOutput(work("it waits"), undo).why).toBe("output withheld, because it waits");
  const facts = withShowableOutput(work("it waits"), { ...caseFacts(), undone: new Map([["role:a", undo]]) });
  expect(facts.undone.get("role:a").why).toBe("output withheld, because it waits");
});

it("a health check's truncated output loses its last word, which may be part of a secret", () => {
  const output = `${"x".repeat(385)}\n pw=current-va`;
  const checks = new Map([["health:a", { kind: "ran", exit: 1, output }]]);
  expect(withShowableOutput(work(), { ...caseFacts(), checks }).checks.get("health:a").output).toMatch(/x\n …$/);
});

it.each([
  ["is withheld if it has a rotated secret", `pw=${OLD}`, /^output withheld/],
  ["keeps its last word below its own limit", `${"x".repeat(500)} end`, /x end$/],
])("the message of a check %s", (_what, output, expected) => {
  const checks = new Map([["assert:a", { kind: "ran", exit: 1, output }]]);
  expect(withShowableOutput(work(), { ...caseFacts(), checks }).checks.get("assert:a").output).toMatch(expected);
});
