import {
  applyNestedChange,
  type NestedChange,
  setNestedYamlValue,
  toFlowYaml,
} from "../../desired/agents/yaml-nested.ts";
import type { EditRequest } from "../../desired/edit/guarded-edit.ts";
import { NODE_KEY_ORDER } from "../../desired/edit/node-change.ts";
import { refuseEdit, refuseUneditableFile, unknownNodeProblem } from "../../desired/edit/node-edits.ts";
import { addRecord, removeRecord } from "../../desired/edit/yaml-records.ts";
import type { EditedYamlText } from "../../desired/edit/yaml-text.ts";
import { nodeFile } from "../../desired/layout.ts";
import type { ProblemText } from "../../desired/problem-at.ts";
import { didYouMean } from "../../desired/schema/nearest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { formatCommand } from "../../model/next-step.ts";
import { textContent } from "../../model/text-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../model/yaml/values.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";

type AgentValue = { readonly [key: string]: YamlValue };

/** Whether an edit creates, changes or deletes an agent. */
export type AgentEditKind = "add" | "set" | "remove";

const LIST = { key: "agents", id: "name" } as const;
const SCALARS = ["user", "class", "runtime", "provider", "model", "enabled", "desired_state"];
const FIELDS = [...SCALARS, "launch.command", "launch.restart", "env.<name>", "secret.<name>"];

/**
 * Parses command-line changes to an agent, such as `model=m-2`, `env.LOG=info` or `secret.TOKEN=env:SCRIBE_TOKEN` (a
 * secret reference in `env`). An empty value removes the key.
 */
export function parseAgentChanges(words: readonly string[]): readonly NestedChange[] | ProblemText {
  const changes: NestedChange[] = [];
  for (const word of words) {
    const [, key = "", entry, value = ""] = /^([a-z_]+)(?:\.([^=]+))?=([\s\S]*)$/.exec(word) ?? [];
    const written = value === "" ? null : value;
    if (key === "secret" && entry !== undefined)
      changes.push({ path: ["env", entry], value: written === null ? null : { secret_ref: written } });
    else if ((key === "env" || key === "launch") && entry !== undefined)
      changes.push({ path: [key, entry], value: written });
    else if (SCALARS.includes(key) && entry === undefined) changes.push({ path: [key], value: written });
    else {
      const message = `${JSON.stringify(word.split("=")[0])} is not a field of an agent that can be set`;
      return { code: "invalid-change", message, hint: `Write key=value, or key= to remove it: ${FIELDS.join(", ")}.` };
    }
  }
  return changes;
}

/** Returns an edit that adds, changes or removes one agent in a node's file and preserves the rest of the file. */
export function editAgent(node: string, agent: string, verb: AgentEditKind, changes: readonly NestedChange[]) {
  return (files: DesiredFiles): EditRequest => {
    const path = nodeFile(node);
    const content = files.read(path);
    if (content === undefined) return refuseEdit(path, unknownNodeProblem(node, files));

    const { source, diagnostics } = readYaml(path, content);
    if (source === null) return { diagnostics };

    const agents = Array.isArray(source.value.agents) ? (source.value.agents as readonly AgentValue[]) : [];
    const index = agents.findIndex(({ name }) => name === agent);
    if ((verb === "add") !== (index === -1)) return refuseEdit(path, misnamed(node, agent, verb, agents));

    const after = changes.reduce(applyNestedChange, agents[index] ?? { name: agent });
    const text = changedText(source.text, agent, verb, changes, after);
    const wanted = verb === "add" ? [...agents, after] : agents.toSpliced(index, 1, ...(verb === "set" ? [after] : []));
    if (text !== null && agentsIn(path, text) === stableJson(wanted)) return { writes: [{ path, text }] };
    return refuseUneditableFile(path);
  };
}

function changedText(
  text: string,
  agent: string,
  verb: AgentEditKind,
  changes: readonly NestedChange[],
  after: AgentValue,
): EditedYamlText {
  if (verb === "add") return addRecord(text, LIST.key, toFlowYaml(after), NODE_KEY_ORDER);
  if (verb === "remove") return removeRecord(text, LIST, agent);
  return changes.reduce<EditedYamlText>(
    (sofar, change) => (sofar === null ? null : setNestedYamlValue(sofar, LIST, agent, change)),
    text,
  );
}

function agentsIn(path: string, text: string): string {
  return stableJson(readYaml(path, textContent(text)).source?.value.agents ?? []);
}

function misnamed(node: string, agent: string, verb: AgentEditKind, agents: readonly AgentValue[]): ProblemText {
  if (verb === "add") {
    const hint = `Change it with ${formatCommand("node agent set", node, agent)}, or choose another name.`;
    return { code: "agent-exists", message: `${node} already has an agent ${agent}`, hint };
  }
  const names = agents.map(({ name }) => String(name));
  const hint = didYouMean(agent, names, `Agents there: ${names.join(", ") || "none yet"}.`);
  return { code: "unknown-agent", message: `${node} has no agent ${agent}`, hint };
}
