// Takes the place of the adapters that reach other machines, so that the command line works on nodes in memory.

import type { Download } from "../../../../src/ports/download.ts";
import type { Terminal } from "../../../../src/ports/terminal.ts";
import type { Fault } from "../../../../src/simulation/adapters/faults.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";

export const machines: { nodes: Map<string, MemoryNode>; faults: readonly Fault[] } = { nodes: new Map(), faults: [] };

export async function sshTransport(): Promise<MemoryTransport> {
  return new MemoryTransport(machines.nodes, machines.faults);
}

/** Nodes in memory have no shell, so every command on them succeeds without output. */
export function sshTerminal(): Terminal {
  return {
    attach: async () => 0,
    async run(_target, _line, streams) {
      streams.onStart?.();
      return 0;
    },
    close: async () => {},
  };
}

export function createDownloader(): Download {
  return async ({ url }) => `${url}: nodes in memory download for themselves`;
}
