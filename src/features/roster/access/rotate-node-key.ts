import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { applyUnrecordedSteps } from "../../../engine/visit/apply-unrecorded-steps.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { formatAuthorizedKey, parseAuthorizedKey } from "../../../kit/ssh/authorized-key.ts";
import { ACCOUNT_FILES, accountOf } from "../../../model/node/accounts.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { Step } from "../../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../../model/node/node-query.ts";
import { writeKeyFile } from "../../../resources/user/authorized-keys.ts";
import type { KeyFile, SshLoginSettings } from "../../../resources/user/login.ts";
import { defaultKeyFile, loginQuery, readSshLoginSettings } from "../../../resources/user/login.ts";

/** The new SSH key of the controller, and the keys that it replaces. */
export interface KeyRotation {
  /** The new key, as an authorized_keys line. */
  readonly added: string;
  /** The keys to remove, as the base64 field of their authorized_keys lines. */
  readonly removed: readonly string[];
}

export interface RotatedNode {
  readonly node: string;
  /**
   * The result for the node. `both` means that the old and new keys both work, and `failed` that the new key does not.
   */
  readonly state: "rotated" | "both" | "failed";
  readonly message: string;
}

/** Two run contexts for the same nodes: one logs in with the old key and one with the new key. */
export interface KeyRotationRuns {
  readonly old: RunContext;
  readonly new: RunContext;
}

/**
 * Installs the new key on one canary and then on all nodes, and removes the old key once every node accepts the new
 * one. Running it again resumes, skipping nodes that already accept the new key.
 */
export async function rotateKey(
  works: readonly NodeWork[],
  rotation: KeyRotation,
  runs: KeyRotationRuns,
): Promise<readonly RotatedNode[]> {
  const [first, ...others] = works;
  if (first === undefined) return [];
  runs.old.progress.event({ kind: "begin", task: "apply", nodes: works.map(({ node }) => node.name) });
  const canary = await withNewKey(first, rotation, runs);
  if (canary.state === "failed") return [canary];
  const all = [canary, ...(await inParallel(others, runs.new.parallel, (work) => withNewKey(work, rotation, runs)))];
  if (all.some(({ state }) => state === "failed")) return all;
  return inParallel(works, runs.new.parallel, (work) => withoutOldKey(work, rotation, runs));
}

async function withNewKey(work: NodeWork, rotation: KeyRotation, runs: KeyRotationRuns): Promise<RotatedNode> {
  const { name } = work.node;
  const opens = async () => runs.new.transport.observe(work.target, NO_QUERIES);
  const finished = (answer: Awaited<ReturnType<typeof opens>>): RotatedNode => {
    const isOpen = answer.kind === "observed";
    runs.new.progress.event({ kind: "finished", node: name, outcome: isOpen ? "converged" : answer.outcome });
    return { node: name, state: isOpen ? "both" : "failed", message: isOpen ? "" : answer.message };
  };

  const before = await opens();
  if (before.kind === "observed") return finished(before);

  const problem = await editAuthorizedKeys(work, runs.old, (lines, file, login) => {
    const old = [...login.own, ...login.shared].flatMap(({ keys }) => keys ?? []);
    const added = file === login.own[0] ? newLines(old, rotation) : [];
    return [...lines, ...added.filter((line) => !lines.includes(line))];
  });
  return problem === null ? finished(await opens()) : { node: name, state: "failed", message: problem };
}

/** The new key inherits the restrictions of each line that lists an old one. */
function newLines(lines: readonly string[], { added, removed }: KeyRotation): readonly string[] {
  const key = parseAuthorizedKey(added);
  const old = lines.flatMap((line) => parseAuthorizedKey(line) ?? []).filter(({ base64 }) => removed.includes(base64));
  if (key === null || old.length === 0) return [added];
  const dropped = key.options.includes("cert-authority") ? /^cert-authority$/i : /^(cert-authority$|principals=)/i;
  const inherited = old.map(({ options }) => [...key.options, ...options.filter((option) => !dropped.test(option))]);
  return [...new Set(inherited.map((options) => formatAuthorizedKey({ ...key, options })))];
}

async function withoutOldKey(work: NodeWork, { removed }: KeyRotation, runs: KeyRotationRuns): Promise<RotatedNode> {
  const problem = await editAuthorizedKeys(work, runs.new, (lines) =>
    lines.filter((line) => !line.split(/\s+/).some((word) => removed.includes(word))),
  );
  const left = problem ?? (await checkOldKeyRejected(work, runs.old));
  return { node: work.node.name, state: left === null ? "rotated" : "both", message: left ?? "" };
}

/** Verifies that the old key is rejected, since sshd may also list it in another file. Returns the problem, or null. */
async function checkOldKeyRejected({ target }: NodeWork, { transport, runId }: RunContext): Promise<string | null> {
  const answer = await transport.confirm(target, { units: [], runId, useNewConnection: true, forget: false });
  if (answer.kind !== "failure") return "the old key still opens it: sshd lists it in another file as well";
  return answer.outcome === "auth-failed" ? null : `whether the old key still opens it is unknown: ${answer.message}`;
}

interface LoginKeyFiles {
  readonly holder: { readonly name: string; readonly home: string };
  readonly group: string;
  readonly login: SshLoginSettings;
  readonly facts: NodeFacts;
}

/** Reads the authorized_keys files of the controller's login account, or returns why they cannot be edited. */
export async function readKeyFiles({ target }: NodeWork, run: RunContext): Promise<LoginKeyFiles | string> {
  const name = target.user;
  const accounts = await run.transport.observe(target, { ...NO_QUERIES, texts: [...ACCOUNT_FILES] });
  if (accounts.kind === "failure") return accounts.message;

  const account = accountOf(name, accounts.facts);
  if (account === undefined || account === null) return `${name} is no account of the machine itself`;

  const holder = { name, home: account.home };
  const path = defaultKeyFile(holder);
  const seen = await run.transport.observe(target, {
    ...NO_QUERIES,
    texts: [path],
    paths: [{ path, hash: false, entries: false }],
    probes: [loginQuery(holder)],
  });
  if (seen.kind === "failure") return seen.message;

  const login = readSshLoginSettings(holder, seen.facts);
  if (login.own.length === 0) return `sshd reads no key file that belongs to ${name} alone; see AuthorizedKeysFile`;

  // Never overwrite a file that could not be read, such as a symlink or an oversized file.
  const unread = login.own.find(({ keys }) => keys === null);
  if (unread !== undefined) return `${unread.path} is no small regular file`;
  return { holder, group: account.group, login, facts: seen.facts };
}

/** Edits the authorized_keys files of the controller's login account. Returns an error message, or null on success. */
export async function editAuthorizedKeys(
  work: NodeWork,
  run: RunContext,
  edit: (lines: readonly string[], file: KeyFile, login: SshLoginSettings) => readonly string[],
): Promise<string | null> {
  const read = await readKeyFiles(work, run);
  if (typeof read === "string") return read;

  const { holder, group, login, facts } = read;
  const operations = login.own.flatMap((file) => {
    const text = new TextDecoder().decode(facts.texts.get(file.path) ?? new Uint8Array());
    const lines = text.split("\n").filter((line) => line !== "");
    const wanted = edit(lines, file, login).map((line) => `${line}\n`);
    return wanted.length === lines.length ? [] : writeKeyFile(holder, group, file.path, wanted.join(""), facts);
  });
  if (operations.length === 0) return null;

  const step: Step = { role: "key", resource: `user:${holder.name}`, needs: [], operations };
  const result = await applyUnrecordedSteps(work.target, facts, { steps: [step] }, run);
  if ("kind" in result) return result.message;

  const [done] = result;
  return done?.state === "done" ? null : run.secrets.redact(done?.detail || "the file was not written");
}
