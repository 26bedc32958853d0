import { unitKey } from "../../../src/model/node/node-query.ts";
import { contentText } from "../../../src/model/text-content.ts";
import type { Fault } from "../../../src/simulation/adapters/faults.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { FleetDesk } from "../workspace/fleet-desk.ts";
import { installed, runs, type UpgradeCase, upgradeFiles } from "./upgrade-files.ts";

const NAMES = ["n1", "n2", "n3", "n4"];
export const UNIT = "parcel:v1.5.0";
export const OLD = "v1.4.2 v1.4.2 v1.4.2 v1.4.2";
export const NEW = "v1.5.0 v1.5.0 v1.5.0 v1.5.0";
const VERSIONS = ["v1.4.2", "v1.5.0", "v1.5.1"];

export function nodeFile(name: string, more: object = {}): string {
  return JSON.stringify({ name, class: "server", address: `${name}.example.org`, profiles: ["api"], ...more });
}

export function deskWith(given: UpgradeCase = {}): FleetDesk {
  const desk = new FleetDesk(NAMES, {
    "roster/fleet.yaml": fleetFile(2),
    ...Object.fromEntries(NAMES.map((name) => [`roster/nodes/${name}.yaml`, nodeFile(name)])),
    ...upgradeFiles(given),
  });
  for (const node of desk.nodes.values()) runs(node);
  return desk;
}

export function fleetFile(generation: number, more: object = {}): string {
  return JSON.stringify({ version: "3", generation: String(generation), signatures: "off", ...more });
}

export function versions(desk: FleetDesk): string {
  return [...desk.nodes.values()].map((node) => installed(node, VERSIONS)).join(" ");
}

export function configs(desk: FleetDesk): string {
  const texts = [...desk.nodes.values()].map(({ files }) => {
    const entry = files.get("/etc/api/config.toml");
    return entry?.type === "file" ? contentText(entry.content).trim() : "";
  });
  return texts.join(" ");
}

/** Makes the service on these nodes crash right after each start, unless its version is `but`. */
export function spoil(desk: FleetDesk, names: readonly string[], but: string | null = "v1.4.2"): void {
  const where = (node: MemoryNode) => installed(node, VERSIONS) !== but;
  for (const name of names)
    desk.nodes
      .get(name)
      ?.crashing.set(unitKey({ name: "api.service", user: null }), { afterMs: 1, says: "bad state", where });
}

/** Returns faults that make the step with this zero-based index fail on these nodes. */
export function failing(step: number, ...nodes: string[]): Fault[] {
  return nodes.map((node) => ({
    node,
    fault: "effect-fails",
    step,
    operation: 0,
    code: "write-failed",
    detail: "it broke",
    done: false,
  }));
}

/** Returns the progress phases shown for a node, without consecutive repeats. */
export function phases({ seen }: FleetDesk, node: string): string {
  const told = seen.flatMap((event) => {
    if (event.kind === "finished" && event.node === node) return [event.outcome];
    if (event.kind !== "acting" || event.node !== node) return [];
    return [event.step > event.of ? "ROLLBACKING" : (event.phase ?? "?")];
  });
  return told.filter((one, index) => one !== told[index - 1]).join(" ");
}

export const flat = (text: string): string => text.replace(/\s+/g, " ");
