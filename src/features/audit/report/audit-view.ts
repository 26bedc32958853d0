import type { Advice } from "../../../model/next-step.ts";
import type { DriftReport } from "../../../model/node/drift-report.ts";
import type { FullDisk } from "../../../model/node/machine-usage.ts";
import type { NodeOutcome } from "../../../model/node/node-outcome.ts";
import type { NodePendingUpdates } from "../../../output/text/pending-updates.ts";
import type { Phrase } from "../../../output/text/phrase.ts";
import type { UnitPlan } from "../../../plan/fleet/fleet-plan.ts";
import type { UnreachableNode } from "../../../plan/fleet/unreachable-nodes.ts";
import type { OpenLeftover } from "../../../plan/leftovers/open-leftovers.ts";
import type { AgingStatus } from "../../../plan/status/aging-status.ts";
import type { AuditFindings } from "../../../plan/status/audit-findings.ts";
import type { BrokenResource } from "../../../plan/status/broken-resources.ts";
import type { DrainCause } from "../../../plan/status/drain-cause.ts";
import type { RevokedAccess } from "../../../plan/status/revoked-access.ts";
import type { NodeBehind } from "../../../plan/upgrades/nodes-behind.ts";
import type { BusyNode } from "../findings/busy-nodes.ts";
import type { ExposedSecret } from "../findings/exposed-secrets.ts";
import type { NodeWarning } from "../findings/node-warnings.ts";

/** The findings of an audit, prepared for display. */
export interface AuditView extends AuditFindings {
  readonly generation: number;
  readonly atWork: readonly BusyNode[];
  readonly outcomes: readonly NodeOutcome[];
  readonly reports: readonly Pick<DriftReport, "host" | "items">[];
  readonly unreachable: readonly UnreachableNode[];
  readonly verdicts: readonly VerdictView[];
  readonly plans: readonly UnitPlan[];
  readonly drained: readonly (DrainCause & { readonly unit: string })[];
  readonly broken: readonly BrokenResource[];
  readonly exposedSecrets?: readonly ExposedSecret[];
  readonly leftovers?: readonly OpenLeftover[];
  readonly revoked?: readonly RevokedAccess[];
  readonly behind?: readonly NodeBehind[];
  readonly differingImages?: readonly NodeWarning[];
  readonly leftoverFiles?: readonly NodeWarning[];
  readonly undeclaredStacks?: readonly NodeWarning[];
  readonly fullDisks?: readonly FullDisk[];
  readonly revocationSteps: Advice;
  readonly aging: readonly AgingStatus[];
  readonly updates: readonly NodePendingUpdates[];
  readonly damaged: readonly { readonly path: string; readonly message: string }[];
  readonly hadObservedState: boolean;
  readonly recorded:
    | { readonly ok: true }
    | { readonly ok: null; readonly why: string }
    | { readonly ok: false; readonly code: string; readonly message: string; readonly hint: string };
  readonly unread: readonly string[];
  readonly nothing: string | null;
  /** The command that gets the audited changes onto main, or null if they are already there. */
  readonly toMain: string | null;
}

interface VerdictView {
  readonly node: string;
  readonly reason: string;
  readonly by: string;
  readonly since: string;
  readonly standing: string;
  readonly message: string;
  readonly advice: Advice;
}

/** One thing that an audit found, however many nodes have it. */
export interface AuditCause {
  /** A sentence that names the nodes, without its full stop. */
  readonly words: Phrase;
  /** The sentence for an alert, if `words` may quote a program. */
  readonly withoutLog?: Phrase;
  readonly nodes: readonly string[];
  readonly advice: Advice;
  /** What the step achieves, as in "to undo that". */
  readonly purpose?: string;
  /** When it was first seen, in RFC 3339 format. */
  readonly since?: string | null;
  /** The pull request on which the step's comment belongs. */
  readonly pullRequest?: number | null;
}

export interface AuditSection {
  readonly title: string;
  /** A problem needs a person, a change waits for its rollout, and a note needs nothing now. */
  readonly kind: "problem" | "change" | "note";
  readonly causes: readonly AuditCause[];
}
