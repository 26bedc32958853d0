import { describe, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { runAgentEdit } from "../../../../src/features/agents/agent-edit.ts";
import type { DesiredEditor } from "../../../../src/ports/desired-editor.ts";
import { node, textFiles } from "../../../support/desired/text-files.ts";

const AGENT = "agents: [{ name: x, launch: { command: sh } }]\n";
const fleetText = (generation: string) => `version: 3\nfleet: { id: 7c1f0a3b5d7e9f10 }\ngeneration: ${generation}\n`;

/** Runs an agent command, and returns its exit code and the files that it wrote. */
async function edited(verb: "add" | "set" | "remove", agent: string, words: readonly string[], generation: number) {
  const files = textFiles({ "roster/fleet.yaml": fleetText("7"), "roster/nodes/a.yaml": node("a", AGENT) });
  const written: Record<string, string> = {};
  const editor: DesiredEditor = {
    exclusively: async (edit) => {
      const { writes, result } = edit(files, "f".repeat(32));
      for (const { path, text } of writes) written[path] = String(text);
      return { kind: "done", result };
    },
  };
  const { exitCode } = await runAgentEdit(editor, verb, { node: "a", agent, words, generation });
  return { exitCode, written };
}

describe("editing an agent with node agent", () => {
  it.each([
    // fleet-state/1.write-membership
    ["add", "b", ["launch.command=sh"], "name: b"],
    ["remove", "x", [], "address"],
    // fleet-state/1.write-class, fleet-state/1.write-runtime, fleet-state/1.write-provider, fleet-state/1.write-model
    ["set", "x", ["class=c", "runtime=r", "provider=p", "model=m"], "class: c, runtime: r, provider: p, model: m"],
    // fleet-state/1.write-launch
    ["set", "x", ["launch.command=bash", "launch.restart=always"], "{ command: bash, restart: always }"],
    // fleet-state/1.write-enabled
    ["set", "x", ["enabled=false"], "enabled: false"],
    ["set", "x", ["desired_state=stopped"], "desired_state: stopped"],
  ] as const)(
    "%s %s %j increments the generation once, and is refused with a stale one",
    async (verb, agent, words, text) => {
      // fleet-state/2.generation-once
      expect(await edited(verb, agent, words, 7)).toEqual({
        exitCode: 0,
        written: { "roster/fleet.yaml": fleetText("8"), "roster/nodes/a.yaml": expect.stringContaining(text) },
      });
      expect(await edited(verb, agent, words, 6)).toEqual({ exitCode: 2, written: {} });
    },
  );
});

// fleet-state/2.generation-positive
it.each(["0", "-1", "1.5", "x"])("fleet.yaml rejects the generation %s", (generation) => {
  const { state, diagnostics } = loadDesired(textFiles({ "roster/fleet.yaml": fleetText(generation) }));
  expect([state, diagnostics]).toMatchObject([null, [{ file: "roster/fleet.yaml", line: 3, column: 13 }]]);
});
