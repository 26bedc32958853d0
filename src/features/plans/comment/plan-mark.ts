/** The hidden marker on the first line of the plan comment. It is trusted only in comments that rollcall wrote. */
export const PLAN_COMMENT_MARKER = "<!-- rollcall:plan -->";

/** The full commit IDs from which a posted plan was made, so that it can be recomputed. */
export interface PlanMark {
  /** The base commit that the nodes were assumed to be at. */
  readonly base: string | null;
  /** The pull request's head commit, which remains available however it is merged. */
  readonly head: string;
  /** The commit whose files were planned: the trial merge, or `head` itself. */
  readonly merge: string;
  /** The commit of the observed branch, or null if there was none. */
  readonly observed: string | null;
  /** The SHA-256 of the plan document. */
  readonly digest: string;
}

/** Formats the two hidden marker lines that start the plan comment. */
export function planMarkLines({ base, head, merge, observed, digest }: PlanMark): readonly [string, string] {
  const facts = `base=${base ?? "none"} head=${head} merge=${merge} observed=${observed ?? "none"} digest=${digest}`;
  return [PLAN_COMMENT_MARKER, `<!-- v=1 ${facts} -->`];
}

const SECOND_LINE =
  /^<!-- v=1 base=(none|[0-9a-f]{40,64}) head=([0-9a-f]{40,64}) merge=([0-9a-f]{40,64}) observed=(none|[0-9a-f]{40,64}) digest=([0-9a-f]{64}) -->$/;

/** Parses the marker from the first two lines of rollcall's own comment, or returns undefined if there is none. */
export function readPlanMark(body: string): PlanMark | undefined {
  const [first, second = ""] = body.split(/\r?\n/, 2);
  const [, base = "none", head, merge, observed = "none", digest] = SECOND_LINE.exec(second) ?? [];
  if (first !== PLAN_COMMENT_MARKER || head === undefined || merge === undefined || digest === undefined)
    return undefined;
  const id = (word: string) => (word === "none" ? null : word);
  return { base: id(base), head, merge, observed: id(observed), digest };
}

/** The units of other changes that the merge's run applies. The status reports on them beside the merge's own. */
export interface OtherUnits {
  readonly released: readonly string[];
  readonly due: readonly string[];
}

/** Formats the hidden line with which the plan below a status begins, or none if there is no other work. */
export function otherUnitsLines({ released, due }: OtherUnits): readonly string[] {
  const [first, second] = [released, due].map((units) => units.slice(0, MAX_OTHER_UNITS).join());
  return released.length + due.length === 0 ? [] : [`<!-- rollcall:parts released=${first} due=${second} -->`];
}

const MAX_OTHER_UNITS = 8;

export function readOtherUnits(plan: string): OtherUnits {
  const [, released = "", due = ""] = /^<!-- rollcall:parts released=(\S*) due=(\S*) -->/.exec(plan) ?? [];
  return { released: released.split(",").filter(Boolean), due: due.split(",").filter(Boolean) };
}
