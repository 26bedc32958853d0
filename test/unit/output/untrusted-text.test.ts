import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { readFleet } from "../../../src/desired/draft.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { importInventory } from "../../../src/features/ansible-import/inventory/import-inventory.ts";
import { parseCommentCommand } from "../../../src/features/github/comments/comment-command.ts";
import { renderSimpleTemplate } from "../../../src/features/migration/fleet-files/render-simple-template.ts";
import { parseEnvironmentFile } from "../../../src/kit/environment-file/environment-file.ts";
import { parseKnownHosts } from "../../../src/kit/ssh/known-hosts.ts";
import { readWorkflowEvent } from "../../../src/model/github/workflow-event.ts";
import { nodeStatePath, segmentPath } from "../../../src/model/observed/observed-layout.ts";
import { readObservedState } from "../../../src/observed/read-observed-state.ts";
import { promisedDelivery } from "../../../src/registration/promised-delivery.ts";
import { matchesGlob, readUnitSettings } from "../../../src/resources/unit-settings.ts";
import { extractVersion } from "../../../src/resources/upgrade/version-text.ts";
import { parseSurvey } from "../../../src/shell/queries/survey.ts";
import { type AnalysedStep, analyzeShellStep } from "../../../src/shell-analysis/analyze-shell-step.ts";
import { referencesOf } from "../../../src/shell-analysis/step-references.ts";
import { FLEET, node, role, textFiles } from "../../support/desired/text-files.ts";
import { expectLinearGrowth } from "../../support/linear-growth.ts";
import { observedFiles } from "../../support/plan/recorded.ts";

const NOTHING = observedFiles({});
const fleet = readFleet(textFiles({ "roster/fleet.yaml": FLEET })).value;
const SCOPE = new Map([["node.name", "a"]]);

/** Every parser that receives untrusted text on the controller. Each must handle any input. */
const READERS: Readonly<Record<string, (text: string) => unknown>> = {
  "a role": (text) =>
    loadDesired(
      textFiles({ "roster/fleet.yaml": FLEET, "roster/nodes/a.yaml": node("a"), "host-roles/host.yaml": text }),
    ),
  "a template": (text) => renderSimpleTemplate(text, SCOPE),
  "a step": (text) => step(text, "sh"),
  "a step of bash": (text) => step(text, "bash"),
  "a step of PowerShell": (text) => step(text, "powershell"),
  "a title": (text) =>
    promisedDelivery.check({ title: text, steps: [], payload: new Set(), selectors: [], targets: [], canary: null }),
  "an inventory": (text) => fleet && importInventory([{ path: "hosts", text, about: null }], fleet.value.defaults, []),
  "a unit file": (text) => readUnitSettings(textFiles({ unit: text }).read("unit") as never),
  "an environment file": (text) => parseEnvironmentFile(text),
  "a node's name of an environment file": (text) => matchesGlob(`/${"a".repeat(4000)}`, `/${text}b`),
  "a node's version": (text) => extractVersion(text),
  "a node's survey": (text) => parseSurvey(text),
  "a comment": (text) => parseCommentCommand(text),
  "an event": (text) => readWorkflowEvent("issue_comment", { comment: { body: text }, action: text }),
  known_hosts: (text) => parseKnownHosts(text),
  "a log of the record": (text) =>
    readObservedState(observedFiles({ [segmentPath("role:a", "a".repeat(64), "run")]: text }), NOTHING),
  "a state of the record": (text) => readObservedState(observedFiles({ [nodeStatePath("a")]: text }), NOTHING),
};

function step(text: string, shell: AnalysedStep["shell"]): void {
  analyzeShellStep({ text, field: "verify", shell });
  referencesOf({ text, field: "apply", shell });
}

/** Fragments that make pathological input when they are repeated or nested. */
const PIECES = [
  "  - { type: file, path: /srv/NUMBER, content: x }\n",
  "  - { type: file, path: /srv/same, content: x }\n",
  "[",
  "{a: ",
  "- ",
  "  ",
  "a",
  "a: b\n",
  "#",
  "&a ",
  "'",
  '"',
  "\\\n",
  "{{ ",
  "{{ vars.a }}",
  "$(",
  "( ",
  "a && ",
  "test -e /a; ",
  "| a ",
  "`",
  "/rollcall pause role:a\n",
  "@",
  "|1|",
  '{"seq":1,"event":"completed"}\n',
  "=",
  "\t",
  ...["*", "*a", "?", "1", ".", "1.1-", ":", "/", "synced ", "by ", "\\", '\\"', ">a ", ";", "|", "!", "a@"],
  ...["eval ", "sudo ", "sh -c ", "$a", "${a:-", "a() { ", "case a in ", "if ", "echo ", "| grep -E (a+)+b;", "[a]\n"],
];

it.each(["/srv/NUMBER", "/srv/same"])(
  "a role with 250 kB of similar resources loads in linear time (path %s)",
  (path) => {
    expectLinearGrowth(5000, (length) => {
      const lines = Array.from(
        { length },
        (_, index) => `  - { type: file, path: ${path.replace("NUMBER", String(index))}, content: x }\n`,
      );
      return () => READERS["a role"]?.(role("host", "", `\n${lines.join("")}`));
    });
  },
);

/** A long run (see test/README.md) uses new inputs, and more of them. */
const isLongRun = process.env.ROLLCALL_PROPERTY_RUNS !== undefined;

describe("parsers of untrusted text take linear time on long repetitive input", () => {
  const readInTime = (read: (text: string) => unknown, before: string, piece: string, after: string): void => {
    expectLinearGrowth(50_000, (length) => {
      const text = before + piece.repeat(Math.ceil(length / piece.length)) + after;
      return () => read(text);
    });
  };

  // These inputs once took minutes.
  it.each([
    ["a step", "", ">a ", ""],
    ["a step", "", 'echo \\"', ""],
    ["a step", "", "eval ", ""],
    ["a step", "a@", "a", ""],
    ["a step", "", ":", "a"],
    ["a step", "case aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa in ", "*a", "b) a;; esac"],
    ["a step", `echo ${"a".repeat(99)} | grep -E '(a+)+b' #`, "a", ""],
    ["a title", "", "synced ", ""],
    ["a node's survey", "needs ,", " ", "a"],
    ["a node's name of an environment file", "", "*", ""],
  ])("for %s of the form %s%s…%s", (what, before, piece, after) =>
    readInTime(READERS[what] ?? expect.fail, before, piece, after),
  );

  const some = (maxLength: number) => fc.array(fc.constantFrom(...PIECES), { maxLength }).map((all) => all.join(""));
  it.each(Object.entries(READERS))("for %s", async (_what, read) => {
    await fc.assert(
      fc.property(some(3), fc.constantFrom(...PIECES), some(2), some(2), (before, piece, more, after) =>
        readInTime(read, before, piece + more, after),
      ),
      { numRuns: isLongRun ? 100 : 3 },
    );
  });
});

describe("parsers of untrusted text do not throw on random input", () => {
  const piece = fc.oneof(fc.constantFrom(...PIECES), fc.string({ unit: "binary", maxLength: 20 }));
  it.each(Object.entries(READERS))("for %s", async (_what, read) => {
    // A failure prints its seed and path.
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => void read(pieces.join(""))),
      { numRuns: isLongRun ? 10_000 : 300 },
    );
  });
});
