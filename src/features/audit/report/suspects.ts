import { plural } from "../../../kit/text.ts";
import { reasonList } from "../../../output/text/reason-list.ts";
import type { NodeFinding } from "../../../plan/status/excluded-findings.ts";
import type { EarlierChange } from "../../plans/overview/other-changes.ts";

/** The last change of a role on nodes where its health checks now fail. */
export interface Suspect {
  readonly unit: string;
  readonly nodes: readonly string[];
  readonly change: EarlierChange;
  /** The stage of the nodes, if a rollback must name it because another stage runs something else. */
  readonly stage?: string | undefined;
  /** Set if `rollback` would refuse to undo it without a flag. */
  readonly isIrreversible?: boolean;
  /** When the change reached the first of these nodes. */
  readonly at: string;
}

export function isUnhealthy({ item }: NodeFinding): boolean {
  return reasonList(item).includes("unhealthy");
}

/** Returns the part of the audit's title about failing health checks, which starts with the newest suspect. */
export function unhealthyTitle(findings: readonly NodeFinding[], [suspect]: readonly Suspect[]): readonly string[] {
  const unhealthy = findings.filter(isUnhealthy);
  if (unhealthy.length === 0) return [];
  const nodes = plural(new Set(unhealthy.map(({ node }) => node)).size, "node");
  return [
    suspect === undefined ? `${nodes} unhealthy` : `${nodes} unhealthy after ${nameChange(suspect)} (${suspect.unit})`,
  ];
}

function nameChange({ change: { commit, pullRequest } }: Suspect): string {
  return pullRequest === null ? `commit ${commit.slice(0, 12)}` : `#${pullRequest}`;
}

const MAX_MARKED_UNITS = 50;

/** Returns the hidden second line of the audit's issue, which tells merge runs that these units need no further issue. */
export function unhealthyMarkLines(findings: readonly NodeFinding[]): readonly string[] {
  const units = [...new Set(findings.filter(isUnhealthy).map(({ unit }) => unit))].slice(0, MAX_MARKED_UNITS);
  return units.length === 0 ? [] : [`<!-- rollcall:unhealthy units=${units.join(",")} -->`];
}

export function readUnhealthyUnits(body: string): readonly string[] {
  return /^<!-- rollcall:unhealthy units=(\S+) -->$/.exec(body.split(/\r?\n/, 2)[1] ?? "")?.[1]?.split(",") ?? [];
}
