import { formatCommand, type Hint, recommendCommand } from "../model/next-step.ts";

/** Maps command names from other tools to a hint about the rollcall equivalent. */
const OTHER_WORDS: Readonly<Record<string, Hint>> = {
  undo: `to go back now: ${formatCommand("rollback", "role:NAME")}; to undo a merge: ${formatCommand("revert", "UNIT")} or COMMIT`,
  nodes: [recommendCommand("node list")],
  list: [recommendCommand("node list")],
  ls: [recommendCommand("node list")],
  show: [recommendCommand("node show", "NODE")],
  describe: [recommendCommand("node show", "NODE")],
  hosts: [recommendCommand("node list")],
  inventory: [recommendCommand("node list")],
  events: [recommendCommand("history")],
  shell: [recommendCommand("ssh", "NODE")],
  console: [recommendCommand("ssh", "NODE", "--in", "STACK/SERVICE")],
  diff: `what a merge would change: ${formatCommand("plan", "--diff")}; what differs on the nodes: ${formatCommand("check", "--diff")}`,
  drift: [recommendCommand("check")],
  deploy: [recommendCommand("reconcile")],
  sync: [recommendCommand("reconcile")],
  run: [recommendCommand("reconcile")],
  upgrade: `of a running service: ${formatCommand("parcel new", "ID", "--kind", "upgrade")}`,
  bump: [recommendCommand("generation bump")],
  role: `a role is a file, host-roles/NAME.yaml; a node gets it with ${formatCommand("node set", "NODE", "roles+=NAME")}`,
  add: [recommendCommand("node add", "NAME", "--class", "CLASS", "--address", "ADDRESS")],
  remove: [recommendCommand("node remove", "NAME")],
  rename: [recommendCommand("node rename", "NAME", "NEW")],
  "node rm": [recommendCommand("node remove", "NAME")],
  "node delete": [recommendCommand("node remove", "NAME")],
  "node mv": [recommendCommand("node rename", "NAME", "NEW")],
  "node edit": [recommendCommand("node set", "NAME", "KEY=VALUE")],
  man: [recommendCommand("manual")],
  search: [recommendCommand("manual", "WORDS")],
  lint: [recommendCommand("validate")],
  test: [{ ...recommendCommand("validate"), after: `; what a merge would do: ${formatCommand("plan")}` }],
};

/** Returns a hint for an unknown command, given the typed words without options. */
export function suggestCommand([verb = "", under = ""]: readonly string[]): Hint | undefined {
  const known = [`${verb} ${under}`, verb].find((words) => Object.hasOwn(OTHER_WORDS, words));
  return known === undefined ? undefined : OTHER_WORDS[known];
}
