import type { Node } from "../desired/desired-state.ts";
import type { Parcel, ParcelSteps } from "../desired/parcels/parcel.ts";
import { payloadOf } from "../model/node/step.ts";
import type { DeclaredResource } from "../resources/contract.ts";
import type { ProcedureSpec } from "../resources/procedure/procedure-spec.ts";
import { verificationOf } from "../resources/procedure/verify.ts";
import { quote } from "../shell/text.ts";
import { analyzeShellStep, type StepVerdict } from "../shell-analysis/analyze-shell-step.ts";
import type { CommandUnit, ParcelBase, Reversal } from "./contract.ts";

export function commandUnit(base: ParcelBase, parcel: Parcel, steps: ParcelSteps): CommandUnit {
  const { provable, byHand } = proofOf(steps);
  return {
    ...base,
    kind: "command",
    provable,
    byHand,
    reversal: reversalOf(parcel, steps),
    // In many rounds there is nothing to do, which says nothing against `verify`.
    mustFailFirst: provable && parcel.recurrence === undefined,
    rollback: steps.rollback,
    notes: [],
    onFailure: steps.onFailure,
  };
}

export function reversalOf({ recurrence }: Parcel, steps: ParcelSteps): Reversal {
  if (recurrence !== undefined) return "recurring";
  if (steps.rollback === null) return "no-step";
  return proofOf(steps).rollsBackByHand ? "by-hand" : "runs";
}

export function commandParcelResources(
  parcel: Parcel,
  steps: ParcelSteps,
  node: Node | null,
): Pick<DeclaredResource, "spec">[] {
  const spec = procedureOf(parcel, steps, node?.name ?? "$NODE");
  return [{ spec: node?.os === "macos" ? { ...spec, verify: portableVerify(spec.verify) } : spec }];
}

/**
 * Rewrites a `check_file` verification as a shell command for macOS, because the built-in file query needs GNU stat.
 */
function portableVerify(verify: ProcedureSpec["verify"]): ProcedureSpec["verify"] {
  if (verify === null || typeof verify === "string" || !("check_file" in verify)) return verify;
  const { path, sha256 } = verify.check_file;
  return `{ sha256sum || shasum -a 256 || openssl dgst -sha256; } <${quote(path)} 2>/dev/null | grep ${sha256}`;
}

/** Returns whether a parcel must be applied manually. */
export function isManualParcel({ change }: Parcel): boolean {
  return change.kind === "command" && proofOf(change).byHand !== null;
}

function procedureOf({ id, files, recurrence, registration }: Parcel, steps: ParcelSteps, node: string): ProcedureSpec {
  const round = recurrence?.round ?? null;
  return {
    type: "procedure",
    id: `procedure:${id}`,
    parcel: id,
    node,
    confirm: steps.confirm,
    shell: steps.shell === "bash" ? "bash" : "sh",
    run_as: steps.runAs,
    // A parcel keeps the meaning that its steps had when it was signed.
    ...(registration?.version !== undefined && { is_strict: true }),
    apply: steps.apply,
    verify: proofOf(steps).verifies ? steps.verify : null,
    rollback: steps.rollback,
    backup: steps.backup,
    payload: payloadOf(files),
    ...(round !== null && { round_start: Math.floor(Date.parse(round.startedAt) / 1000) }),
  };
}

interface ParcelProof {
  /** Whether rollcall can verify that the parcel is applied. */
  readonly provable: boolean;
  /** Whether the parcel's `verify` step is meaningful and worth running. */
  readonly verifies: boolean;
  /** What a person has to do on each node, or null if runs apply it. */
  readonly byHand: string | null;
  readonly rollsBackByHand: boolean;
}

/** The verdicts of steps that are not valid commands or never finish. Such steps are never sent to a node. */
const NEVER_RUN = new Set<StepVerdict>(["empty", "prose", "syntax-error", "hangs"]);

const MAX_INSTRUCTION_LENGTH = 1000;

const judged = new WeakMap<ParcelSteps, ParcelProof>();

function proofOf(steps: ParcelSteps): ParcelProof {
  const known = judged.get(steps);
  if (known !== undefined) return known;
  const proof = judge(steps);
  judged.set(steps, proof);
  return proof;
}

function judge({ shell, apply, verify, rollback }: ParcelSteps): ParcelProof {
  const delivers = analyzeShellStep({ text: apply, field: "apply", shell });
  const verification = verificationOf(verify);
  const reads =
    verification.kind === "step"
      ? analyzeShellStep({ text: verification.run, field: "verify", shell })
      : { provable: true };
  const wrong = "verdict" in reads && NEVER_RUN.has(reads.verdict) ? reads : delivers;
  const instruction = apply.trim().replace(/\s+/g, " ").slice(0, MAX_INSTRUCTION_LENGTH);
  const cause =
    delivers.verdict === "prose"
      ? ""
      : ` (no run does it, because of its ${wrong === delivers ? "apply" : "verify"}: ${wrong.reason})`;
  const byHand = NEVER_RUN.has(wrong.verdict) ? instruction + cause : null;
  const undoes = analyzeShellStep({ text: rollback ?? "", field: "rollback", shell });
  const rollsBackByHand = byHand !== null || NEVER_RUN.has(undoes.verdict);
  return { provable: delivers.provable && reads.provable, verifies: reads.provable, byHand, rollsBackByHand };
}
