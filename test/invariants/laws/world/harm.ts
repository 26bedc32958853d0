import type { BoardDocument } from "../../../../src/model/document/board.ts";
import { effectOf } from "./declared.ts";
import { nameOf } from "./kind.ts";
import type { World } from "./world.ts";

/** Takes the place of a machine that was replaced. */
const GONE = "";

/** The parts of the simulated fleet that the containment check reads. */
type Judged = Pick<World, "declared" | "text"> & Partial<Pick<World, "digestOf">>;

interface Harmed {
  readonly text: string;
  /** The nodes that were harmed since the last operator decision. */
  readonly nodes: readonly string[];
  /** Harmed nodes that an operator has since acknowledged. They do not count, even if they are harmed again. */
  readonly known: readonly string[];
}

/**
 * Checks the containment invariant: a change that harms every machine stops after one wave, until an operator decides
 * with `retry`, a new version, or an edit of the harmed node.
 */
export class Harm {
  /** The harmed nodes of each role. */
  #harmed: ReadonlyMap<string, Harmed> = new Map();
  /** The violations of the invariant. */
  breaches: readonly string[] = [];

  clone(): Harm {
    const copy = new Harm();
    copy.#harmed = this.#harmed;
    copy.breaches = this.breaches;
    return copy;
  }

  decided(role: string): void {
    this.#harmed = new Map([...this.#harmed].filter(([name]) => name !== role));
  }

  /** Records that two machines have swapped names. */
  renamed(one: string, other: string): void {
    this.#named((node) => (node === one ? other : node === other ? one : node));
  }

  /** An operator who replaces a machine knows what happened to it, so the change may be tried on one more. */
  replaced(node: string): void {
    this.#named((one) => (one === node ? GONE : one));
  }

  #named(now: (node: string) => string): void {
    const after = ({ text, nodes, known }: Harmed) => ({ text, nodes: nodes.map(now), known: known.map(now) });
    this.#harmed = new Map([...this.#harmed].map(([role, harmed]) => [role, after(harmed)]));
  }

  /** A manual `apply` counts as a decision to retry what failed on those nodes. */
  retried(nodes: readonly string[], { units }: BoardDocument): void {
    for (const { unit, pending } of units)
      if (pending.some(({ node, reason }) => reason === "failed" && nodes.includes(node))) this.decided(nameOf(unit));
  }

  /** Records a run that sent steps of these roles to these nodes. `asked` is true for an explicit unmerged apply. */
  done(sent: readonly (readonly [node: string, role: string])[], world: Judged, asked = false): void {
    const { roles, options } = world.declared;
    const max = options.includes("safe") ? Number.POSITIVE_INFINITY : options.includes("concurrent") ? 2 : 1;
    for (const [node, role] of sent) {
      const text = roles[role]?.text ?? "good-";
      if (
        !["fails", "cuts", "dies", "sick", "skips", "wrecks", "stops"].includes(effectOf(text)) ||
        world.text(node, role) !== text
      )
        continue;
      const last = this.#harmed.get(role);
      const { nodes: all, known: spokenOf } = last?.text === text ? last : { nodes: [], known: [] };
      const before = all.filter((one) => one === GONE || isAsked(one, role, world));
      const known = [...new Set([...spokenOf, ...all.filter((one) => !before.includes(one))])];
      if (known.includes(node)) continue;
      const free = asked || before.includes(node) ? -1 : before.indexOf(GONE);
      const nodes = free < 0 ? [...new Set([...before, node])] : before.with(free, node);
      this.#harmed = new Map([...this.#harmed, [role, { text, nodes, known }]]);
      if (!asked && nodes.length > Math.max(max, before.length))
        this.breaches = [...this.breaches, `${role} harmed ${nodes.join(", ")}, and nobody had decided`];
    }
  }

  toJSON(): unknown {
    return [...this.#harmed];
  }
}

/**
 * Returns false if the node left, declined the role or claimed its current version, because an operator then knows
 * about it.
 */
function isAsked(node: string, role: string, world: Judged): boolean {
  const wish = world.declared.nodes[node];
  if (wish === undefined || !wish.joined || wish.declines.includes(role)) return false;
  const claimed = wish.claims[role];
  return wish.roles.includes(role) && (claimed === undefined || claimed !== world.digestOf?.(role));
}
