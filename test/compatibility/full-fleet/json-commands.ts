import type { ReleaseVersion } from "../releases/fixture.ts";

export type CommandGroups = readonly (readonly string[])[];

/**
 * Calls of every command, in the order in which they run on the restored fleet. The commands of one group share their edits, and the
 * working tree is reset after each group. `$T` is a scratch directory, `$KEY` the fleet's SSH key, `$ACTION` a pinned action, and `$N3` the address and port of n3.
 * An underscore is a space within one argument.
 */
const SINCE_0_2: CommandGroups = [
  ["validate", "render n2", "vars n2", "secret list", "schemas", "docs", "explain locked-out", "completion bash"],
  ["board", "node list", "node show n2", "log", "log --events", "metrics", "proof true", "migrate --dry-run"],
  ["rollout list --all", "rollout get role:drained", "rollout nodes role:drained", "rollout status role:drained"],
  ["check --diff", "apply --dry-run --diff", "audit", "ask file:/srv/edited", "node facts", "node facts --write"],
  ["status", "doctor", "verify", "agent logs n1/scribe", "agent attach n1/scribe"],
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
  ["parcel new later --kind patch", "register later", "parcel new unfinished", "register unfinished"],
  ["revert role:waiting"],
  ["import ansible $T/site.yml -i $T/hosts"],
  ["node import --ansible $T/hosts"],
  ["node remove n3", "git checkout -q roster/known_hosts", "node import $N3 --name n8 --class server --user ops"],
  ["rollout retry role:drained", "rollout resume role:paused", "rollout pause role:paused --reason wait"],
  ["rollout cancel role:paused --reason no", "rollout start role:paused", "rollout promote role:waiting"],
  ["rollout force parcel:notice --reason go", "rollout skip parcel:notice n2 --reason go"],
  ["rollout approve-canary parcel:notice", "rollout rollback parcel:api-2 --reason back"],
  ["reconcile", "apply n2 --role edited", "observed compact --keep 1s"],
  ["github setup --ssh-key $KEY", "doctor --repo", "ci pull-request", "ci comment", "ci audit", "ci reconcile"],
  ["key rotate $T/signer"],
  ["node remove n3", "git commit -qam merge", "node leave n3"],
];

const SINCE_0_3: CommandGroups = [
  ["generation show", "log restart:base", "log reboot:nodes", "rollout get parcel:rounds"],
  ["keep n2 file:/srv/edited"],
  ["restart role:base n1 --dry-run", "restart role:base n1", "restart role:paused", "reboot n1 --dry-run"],
  ["rehearse", "rehearse shell n1", "rehearse clean", "ci rehearse --output $T/rehearsal.json"],
];

/** The fleet of this release is saved in a freeze. */
const SINCE_0_4: CommandGroups = [
  ["board --verbose", "log --most 5", "check n3", "apply n2", "unfreeze", "freeze --reason wait --until 2h"],
  ["unfreeze --reason over"],
  ["vendor list", "vendor update", "vendor add --role firewall", "vendor remove firewall"],
  ["secret generate token", "secret generate mesh --type wireguard --per-node all"],
  ["node sync --source cloud"],
  ["node set n3 roles-=store", "plan --diff"],
];

/** These come first, so that they also show that a rollback does not wait for the end of the freeze. */
const SINCE_0_5: CommandGroups = [
  ["history role:held", "rollout get role:held", "rollout nodes role:front", "check n3 --role front", "ssh-config"],
  ["logs role:front", "ssh n3 -n -- true", "exec --all -n -- true", "exec n3 -n --in front/app -- /usr/bin/false"],
  ["rollback role:released --dry-run", "rollback role:released --reason slow", "rollback role:edited --reason slow"],
  [
    "node remove n3",
    "git checkout -q roster/known_hosts",
    "node import $N3 --name n8 --class server --user ops --stacks",
  ],
];

const SINCE_0_6: CommandGroups = [
  ["history role:listed", "rollback role:listed --to v1 --dry-run", "check n3 --role edge", "logs role:edge --failed"],
  ["agent status", "agent doctor", "agent verify", "manual", "manual secrets#rotation", "manual rotate key"],
  ["restart role:store --service app --dry-run", "revert role:listed"],
  ["parcel proof true", "parcel new later --kind patch", "parcel register later"],
];

const SINCE_0_7: CommandGroups = [
  ["backup role:books --list", "backup role:notes --dry-run", "backup role:notes", "backup role:notes --drill"],
  ["restore role:notes n2 --snapshot latest --dry-run", "restore role:archive n2 --empty --dry-run"],
  ["restore role:notes n2 --snapshot latest --reason lost"],
  ["history role:converted", "rollback role:converted --dry-run"],
];

const SINCE_0_8: CommandGroups = [
  ["history role:wiki", "rollback role:wiki --dry-run", "revert role:wiki"],
  ["secret import --prefix shop"],
  // This is refused in any checkout, because the application and the fleet are then the same directory.
  ["release role:wiki --set TAG=3 --dry-run -C ."],
];

const SINCE_0_9: CommandGroups = [
  ["ps", "ps n3 --role parked", "check n3 --role parked --role seeded", "restart role:parked", "history role:parked"],
  ["backup n2 --list", "backup n2 --dry-run", "restore role:notes n2 --into /var/tmp/restored"],
];

export const JSON_COMMANDS: Readonly<Record<ReleaseVersion, CommandGroups>> = {
  "0.2.0": SINCE_0_2,
  "0.3.0": [...SINCE_0_3, ...SINCE_0_2],
  "0.4.0": [...SINCE_0_4, ...SINCE_0_3, ...SINCE_0_2],
  "0.5.0": [...SINCE_0_5, ...SINCE_0_4, ...SINCE_0_3, ...SINCE_0_2],
  "0.6.0": [...SINCE_0_6, ...SINCE_0_5, ...SINCE_0_4, ...SINCE_0_3, ...SINCE_0_2],
  "0.7.0": [...SINCE_0_7, ...SINCE_0_6, ...SINCE_0_5, ...SINCE_0_4, ...SINCE_0_3, ...SINCE_0_2],
  "0.8.0": [...SINCE_0_8, ...SINCE_0_7, ...SINCE_0_6, ...SINCE_0_5, ...SINCE_0_4, ...SINCE_0_3, ...SINCE_0_2],
  "0.9.0": [
    ...SINCE_0_9,
    ...SINCE_0_8,
    ...SINCE_0_7,
    ...SINCE_0_6,
    ...SINCE_0_5,
    ...SINCE_0_4,
    ...SINCE_0_3,
    ...SINCE_0_2,
  ],
};
