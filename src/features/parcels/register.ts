import type { Fleet } from "../../desired/desired-state.ts";
import { readFleet } from "../../desired/draft.ts";
import { type EditOutcome, guardedEdit } from "../../desired/edit/guarded-edit.ts";
import { readGenerationFromFile } from "../../desired/generation-fence.ts";
import {
  ALLOWED_SIGNERS,
  parcelDirectory,
  parcelManifestPath,
  registrationFile,
  signatureFile,
} from "../../desired/layout.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { checkParcelsImmutable } from "../../desired/parcels/parcel-fence.ts";
import { needsSignature, parcelTextToSign } from "../../desired/parcels/statement.ts";
import { signersOf, trustedSigners } from "../../desired/parcels/trusted-signers.ts";
import { fileDiagnostic, type ProblemText } from "../../desired/problem-at.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { formatCommand } from "../../model/next-step.ts";
import { diagnosticJson } from "../../output/json/diagnostics.ts";
import { pickJsonFields } from "../../output/json/fields.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import { renderDiagnostics } from "../../output/text/diagnostics.ts";
import type { DesiredEditor } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { ParcelSigner, SignatureVerifier } from "../../ports/parcel-signatures.ts";
import type { Repository } from "../../ports/repository.ts";
import {
  type BlockedRegistration,
  type PreparedRegistration,
  prepareRegistration,
  type RegistrationRequest,
} from "./prepare-registration.ts";
import { type RegisteredParcel, renderRegistration } from "./render-registration.ts";

export interface RegisterPorts {
  readonly editor: DesiredEditor;
  readonly repository: Pick<Repository, "status" | "at">;
  readonly signer: ParcelSigner;
  readonly signatures: SignatureVerifier;
}

export interface RegisterRequest extends RegistrationRequest {
  readonly generation: number | null;
  /** The signing key file, or null to use the default key if a signature is required. */
  readonly key: string | null;
}

/**
 * Runs `register`, which checks a parcel, freezes its targets and payload, signs it and increments the generation in
 * one edit. A parcel that is already on main is only signed again. If blocked, it writes nothing and exits with 2.
 */
export async function runRegister(ports: RegisterPorts, given: RegisterRequest): Promise<CommandResult> {
  const request = { ...given, branchPoint: readGenerationFromFile(await ports.editor.branchPoint?.())?.generation };
  if (request.allowed.length > 0 && request.reason.trim() === "") return refused(REASON_MISSING, EXIT.usage);

  const { repository, editor } = ports;
  const { mainBranch } = await repository.status();
  const main = mainBranch === null ? undefined : await repository.at(mainBranch);
  const first = await editor.exclusively((files, freshId) => ({
    writes: [],
    result: { ...attempt(files, { main, freshId, signed: null }, request), files, freshId },
  }));
  if (first.kind === "busy") return refused({ ...first, code: "busy" }, EXIT.refused);

  const { files, freshId, ...found } = first.result;
  if (!found.outcome.ok || "diagnostics" in found.prepared) return blocked(found.outcome);

  const signed = await signedBy(ports, found.prepared, { files, main, key: request.key });
  if ("problem" in signed) {
    const problem = fileDiagnostic(parcelManifestPath(request.id), { code: "signature", ...signed.problem });
    return blocked({ ...found.outcome, diagnostics: [problem] });
  }

  // Signing may wait for a passphrase, so it ran outside the edit lock. The edit is recomputed under the lock.
  const answer = await editor.exclusively((now) => {
    const last = attempt(now, { main, freshId, signed }, request);
    return { writes: last.outcome.writes, result: last };
  });
  if (answer.kind === "busy") return refused({ ...answer, code: "busy" }, EXIT.refused);

  const { outcome, prepared } = answer.result;
  if (!outcome.ok || "diagnostics" in prepared) return blocked(outcome);

  const { registration, warnings } = prepared;
  const { generation, writes } = outcome;
  const { signer } = signed;
  return registered({
    id: request.id,
    registration,
    signer,
    generation,
    writes,
    warnings: [...warnings, ...signed.warnings],
  });
}

interface SignedStatement {
  readonly statement: string;
  /** The signature, or null if none is required. */
  readonly signature: string | null;
  readonly signer: string | null;
  readonly warnings: readonly Diagnostic[];
}

interface AttemptContext {
  readonly main: DesiredFiles | undefined;
  /** The ID to assign to the fleet if it has none yet. It is part of the signed text. */
  readonly freshId: string;
  readonly signed: SignedStatement | null;
}

/** Computes the complete registration edit. It is first called without a signature, to find problems before signing. */
function attempt(
  files: DesiredFiles,
  { main, freshId, signed }: AttemptContext,
  request: RegisterRequest,
): { readonly outcome: EditOutcome; readonly prepared: PreparedRegistration | BlockedRegistration } {
  const { id, generation } = request;
  const isMerged = main?.read(registrationFile(id)) !== undefined;
  const ready = main !== undefined && isMerged ? signAgain(files, main, request) : prepareRegistration(files, request);
  const found = "diagnostics" in ready ? ready : { ...ready, fleet: identified(ready.fleet, freshId) };
  const moved =
    signed !== null && "writes" in found && parcelTextToSign(found.parcel, found.fleet) !== signed.statement;
  const prepared = moved ? { diagnostics: [fileDiagnostic(parcelManifestPath(id), MOVED)] } : found;

  const signature = signed?.signature ?? null;
  // A parcel that is already on main keeps its old signature if no new one is needed.
  const signing = isMerged && signature === null ? [] : [{ path: signatureFile(id), text: signature }];
  const edit = "diagnostics" in prepared ? prepared : { writes: [...prepared.writes, ...signing] };

  // Derived counters order parcels by their merge, so the generation need not reach that of the registration.
  const above = "diagnostics" in prepared || files.counters !== undefined ? null : prepared.registration.generation - 1;
  return {
    outcome: guardedEdit(files, { generation, above, branchPoint: request.branchPoint }, () => edit, freshId),
    prepared,
  };
}

function identified(fleet: Fleet, freshId: string): Fleet {
  return { ...fleet, identity: fleet.identity ?? { id: freshId, home: null } };
}

interface SigningFiles {
  readonly files: DesiredFiles;
  readonly main: DesiredFiles | undefined;
  readonly key: string | null;
}

async function signedBy(
  { signer, signatures }: RegisterPorts,
  { parcel, fleet }: PreparedRegistration,
  { files, main, key }: SigningFiles,
): Promise<SignedStatement | { readonly problem: { readonly message: string; readonly hint: string } }> {
  const statement = parcelTextToSign(parcel, fleet);
  const fleets = [fleet, main === undefined ? undefined : readFleet(main).value?.value];
  if (key === null && !needsSignature(parcel, fleets))
    return { statement, signature: null, signer: null, warnings: [] };

  const signers = signersOf(files);
  const signed = await signer.sign(statement, key, signers);
  if (signed.kind === "problem") return { problem: { message: signed.detail, hint: signed.hint } };

  const bytes = new TextEncoder().encode(signed.signature);
  const verdict = await signatures.verify(statement, bytes, signers);
  if (verdict.kind === "problem") return { problem: { message: verdict.detail, hint: verdict.hint ?? MOVED.hint } };

  const merged = main === undefined ? verdict : await signatures.verify(statement, bytes, trustedSigners(files, main));
  const warnings = merged.kind === "good" ? [] : [fileDiagnostic(ALLOWED_SIGNERS, notMerged(verdict.signer))];
  return { statement, signature: signed.signature, signer: verdict.signer, warnings };
}

function registered(parcel: RegisteredParcel): CommandResult {
  const { id, registration, signer, generation, writes, warnings } = parcel;
  const { targets, escapes } = registration;
  const changed = writes.map(({ path }) => path);
  return {
    exitCode: EXIT.ok,
    document: {
      ok: true,
      generation,
      parcel: id,
      targets,
      escapes: escapes.map((override) => pickJsonFields(override, "gate", "reason", "by")),
      signer,
      changed,
      diagnostics: warnings.map(diagnosticJson),
    },
    text: (paint) => renderRegistration(parcel, paint),
  };
}

function blocked({ generation, diagnostics }: EditOutcome): CommandResult {
  return {
    exitCode: EXIT.refused,
    document: { ok: false, generation, diagnostics: diagnostics.map(diagnosticJson) },
    text: (paint) => renderDiagnostics(diagnostics, paint),
  };
}

/** Returns the warning for a signing key that is not on main yet. A pull request cannot authorize its own key. */
function notMerged(signer: string): ProblemText {
  return {
    code: "signer-not-merged",
    severity: "warning",
    message: `the main branch does not list the key of ${signer} yet, so a pull request with this parcel is blocked`,
    hint: "Merge the change of roster/allowed_signers first.",
  };
}

const MOVED: ProblemText = {
  code: "changed-meanwhile",
  message: "the parcel was changed while it was being signed",
  hint: "Run the command again.",
};

const REASON_MISSING: Refusal = {
  code: "reason-missing",
  message: "overriding a check requires --reason",
  hint: 'explain why the override is safe: --reason "same path on every node"',
};

/** Prepares a merged parcel for a new signature, for example after its signer has left. Its content must not change. */
function signAgain(
  files: DesiredFiles,
  main: DesiredFiles,
  request: RegistrationRequest,
): PreparedRegistration | BlockedRegistration {
  const { id, canary, concurrent, risk, allowed } = request;
  const changed = checkParcelsImmutable(main, files).filter(({ file }) => file.startsWith(parcelDirectory(id)));
  if (changed.length > 0) return { diagnostics: changed };
  if (canary !== null || concurrent !== null || risk !== null || allowed.length > 0) {
    const message = `the parcel ${id} is registered in ${main.origin} and never changes`;
    const hint = `Create a new parcel: \`${formatCommand("parcel new", "ID")}\`. To sign this parcel again, pass no flag except --key.`;
    return { diagnostics: [fileDiagnostic(parcelManifestPath(id), { code: "parcel-immutable", message, hint })] };
  }

  const { state, diagnostics } = loadDesired(files);
  const parcel = state?.parcels.get(id);
  const manifest = files.read(parcelManifestPath(id))?.bytes();
  if (state === null || !parcel?.registration || manifest === undefined) return { diagnostics };

  const writes = [{ path: parcelManifestPath(id), text: manifest }];
  return { writes, parcel, registration: parcel.registration, fleet: state.fleet, warnings: [] };
}
