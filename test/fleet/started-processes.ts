// Lists the processes of a node with the kernel's process accounting, acct(2), which covers one PID namespace.
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import type { FleetNode } from "./fleet-node.ts";

const FILE = "/run/processes";
const ACCT = process.arch === "x64" ? 163 : 89;

/** acct(5): a record of version 3 begins with its flags, and ends with the name of the program. */
const RECORD_BYTES = 64;
const NAME_OFFSET = 48;
const ONLY_FORKED = 1;

async function run(node: FleetNode, script: string): Promise<void> {
  const { code, stderr } = await node.exec(script);
  expect(code, stderr).toBe(0);
}

export function beginListingProcesses(node: FleetNode): Promise<void> {
  return run(node, `: >${FILE}; exec perl -e '$file = "${FILE}"; syscall(${ACCT}, $file) == 0 or die $!'`);
}

/** Returns the program of each process that has ended since, or "fork" if it has started none. Threads do not count. */
export async function endListingProcesses(node: FleetNode): Promise<string[]> {
  await run(node, `exec perl -e 'syscall(${ACCT}, 0)'`);
  const records = readFileSync(node.root + FILE);

  const programs = Array.from({ length: records.length / RECORD_BYTES }, (_, index) => {
    const record = records.subarray(index * RECORD_BYTES, (index + 1) * RECORD_BYTES);
    return record[0] & ONLY_FORKED ? "fork" : record.toString("latin1", NAME_OFFSET).replace(/\0.*/s, "");
  });
  return programs.filter((name) => name !== "perl");
}
