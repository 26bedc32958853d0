import type { DecisionCode, PlanDocument } from "../../model/document/plan-document.ts";
import type { UnattendedObstacle, UnattendedVerdict } from "../../model/document/unattended-verdict.ts";
import { unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { nameChanges } from "../rollback/role-rollback.ts";
import { rollbacksByUnit } from "../rollback/rollback-log.ts";
import { mountGrantsAccess } from "../trust/container-facts.ts";
import type { TrustSource } from "../trust/trust-changes.ts";
import { findImageUpdates, findOtherDifference, type ImageUpdate } from "./image-updates.ts";
import { editsOnlyVersions, findChangedPaths, parseImage } from "./version-edits.ts";

/** These describe the shape of the fleet, and every change of a role has them alike. */
const ROUTINE_DECISIONS: readonly DecisionCode[] = ["last-healthy", "second-canary-missing", "canary"];

/** Decides whether a change is safe to merge without a review. Returns null if it changes no image, which is never safe. */
export function judgeUnattended(
  base: TrustSource,
  head: TrustSource,
  plan: PlanDocument,
  observedState: ObservedState,
): UnattendedVerdict | null {
  const updates = findImageUpdates(base.state, head.state);
  if (updates.length === 0) return null;
  const paths = findChangedPaths(base.files, head.files);
  const obstacles = [
    ...updates.flatMap(serviceObstacles),
    ...rollbackObstacles(updates, observedState),
    ...otherChanges(base, head, paths, updates),
    ...planObstacles(plan, new Set(updates.map(({ role }) => unitId("role", role)))),
  ];
  return {
    safe: obstacles.length === 0,
    images: distinct(
      updates.map(({ role, service, from, to }) => ({ unit: unitId("role", role), service, from, to: to.image })),
    ),
    files: paths.map((path) => head.files.storedAs?.get(path) ?? path),
    obstacles: distinct(obstacles),
  };
}

function serviceObstacles({ service, from, to, isChecked }: ImageUpdate): readonly UnattendedObstacle[] {
  const [before, after] = [parseImage(from).repository, parseImage(to.image).repository];
  if (before !== after) return [{ kind: "repository", message: `${service} moves from ${before} to ${after}` }];
  const risks = [
    ...to.risks,
    ...majorVersionRisks(from, to),
    ...to.mounts.filter(mountGrantsAccess).map(({ source }) => `mounts ${source}`),
  ];
  return [
    ...risks.slice(0, 1).map((risk) => ({ kind: "service" as const, message: `${service} ${risk}` })),
    ...(isChecked ? [] : [{ kind: "unchecked" as const, message: `${service} has no healthcheck` }]),
  ];
}

/** Before 1.0, the second number is the major version. A tag without a number, such as `latest`, may hide any. */
function majorVersionRisks(from: string, { image, keepsMajorVersion }: ImageUpdate["to"]): readonly string[] {
  if (!keepsMajorVersion) return [];
  // A tag may also name the database that an extension runs in, as `pg16` does.
  const majorOf = (one: string): string | undefined => {
    const { tag } = parseImage(one);
    const own = /^v?(0\.\d+|\d+)/.exec(tag)?.[1];
    return [own, /pg(\d+)/.exec(tag)?.[1]].filter(Boolean).join(" ") || undefined;
  };
  const [before, after] = [majorOf(from), majorOf(image)];
  if (before === undefined || after === undefined) return ["holds data, and its tag names no major version"];
  return before === after ? [] : ["holds data, and gets another major version"];
}

/** A newer image may contain the release that was rolled back, and would end its hold. */
function rollbackObstacles(
  updates: readonly ImageUpdate[],
  observedState: ObservedState,
): readonly UnattendedObstacle[] {
  const rollbacks = rollbacksByUnit(observedState);
  return updates
    .map(({ role }) => unitId("role", role))
    .filter((unit) => rollbacks.get(unit)?.[0]?.endedBy === null)
    .map((unit) => ({ kind: "plan", message: `${unit} is rolled back` }));
}

function otherChanges(
  base: TrustSource,
  head: TrustSource,
  paths: readonly string[],
  updates: readonly ImageUpdate[],
): readonly UnattendedObstacle[] {
  const changed =
    paths.find((path) => !editsOnlyVersions(path, [base.files, head.files], updates)) ??
    findOtherDifference(base.state, head.state);
  return changed === null
    ? []
    : [{ kind: "other-change", message: `${changed} changes in more than an image's version` }];
}

function planObstacles(
  { blocks, trust, decisions, units }: PlanDocument,
  updated: ReadonlySet<string>,
): readonly UnattendedObstacle[] {
  const own = units.filter(({ unit }) => updated.has(unit));
  const messages = [
    ...blocks.map(({ code }) => `the plan is blocked by ${code}`),
    ...trust.map(({ code, subject }) => `trust changes: ${code} ${subject}`.trim()),
    ...units.flatMap(({ brings_back: restored = [] }) =>
      restored.map(({ changes }) => `it brings back ${nameChanges(changes)}, which was rolled back`),
    ),
    // A new version would also restart a change that has failed, or that someone has paused.
    ...own.flatMap(({ unit, carries, supersedes }) =>
      carries !== undefined || supersedes.length > 0 ? `an earlier change of ${unit} is unfinished` : [],
    ),
    ...own.flatMap(({ unit, rollback }) => (rollback.automatic ? [] : `${unit} is not rolled back if it fails`)),
    ...decisions.flatMap(({ code, unit, text }) =>
      unit !== null && updated.has(unit) && !ROUTINE_DECISIONS.includes(code) ? text : [],
    ),
  ];
  return messages.map((message) => ({ kind: "plan", message }));
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}
