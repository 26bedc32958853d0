import type { Node } from "../../desired/desired-state.ts";
import { isWithin } from "../../kit/paths.ts";
import { ACCOUNT_FILES, accountOf, hasLocalGroup, localGroupsOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import { resourceType } from "../../resources/known-types.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { defaultHome } from "../../resources/user/login.ts";
import { hashOfKey } from "../../resources/user/withdrawal.ts";

const SUDOERS = /^(\/usr\/local)?\/etc\/sudoers(\.d\/[^/]+)?$/;
const KEY_FILE = /\/authorized_keys2?$|^\/etc\/ssh\/authorized_keys(\.d)?\/[^/]+$/;

/** Returns whether a file, or a line or block in it, lets someone log in or use sudo. */
export function isAccessFile(resource: DeclaredResource): boolean {
  const path = declaredPath(resource) ?? "";
  const isEdit = resourceType(resource.spec.type).edits !== undefined;
  if (resourceProvides(resource.spec, "directory")) return false;

  return KEY_FILE.test(path) || (SUDOERS.test(path) && (isEdit || path.includes("sudoers.d/")));
}

export function isAccessPath(path: string): boolean {
  return KEY_FILE.test(path) || SUDOERS.test(path);
}

export function isSudoersPath(path: string): boolean {
  return SUDOERS.test(path);
}

/** Reads what tells whose access a removal or a rollback of this resource concerns. */
export function accessFileQueries(resource: DeclaredResource): NodeQueries {
  const path = declaredPath(resource) ?? "";
  return isAccessPath(path) ? { ...NO_QUERIES, texts: [path, ...ACCOUNT_FILES] } : NO_QUERIES;
}

/** Returns whether rollcall's own login may depend on what a removal takes out of an access file. */
export function mayServeLogin(gone: DeclaredResource, login: Pick<Node, "user" | "become">, facts: NodeFacts): boolean {
  const path = declaredPath(gone) ?? "";
  if (KEY_FILE.test(path)) return isKeyFileOf(login.user, path, facts);
  if (login.become === "none") return false;

  const lines = sudoersLines(facts.texts.get(path) ?? null);
  if (lines === null) return true;

  return namesLogin(removedLines(gone, lines), lines, login.user, facts);
}

/** Returns whether rollcall's own use of sudo may depend on these lines, which an edit adds to a file or removes. */
export function mayAffectLogin(
  changed: readonly string[],
  file: readonly string[],
  login: Pick<Node, "user" | "become">,
  facts: NodeFacts,
): boolean {
  if (login.become === "none") return false;
  if (changed.some((line) => /^Defaults(?!:)/.test(line))) return true;

  // Any rule of the file may use an alias.
  const changesAlias = changed.some((line) => subjectsOf(line).length === 0);
  return namesLogin(changesAlias ? file : changed, file, login.user, facts);
}

function namesLogin(lines: readonly string[], file: readonly string[], user: string, facts: NodeFacts): boolean {
  return lines.flatMap(subjectsOf).some((subject) => {
    const isOwnAlias = file.some((line) => /^\s*User_Alias\s+(\w+)/.exec(line)?.[1] === subject);
    return !isOwnAlias && mayBeLogin(subject, user, facts);
  });
}

/** Returns the lines of a sudoers or key file that have an effect, or null if it could not be read. */
export function accessLines(bytes: Uint8Array | null): readonly string[] | null {
  const lines = sudoersLines(bytes)?.map((line) => line.trim().replace(/\s+/g, " "));
  return lines?.filter((line) => !/^($|#(?!\d|include))/.test(line)) ?? null;
}

/** Returns the accounts, groups and aliases to which a line of sudoers applies. */
function subjectsOf(line: string): readonly string[] {
  const text = line.trim().replace(/\s*,\s*/g, ",");
  if (/^[#@]include/.test(text)) return ["ALL"];
  if (/^($|#(?!\d)|(Cmnd|Cmd|Host|Runas)_Alias\s|Defaults(?!:))/.test(text)) return [];

  const list = /^User_Alias\s+\w+\s*=\s*(.*)/.exec(text)?.[1] ?? /^(?:Defaults:)?(\S+)/.exec(text)?.[1] ?? "";
  return list.split(/[,\s]+/).map((subject) => subject.replaceAll('"', ""));
}

/** Aliases, numbers and the groups of a directory service cannot be resolved here, so they may include anyone. */
function mayBeLogin(subject: string, user: string, facts: NodeFacts): boolean {
  if (!subject.startsWith("%")) return subject === user || /^([A-Z][A-Z\d_]*$|[#+])/.test(subject);

  const group = subject.slice(1);
  const isMember = localGroupsOf(user, facts).includes(group) || accountOf(user, facts)?.group === group;
  return isMember || hasLocalGroup(group, facts) !== true;
}

function sudoersLines(bytes: Uint8Array | null): readonly string[] | null {
  return bytes && new TextDecoder().decode(bytes).replaceAll("\\\n", " ").split("\n");
}

function removedLines(gone: DeclaredResource, lines: readonly string[]): readonly string[] {
  return resourceType(gone.spec.type).edits?.removed(gone, lines) ?? lines;
}

/** Returns the lines that the declared resources put into the access files at these paths. */
function declaredLines(declared: readonly DeclaredResource[], isWanted: (path: string) => boolean): readonly string[] {
  return declared
    .filter((resource) => isAccessFile(resource) && isWanted(declaredPath(resource) ?? ""))
    .flatMap(
      (resource) =>
        resourceType(resource.spec.type).edits?.lines(resource).wanted ??
        sudoersLines(resource.content?.bytes() ?? null) ??
        [],
    );
}

/** Returns whether all sudo rules that a removal takes are declared in other files, so that it withdraws nothing. */
export function hasMovedRules(
  gone: DeclaredResource,
  declared: readonly DeclaredResource[],
  facts: NodeFacts,
): boolean {
  const path = declaredPath(gone) ?? "";
  if (!SUDOERS.test(path)) return false;

  const elsewhere = declaredLines(declared, (other) => other !== path && SUDOERS.test(other));
  const lines = removedLines(gone, sudoersLines(facts.texts.get(path) ?? null) ?? []);
  const rules = lines.filter((line) => subjectsOf(line).length > 0);
  return rules.length > 0 && rules.every((rule) => elsewhere.includes(rule));
}

/** Returns the hashes of the keys that files and lines declare for an account. */
export function keysDeclaredInFiles(
  account: string,
  declared: readonly DeclaredResource[],
  facts: NodeFacts,
): readonly string[] {
  const isOwn = (path: string): boolean => KEY_FILE.test(path) && isKeyFileOf(account, path, facts);
  return declaredLines(declared, isOwn).map(hashOfKey);
}

export function isKeyFileOf(account: string, path: string, facts: NodeFacts): boolean {
  const home = accountOf(account, facts)?.home ?? defaultHome({ name: account });
  return isWithin(path, home) || path.split("/").includes(account);
}
