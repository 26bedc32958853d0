import { contentText } from "../../../src/model/text-content.ts";
import { PLAIN } from "../../../src/output/text/colour.ts";
import { BY_HAND } from "./honesty.ts";
import type { World } from "./world/world.ts";

/** The text of each role's file on each node, keyed by `node role`. */
export type FileTexts = ReadonlyMap<string, string | null>;

export function fileTexts(world: World): FileTexts {
  const roles = Object.keys(world.declared.roles);
  return new Map(
    [...world.nodes.keys()].flatMap((node) => roles.map((role) => [`${node} ${role}`, world.text(node, role)])),
  );
}

/**
 * Checks the conservation law after a command: it has removed no file that is still declared, and it has kept a copy of
 * each manual edit that it overwrote. If the command was not disturbed, its result and the log say where.
 */
export function losses(world: World, before: FileTexts, isDisturbed: boolean): string[] {
  return [...before].flatMap(([key, text]) => {
    const [node, role] = key.split(" ");
    const now = world.text(node, role);
    if (text === null || now === text || !world.nodes.has(node)) return [];
    const isDeclared = world.declared.nodes[node]?.roles.includes(role) && world.declared.roles[role] !== null;
    // The rollback of a first install removes what an interrupted attempt has written.
    if (now === null && isDeclared && text.startsWith("good")) return `${role} on ${node} is declared, and was removed`;
    if (text !== BY_HAND) return [];
    const copies = [...world.nodes.get(node).savedCopies].filter(([, content]) =>
      contentText(content).includes(BY_HAND),
    );
    if (copies.length === 0) return `the manual edit of ${role} on ${node} was overwritten without a copy`;
    const isIn = (said: string): boolean => copies.some(([path]) => said.replace(/\s+/g, "").includes(path));
    if (isDisturbed) return [];
    return [
      ...([false, true].every((isBrief) => isIn(world.told.result.text({ ...PLAIN, isBrief })))
        ? []
        : [`the result does not name the copy of ${role} on ${node}`]),
      ...(isIn(loggedCopies(world, node)) ? [] : [`the log does not name the copy of ${role} on ${node}`]),
    ];
  });
}

function loggedCopies({ observedState }: World, node: string): string {
  const events = [...observedState.rollouts.values()].flat();
  return events.flatMap((event) => (event.event === "remark" && event.node === node ? event.message : [])).join("");
}
