import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { repositoryPackage } from "../../../../src/simulation/packages/package-repository.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import { textOf } from "./controller.ts";
import { type Declared, saying, serviceOf } from "./declared.ts";
import { LOOPING_CRASH, LOOPING_SERVICE, program } from "./programs.ts";

/** Agents need tmux. */
const TMUX = [repositoryPackage({ name: "tmux", version: "3.3a-3", architecture: "amd64", files: [] })];

const DYING_IMAGES = new Map(
  Array.from({ length: 30 }, (_, version) => [simulatedImageId(`app:dies-${version}`), { afterMs: 2000, says: "" }]),
);

/** `machine` distinguishes this machine from others that had the address of `name`. */
export function machineOf(name: string, machine: string): MemoryNode {
  const node = debianNode({ name: machine, repository: TMUX, installed: ["tmux"] });
  for (const role of ["a", "b", "c"]) node.crashing.set(serviceOf(role), { afterMs: 2000, says: "" });
  for (const [id, crash] of DYING_IMAGES) node.engine.crashing.set(id, crash);
  node.crashing.set(LOOPING_SERVICE, LOOPING_CRASH);
  node.program = program;
  if (name !== "n1" && name !== "d1") node.commands.set("picky", { exitCode: 1, output: "" });
  return node;
}

export function machinesOf({ nodes }: Declared): ReadonlyMap<string, MemoryNode> {
  return new Map(Object.keys(nodes).map((name) => [name, machineOf(name, name)]));
}

export function copyOf(node: MemoryNode): MemoryNode {
  const copy = new MemoryNode(node.files);
  const { files: _files, engine, ...rest } = node;
  Object.assign(copy, copied(rest));
  Object.assign(copy.engine, copied(engine), { jobRuns: [...engine.jobRuns] });
  return copy;
}

function copied(fields: object): object {
  const copyOfValue = (value: unknown) =>
    value instanceof Map ? new Map(value) : value instanceof Set ? new Set(value) : value;
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [key, copyOfValue(value)]));
}

export function writeText(machine: MemoryNode, path: string, text: string): void {
  const before = machine.files.get(path);
  // Only a copy of this edit counts.
  machine.savedCopies.clear();
  putFile(machine, path, before?.type === "file" ? saying(text, textOf(before.content)) : text);
}
