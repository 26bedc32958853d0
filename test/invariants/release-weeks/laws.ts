// The laws see only what people did, the text of main, the files on the nodes, and the results of the jobs.

export const PARTS = ["TAG", "WEB"];

export type Law =
  | "events end"
  | "nothing goes backward unread"
  | "green means declared"
  | "a rollback holds in its role"
  | "a rollback holds in other roles"
  | "a revert holds"
  | "good builds need nobody";

/** The number of the application's change that each part has. */
export type Codes = Readonly<Record<string, number>>;

export interface WeekBuild {
  readonly role: string;
  readonly code: number;
  readonly parts: readonly string[];
}

interface Fault {
  readonly role: string;
  readonly part: string;
  readonly from: number;
  readonly to: number;
  /** Counts the rollbacks of all roles. */
  readonly rollback: number;
  readonly fixes: number[];
  /** The parts that were never released to the role, and so may be other names of this one. */
  readonly unreleased: readonly string[];
  /** Set if only another image of the restored code was rolled back. That excuses a review, but does not require one. */
  readonly isRebuild: boolean;
}

const zero = () => ({ TAG: 0, WEB: 0 });

class RoleFacts {
  declared: Codes = zero();
  deployed: Codes = zero();
  /** The newest code that main has ever had. */
  readonly highest = zero();
  /** What main had before the last build. A person may have gone further back than the node. */
  readonly replaced = zero();
  /** The number of rollbacks before the last build that a person has merged. */
  readonly reviewed = zero();
  readonly unread = new Set<string>();
  /** Each is a part and its code. */
  readonly reverted = new Set<string>();
  lastRollback = 0;
  isPinned = false;
  isHeld = false;
}

export class ReleaseLaws {
  readonly broken = new Map<Law, string>();
  readonly roles = { staging: new RoleFacts(), shop: new RoleFacts() };
  rollbacks = 0;
  reverts = 0;
  unreadDeployments = 0;
  readonly #faults: Fault[] = [];
  #atRunStart: { roles: ReleaseLaws["roles"]; faults: Fault[] };

  require(holds: boolean, law: Law, detail: string): void {
    if (!holds && !this.broken.has(law)) this.broken.set(law, detail);
  }

  /** `rollbacks` is their number when the build was proposed. */
  noteMerge({ role, code, parts }: WeekBuild, isByPerson: boolean, rollbacks: number): void {
    const facts = this.roles[role];
    for (const part of parts) {
      facts.replaced[part] = facts.declared[part];
      facts.highest[part] = Math.max(facts.highest[part], code);
      facts.unread.add(part);
    }
    if (!isByPerson) return;

    // A person's plan shows all pending work of the role.
    facts.unread.clear();
    for (const part of parts) {
      facts.reviewed[part] = rollbacks;
      facts.reverted.delete(`${part} ${code}`);
    }
    for (const fault of this.#faults)
      if (fault.rollback <= rollbacks && parts.includes(fault.part) && code >= fault.from) fault.fixes.push(code);
  }

  noteRevert(role: string, before: Codes): void {
    const facts = this.roles[role];
    this.reverts += 1;
    facts.unread.clear();
    for (const part of PARTS) if (facts.declared[part] < before[part]) facts.reverted.add(`${part} ${before[part]}`);
  }

  noteRollback(role: string, from: Codes, to: Codes, rebuilt: readonly string[]): void {
    this.rollbacks += 1;
    Object.assign(this.roles[role], { lastRollback: this.rollbacks, isPinned: true });
    const unreleased = PARTS.filter((name) => this.roles[role].highest[name] === 0);
    for (const part of PARTS.filter((name) => from[name] > to[name] || rebuilt.includes(name)))
      this.#faults.push({
        role,
        part,
        from: from[part],
        to: rebuilt.includes(part) ? to[part] - 1 : to[part],
        rollback: this.rollbacks,
        fixes: [],
        unreleased,
        isRebuild: rebuilt.includes(part),
      });
  }

  /** A run reads main once, so its deployments are judged by what had happened when it began. */
  noteRunStart(): void {
    this.#atRunStart = structuredClone({ roles: this.roles, faults: this.#faults });
  }

  /** A rollback that was requested during this run has yet to move the node. */
  noteCaughtUp(role: string): void {
    this.roles[role].isPinned &&= this.roles[role].lastRollback > this.#atRunStart.roles[role].lastRollback;
  }

  noteNode(role: string, codes: Codes): void {
    const { unread, declared } = this.#atRunStart.roles[role];
    for (const part of unread)
      if (codes[part] === declared[part] && codes[part] !== this.roles[role].deployed[part])
        this.#judgeDeployment(role, part, codes[part]);
    this.roles[role].deployed = codes;
  }

  #judgeDeployment(role: string, part: string, code: number): void {
    const { roles, faults } = this.#atRunStart;
    const { deployed, replaced, reverted, reviewed } = roles[role];
    const detail = `${role} gets ${part} ${code}`;
    this.unreadDeployments += 1;

    this.require(code >= Math.min(deployed[part], replaced[part]), "nothing goes backward unread", detail);
    this.require(!reverted.has(`${part} ${code}`), "a revert holds", detail);
    for (const fault of faults.filter((found) => found.part === part && !found.isRebuild)) {
      const isClear = !mayContain(fault, code);
      if (fault.role !== role) this.require(isClear, "a rollback holds in other roles", detail);
      else this.require(isClear && reviewed[part] >= fault.rollback, "a rollback holds in its role", detail);
    }
  }

  /** Returns whether main, or the node, has this build or a later one. */
  has({ role, code, parts }: WeekBuild, where: "declared" | "deployed"): boolean {
    return parts.every((part) => this.roles[role][where][part] >= code);
  }

  /** Returns whether there is a reason to leave a build to a person. */
  isDoubtful({ role, code, parts }: WeekBuild): boolean {
    const { declared, highest, reviewed, lastRollback, isPinned, isHeld } = this.roles[role];
    const isDoubted = (part: string) =>
      reviewed[part] < lastRollback ||
      (highest[part] >= code && declared[part] < code) ||
      this.#faults.some((fault) => [fault.part, ...fault.unreleased].includes(part) && mayContain(fault, code));
    const isHalfOvertaken = parts.some((part) => highest[part] > code) && parts.some((part) => declared[part] < code);
    return isPinned || isHeld || isHalfOvertaken || parts.some(isDoubted);
  }
}

function mayContain({ to, fixes }: Fault, code: number): boolean {
  return code > to && !fixes.some((fix) => fix <= code);
}
