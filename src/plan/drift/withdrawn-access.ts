import type { Node } from "../../desired/desired-state.ts";
import { type Account, accountOf } from "../../model/node/accounts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation, Step, UndoOperation } from "../../model/node/node-operation.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import { accessLines, isAccessPath, isKeyFileOf, isSudoersPath, mayAffectLogin } from "../leftovers/access-files.ts";

type Login = Pick<Node, "user" | "become">;
type SetAccount = Extract<NodeOperation, { do: "set-account" }>;

/** What a change leaves of a file with keys or sudo rules. */
interface ChangedFile {
  /** Its last content, or null if it is removed. */
  readonly bytes: Uint8Array | null;
  /** The account from which the step takes keys. sshd may read those from any path. */
  readonly account: string | undefined;
}

const NO_LOGIN = /\/(nologin|false)$/;
const FIRST_PERSONAL_UID = 1000;

/**
 * The access that one change takes away. No rollback gives it back, because nobody would notice that a leaver's key works
 * again, unless rollcall's own login may depend on it.
 */
export class WithdrawnAccess {
  readonly #facts: NodeFacts;
  readonly #login: Login;
  readonly #files = new Map<string, ChangedFile>();
  readonly #accounts = new Map<string, SetAccount>();

  constructor(steps: readonly Step[], facts: NodeFacts, login: Login) {
    this.#facts = facts;
    this.#login = login;
    for (const { operations, revokesFrom } of steps) for (const one of operations) this.#note(one, revokesFrom);
  }

  /** Returns what remains of an operation of the rollback, or null if it would only give access back. */
  limit(operation: UndoOperation): UndoOperation | null {
    if (operation.do === "set-account") return this.#limitAccount(operation);
    if (operation.do !== "restore-file" || !this.#isWithdrawal(operation.path)) return operation;

    // sudo may refuse everyone because of one broken file.
    return isSudoersPath(operation.path) ? { ...operation, onlyIfRefusedBy: "sudo" } : null;
  }

  #note(operation: NodeOperation, account: string | undefined): void {
    if (operation.do === "set-account") this.#accounts.set(operation.name, operation);
    if (operation.do !== "write-file" && operation.do !== "remove-file") return;
    if (account === undefined && !isAccessPath(operation.path)) return;

    if (operation.do === "remove-file") this.#files.set(operation.path, { bytes: null, account });
    else if (operation.content.size <= MAX_TEXT_BYTES)
      this.#files.set(operation.path, { bytes: operation.content.bytes(), account });
  }

  #isWithdrawal(path: string): boolean {
    const file = this.#files.get(path);
    if (file === undefined || !this.#facts.paths.get(path)?.found) return false;

    const before = accessLines(this.#facts.texts.get(path) ?? null);
    const after = accessLines(file.bytes) ?? [];
    if (isSudoersPath(path)) return before !== null && this.#withdrawsRules(before, after);

    const { user } = this.#login;
    const isOwn = file.account === undefined ? isKeyFileOf(user, path, this.#facts) : file.account === user;
    return !isOwn && (before?.some((key) => !after.includes(key)) ?? file.account !== undefined);
  }

  /** A rule that moves to another file is not withdrawn, and the rollback takes it from there. */
  #withdrawsRules(before: readonly string[], after: readonly string[]): boolean {
    const sudoers = [...this.#files].filter(([path]) => isSudoersPath(path));
    const written = new Set(sudoers.flatMap(([, { bytes }]) => accessLines(bytes) ?? []));
    if (before.every((line) => written.has(line))) return false;

    const changed = new Set(before).symmetricDifference(new Set(after));
    return !mayAffectLogin([...changed], [...before, ...after], this.#login, this.#facts);
  }

  /** A person keeps only the groups of both versions, and a shell that refuses logins. */
  #limitAccount(back: SetAccount): SetAccount {
    const { name, groups, shell } = back;
    const change = this.#accounts.get(name);
    const account = accountOf(name, this.#facts);
    if (change === undefined || !account || name === this.#login.user || isServiceAccount(account)) return back;

    const isKept = (group: string): boolean => change.appends === true || change.groups?.includes(group) === true;
    return { ...back, groups: groups?.filter(isKept) ?? null, shell: NO_LOGIN.test(change.shell ?? "") ? null : shell };
  }
}

/** Its groups let a service read its files, and the rollback has to bring that service back. */
function isServiceAccount({ uid, shell }: Account): boolean {
  return uid < FIRST_PERSONAL_UID || NO_LOGIN.test(shell);
}
