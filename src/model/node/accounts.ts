import type { NodeFacts } from "./node-facts.ts";

/** The files that list a machine's local accounts. */
export const ACCOUNT_FILES = ["/etc/passwd", "/etc/group"] as const;

export interface Account {
  readonly uid: number;
  readonly gid: number;
  readonly comment: string;
  /** The primary group's name, or its number if it has no name. */
  readonly group: string;
  readonly home: string;
  readonly shell: string;
  /** The account's supplementary groups, sorted. */
  readonly groups: readonly string[];
}

/** Looks up a local account. Returns null if it does not exist, and undefined if the account files were not read. */
export function accountOf(name: string, { texts }: Pick<NodeFacts, "texts">): Account | null | undefined {
  const [users, groups] = ACCOUNT_FILES.map((path) => rowsOf(texts.get(path) ?? null));
  if (users === undefined || groups === undefined || users === null || groups === null) return undefined;

  const row = users.find(([login]) => login === name);
  if (row === undefined) return null;

  const [, , uid = "", gid = "", comment = "", home = "", shell = ""] = row;
  return {
    uid: Number(uid),
    gid: Number(gid),
    comment,
    home,
    shell,
    group: groups.find(([, , id]) => id === gid)?.[0] ?? gid,
    groups: groupsWith(name, groups),
  };
}

/** Returns the local groups that list an account, which need not be local itself. */
export function localGroupsOf(name: string, { texts }: Pick<NodeFacts, "texts">): readonly string[] {
  return groupsWith(name, rowsOf(texts.get("/etc/group") ?? null) ?? []);
}

/** Returns undefined if the file of groups was not read. */
export function hasLocalGroup(name: string, { texts }: Pick<NodeFacts, "texts">): boolean | undefined {
  return rowsOf(texts.get("/etc/group") ?? null)?.some(([group]) => group === name);
}

function groupsWith(name: string, rows: readonly (readonly string[])[]): readonly string[] {
  return rows.flatMap(([group = "", , , members = ""]) => (members.split(",").includes(name) ? group : [])).sort();
}

/** Returns the primary group of a local account, if that group has the account's name and no other account. */
export function privateGroupOf(name: string, facts: Pick<NodeFacts, "texts">): string | null {
  const account = accountOf(name, facts);
  if (account?.group !== name) return null;

  const [users = [], groups = []] = ACCOUNT_FILES.map((path) => rowsOf(facts.texts.get(path) ?? null) ?? []);
  const primary = users.filter(([, , , gid]) => gid === String(account.gid)).map(([login]) => login);
  const listed = groups.find(([group]) => group === name)?.[3]?.split(",") ?? [];
  return [...primary, ...listed].every((member) => member === name || member === "") ? name : null;
}

export function sharesHome(name: string, facts: Pick<NodeFacts, "texts">): boolean {
  const home = accountOf(name, facts)?.home;
  return (rowsOf(facts.texts.get("/etc/passwd") ?? null) ?? []).some((row) => row[0] !== name && row[5] === home);
}

function rowsOf(bytes: Uint8Array | null): readonly (readonly string[])[] | null {
  if (bytes === null) return null;
  const lines = new TextDecoder().decode(bytes).split("\n");
  return lines.map((line) => line.split(":"));
}

/** Returns the lines of an `authorized_keys` file, without comments and blank lines. */
export function linesOfAuthorizedKeys(bytes: Uint8Array | null): readonly string[] {
  const lines = new TextDecoder().decode(bytes ?? new Uint8Array()).split("\n");
  return lines.map((line) => line.trim()).filter((line) => line !== "" && !line.startsWith("#"));
}
