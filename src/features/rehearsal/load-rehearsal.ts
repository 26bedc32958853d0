import type { DesiredState } from "../../desired/desired-state.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { FLEET_FILE } from "../../desired/layout.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { diagnosticJson } from "../../output/json/diagnostics.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { renderDiagnostics } from "../../output/text/diagnostics.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Repository } from "../../ports/repository.ts";
import { findComparisonBase } from "../../workspace/compared-base.ts";
import { loadState } from "../../workspace/load-state.ts";
import { loadForRehearsal } from "./plan/rehearsed-state.ts";
import type { DummySecrets } from "./run/machine-provider.ts";

/** The versions of the fleet that a rehearsal needs. */
export interface RehearsalSources {
  /** The working tree as real nodes get it. */
  readonly real: DesiredState;
  /** The working tree and its base as the machines get them. */
  readonly head: DesiredState;
  readonly base: DesiredState | null;
  readonly baseFiles: DesiredFiles | null;
  /** The reviewed fleet, or null if main has none that loads. Without a main branch, it is the working tree. */
  readonly main: DesiredState | null;
  /** The settings that have no effect, one sentence each. */
  readonly notes: readonly string[];
}

export async function loadRehearsalSources(
  repository: Repository,
  { base: askedBase, keep }: { readonly base: string | null; readonly keep: boolean },
  dummyOf: DummySecrets,
): Promise<RehearsalSources | CommandResult> {
  const files = await repository.workingTree();
  const real = loadState(files);
  if ("exitCode" in real) return real;
  const status = await repository.status(files);
  const found = await findComparisonBase(repository, askedBase, async () => status);
  if (found !== undefined && "refusal" in found) return refused(found.refusal, found.exitCode);
  // On a clean main there is no change, and the fleet is its own base.
  const baseFiles = found ?? (status.mainBranch === null ? null : files);
  const hasBase = baseFiles?.paths.includes(FLEET_FILE) === true;

  const load = async (from: DesiredFiles) => loadForRehearsal(await withDummyCertificates(from, real, dummyOf));
  const head = await load(files);
  if (head.state === null)
    return {
      exitCode: EXIT.failed,
      document: { ok: false, diagnostics: head.diagnostics.map(diagnosticJson) },
      text: (paint) => `with the variable rehearsal set:\n${renderDiagnostics(head.diagnostics, paint)}`,
    };
  const base = hasBase ? (await load(baseFiles)).state : null;
  // Kept machines can start empty.
  if (hasBase && base === null && !keep) {
    const message = `the base ${baseFiles.origin} is not valid, so no machine can start from it`;
    const hint = "name another with --base, or use --keep";
    return refused({ code: "invalid-base", message, hint }, EXIT.notObserved);
  }
  const mainFiles = status.mainBranch === null ? files : await repository.at(status.mainBranch);
  const main = mainFiles === undefined ? null : loadDesired(mainFiles).state;
  const notes = (real.fleet.rehearsal?.certificates ?? [])
    .filter((path) => !files.paths.includes(path))
    .map((path) => `rehearsal.certificates lists ${path}, which is no file of the fleet.`);
  return { real, head: head.state, base, baseFiles: base === null ? null : baseFiles, main, notes };
}

async function withDummyCertificates(
  files: DesiredFiles,
  { fleet }: DesiredState,
  dummyOf: DummySecrets,
): Promise<DesiredFiles> {
  const paths = fleet.rehearsal?.certificates.filter((path) => files.paths.includes(path)) ?? [];
  if (paths.length === 0) return files;
  const text = await dummyOf("", "tls-certificate");
  return overlayWrites(
    files,
    paths.map((path) => ({ path, text })),
  );
}
