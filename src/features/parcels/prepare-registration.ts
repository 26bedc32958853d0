import { FILES_VERSION, needsMigration } from "../../desired/current-files.ts";
import type { Fleet } from "../../desired/desired-state.ts";
import { readDraft } from "../../desired/draft.ts";
import type { EditGuard } from "../../desired/edit/guarded-edit.ts";
import { nextGeneration } from "../../desired/edit/guarded-edit.ts";
import { refuseEdit } from "../../desired/edit/node-edits.ts";
import type { Authorship } from "../../desired/edit/node-statements.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { unknownParcelProblem } from "../../desired/edit/parcel-edits.ts";
import { generationOf } from "../../desired/generation-fence.ts";
import { parcelDirectory, parcelManifestPath, registrationFile, signatureFile } from "../../desired/layout.ts";
import { validateDraft } from "../../desired/load-desired.ts";
import { gateFacts } from "../../desired/parcels/gate-facts.ts";
import type { Parcel, Registration } from "../../desired/parcels/parcel.ts";
import { checkDraftDependencies, checkParcelReferences } from "../../desired/parcels/parcel-names.ts";
import { listParcelFiles } from "../../desired/parcels/read-parcel.ts";
import { runRegistrationChecks } from "../../desired/parcels/registration-checks.ts";
import { type ProblemText, problemAt } from "../../desired/problem-at.ts";
import { describeUnstatedErrexit } from "../../desired/rules/unstated-errexit.ts";
import { type Diagnostic, hasErrors, sortDiagnostics } from "../../kit/diagnostic.ts";
import { endSentence } from "../../kit/text.ts";
import { readYaml, type YamlSource } from "../../model/yaml/read-yaml.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { StepFacts } from "../../registration/contract.ts";
import { type ManifestChanges, registeredManifest, registrationText } from "./manifest-text.ts";

export interface RegistrationRequest
  extends ManifestChanges,
    Authorship,
    Partial<Pick<EditGuard, "generation" | "branchPoint">> {
  readonly id: string;
  /** The override flags that were given, each of which bypasses one check. */
  readonly allowed: readonly string[];
  /** The reason for all of the overrides. */
  readonly reason: string;
}

export interface PreparedRegistration {
  /** The writes for parcel.yaml, exactly as it will be signed, and for registration.yaml. */
  readonly writes: readonly FileWrite[];
  readonly parcel: Parcel;
  readonly registration: Registration;
  readonly fleet: Fleet;
  readonly warnings: readonly Diagnostic[];
}

export type BlockedRegistration = { readonly diagnostics: readonly Diagnostic[] };

/** Computes the files that `register` writes, except the signature, or returns all problems that block registration. */
export function prepareRegistration(
  files: DesiredFiles,
  request: RegistrationRequest,
): PreparedRegistration | BlockedRegistration {
  const { id, by, at } = request;
  const path = parcelManifestPath(id);
  const content = files.read(path);
  if (content === undefined) return refuseEdit(path, unknownParcelProblem(id, files));

  const { source, diagnostics } = readYaml(path, content);
  if (source === null) return { diagnostics };

  const text = registeredManifest(source.text, request, listParcelFiles(id, files, source));
  if (text === null) return refuseEdit(path, UNWRITABLE);

  const fresh: FileWrite[] = [registrationFile(id), signatureFile(id)].map((old) => ({ path: old, text: null }));
  const draft = readDraft(overlayWrites(files, [{ path, text }, ...fresh]));
  const entry = draft.parcels.find(({ stem }) => stem === id);
  const names =
    entry === undefined ? [] : [...checkParcelReferences(entry, draft), ...checkDraftDependencies(entry, draft)];

  const isReported = ({ code, key }: Diagnostic) =>
    code === "unregistered" || names.some((finding) => finding.code === code && finding.key === key);
  const own = validateDraft(draft)
    .diagnostics.filter((diagnostic) => diagnostic.file.startsWith(parcelDirectory(id)) && !isReported(diagnostic))
    .map((diagnostic): Diagnostic => (diagnostic.isErrorIfNew ? { ...diagnostic, severity: "error" } : diagnostic));
  if (entry === undefined || draft.fleet === null) return { diagnostics: own.length > 0 ? own : draft.diagnostics };
  if (draft.fleet.value.withdrawn.some(({ parcel }) => parcel === id)) return refuseEdit(path, withdrawn(id));

  const facts = gateFacts(entry.value, draft);
  const { findings, escapes } = runRegistrationChecks({ source: entry.source, facts, risk: entry.value.risk }, request);
  const all = sortDiagnostics([...own, ...names, ...findings, ...ambiguousVerify(entry.source)]);
  if (hasErrors(all)) return { diagnostics: all };

  // Parcels run in the order of their generations, so each needs a higher one than those before it.
  const above = Math.max(0, ...draft.parcels.map(({ value }) => value.registration?.generation ?? 0));
  const guard = { generation: request.generation ?? null, branchPoint: request.branchPoint, above };
  const generation = nextGeneration(generationOf(files)?.generation ?? 0, guard);
  const language = needsMigration(files) ? {} : { version: FILES_VERSION };
  const registration = { ...language, generation, by, at, targets: facts.targets.map(({ name }) => name), escapes };

  return {
    writes: [
      { path, text },
      { path: registrationFile(id), text: registrationText(registration) },
    ],
    parcel: { ...entry.value, registration },
    registration,
    fleet: draft.fleet.value,
    warnings: [...all, ...proofWarnings(entry.source, facts.steps)],
  };
}

function ambiguousVerify(source: YamlSource): readonly Diagnostic[] {
  const { verify, shell } = source.value;
  const isShell = typeof verify === "string" && (shell === undefined || shell === "sh" || shell === "bash");
  const problem = isShell ? describeUnstatedErrexit(verify) : null;
  return problem === null ? [] : [problemAt(source, ["verify"], "value", problem)];
}

function withdrawn(id: string): ProblemText {
  const hint = "Create a new parcel, or remove this parcel from `withdrawn` in roster/fleet.yaml.";
  return { code: "parcel-withdrawn", message: `the parcel ${id} is withdrawn`, hint };
}

const UNWRITABLE: ProblemText = {
  code: "edit-not-possible",
  message: "cannot edit parcel.yaml and keep its formatting",
  hint: "Put each key on its own line, and remove comments inside `payload`.",
};

/**
 * Warns about steps that cannot verify their effect. Such a parcel can still be registered, but an unprovable one never
 * counts as applied.
 */
function proofWarnings(source: YamlSource, steps: readonly StepFacts[]): readonly Diagnostic[] {
  return steps.flatMap(({ at, field, verdict, provable, reason, hint }) => {
    if (field === "rollback" || (provable && verdict !== "weak")) return [];
    const so = provable ? "" : "; this parcel can never be applied, only claimed";
    const text = { message: `${field} is ${verdict}: ${reason}${so}`, hint: sentence(hint) };
    return [
      problemAt(source, at, "value", { code: provable ? "weak-proof" : "unprovable", severity: "warning", ...text }),
    ];
  });
}

function sentence(text: string): string {
  return endSentence(text.charAt(0).toUpperCase() + text.slice(1));
}
