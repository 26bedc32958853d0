import { describe, expect, it } from "vitest";
import { type AgentEditKind, editAgent, parseAgentChanges } from "../../../../src/features/agents/agent-edits.ts";
import { textFiles } from "../../../support/desired/text-files.ts";

const NODE = "name: a\nclass: server\naddress: a.example.org\n";
const LINES = `${NODE}agents:
  # writes
  - name: scribe # the first
    model: 'm-1'
    launch:
      command: sh
  - { name: critic, env: { LOG: info }, launch: { command: sh } }
down: { reason: x }
`;

/** Returns the node's file after the edit, or the error code if the edit is refused. */
function edited(before: string, verb: AgentEditKind, agent: string, words: readonly string[] = []): string {
  const changes = parseAgentChanges(words);
  if ("code" in changes) return changes.code;
  const wish = editAgent("a", agent, verb, changes)(textFiles({ "roster/nodes/a.yaml": before }));
  return "writes" in wish ? String(wish.writes[0]?.text) : (wish.diagnostics[0]?.code ?? "");
}

describe("node agent", () => {
  it("add creates the agents list, or appends one line to the existing list", () => {
    const words = ["launch.command=x --y", "enabled=false", "secret.TOKEN=env:T"];
    const one = '{ name: b, launch: { command: "x --y" }, enabled: false, env: { TOKEN: { secret_ref: "env:T" } } }';
    expect(edited(NODE, "add", "b", words)).toBe(`${NODE}agents: [${one}]\n`);
    expect(edited(LINES, "add", "b", words)).toBe(LINES.replace("down:", `  - ${one}\ndown:`));
  });

  it.each([
    ["scribe", ["model=m-2"], "'m-1'", "'m-2'"],
    ["scribe", ["launch.restart=always"], "command: sh\n", "command: sh\n      restart: always\n"],
    ["scribe", ["env.LOG=debug"], "  - { name: c", "    env: { LOG: debug }\n  - { name: c"],
    ["scribe", ["model="], "    model: 'm-1'\n", ""],
    ["critic", ["desired_state=stopped"], "sh } }", "sh }, desired_state: stopped }"],
    ["critic", ["env.LOG="], "env: { LOG: info }, ", ""],
    ["critic", ["secret.LOG=env:LOG"], "LOG: info", 'LOG: { secret_ref: "env:LOG" }'],
    ["critic", ["env.LOG=info"], "", ""],
  ])("set %s %j changes only that value in the node's file", (agent, words, from, to) => {
    expect(edited(LINES, "set", agent, words)).toBe(LINES.replace(from, to));
  });

  it("remove deletes the agent's lines, and the agents key with the last agent", () => {
    expect(edited(LINES, "remove", "critic")).toBe(LINES.replace(/ {2}- \{ name: critic.*\n/, ""));
    expect(edited(edited(LINES, "remove", "critic"), "remove", "scribe")).toBe(`${NODE}down: { reason: x }\n`);
  });

  it("rejects a duplicate agent, an unknown agent and an unknown field", () => {
    expect(edited(LINES, "add", "scribe", ["launch.command=sh"])).toBe("agent-exists");
    expect(edited(LINES, "set", "scrib", ["model=x"])).toBe("unknown-agent");
    expect(edited(LINES, "set", "scribe", ["colour=red"])).toBe("invalid-change");
  });
});
