import { localGroupsOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { defineOperation, type OperationRollback } from "../../shell/operations/contract.ts";
import { quote, quoteWords } from "../../shell/text.ts";
import type { ResourceFinding } from "../contract.ts";
import { directoryFinding } from "../directory-accounts.ts";
import { driftFinding } from "../drift-finding.ts";
import { isSameSet } from "./authorized-keys.ts";

interface DirectoryUser {
  readonly name: string;
  readonly state: "present" | "absent";
  readonly uid?: number | undefined;
  readonly groups?: readonly string[] | undefined;
  readonly append?: boolean | undefined;
}

const LOCAL_KEYS = ["group", "comment", "home", "shell", "authorized_keys"];

/** Compares an account from a directory service. Only its memberships in local groups are the node's to change. */
export function compareDirectoryUser(spec: DirectoryUser, uid: number, facts: NodeFacts): ResourceFinding | null {
  const { name, state, groups, append } = spec;
  const local = localGroupsOf(name, facts);
  if (state === "absent") {
    const memberships =
      local.length === 0 ? "" : `. It is in the local groups ${local.join(", ")}, which \`groups: []\` would end`;
    return directoryFinding(`${name} still exists in a directory service; remove it there${memberships}`);
  }

  const foreign = Object.entries(spec).flatMap(([key, value]) =>
    value !== undefined && (LOCAL_KEYS.includes(key) || (key === "uid" && value !== uid)) ? key : [],
  );
  if (foreign.length > 0)
    return directoryFinding(
      `${name} comes from a directory service; set ${foreign.join(", ")} there, and declare only groups`,
    );
  if (groups === undefined) return null;

  const wanted = [...new Set([...groups, ...(append === true ? local : [])])];
  return isSameSet(wanted, local) ? null : driftFinding("write", ["groups"], { groups });
}

export function membershipOperations(
  { name, append }: DirectoryUser,
  groups: readonly string[],
  facts: NodeFacts,
): readonly NodeOperation[] {
  const local = localGroupsOf(name, facts);
  return [
    ...groups.filter((group) => !local.includes(group)).map((group) => setMembership({ name, group, isMember: true })),
    ...local
      .filter((group) => append !== true && !groups.includes(group))
      .map((group) => setMembership({ name, group, isMember: false })),
  ];
}

interface Membership {
  readonly name: string;
  readonly group: string;
  readonly isMember: boolean;
}

export const setMembership = defineOperation<Membership>("set-membership", {
  shell: ({ name, group, isMember }) =>
    isMember
      ? `rc_timed gpasswd --add ${quoteWords(name, group)}`
      : `! awk -F: -v group=${quote(group)} '$1 == group { print $4 }' /etc/group | tr , '\\n' | grep -qxF -- ${quote(name)} ||
rc_timed gpasswd --delete ${quoteWords(name, group)}`,
  simulate: (node, { name, group, isMember }) => {
    const account = node.accounts.get(name);
    if (account === undefined) return null;

    const others = account.groups.filter((other) => other !== group);
    node.accounts.set(name, { ...account, groups: isMember ? [...others, group] : others });
    return null;
  },
  inverse: (done): OperationRollback => [
    { phase: "account", operation: setMembership({ ...done, isMember: !done.isMember }) },
  ],
});
