import { examplesExcept } from "../../../support/resources/documented-examples.ts";
import { isDeep } from "../../../tiers.ts";

/** The release whose fleet is the starting point. */
export const VERSION = "0.5.0";

export const STATES = ["new", "applied", "failed", "held", "upgraded"] as const;
export type FleetState = (typeof STATES)[number];

/**
 * The commands of one group share their edits, and each group starts from the same state. `$T` is a scratch directory,
 * `$KEY` the fleet's SSH key, `$ACTION` a pinned action, and `$N3` the address and port of n3. `n2_` starts one argument
 * with a space in it.
 */
export type CommandGroups = readonly (readonly string[])[];

/** The calls that show or change every resource. */
const BROAD_CALLS: CommandGroups = [
  ["render n1", "render n3", "board --verbose", "node show n3", "history --most 1000", "check --diff", "audit"],
  ["ps", "board"],
  ["plan --diff --verbose", "plan --markdown", "apply --dry-run --diff", "rollback role:store --dry-run", "reconcile"],
];

/** Add a new command here. */
const OTHER_CALLS: CommandGroups = [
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
  ["history role:held", "rollout get role:held", "rollout nodes role:front", "check n3 --role front", "ssh-config"],
  ["logs role:front", "ssh n3 -n -- true", "exec --all -n -- true", "exec n3 -n --in front/app -- /usr/bin/false"],
  ["rollback role:released --dry-run", "rollback role:released --reason slow", "rollback role:edited --reason slow"],
  [
    "node remove n3",
    "git checkout -q roster/known_hosts",
    "node import $N3 --name n8 --class server --user ops --stacks",
  ],
  ["board --verbose", "history --most 5", "check n3", "apply n2", "unfreeze", "freeze --reason wait --until 2h"],
  ["unfreeze --reason over"],
  ["vendor list", "vendor update", "vendor add --role firewall", "vendor remove firewall"],
  ["secret generate token", "secret generate mesh --type wireguard --per-node all"],
  ["node sync --source cloud"],
  ["node set n3 roles-=store", "plan --diff", "node leftover n3 store --keep"],
  ["generation show", "history restart:base", "history reboot:nodes", "rollout get parcel:rounds"],
  ["keep n2 file:/srv/edited"],
  ["restart role:base n1 --dry-run", "restart role:base n1", "restart role:paused", "reboot n1 --dry-run"],
  ["rehearse", "rehearse shell n1", "rehearse clean", "ci rehearse --output $T/rehearsal.json"],
  ["validate", "render n2", "vars n2", "secret list", "schemas", "docs", "explain locked-out", "completion bash"],
  ["board", "node list", "node show n2", "history", "history --events", "metrics", "migrate --dry-run"],
  ["rollout list --all", "rollout get role:drained", "rollout nodes role:drained", "rollout status role:drained"],
  ["check --diff", "apply --dry-run --diff", "audit", "ask file:/srv/edited", "node facts", "node facts --write"],
  ["agent logs n1/scribe", "agent attach n1/scribe"],
  ["init $T/new", "workflows --action $ACTION", "fleet identity --new"],
  ["secret keygen --output $T/age", "secret set other", "secret rekey"],
  ["node add n9 --class server --address 127.0.0.9", "bootstrap n9 --public-key $T/signer.pub", "node remove n9"],
  ["node rename n2 n7", "node adopt n7 --reason ours", "node claim n7 role:edited --note done"],
  ["node decline n2 role:edited --reason no", "check n2", "node down n2 --reason off", "node up n2"],
  ["node set n2 roles+=no-such-role", "node show no-such-node", "generation bump --generation 1"],
  ["node set n2 vars.tier=other", "generation bump", "plan", "plan --live --diff", "plan --simulate n2_unreachable"],
  ["node agent add n2 a class=writer launch.command=cat", "node agent set n2 a class=reader", "node agent stop n2 a"],
  ["node agent start n1 scribe", "node agent disable n1 scribe", "node agent enable n1 scribe"],
  ["node agent remove n1 scribe", "parcel withdraw notice --reason done"],
  ["parcel new later --kind patch", "parcel register later", "parcel new unfinished", "parcel register unfinished"],
  ["revert role:waiting"],
  ["import ansible $T/site.yml -i $T/hosts"],
  ["node import --ansible $T/hosts"],
  ["node remove n3", "git checkout -q roster/known_hosts", "node import $N3 --name n8 --class server --user ops"],
  ["rollout retry role:drained", "rollout resume role:paused", "rollout pause role:paused --reason wait"],
  ["rollout cancel role:paused --reason no", "rollout start role:paused", "rollout promote role:waiting"],
  ["rollout force parcel:notice --reason go", "rollout skip parcel:notice n2 --reason go"],
  ["rollout approve-canary parcel:notice", "rollback parcel:api-2 --reason back"],
  ["reconcile", "apply n2 --role edited", "observed compact --keep 1s"],
  ["github setup --ssh-key $KEY", "doctor --repo", "ci pull-request", "ci comment", "ci audit", "ci reconcile"],
  ["key rotate $T/signer"],
  ["node remove n3", "git commit -qam merge", "node leave n3"],
];

/** A call takes half a second, so CI runs all of them only in the state that has units of every status. */
export function callsIn(state: FleetState): CommandGroups {
  return isDeep || state === "upgraded" ? [...BROAD_CALLS, ...OTHER_CALLS] : BROAD_CALLS;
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
