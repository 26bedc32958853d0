import { STATE_DIRECTORY } from "../../../../src/model/node/state-directory.ts";
import { contentText } from "../../../../src/model/text-content.ts";
import { putFile } from "../../../../src/simulation/files/file-operations.ts";
import type { MemoryNode, SimulatedCommandResult, SimulatedCrash } from "../../../../src/simulation/memory-node.ts";
import { effectOf, pathOf, secretPathOf } from "./declared.ts";
import { printedParts, SECRET_VALUE } from "./secret-values.ts";

const DRAIN = /^export NODE='?(\w+)'? .*\n(take out|put back)( \S+)?$/;

/** Simulates the programs whose result depends on the machine: health checks, drain commands and a failing command. */
export function program(node: MemoryNode, run: string): SimulatedCommandResult | undefined {
  const [, drained, direction, version] = DRAIN.exec(run) ?? [];
  if (version?.startsWith(" fails")) return { exitCode: 127, output: "no such command" };
  if (direction === "take out") node.values.set(drainKey(drained), "out");
  if (direction === "put back") node.values.delete(drainKey(drained));
  if (run === "below") node.values.set(RAN_BELOW_ERROR, "yes");
  if (run === "spoil b") putFile(node, pathOf("b"), SPOILED);
  if (run.startsWith("rm /srv/")) node.files.remove(run.slice("rm ".length));
  const [, role, other = role] = /^pg_isready -d (\w+)(?: -U (\w+))?$/.exec(run) ?? [];
  if (role !== undefined && effectOf(textAt(node, pathOf(role))) === "wrecks") node.values.set(wreckKey(role), "yes");
  if (role !== undefined) return isHealthy(node, role, other) ? undefined : failure(node);
  return run === "false" ? failure(node) : undefined;
}

export const LOOPING_SERVICE = "loop.service";

/** Its crashes are too far apart for systemd's start limit. */
export const LOOPING_CRASH: SimulatedCrash = {
  afterMs: 2500,
  says: "ImportError: no module named payments",
  where: (node) => effectOf(textAt(node, pathOf("a"))) === "sick",
};

export const SPOILED = "overwritten";

export const RAN_BELOW_ERROR = "ran below an error";

export const drainKey = (node: string): string => `drained ${node}`;

export const wreckKey = (role: string): string => `wrecked ${role}`;

/** A role is healthy if its version and its secret are good, and `other` has the same secret. */
export function isHealthy(node: MemoryNode, role: string, other = role): boolean {
  const [own, others] = [role, other].map((one) => secretOn(node, one));
  const isGood = ["good", "picky", "cuts"].includes(effectOf(textAt(node, pathOf(role))));
  return isGood && !node.values.has(wreckKey(role)) && own === others && own?.startsWith("wrong") !== true;
}

export function secretOn(node: MemoryNode, role: string): string | undefined {
  return SECRET_VALUE.exec(textAt(node, secretPathOf(role)))?.[0];
}

/** Like careless real programs, a failing one prints parts of the secrets that it has parsed, and those in backups. */
function failure(node: MemoryNode): SimulatedCommandResult {
  const parsed = ["a", "b"].flatMap((role) => secretOn(node, role) ?? []);
  const backups = [...node.undo.values()]
    .flat()
    .flatMap(({ kept }) => [...kept])
    .flatMap(([path, entry]) =>
      entry.type === "file" && !path.startsWith(STATE_DIRECTORY) ? contentText(entry.content) : [],
    );
  const printed = new Set([
    ...parsed.flatMap(printedParts),
    ...backups.flatMap((text) => SECRET_VALUE.exec(text) ?? []),
  ]);
  return { exitCode: 1, output: `${[...printed].join(" and ") || "the login"} was refused` };
}

function textAt(node: MemoryNode, path: string): string {
  const entry = node.files.get(path);
  return entry?.type === "file" ? contentText(entry.content) : "";
}
