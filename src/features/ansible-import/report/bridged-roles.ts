import { plural } from "../../../kit/text.ts";
import type { RoleOutcome } from "../bridge/bridge-roles.ts";
import type { TaskReport } from "../playbooks/findings.ts";
import type { PlaybookReport } from "../playbooks/import-playbooks.ts";

function isBridgeable({ status }: RoleOutcome): boolean {
  return status === "bridged-verified" || status === "bridged-claimed";
}

/** Leaves out the tasks that only bridged roles have, because their translation was not written. */
export function translatedTasks({ isBridged, outcomes, tasks }: PlaybookReport): readonly TaskReport[] {
  if (!isBridged) return tasks;
  const written = new Set(outcomes.flatMap((outcome) => (isBridgeable(outcome) ? [] : outcome.tasks)));
  return tasks.filter(({ file, line }) => written.has(`${file}:${line}`));
}

export function bridgeSummary({ isBridged, outcomes }: PlaybookReport): readonly string[] {
  const count = (wanted: RoleOutcome["status"]): number => outcomes.filter(({ status }) => status === wanted).length;
  const translated = count("translated");
  const claimed = count("bridged-claimed");

  const left = count("left-over");
  const bridgeable = outcomes.filter(isBridgeable).length;
  if (isBridged)
    return [
      `roles: ${translated} translated, ${bridgeable - claimed} bridged, ${claimed} bridged and probably claimed, ${left} left over`,
    ];

  const offer = bridgeable === 0 ? "" : `; --bridge would run ${bridgeable} of these with Ansible`;
  return [`roles: ${translated} without a TODO, ${bridgeable + left} with TODOs${offer}`];
}

/** Returns the headings and lines that describe what `--bridge` did. Roles that are closest to leaving the bridge come first. */
export function bridgeSections({
  isBridged,
  outcomes,
}: PlaybookReport): readonly (readonly [string, readonly string[]])[] {
  if (!isBridged) return [];

  const bridged = outcomes.filter(isBridgeable).toSorted((one, other) => one.todos - other.todos);
  const leaving = [
    "Delete host-roles/NAME.yaml and host-roles/NAME/, and repeat this import without --bridge.",
    "Resolve the role's TODOs and increment its version. Enforce it once rollcall check --diff lists nothing for it.",
  ];

  return [
    [
      "Bridged, so Ansible runs them on the node, without a list of effects or a rollback:",
      bridged.flatMap(({ role, todos, reason, consents }) => [
        `${role}: its translation has ${plural(todos, "TODO")}`,
        ...(reason === "" ? [] : [`  probably only claimed: ${reason}`]),
        ...(consents.length === 0 ? [] : [`  allowed to run in every check: ${consents.join(", ")}`]),
      ]),
    ],
    ["To take a role off the bridge:", bridged.length === 0 ? [] : leaving],
    [
      "Not bridged:",
      outcomes
        .filter(({ status }) => status === "left-over")
        .flatMap(({ role, reason, instead }) => [`${role}: ${reason}`, `  ${instead}`]),
    ],
  ];
}
