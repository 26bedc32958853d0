import { type Account, accountOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { directoryQuery, idInDirectory } from "../directory-accounts.ts";

interface DeclaredGroups {
  readonly name: string;
  readonly state: "present" | "absent";
  readonly group?: string | undefined;
  readonly groups?: readonly string[] | undefined;
}

export function directoryGroupQueries({ group, groups = [] }: DeclaredGroups): readonly ProbeQuery[] {
  return [group ?? [], groups].flat().flatMap((name) => (/^\d+$/.test(name) ? [] : directoryQuery("group", name)));
}

/** Looks up a local account. If its primary group is the declared one from a directory service, it has that name. */
export function accountWithGroupName({ name, group }: DeclaredGroups, facts: NodeFacts): Account | null | undefined {
  const found = accountOf(name, facts);
  if (!found || group === undefined) return found;
  const gid = idInDirectory("group", group, facts);
  if (gid === "unknown") return undefined;
  return gid === found.gid ? { ...found, group } : found;
}

/** Returns the declared supplementary groups whose members the node cannot change. */
export function groupsInDirectory({ state, groups = [] }: DeclaredGroups, facts: NodeFacts): readonly string[] {
  return state === "absent" ? [] : groups.filter((group) => typeof idInDirectory("group", group, facts) === "number");
}
