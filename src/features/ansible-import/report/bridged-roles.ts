import { roleManifestPath } from "../../../desired/layout.ts";
import { abbreviateList, plural } from "../../../kit/text.ts";
import { quoteArgument } from "../../../model/next-step.ts";
import type { RoleOutcome } from "../bridge/bridge-roles.ts";
import type { BridgeObstacle, Resolution } from "../bridge/obstacles.ts";
import type { UncheckedTaskReport } from "../bridge/task-findings.ts";
import type { TaskReport } from "../playbooks/findings.ts";
import type { PlaybookReport } from "../playbooks/import-playbooks.ts";

function isBridgeable({ status }: RoleOutcome): boolean {
  return status === "bridged-verified" || status === "bridged-claimed";
}

/** Leaves out the tasks that only bridged roles have, because their translation was not written. */
export function translatedTasks({ isBridged, outcomes, tasks }: PlaybookReport): readonly TaskReport[] {
  if (!isBridged) return tasks;
  const written = new Set(
    outcomes.flatMap((outcome) => (isBridgeable(outcome) || outcome.awaitsEntries ? [] : outcome.tasks)),
  );
  return tasks.filter(({ file, line }) => written.has(`${file}:${line}`));
}

export function bridgeSummary({ isBridged, outcomes, missingRoles }: PlaybookReport): readonly string[] {
  const count = (wanted: RoleOutcome["status"]): number => outcomes.filter(({ status }) => status === wanted).length;
  const translated = count("translated");
  const claimed = count("bridged-claimed");
  const left = count("left-over");
  const bridgeable = outcomes.filter(isBridgeable).length;
  const waiting = outcomes.filter(({ awaitsEntries }) => awaitsEntries).length;
  const missing = missingRoles.length === 0 ? [] : [`roles that were not found: ${abbreviateList(missingRoles)}`];

  if (isBridged) {
    const ofLeft = waiting === 0 ? "" : `, ${waiting} of them only until you accept their entries`;
    const bridged = `${bridgeable - claimed} bridged, ${claimed} bridged and probably claimed`;
    return [`roles: ${translated} translated, ${bridged}, ${left} left over${ofLeft}`, ...missing];
  }

  const offer = bridgeable === 0 ? "" : `; --bridge would run ${bridgeable} of these with Ansible`;
  return [`roles: ${translated} without a TODO, ${bridgeable + left} with TODOs${offer}`, ...missing];
}

type Section = readonly [heading: string, lines: readonly string[]];

const ACCEPTING = [
  "1. In host-roles/NAME.yaml, uncomment the entries that you accept, with the keys above them.",
  "2. Delete its line `when: false`, which keeps Ansible from running.",
  "3. Run rollcall validate, which names any obstacle that is left.",
];

const LEAVING = [
  "Delete host-roles/NAME.yaml and host-roles/NAME/, and repeat this import without --bridge.",
  "Resolve the role's TODOs and increment its version. Enforce it once rollcall check --diff lists nothing for it.",
];

/** Returns the headings and lines that describe what `--bridge` did. Roles that are closest to leaving the bridge come first. */
export function bridgeSections({ isBridged, outcomes }: PlaybookReport): readonly Section[] {
  if (!isBridged) return [];

  const bridged = outcomes.filter(isBridgeable).toSorted((one, other) => one.todos - other.todos);
  const waiting = outcomes.filter(({ awaitsEntries }) => awaitsEntries);
  const left = outcomes.filter(({ status, awaitsEntries }) => status === "left-over" && !awaitsEntries);
  const hasOpenTasks = [...bridged, ...waiting].some(({ unchecked }) => unchecked.some(isOpen));
  const verifying = [
    "A role stays claimed, and its rollouts wait for approval, until each unchecked task has an entry under verify.",
    "The manifest has each as a comment. Replace COMMAND with one that succeeds only if the task has had its effect.",
  ];

  return [
    [
      "Bridged, so Ansible runs them on the node, without a list of effects or a rollback:",
      bridged.flatMap(describeBridged),
    ],
    ["To take a role off the bridge:", bridged.length === 0 ? [] : LEAVING],
    ["Written for the bridge, but turned off until you accept their entries:", waiting.flatMap(describeBridged)],
    ["To turn such a role on:", waiting.length === 0 ? [] : ACCEPTING],
    ["To make a role provable:", hasOpenTasks ? verifying : []],
    ["Not bridged:", left.flatMap(describeLeftOver)],
  ];
}

function isOpen({ check }: UncheckedTaskReport): boolean {
  return check === null;
}

function describeBridged({
  role,
  todos,
  obstacles,
  stops,
  unchecked,
  consents,
  unread,
}: RoleOutcome): readonly string[] {
  const details = [
    ...[...obstacles, ...stops].flatMap(describeObstacle),
    ...unchecked.flatMap(describeUnchecked),
    ...(consents.length === 0 ? [] : [`allowed to run in every check: ${consents.join(", ")}`]),
    ...(unread.length === 0 ? [] : [`not copied, because nothing reads them: ${abbreviateList(unread)}`]),
  ];
  return [`${role}: its translation has ${plural(todos, "TODO")}`, ...details.map((line) => `  ${line}`)];
}

function describeUnchecked({ file, line, reason, instead, task, check }: UncheckedTaskReport): readonly string[] {
  if (check !== null) return [`${file}:${line}: ${reason}`, `  written under verify: ${check}`];
  const advice = task === null ? instead : `verify: { ${JSON.stringify(task)}: COMMAND }`;
  return [`${file}:${line}: unchecked: ${reason}`, `  ${advice}`];
}

function describeObstacle({ file, line, reason, instead, entry }: BridgeObstacle): readonly string[] {
  return [`${file}:${line}: ${reason}`, ...(entry === null ? [] : [`  ${spell(entry)}`]), `  ${instead}`];
}

function spell({ key, value }: Resolution): string {
  if (key.startsWith("--")) return `${key} ${quoteArgument(value)}`;
  const list = `[${JSON.stringify(value)}]`;
  return key === "skip" ? `skip: ${list}` : `allow: { ${key.replace("allow.", "")}: ${list} }`;
}

/** The next step is named only if the entries and flags resolve all obstacles. */
function describeLeftOver({ role, obstacles }: RoleOutcome): readonly string[] {
  const entries = obstacles.flatMap(({ entry }) => entry ?? []);
  const flags = new Set(entries.filter(({ key }) => key.startsWith("--")).map(spell));
  const written = `${roleManifestPath(role)} and host-roles/${role}/`;
  const next = `To bridge it, delete ${written}, and repeat this import with: ${[...flags].join(" ")}`;

  const isResolvable = flags.size > 0 && entries.length === obstacles.length;
  const details = [...obstacles.flatMap(describeObstacle), ...(isResolvable ? [next] : [])];
  return [`${role}: ${plural(obstacles.length, "obstacle")}`, ...details.map((line) => `  ${line}`)];
}
