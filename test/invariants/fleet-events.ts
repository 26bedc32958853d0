/**
 * What can happen to a fleet. Every generator names its events from this table.
 *
 * `commands` cause the event. One with `unrelated` can concern only other nodes and roles, and the law
 * of Independence inserts it into histories. `playedIn` names generators of their own, which have a fixed roster.
 */
export const FLEET_EVENTS = {
  runs: { means: "a scheduled run or an audit", commands: ["reconcile", "audit"] },
  versions: {
    means: "a new version, good or bad, or its revert",
    commands: ["revert", "generation bump", "vendor add", "vendor update"],
    unrelated: true,
  },
  services: { means: "a version that fails on some nodes only, or whose service dies after its start" },
  cuts: { means: "a version that makes every machine that it touches unreachable" },
  health: { means: "a version that fails its health check" },
  spoilers: { means: "a version that overwrites the file of another role" },
  drains: { means: "a version whose drain fails or is corrected" },
  roles: {
    means: "a role is given to a node, taken from it or deleted",
    commands: ["node set", "node leftover", "vendor remove"],
  },
  "file-migrations": { means: "the files of version 2 are rewritten in version 3", commands: ["migrate"] },
  renames: { means: "a role gets another name" },
  secrets: {
    means: "a secret is rotated, mistyped or withheld",
    commands: ["secret set", "secret generate", "secret import"],
  },
  offboardings: { means: "an account loses its access" },

  roster: {
    means: "a node joins or leaves the roster",
    commands: ["node add", "node import", "node sync", "node remove", "node leave"],
    unrelated: true,
  },
  "node-renames": { means: "a node gets another name", commands: ["node rename"], unrelated: true },
  stages: { means: "a node changes its stage", unrelated: true },
  rebuilds: { means: "a machine gets a new disk", commands: ["node adopt"], unrelated: true },
  addresses: { means: "nodes swap their addresses, or one gets a new machine" },
  words: {
    means: "a node is marked down, or declines or claims a unit",
    commands: ["node down", "node up", "node decline", "node claim"],
  },
  power: { means: "a machine is switched off or on" },
  balancers: { means: "a load balancer is switched off or marked down" },
  hands: { means: "someone edits a file on a node", commands: ["keep"] },
  undo: { means: "a node's rollback fails, or its confirmation comes too late" },

  signals: {
    means: "an operator signals a rollout",
    commands: ["pause", "resume", "cancel", "retry", "start"].map((signal) => `rollout ${signal}`),
  },
  promotions: { means: "an operator opens a stage", commands: ["rollout promote"] },
  applies: { means: "an operator applies main", commands: ["apply"] },
  unmerged: { means: "an operator applies files that are not merged" },
  freezes: { means: "a freeze begins or ends", commands: ["freeze", "unfreeze"] },
  rollbacks: { means: "an operator rolls a role back", commands: ["rollback"] },
  restarts: { means: "an operator restarts a role or reboots a node", commands: ["restart", "reboot"] },
  rounds: { means: "a round of a recurring parcel fails or is signaled" },
  parcels: {
    means: "a parcel is registered, signaled or withdrawn",
    commands: [
      ...["new", "register", "withdraw"].map((verb) => `parcel ${verb}`),
      ...["force", "skip", "approve-canary"].map((signal) => `rollout ${signal}`),
    ],
    playedIn: ["parcel-days/parcel-days.test.ts", "laws/upgrade-paths.test.ts"],
  },
  backups: {
    means: "data is written, saved, moved to another node or restored",
    commands: ["backup", "restore"],
    playedIn: ["data-days/data-days.test.ts"],
  },
  migrations: {
    means: "a release converts its data, and fails before or after it has opened",
    playedIn: ["data-days/release-days.test.ts"],
  },
  builds: {
    means: "the CI of an application releases a commit, early, late or again",
    commands: ["release"],
    playedIn: ["build-days/build-days.test.ts"],
  },
  compactions: { means: "observed state is compacted", commands: ["observed compact"], unrelated: true },

  killed: { means: "a run is killed" },
  "killed-restarts": { means: "a restart or reboot is killed, or loses an answer" },
  "killed-rollbacks": { means: "a rollback is killed" },
  lost: { means: "a run loses the answer of a node" },
  days: { means: "days pass" },
  clock: { means: "the time of a round comes" },
  skews: { means: "the clock of one job is five minutes off", unrelated: true },
} as const;

export type FleetEvent = keyof typeof FLEET_EVENTS;

export const UNRELATED_EVENTS = Object.entries(FLEET_EVENTS).flatMap(([name, event]) =>
  "unrelated" in event ? (name as FleetEvent) : [],
);
