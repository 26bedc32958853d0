import type { Probe } from "../model/node/probe.ts";
import { textContent } from "../model/text-content.ts";
import type { MemoryNode } from "./memory-node.ts";

interface SimulatedProbe extends Probe {
  /** Returns the probe's output lines for a key on a simulated node. */
  readonly simulate: (node: MemoryNode, key: string) => readonly string[];
}

export function defineProbe(probe: SimulatedProbe): Probe {
  return probe;
}

/** Any other probe gets an empty answer from every simulated node. */
export function isSimulated(probe: Probe): probe is SimulatedProbe {
  return "simulate" in probe;
}

/** Simulates an operation whose only effect is one value that a probe reads back. An undefined value is deleted. */
export function setSimulatedValue(node: MemoryNode, key: string, value: string | undefined): null {
  if (value === undefined) node.values.delete(key);
  else node.values.set(key, value);
  return null;
}

/** These attributes match no declaration, so a plan shows every declared attribute as a change. */
const UNKNOWN_ATTRIBUTES = { mode: "7777", owner: "4294967294", group: "4294967294" };

/** Makes some attributes of a simulated path unknown, if the path exists. */
export function forgetAttributes(node: MemoryNode, path: string, keys: readonly ("mode" | "owner" | "group")[]): void {
  const entry = node.files.get(path);
  const place = node.files.place(path);
  if (entry === undefined || place.kind !== "place" || keys.length === 0) return;
  node.files.put(place.path, { ...entry, ...Object.fromEntries(keys.map((key) => [key, UNKNOWN_ATTRIBUTES[key]])) });
}

/** Assumes that a file exists on the simulated node and contains `text`, without creating its directory. */
export function assumeFile(node: MemoryNode, path: string, text: string): void {
  const known = node.assumed.get(path);
  const before = known?.type === "file" ? new TextDecoder().decode(known.content.bytes()) : "";
  node.assumed.set(path, {
    type: "file",
    content: textContent(before + text),
    ...UNKNOWN_ATTRIBUTES,
    immutable: false,
    readable: true,
    modifiedMs: 0,
  });
}
