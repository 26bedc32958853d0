import { formatCommand } from "../model/next-step.ts";

/** Maps command names from other tools to a hint about the rollcall equivalent. */
const OTHER_WORDS: Readonly<Record<string, string>> = {
  undo: `to go back now: ${formatCommand("rollback", "role:NAME")}; to undo a merge: ${formatCommand("revert", "UNIT")} or COMMIT`,
  nodes: formatCommand("node list"),
  list: formatCommand("node list"),
  ls: formatCommand("node list"),
  show: formatCommand("node show", "NODE"),
  describe: formatCommand("node show", "NODE"),
  hosts: formatCommand("node list"),
  inventory: formatCommand("node list"),
  events: formatCommand("history"),
  shell: formatCommand("ssh", "NODE"),
  console: formatCommand("ssh", "NODE", "--in", "STACK/SERVICE"),
  diff: `what a merge would change: ${formatCommand("plan", "--diff")}; what differs on the nodes: ${formatCommand("check", "--diff")}`,
  drift: formatCommand("check"),
  deploy: formatCommand("reconcile"),
  sync: formatCommand("reconcile"),
  run: formatCommand("reconcile"),
  upgrade: `of a running service: ${formatCommand("parcel new", "ID", "--kind", "upgrade")}`,
  bump: formatCommand("generation bump"),
  role: `a role is a file, host-roles/NAME.yaml; a node gets it with ${formatCommand("node set", "NODE", "roles+=NAME")}`,
  add: formatCommand("node add", "NAME", "--class", "CLASS", "--address", "ADDRESS"),
  remove: formatCommand("node remove", "NAME"),
  rename: formatCommand("node rename", "NAME", "NEW"),
  "node rm": formatCommand("node remove", "NAME"),
  "node delete": formatCommand("node remove", "NAME"),
  "node mv": formatCommand("node rename", "NAME", "NEW"),
  "node edit": formatCommand("node set", "NAME", "KEY=VALUE"),
  man: formatCommand("manual"),
  search: formatCommand("manual", "WORDS"),
  lint: formatCommand("validate"),
  test: `${formatCommand("validate")}; what a merge would do: ${formatCommand("plan")}`,
};

/** Returns a hint for an unknown command, given the typed words without options. */
export function suggestCommand([verb = "", under = ""]: readonly string[]): string | undefined {
  return [`${verb} ${under}`, verb].flatMap((word) => (Object.hasOwn(OTHER_WORDS, word) ? OTHER_WORDS[word] : []))[0];
}
