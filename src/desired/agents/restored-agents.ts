import { stableJson } from "../../kit/stable-json.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { YamlValue } from "../../model/yaml/values.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { NODE_KEY_ORDER } from "../edit/node-change.ts";
import { addRecord, removeRecord } from "../edit/yaml-records.ts";
import { fileKind } from "../layout.ts";
import { toFlowYaml } from "./yaml-nested.ts";

/** Returns the paths of the node files that declare an agent with this name. */
export function filesOfAgent(name: string, files: DesiredFiles): readonly string[] {
  return files.paths.filter((path) => fileKind(path).kind === "node" && agentIn(path, name, files) !== undefined);
}

/**
 * Returns the writes that restore the named agent on the current nodes to its declaration in `then`, or null if a node
 * file cannot be edited automatically.
 */
export function restoredAgents(name: string, then: DesiredFiles, now: DesiredFiles): readonly FileWrite[] | null {
  const writes: FileWrite[] = [];
  for (const path of now.paths.filter((candidate) => fileKind(candidate).kind === "node")) {
    const old = agentIn(path, name, then);
    const present = agentIn(path, name, now);
    const content = now.read(path);
    if (content === undefined || stableJson(old ?? null) === stableJson(present ?? null)) continue;

    const text = readYaml(path, content).source?.text ?? null;
    const without =
      text === null || present === undefined ? text : removeRecord(text, { key: "agents", id: "name" }, name);
    const restored =
      without === null || old === undefined ? without : addRecord(without, "agents", toFlowYaml(old), NODE_KEY_ORDER);
    if (restored === null) return null;
    writes.push({ path, text: restored });
  }
  return writes;
}

function agentIn(path: string, name: string, files: DesiredFiles): YamlValue | undefined {
  const content = files.read(path);
  const agents = content === undefined ? undefined : readYaml(path, content).source?.value.agents;
  if (!Array.isArray(agents)) return undefined;
  return agents.find((value: YamlValue) => typeof value === "object" && "name" in value && value.name === name);
}
