import { boardExit } from "../../../src/plan/fleet/board.ts";
import { adviceOf, follow } from "./advice.ts";
import { BY_HAND, leftovers, oldSecrets } from "./honesty.ts";
import { keyOf } from "./state-key.ts";
import { effectOf } from "./world/declared.ts";
import { editNode, editRole } from "./world/merges.ts";
import type { Runs } from "./world/runs.ts";
import type { World } from "./world/world.ts";

/** How a world comes to its end once every node is up and the declaration is good. */
export interface Ending {
  /** `alone`: scheduled runs suffice · `advised`: after what the board printed was done · `stuck`: never. */
  readonly by: "alone" | "advised" | "stuck";
  /** What is wrong at the end, though all is in. */
  readonly left: readonly string[];
  /** For people: what the board said when runs alone did not help, and what was done. */
  readonly told: readonly string[];
}

const RUNS = 4;
const ROUNDS = 6;

/**
 * The law of *liveness* (DESIGN §8): with the nodes up and the declaration good, scheduled runs alone lead to all applied; where an operator
 * must decide, doing what the printed line says does.
 */
export class Liveness {
  /** By state, so that each is played to its end once. */
  readonly #known = new Map<string, Ending>();
  readonly #runs: Runs;

  constructor(runs: Runs) {
    this.#runs = runs;
  }

  async endingOf(world: World): Promise<Ending> {
    const copy = world.clone();
    mend(copy);
    const passed: string[] = [];
    const ending = await this.#play(copy, passed);
    for (const key of passed) this.#known.set(key, ending);
    return ending;
  }

  async #play(begin: World, passed: string[]): Promise<Ending> {
    let world = begin;
    const old: string[] = [];
    for (let run = 0; run < RUNS; run++) {
      const key = keyOf(world);
      const known = this.#known.get(key);
      if (known !== undefined) return known;
      passed.push(key);
      world = await this.#runs.after(world, key);
      if (isIn(world)) old.push(...oldSecrets(world));
      // Audits look at who is marked down.
      await world.audit();
      if (isIn(world)) return { by: "alone", left: [...old, ...leftovers(world)], told: [] };
    }
    return advised(world);
  }
}

async function advised(world: World): Promise<Ending> {
  const told = linesOf(world);
  for (let round = 0; round < ROUNDS; round++) {
    for (const command of adviceOf(world.board).slice(0, 3)) {
      told.push(command);
      await follow(world, command);
    }
    await world.reconcile();
    await world.audit();
    if (isIn(world)) return { by: "advised", left: leftovers(world), told };
  }
  return { by: "stuck", left: [], told: [...told, ...linesOf(world)] };
}

/** Power and network are back, what harms is replaced, nobody declines or claims what is asked, and runs have their secret. */
function mend(world: World): void {
  for (const node of world.nodes.keys())
    for (const role of Object.keys(world.declared.roles))
      if (effectOf(world.text(node, role) ?? "-") === "cuts") world.write(node, role, BY_HAND);
  world.off = new Set();
  const ids = [...world.nodes].map(([name, { files }]) => [name, files.get("/etc/machine-id")] as const);
  for (const [index, [name, id]] of ids.entries())
    if (ids.slice(0, index).some(([, other]) => JSON.stringify(other) === JSON.stringify(id))) world.reinstall(name);
  world.onMachines([...world.nodes.keys()], (machine) => {
    machine.readOnly.clear();
    machine.crashing.delete("app.service");
    machine.delayMs = 0;
  });
  world.secret = { ...world.secret, isGiven: true };
  for (const [name, role] of Object.entries(world.declared.roles))
    if (role !== null && effectOf(role.text) !== "good") editRole(world, name, "good");
  for (const [name, { declines, claims }] of Object.entries(world.declared.nodes)) {
    // A claim is of one version: one of an earlier version is in nobody's way.
    const earlier = Object.entries(claims).filter(([role, digest]) => world.digestOf(role) !== digest);
    if (declines.length > 0 || earlier.length < Object.keys(claims).length)
      editNode(world, name, { declines: [], claims: Object.fromEntries(earlier) });
  }
}

/** A fleet of which nothing is asked is in when the board has nothing to say of it. */
function isIn({ board }: World): boolean {
  return board.units.length === 0 || boardExit(board) === 0;
}

function linesOf({ board }: World): string[] {
  return board.units.flatMap(({ unit, next, pending }) => [
    ...(next.detail === "" ? [] : [`${unit} ${next.kind}: ${next.detail}`]),
    ...pending.map(({ node, reason, detail }) => `${unit} on ${node} ${reason}: ${detail}`),
  ]);
}
