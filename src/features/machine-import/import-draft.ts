import type { DesiredState } from "../../desired/desired-state.ts";
import { setNode } from "../../desired/edit/node-edits.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { type NodeWork, nodeWork } from "../../engine/node/node-work.ts";
import { observeNode } from "../../engine/node/observe-node.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { secretValues } from "../../engine/node/secret-values.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { RefusedError } from "../../kit/expected-error.ts";
import { managedSecret, secretFile } from "../../model/secret/managed-secret.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { SecretValues } from "../../resources/contract.ts";

/** What an import has decided to write so far. */
export interface ImportDraft {
  readonly files: DesiredFiles;
  readonly node: string;
  /** A later write of a path replaces an earlier one. */
  readonly writes: readonly FileWrite[];
  /** The values of the secrets among the writes, by their names. An import needs no private key for them. */
  readonly secrets: ReadonlyMap<string, string>;
}

export function withWrites(draft: ImportDraft, writes: readonly FileWrite[]): ImportDraft {
  const byPath = new Map([...draft.writes, ...writes].map((write) => [write.path, write]));
  return { ...draft, writes: [...byPath.values()] };
}

export function draftFiles({ files, writes }: ImportDraft): DesiredFiles {
  return overlayWrites(files, writes);
}

export function withRole(draft: ImportDraft, role: string): ImportDraft {
  const edit = setNode(draft.node, [{ do: "add-item", key: "roles", item: role }])(draftFiles(draft));
  if ("writes" in edit) return withWrites(draft, edit.writes);
  const [{ code = "edit-not-possible", file = "", message = "", hint = "" } = {}] = edit.diagnostics;
  throw new RefusedError({ code, message: `${file}: ${message}`, hint });
}

export interface LoadedDraft {
  readonly state: DesiredState;
  /** The node with all of its roles. */
  readonly work: NodeWork;
  readonly secrets: SecretValues;
  readonly diagnostics: readonly Diagnostic[];
}

/** Loads the node as a run would see it after the draft is written, or returns all diagnostics if it is invalid. */
export async function loadDraft(
  draft: ImportDraft,
  run: RunContext,
): Promise<LoadedDraft | Pick<LoadedDraft, "diagnostics">> {
  const { state, diagnostics } = loadDesired(draftFiles(draft));
  if (state === null || diagnostics.some(({ severity }) => severity === "error")) return { diagnostics };

  const node = state.nodes.find(({ name }) => name === draft.node);
  if (node === undefined) throw new Error(`the node ${draft.node} was written and is not there`);

  const own = new Set([...draft.secrets.keys()].map(secretFile));
  const secretFiles = new Map([...state.secretFiles].filter(([path]) => !own.has(path)));
  const stored = await secretValues({ ...state, secretFiles }, run.secrets);
  if ("kind" in stored) throw new RefusedError(stored);

  const secrets: SecretValues = {
    ...stored,
    valueOf: (reference) => draft.secrets.get(managedSecret(reference)?.name ?? "") ?? stored.valueOf(reference),
  };
  return { state, work: nodeWork(state, node, null, secrets), secrets, diagnostics };
}

/** Returns the differences that a check of these roles would report. */
export async function checkDraft(
  { state, work, secrets }: LoadedDraft,
  roles: readonly string[],
  run: RunContext,
): Promise<readonly DriftEntry[] | CommandResult> {
  // Pretend to adopt the node, because another fleet may manage it and reading it is harmless.
  const adopt = { reason: "", by: "", at: run.clock.now().toISOString() };
  const observation = await observeNode(nodeWork(state, { ...work.node, adopt }, new Set(roles), secrets), run);
  if (observation.kind === "left") return unread(observation.outcome.outcome, observation.outcome.message);
  return observation.observed.entries;
}

export function unread(code: string, message: string, hint = "nothing was written"): CommandResult {
  return refused({ code, message, hint }, EXIT.notObserved);
}
