import { operationsOf } from "./operations.ts";
import { type Finding, Judge, operationNamed, settled } from "./search.ts";
import type { Declared } from "./world/declared.ts";
import type { World } from "./world/world.ts";

/** Replays a sequence, and prints the board and the nodes' files after each step. */
export async function toldStep(
  fleet: Declared,
  path: readonly string[],
  tell: (text: string) => void,
): Promise<readonly Finding[]> {
  const operations = operationsOf(fleet);
  const world = await settled(fleet);
  for (const name of path) {
    const isDone = await operationNamed(operations, name).run(world);
    tell(`\n${name}${isDone ? "" : ": makes no sense now"}\n${linesOf(world).join("\n")}\n`);
  }
  return new Judge().findings(world, path);
}

function linesOf(world: World): string[] {
  const roles = Object.keys(world.declared.roles);
  const units = world.board.units.flatMap(({ unit, next, applied, pending }) => [
    `  ${unit}, next: ${[next.kind, next.detail, next.hint].filter((text) => text !== "").join(" · ")}`,
    `    applied: ${applied.join(", ")}`,
    ...pending.map(({ node, reason, detail, hint }) => `    ${node} ${reason}: ${detail} → ${hint}`),
  ]);
  const nodes = [...world.nodes.keys()].map((node) => {
    const isAway = world.off.has(node) ? " (off)" : world.isCutOff(node) ? " (cut off)" : "";
    return `  ${node}${isAway}: ${roles.map((role) => `${role} ${world.text(node, role) ?? "–"}`).join(", ")}`;
  });
  return [...units, ...nodes];
}
