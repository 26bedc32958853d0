import { simulatedImageId } from "../../../src/simulation/stacks/memory-engine.ts";
import { effectOf, namedPathOf, secretPathOf } from "./world/declared.ts";
import { nameOf } from "./world/kind.ts";
import type { World } from "./world/world.ts";

/** The parts of the simulated fleet that the honesty checks read. */
type Judged = Pick<World, "declared" | "text" | "board" | "changed" | "secret"> & Partial<Pick<World, "nodes">>;

/** The content of a file that was edited outside rollcall. */
export const BY_HAND = "hand-0";

/**
 * Checks the honesty invariant: what the board reports as applied is true on the node, unless the node was changed
 * outside rollcall since it was last read. Returns a line for each violation.
 */
export function lies(world: Judged): string[] {
  return world.board.units.flatMap(({ unit, applied }) => {
    const role = nameOf(unit);
    return applied.flatMap((node) => (world.changed.has(`${node} ${role}`) ? [] : (lieOf(world, node, role) ?? [])));
  });
}

function lieOf(world: Judged, node: string, role: string): string | null {
  const wish = world.declared.roles[role];
  if (!wish) return null;
  const is = world.text(node, role);
  const of = `${role} on ${node}`;
  if (is !== wish.text) return `applied, and the file is ${is === null ? "missing" : wordOf(is)}: ${of}`;
  const app = world.nodes
    ?.get(node)
    ?.engine.containers.find(({ stack, service }) => stack === role && service === "app");
  if (app !== undefined && (app.imageId !== simulatedImageId(`app:${is}`) || !app.isRunning))
    return `applied, and its container does not run that version: ${of}`;
  if (effectOf(wish.text) === "dies") return `applied, and its service died: ${of}`;
  if (!isDone(world, node, role, wish.text)) return `applied, and its command never succeeded: ${of}`;
  if (world.declared.options.includes("named") && world.text(node, role, namedPathOf(role)) !== node)
    return `applied, with the file of another node: ${of}`;
  if (!world.declared.options.includes("secret")) return null;
  const secret = world.text(node, role, secretPathOf(role));
  if (secret === null) return `applied, without its secret: ${of}`;
  return secret.includes(world.secret.value) ? null : `applied, with an old secret: ${of}`;
}

function isDone(world: Judged, node: string, role: string, text: string): boolean {
  const operation = effectOf(text);
  return operation === "good" || operation === "cuts" || world.text(node, role, `/srv/${role}-${text}`) !== null;
}

function wordOf(text: string): string {
  return text === BY_HAND ? "somebody else's" : "of another version";
}

/**
 * Lists files that differ from their declaration or should be gone. Call it once the fleet has converged and been
 * audited.
 */
export function leftovers(world: Judged): string[] {
  const { roles, nodes, options } = world.declared;
  return Object.entries(nodes).flatMap(([node, wish]) =>
    Object.entries(roles).flatMap(([role, manifest]) => {
      const is = world.text(node, role);
      if (!wish.joined) return [];
      if (manifest !== null && wish.roles.includes(role))
        return is === manifest.text
          ? []
          : [`all in, and the file is ${is === null ? "missing" : wordOf(is)}: ${role} on ${node}`];
      const isLeft = options.includes("remove") && is !== null && is !== BY_HAND;
      return isLeft ? [`all in, and what was to be removed is still there: ${role} on ${node}`] : [];
    }),
  );
}

/** Lists nodes with an outdated secret. A run that has the secret and finds nothing to do must have ruled these out. */
export function oldSecrets(world: Judged): string[] {
  return world.board.units.flatMap(({ unit, applied }) => {
    const role = nameOf(unit);
    const isOld = (node: string) => world.text(node, role, secretPathOf(role))?.includes(world.secret.value) === false;
    return applied.filter(isOld).map((node) => `all in, with an old secret: ${role} on ${node}`);
  });
}
