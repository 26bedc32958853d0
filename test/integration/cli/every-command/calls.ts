import { type CommandGroups, JSON_COMMANDS } from "../../../compatibility/full-fleet/json-commands.ts";
import { examplesExcept } from "../../../support/resources/documented-examples.ts";
import { isDeep } from "../../../tiers.ts";

/** The release whose fleet and calls are the starting point. */
export const VERSION = "0.5.0";

export const STATES = ["new", "applied", "failed", "held", "upgraded"] as const;
export type FleetState = (typeof STATES)[number];

/** The calls that show or change every resource. The format is that of `JSON_COMMANDS`. */
const BROAD_CALLS: CommandGroups = [
  ["render n1", "render n3", "board --verbose", "node show n3", "history --most 1000", "check --diff", "audit"],
  ["ps", "board"],
  ["plan --diff --verbose", "plan --markdown", "apply --dry-run --diff", "rollback role:store --dry-run", "reconcile"],
];

/** Add a new command here. Each group starts from the same state. */
const NEWER_CALLS: CommandGroups = [
  ["vars n3", "ask updates", "unfreeze", "restart role:store", "apply"],
  ["release role:store --set TAG=2 --dry-run", "revert role:front"],
  ["secret import --prefix shop", "github bootstrap"],
  ["import ansible $T/site.yml -i $T/hosts --bridge --not-secret $T/site.yml:1"],
  ["backup role:store --list", "backup role:store", "restore n3 --dry-run"],
  ["backup n3", "restore role:store n3 --into /var/tmp/restored"],
  ["agent status", "agent doctor", "agent verify", "rollback parcel:api-2 --reason back"],
  ["manual", "manual secrets#rotation", "manual rotate key"],
  ["parcel proof true", "parcel new later --kind patch", "parcel register later"],
  // These print while they work, so `--json` changes what they do.
  ["logs role:front --json", "logs role:front --failed", "exec --all -n --json -- true"],
];

/** A call takes half a second, so CI runs all of them only in the state that has units of every status. */
export function callsIn(state: FleetState): CommandGroups {
  return isDeep || state === "upgraded" ? [...BROAD_CALLS, ...NEWER_CALLS, ...JSON_COMMANDS[VERSION]] : BROAD_CALLS;
}

const RELEASED_TYPES =
  `package file directory systemd_unit env command user procedure upgrade upgrade_config session block
cron download git group line link package_repository sysctl health facts patch ansible_role certificate certificate_order
compose self_check assert backup`.split(/\s/);

/** The types that the released fleet lacks. Every node gets these in a role, except in the fleet that was only upgraded. */
export const NEWER_RESOURCES: readonly object[] = [
  { type: "backup", external: "another tool" },
  ...examplesExcept(RELEASED_TYPES),
];
