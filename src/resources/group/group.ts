import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { account, boolean, positiveInteger } from "../../model/scalar.ts";
import type { OperationRollback } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote, quoteWords } from "../../shell/text.ts";
import { commonKeys, presenceSchema, withDefaultId } from "../common-keys.ts";
import { DIRECTORY_REASON, directoryFinding, directoryQuery, idInDirectory } from "../directory-accounts.ts";
import { driftFinding } from "../drift-finding.ts";
import { haveSameValuesExcept } from "../key-problems.ts";
import { EXISTS_REASON, IN_USE, MISSING_REASON, NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

const schema = z
  .strictObject({
    type: z.literal("group"),
    ...commonKeys,
    name: account.describe("The group's name. Members are declared with `groups` of a user."),
    gid: positiveInteger.optional().describe("Numeric id. Changing it does not change the group of existing files."),
    system: boolean.prefault("false").describe("true: a new group gets an id from the system range."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

type GroupSpec = z.output<typeof schema>;

interface Group {
  readonly name: string;
  readonly gid?: number | undefined;
  readonly system?: boolean;
  readonly members?: string;
}

/**
 * Looks up a group in the node's /etc/group. Returns null if there is no such group, and undefined if the file was not
 * read.
 */
function find(name: string, facts: NodeFacts): Group | null | undefined {
  const bytes = facts.texts.get("/etc/group") ?? null;
  if (bytes === null) return undefined;
  const row = new TextDecoder()
    .decode(bytes)
    .split("\n")
    .find((line) => line.startsWith(`${name}:`));
  const [, , gid, members = ""] = row?.split(":") ?? [];
  return row === undefined ? null : { name, gid: Number(gid), members };
}

/** Returns the rollback of a group change. A group is restored before its members, and removed after them. */
function inverse({ name }: Group, facts: NodeFacts): OperationRollback {
  const before = find(name, facts);
  return [before ? { phase: "own", operation: setGroup(before) } : { phase: "gone", operation: removeGroup({ name }) }];
}

const setGroup = defineOperation<Group>("set-group", {
  shell: ({ name, gid, system, members }) => {
    const named = quoteWords(...(gid === undefined ? [] : ["--gid", String(gid)]), "--", name);
    const restored = members ? ` && rc_timed gpasswd --members ${quoteWords(members, name)}` : "";
    return `if getent group ${quote(name)} >/dev/null; then rc_timed groupmod ${named}
else rc_timed groupadd ${system ? "--system " : ""}${named}${restored}
fi`;
  },
  simulate: (node, { name, gid }) => {
    node.groups.add(name);
    if (gid !== undefined) node.gids.set(name, gid);
    return null;
  },
  inverse,
});

const removeGroup = defineOperation<Group>("remove-group", {
  shell: ({ name }) => `! getent group ${quote(name)} >/dev/null || rc_timed groupdel -- ${quote(name)}`,
  simulate: (node, { name }) => {
    node.groups.delete(name);
    return null;
  },
  inverse,
});

export const group: ResourceType<GroupSpec> = {
  type: "group",
  summary: "A local group.",
  query: "the content of /etc/group, and getent for other groups",
  docs: {
    example: "- type: group\n  name: deployers\n  gid: 2000",
    verbs: [
      { verb: "install", does: "creates the group", params: { gid: "as declared" } },
      { verb: "write", does: "changes its id", params: { gid: "as declared" } },
      { verb: "remove", does: "removes it; this fails while it is a user's primary group", params: {} },
    ],
    reasons: [
      MISSING_REASON,
      { codes: ["gid"], severity: "drift", means: "its id differs" },
      EXISTS_REASON,
      DIRECTORY_REASON,
      IN_USE,
      NOT_OBSERVED,
    ],
  },
  schema,
  state: ({ state }) => state,
  problems: () => [],
  writes: () => [],
  assets: ({ name }) => [`group:${name}`],
  // A gid must be the same in both, because files that the first role creates would keep the old one.
  agrees: (one, other) => one.gid === other.gid && haveSameValuesExcept(one, other, "system"),
  stands: ({ spec }, facts) => Boolean(find(spec.name, facts)) || idInDirectory("group", spec.name, facts) !== null,
  leftover: { isInert: true },
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  queries: ({ name }) => ({ ...NO_QUERIES, texts: ["/etc/group"], probes: [directoryQuery("group", name)] }),
  observe: ({ spec }, facts) => {
    const gid = find(spec.name, facts)?.gid ?? idInDirectory("group", spec.name, facts);
    return typeof gid === "number" ? { exists: true, gid } : null;
  },
  compare: ({ spec: { name, gid, state } }, facts) => {
    const found = find(name, facts);
    const directoryGid = idInDirectory("group", name, facts);
    if (found === undefined || directoryGid === "unknown") return unsatisfiableFinding("not-observed");
    if (directoryGid !== null) {
      if (state === "absent") return directoryFinding(`${name} still exists in a directory service; remove it there`);
      const detail = `${name} comes from a directory service, where its gid is ${directoryGid}`;
      return gid === undefined || gid === directoryGid ? null : directoryFinding(detail);
    }

    if (state === "absent") return found === null ? null : driftFinding("remove", ["exists"]);
    if (found === null) return driftFinding("install", ["missing"], { gid });
    return gid === undefined || gid === found.gid ? null : driftFinding("write", ["gid"], { gid });
  },
  actions: ({ spec: { name, gid, system } }, { verb }) =>
    singleAction(verb, [verb === "remove" ? removeGroup({ name }) : setGroup({ name, gid, system })]),
  describe: ({ gid }) => (gid === undefined ? "" : `gid ${gid}`),
  provides: { kind: "group", name: ({ name }) => name },
  disruption: { mayLockOut: ({ state }) => state === "absent" },
  simulation: {
    seed: (node, { name }, isLeaving) => {
      if (isLeaving) node.groups.add(name);
    },
  },
};
