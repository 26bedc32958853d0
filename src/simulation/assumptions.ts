import type { Probe } from "../model/node/probe.ts";
import { textContent } from "../model/text-content.ts";
import type { MemoryNode } from "./memory-node.ts";

export interface SimulatedProbe extends Probe {
  /** The lines that a simulated node answers for a key. */
  readonly simulate: (node: MemoryNode, key: string) => readonly string[];
}

export function defineProbe(probe: SimulatedProbe): Probe {
  return probe;
}

/** The simulation of an operation whose whole result is one value, which a probe reads back. */
export function setValue(node: MemoryNode, key: string, value: string | undefined): null {
  if (value === undefined) node.values.delete(key);
  else node.values.set(key, value);
  return null;
}

/** Assumes a file that someone else provides, and that it contains `text`. Its directory is not created by this. */
export function assumeFile(node: MemoryNode, path: string, text: string): void {
  const known = node.assumed.get(path);
  const before = known?.type === "file" ? new TextDecoder().decode(known.content.bytes()) : "";
  // No declaration states these attributes, so a plan shows every stated one as a change.
  const unknown = { mode: "7777", owner: "4294967294", group: "4294967294" };
  node.assumed.set(path, {
    type: "file",
    content: textContent(before + text),
    ...unknown,
    immutable: false,
    readable: true,
    modifiedMs: 0,
  });
}
