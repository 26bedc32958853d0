import type { RehearsalSummary } from "../../../model/rehearsal/summary.ts";
import type { PlanDifference, TrustDifference } from "../document/plan-diff.ts";
import type { EarlierChanges } from "../overview/other-changes.ts";
import type { PlanMark } from "./plan-mark.ts";

/** The context that a plan comment shows in addition to the plan itself. */
export interface PlanCommentContext {
  /** The plan's hidden marker, or null when rendering a job summary instead of a comment. */
  readonly mark: PlanMark | null;
  /** The URL of the workflow run that has the artifact, or null if there is none. */
  readonly run: string | null;
  /** The base URL of the files at the planned commit, without a trailing slash, or null to omit links. */
  readonly files: string | null;
  /** Notes on how the plan was made, such as that it comes from a fork. */
  readonly notes: readonly string[];
  readonly previous: PreviousPlan;
  /** The merges that brought the units which this change does not touch, or would release with it. */
  readonly earlier?: EarlierChanges;
  /** Set if the change is merged already, and waits for `/rollcall accept`. */
  readonly isMerged?: true;
  readonly rehearsal?: RehearsalSummary | undefined;
}

/** How the current plan compares with the one that the comment showed before. */
export type PreviousPlan =
  | { readonly kind: "first" }
  | { readonly kind: "same"; readonly head: string }
  | {
      readonly kind: "moved";
      /** The pull request's head commit in the previous and the current plan. */
      readonly head: { readonly from: string; readonly to: string };
      readonly base: { readonly from: string | null; readonly to: string | null };
      readonly observed: { readonly from: string | null; readonly to: string | null };
      readonly moved: readonly PlanDifference[];
      readonly trust?: readonly TrustDifference[];
      /** The `decisionKey` of each decision that the previous plan already had. */
      readonly seen: ReadonlySet<string>;
    }
  /** The previous plan cannot be recomputed. */
  | { readonly kind: "gone"; readonly head: string; readonly why: string };

/** A level of detail for the plan comment. {@link DETAIL_LEVELS} lists the levels from most to least detailed. */
export interface DetailLevel {
  /** The maximum number of lines in each diff, or 0 to omit diffs. */
  readonly diffLines: number;
  /** True to merge node groups that differ only in file content, showing the first one's diff as an example. */
  readonly merged: boolean;
  /** Whether a unit's items are listed in full, counted by kind, or omitted. */
  readonly items: "full" | "counts" | "none";
  /** The maximum number of units that get their own section. */
  readonly sections: number;
  /** The maximum number of lines in each list, such as decisions, blocks or destructive items. */
  readonly lines: number;
  /** The maximum length of each untrusted text. */
  readonly characters: number;
  /** A description of what this level omits, or an empty string. */
  readonly left: string;
}

const ALL: DetailLevel = {
  diffLines: 400,
  merged: false,
  items: "full",
  sections: 100_000,
  lines: 100_000,
  characters: 4000,
  left: "",
};

/** The levels of detail for the plan comment, from the fullest to one that fits any plan. */
export const DETAIL_LEVELS: readonly DetailLevel[] = [
  ALL,
  { ...ALL, diffLines: 60, left: "diffs are cut after 60 lines" },
  { ...ALL, diffLines: 60, merged: true, left: "one diff is shown for files that differ between nodes" },
  {
    ...ALL,
    diffLines: 15,
    merged: true,
    left: "diffs are cut after 15 lines, and one is shown for files that differ between nodes",
  },
  { ...ALL, diffLines: 0, merged: true, left: "no diffs" },
  { ...ALL, diffLines: 0, merged: true, items: "counts", left: "no diffs, items are only counted" },
  few({ sections: 100_000, lines: 100_000, characters: 600 }),
  ...[60, 20].map((sections) => few({ sections, lines: 200, characters: 400 })),
  few({ sections: 0, lines: 80, characters: 300 }),
  few({ sections: 0, lines: 25, characters: 240 }),
  few({ sections: 0, lines: 8, characters: 200 }),
  few({ sections: 0, lines: 2, characters: 160 }),
  few({ sections: 0, lines: 1, characters: 60 }),
  few({ sections: 0, lines: 0, characters: 60 }),
];

function few(some: Pick<DetailLevel, "sections" | "lines" | "characters">): DetailLevel {
  const { sections, lines } = some;
  const units =
    sections === 0 ? ["no details of units"] : sections < 1000 ? [`details only for the first ${sections} units`] : [];
  const lists = lines < 1000 ? ["long lists are cut"] : [];
  const left = ["no diffs or lists of items", ...units, ...lists].join("; ");
  return { ...ALL, diffLines: 0, merged: true, items: "none", ...some, left };
}
