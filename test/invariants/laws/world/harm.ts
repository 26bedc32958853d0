import type { Board } from "../../../../src/model/document/board.ts";
import { effectOf } from "./declared.ts";
import { nameOf } from "./kind.ts";
import type { World } from "./world.ts";

/** In the place of a machine that was replaced. */
const GONE = "";

/** What it is judged by. */
type Judged = Pick<World, "declared" | "text"> & Partial<Pick<World, "digestOf">>;

interface Harmed {
  readonly text: string;
  /** Since the last decision. */
  readonly nodes: readonly string[];
  /** Somebody has spoken of them since: they are not counted, and are no further ones when it harms them again. */
  readonly known: readonly string[];
}

/**
 * The law of *containment* (DESIGN §8): a change that harms every machine that it touches harms those of one wave, and no further
 * one until somebody has decided: `retry`, another version, or a word about the node that was harmed.
 */
export class Harm {
  /** By role. */
  #harmed: ReadonlyMap<string, Harmed> = new Map();
  /** What broke the law. */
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

  /** Two machines have each other's name now. */
  renamed(one: string, other: string): void {
    this.#named((node) => (node === one ? other : node === other ? one : node));
  }

  /** Who puts a new machine in its place knows what became of the old one: another may be tried in its stead. */
  replaced(node: string): void {
    this.#named((one) => (one === node ? GONE : one));
  }

  #named(now: (node: string) => string): void {
    const after = ({ text, nodes, known }: Harmed) => ({ text, nodes: nodes.map(now), known: known.map(now) });
    this.#harmed = new Map([...this.#harmed].map(([role, harmed]) => [role, after(harmed)]));
  }

  /** Who applies by hand has decided to try again what failed there. */
  retried(nodes: readonly string[], { units }: Board): void {
    for (const { unit, pending } of units)
      if (pending.some(({ node, reason }) => reason === "failed" && nodes.includes(node))) this.decided(nameOf(unit));
  }

  /** After a run that sent steps of these roles to these nodes. `asked`: somebody named the node and went past the review. */
  done(sent: readonly (readonly [node: string, role: string])[], world: Judged, asked = false): void {
    const { roles, options } = world.declared;
    const max = options.includes("safe") ? Number.POSITIVE_INFINITY : options.includes("concurrent") ? 2 : 1;
    for (const [node, role] of sent) {
      const text = roles[role]?.text ?? "good-";
      if (!["fails", "cuts", "dies"].includes(effectOf(text)) || world.text(node, role) !== text) continue;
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

/** Who left, declines or claims it was spoken of: somebody knows. A claim is of one version. */
function isAsked(node: string, role: string, world: Judged): boolean {
  const wish = world.declared.nodes[node];
  if (wish === undefined || !wish.joined || wish.declines.includes(role)) return false;
  const claimed = wish.claims[role];
  return wish.roles.includes(role) && (claimed === undefined || claimed !== world.digestOf?.(role));
}
