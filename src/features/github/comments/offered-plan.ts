import type { PlanDocument } from "../../../model/document/plan-document.ts";
import { planComment } from "../../plans/comment/plan-comment.ts";

/** Identifies a plan that exceeds its reviews, and that `/rollcall accept` can let run. */
export interface PlanOffer {
  readonly commit: string;
  readonly fingerprint: string;
  /** When this plan was first posted, in RFC 3339 format. */
  readonly at: string;
}

export interface OfferedPlan extends PlanOffer {
  readonly document: PlanDocument;
}

export function offerMarker({ commit, fingerprint, at }: PlanOffer): string {
  return `<!-- rollcall:offer commit=${commit} plan=${fingerprint} at=${at} -->`;
}

/** Reads the marker from the second line of a comment or issue, which no text from git or nodes can reach. */
export function readPlanOffer(body: string): PlanOffer | undefined {
  const marker = /^[^\n]*\n<!-- rollcall:offer commit=([0-9a-f]{40,64}) plan=([0-9a-f]{64}) at=(\S+) -->/.exec(body);
  const [, commit = "", fingerprint = "", at = ""] = marker ?? [];
  return marker === null ? undefined : { commit, fingerprint, at };
}

export function isSameOffer(a: PlanOffer | undefined, b: PlanOffer | undefined): boolean {
  return a?.commit === b?.commit && a?.fingerprint === b?.fingerprint;
}

/** Renders the whole plan of the refused run in at most `limit` characters. */
export function renderOfferedPlan({ commit, document }: OfferedPlan, run: string | null, limit: number): string {
  const heading = `---\n\nThis is the combined plan of ${commit.slice(0, 12)}. To let exactly this run, comment \`/rollcall accept\`.\n\n`;
  const frame = { mark: null, run, files: null, notes: [], previous: { kind: "first" }, isMerged: true } as const;
  return heading + planComment(document, frame, limit - heading.length);
}
