import { migrateFiles } from "../../../src/features/migration/fleet-files/migrate-files.ts";
import { RefusedError } from "../../../src/kit/expected-error.ts";
import type { Operation } from "./operations.ts";
import { filesOf } from "./world/declared.ts";
import type { World } from "./world/world.ts";

export const MIGRATE: Operation = { kind: "file-migrations", name: "migrate", run: migrate };

/** The real command decides whether the fleet may migrate. Its roles then get other digests, which claims follow. */
async function migrate(world: World): Promise<boolean> {
  if (world.declared.isMigrated || !(await isAllowed(world))) return false;

  const before = new Map(Object.keys(world.declared.roles).map((role) => [role, world.digestOf(role)]));
  world.merge({ isMigrated: true });

  const follow = ([role, digest]: [string, string]) => [
    role,
    digest === before.get(role) ? world.digestOf(role) : digest,
  ];
  const nodes = Object.entries(world.declared.nodes).map(([name, node]) => [
    name,
    { ...node, claims: Object.fromEntries(Object.entries(node.claims).map(follow)) },
  ]);
  world.declared = { ...world.declared, nodes: Object.fromEntries(nodes) };
  world.history = world.history.with(-1, world.declared);
  return true;
}

async function isAllowed(world: World): Promise<boolean> {
  try {
    return (await migrateFiles(world.operatorPorts(), filesOf(world.declared), true)).exitCode === 0;
  } catch (error) {
    if (error instanceof RefusedError) return false;
    throw error;
  }
}
