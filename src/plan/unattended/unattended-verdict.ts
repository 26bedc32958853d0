import type { DecisionCode, PlanDocument, PlanFinding } from "../../model/document/plan-document.ts";
import type { UnattendedObstacle, UnattendedVerdict } from "../../model/document/unattended-verdict.ts";
import { unitId } from "../../model/unit.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { realPathOf } from "../../ports/desired-files.ts";
import { mountGrantsAccess } from "../trust/container-facts.ts";
import type { TrustSource } from "../trust/trust-changes.ts";
import { findImageUpdates, findOtherDifference, type ImageUpdate } from "./image-updates.ts";
import { needsPerson } from "./needs-person.ts";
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
  const units = updates.map(({ role }) => unitId("role", role));
  const objections = needsPerson(plan, observedState, { units });
  const obstacles = [
    ...updates.flatMap(serviceObstacles),
    ...otherChanges(base, head, paths, updates),
    ...objections.map(({ message }): UnattendedObstacle => ({ kind: "plan", message })),
    ...planObstacles(plan, new Set(units)),
  ];

  return {
    safe: obstacles.length === 0,
    images: distinct(
      updates.map(({ role, service, from, to }) => ({ unit: unitId("role", role), service, from, to: to.image })),
    ),
    files: [...new Set(paths.map((path) => head.files.storedAs?.get(path) ?? path))],
    obstacles: distinct(obstacles),
  };
}

/** Returns whether an update is safe, or is kept from that only by the present state of its roles. */
export function isHarmlessInItself(verdict: UnattendedVerdict | undefined): boolean {
  return verdict?.obstacles.every(({ kind }) => kind === "plan") === true;
}

function serviceObstacles({ service, from, to, isChecked }: ImageUpdate): readonly UnattendedObstacle[] {
  const before = parseImage(from).repository;
  const after = parseImage(to.image).repository;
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

/** A tag without a version, such as `latest` or a commit, may hide any. Another variant may sort text differently. */
function majorVersionRisks(from: string, { image, holds }: ImageUpdate["to"]): readonly string[] {
  if (holds === null) return [];

  const old = parseImage(from).tag;
  const now = parseImage(image).tag;

  // MySQL 8.4 and MariaDB 10.11 are major versions, and PostgreSQL 17.2 is not.
  const hasTwoNumbers = holds === "database" && !/postgres[^/]*$/.test(image);
  const [before, after] = [old, now].map((tag) => majorVersionOf(tag, hasTwoNumbers));
  if (before === "" || after === "") return ["holds data, and its tag names no major version"];
  if (before !== after) return ["holds data, and gets another major version"];

  const variantOf = (tag: string): string => tag.replace(/[\d.]/g, "");
  return holds === "database" && variantOf(old) !== variantOf(now) ? ["holds data, and gets another variant"] : [];
}

/** Before 1.0, the second number counts too. A tag may also name the database that an extension runs in, as `pg16` does. */
function majorVersionOf(tag: string, hasTwoNumbers: boolean): string {
  const numbers = /^v?(\d+(?:\.\d+)*)(?![\da-z])/i.exec(tag)?.[1]?.split(".") ?? [];
  const length = numbers[0] === "0" || hasTwoNumbers ? 2 : 1;
  return [...(numbers.length < length ? [] : numbers.slice(0, length)), ...(/pg\d+/.exec(tag) ?? [])].join(" ");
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
    : [{ kind: "other-change", message: `${realPathOf(head.files, changed)} changes in more than an image's version` }];
}

function planObstacles(
  { blocks, decisions, units }: PlanDocument,
  updated: ReadonlySet<string>,
): readonly UnattendedObstacle[] {
  const own = units.filter(({ unit }) => updated.has(unit));
  const messages = [
    ...blocks.map(describeBlock),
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

export function describeBlock({ code }: PlanFinding): string {
  return `the plan is blocked by ${code}`;
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}
