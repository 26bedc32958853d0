import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";

const DIRECTORY = ".git/simulated-nodes";

function save(
  name: string,
  {
    files,
    owned,
    runtime,
    written,
    passing,
    fence,
    authority,
    lastRun,
    nowMs,
    starts,
    owner,
    savedTrees,
    engine,
  }: MemoryNode,
) {
  const entries = files
    .entries()
    .map(([path, entry]) => [
      path,
      entry.type === "file"
        ? { ...entry, content: [entry.content.sha256, Buffer.from(entry.content.bytes()).toString("latin1")] }
        : entry,
    ]);
  const rest = {
    owned,
    runtime,
    written,
    passing,
    fence,
    authority,
    lastRun,
    nowMs,
    starts,
    owner,
    engine,
    savedTrees: new Map([...savedTrees.keys()].map((key) => [key, []])),
  };
  writeFileSync(`${DIRECTORY}/${name}`, serialize({ entries, rest }));
}

function load(name: string): MemoryNode {
  const node = debianNode({ name });
  if (!existsSync(`${DIRECTORY}/${name}`)) return node;
  const { entries, rest } = deserialize(readFileSync(`${DIRECTORY}/${name}`));
  const contentOf = ([sha256, text]) => ({ sha256, size: text.length, bytes: () => Buffer.from(text, "latin1") });
  for (const [path, entry] of entries)
    node.files.put(path, entry.type === "file" ? { ...entry, content: contentOf(entry.content) } : entry);
  return Object.assign(node, rest);
}

class StoredNodes extends Map<string, MemoryNode> {
  override get(name: string): MemoryNode {
    if (!this.has(name)) this.set(name, load(name));
    return super.get(name);
  }
}

/** Takes the place of the SSH transport. Its nodes are simulated, and kept in files from one command to the next. */
export async function sshTransport(): Promise<MemoryTransport> {
  const nodes = new StoredNodes();
  const transport = new MemoryTransport(nodes);
  transport.close = async () => {
    mkdirSync(DIRECTORY, { recursive: true });
    for (const [name, node] of nodes) if (transport.calls(name).change > 0) save(name, node);
  };
  return transport;
}
