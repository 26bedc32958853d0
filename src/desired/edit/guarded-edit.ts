import { type Diagnostic, hasErrors } from "../../kit/diagnostic.ts";
import { sameBytes } from "../../kit/same-bytes.ts";
import { SECRETS_DIRECTORY } from "../../model/secret/managed-secret.ts";
import type { YamlSource } from "../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DerivedCounters, DesiredFiles } from "../../ports/desired-files.ts";
import { generationOf, STALE_GENERATION } from "../generation-fence.ts";
import { FLEET_FILE } from "../layout.ts";
import { loadDesired, validateWithoutRendering } from "../load-desired.ts";
import { problemAt } from "../problem-at.ts";
import { ensureFleetIdentity } from "./fleet-identity.ts";
import { overlayWrites } from "./overlay.ts";
import { checkOccupiedSources, toRealWrites } from "./referenced-writes.ts";
import { setScalar } from "./yaml-text.ts";

/**
 * The file writes that an edit requests, without the generation increment, or the diagnostics that prevent the edit.
 */
export type EditRequest = { readonly writes: readonly FileWrite[] } | { readonly diagnostics: readonly Diagnostic[] };

/** The request of an edit that has nothing to do. Any other request without writes increments the generation. */
export const NO_CHANGE: EditRequest = { writes: [] };

export interface EditOutcome {
  readonly ok: boolean;
  /** The generation after the edit, or null if it could not be read. */
  readonly generation: number | null;
  /**
   * The real files to write, starting with fleet.yaml for the generation. Empty if nothing changed or the edit was refused.
   */
  readonly writes: readonly FileWrite[];
  /** Why the edit was refused, or the errors that it was allowed to leave. */
  readonly diagnostics: readonly Diagnostic[];
}

export interface EditGuard {
  /** The generation that the caller expects to be current, or null to skip the check. */
  readonly generation: number | null;
  /** A number that the new generation must also exceed, such as the generation of the base branch. */
  readonly above?: number | null;
  /** The generation at which this branch left the default branch. */
  readonly branchPoint?: number | undefined;
  /** Writes the generation even if it is derived. Otherwise only an expected `generation` does that. */
  readonly isBump?: boolean;
  /** Selects the new errors that do not refuse the edit, because they can be corrected only after it. */
  readonly tolerates?: (error: Diagnostic, before: DesiredFiles) => boolean;
  /** Selects the new warnings that refuse the edit, because they must not even be written. */
  readonly forbids?: (warning: Diagnostic) => boolean;
}

/**
 * A branch increments the generation once, so that branches from one commit write the same line and merge without a conflict. An edit that
 * names the generation always increments it, because a second edit with the same expectation must fail.
 */
export function nextGeneration(current: number, { generation, above, branchPoint }: EditGuard): number {
  const isIncremented = generation === null && branchPoint !== undefined && current > Math.max(branchPoint, above ?? 0);
  return isIncremented ? current : Math.max(current, above ?? 0) + 1;
}

/**
 * Runs an edit of the fleet files and increments the generation, unless the edit changes nothing. Refuses the edit if
 * the expected generation is stale or the edit introduces validation errors. A fleet without an identity gets
 * `freshId`. A derived generation rises without being written.
 */
export function guardedEdit(
  files: DesiredFiles,
  guard: EditGuard,
  edit: (files: DesiredFiles, freshId: string) => EditRequest,
  freshId: string,
): EditOutcome {
  const { generation } = guard;
  const current = generationOf(files);
  if (current === null) return refusal(null, loadDesired(files).diagnostics);
  if (generation !== null && generation !== current.generation) {
    return refusal(current.generation, [stale(current, generation)]);
  }
  const request = edit(files, freshId);
  if ("diagnostics" in request) return refusal(current.generation, request.diagnostics);
  const changes = request.writes.filter((write) => !isAlready(files, write));
  if (changes.length === 0 && (request.writes.length > 0 || request === NO_CHANGE)) {
    return { ok: true, generation: current.generation, writes: [], diagnostics: [] };
  }
  const { next, isWritten } = generationAfterEdit(current.generation, guard, files.counters, changes.length > 0);
  const fleet = textOf(changes.find(({ path }) => path === FLEET_FILE)?.text ?? current.source.text);
  // An edit that only increments the generation must not add an identity.
  const named = changes.length === 0 ? fleet : ensureFleetIdentity(fleet, current.source.value.fleet, freshId);
  const bumped = named === null || !isWritten ? named : setScalar(named, "generation", String(next), []);
  if (bumped === null) return refusal(current.generation, [unwritable(current.source)]);
  const writes = [{ path: FLEET_FILE, text: bumped }, ...changes.filter(({ path }) => path !== FLEET_FILE)].filter(
    (write) => !isAlready(files, write),
  );
  const edited = overlayWrites(files, writes);
  const occupied = checkOccupiedSources(files, edited, writes);
  if (occupied.length > 0) return refusal(current.generation, occupied);

  // Rendering leaves a placeholder for each secret, so their files cannot make a role invalid.
  const onlySetsSecrets = changes.length > 0 && changes.every(({ path }) => path.startsWith(SECRETS_DIRECTORY));
  const validate = onlySetsSecrets ? validateWithoutRendering : (some: DesiredFiles) => loadDesired(some).diagnostics;
  const after = validate(edited).map(
    (diagnostic): Diagnostic => (guard.forbids?.(diagnostic) ? { ...diagnostic, severity: "error" } : diagnostic),
  );
  const fresh = hasErrors(after) ? newErrors(validate(files), after) : [];
  if (fresh.some((error) => !guard.tolerates?.(error, files))) return refusal(current.generation, fresh);
  return { ok: true, generation: next, writes: toRealWrites(files, edited, writes), diagnostics: fresh };
}

/** Returns the files as an edit of the roster would leave them, or null if it would be refused. Nothing is written. */
export function previewEdit(files: DesiredFiles, guard: EditGuard, request: EditRequest): DesiredFiles | null {
  const { ok, writes } = guardedEdit(files, guard, () => request, "0".repeat(32));
  return ok ? overlayWrites(files, writes) : null;
}

function generationAfterEdit(
  current: number,
  guard: EditGuard,
  counters: DerivedCounters | undefined,
  isChanged: boolean,
): { readonly next: number; readonly isWritten: boolean } {
  if (counters === undefined) return { next: nextGeneration(current, guard), isWritten: true };
  if (guard.generation !== null || guard.isBump)
    return { next: Math.max(current, guard.above ?? 0) + 1, isWritten: true };
  return { next: isChanged && !counters.provisional ? current + 1 : current, isWritten: false };
}

function refusal(generation: number | null, diagnostics: readonly Diagnostic[]): EditOutcome {
  return { ok: false, generation, writes: [], diagnostics };
}

function stale({ generation, source }: NonNullable<ReturnType<typeof generationOf>>, believed: number): Diagnostic {
  return problemAt(source, ["generation"], "value", {
    code: STALE_GENERATION,
    message: `the generation is ${generation}, not ${believed}: the desired state changed in the meantime`,
    hint: `Review what changed, then run it again with --generation ${generation}.`,
  });
}

function unwritable(source: YamlSource): Diagnostic {
  return problemAt(source, ["generation"], "value", {
    code: "edit-not-possible",
    message: "the generation is written in a form that rollcall cannot edit",
    hint: "Write it on the line of its key, as in generation: 42.",
  });
}

function textOf(text: string | Uint8Array): string {
  return typeof text === "string" ? text : new TextDecoder("utf-8", { ignoreBOM: true }).decode(text);
}

export function isAlready(files: DesiredFiles, { path, text, isExecutable }: FileWrite): boolean {
  if (isExecutable !== undefined && isExecutable !== (files.read(path)?.isExecutable ?? false)) return false;
  const bytes = files.read(path)?.bytes();
  if (bytes === undefined || text === null) return bytes === undefined && text === null;
  const wanted = typeof text === "string" ? new TextEncoder().encode(text) : text;
  return sameBytes(bytes, wanted);
}

/** Returns only the errors that an edit introduced, so that an invalid repository can be fixed one step at a time. */
function newErrors(before: readonly Diagnostic[], after: readonly Diagnostic[]): readonly Diagnostic[] {
  const name = ({ code, file, key, message }: Diagnostic) => [code, file, key, message].join("\n");
  const known = new Set(before.map(name));
  return after.filter((diagnostic) => diagnostic.severity === "error" && !known.has(name(diagnostic)));
}

/** A variable can be set for a node only once the node exists, and several missing ones are reported one at a time. */
export function isUndefinedVariable({ code }: Diagnostic): boolean {
  return code === "undefined-variable";
}
