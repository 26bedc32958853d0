import type { DesiredState } from "../../desired/desired-state.ts";
import { redactSecretsDeep } from "../../engine/node/masked.ts";
import type { NodeWork } from "../../engine/node/node-work.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import { referencedFilesJson } from "../../output/json/referenced-files.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import type { Paint } from "../../output/text/colour.ts";
import { awaitsData } from "../../plan/data/awaiting-cause.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";
import { createAncestorReader } from "../../workspace/earlier-commits.ts";
import { howToReachMainHint } from "../../workspace/next-step-to-main.ts";
import type { Ports } from "../../workspace/ports.ts";
import { type NodePorts, refuseRecurringUnit, runOverNodes } from "../../workspace/selected-fleet.ts";
import type { Selection } from "../../workspace/selectors.ts";
import { findKeepOffers, listKeepCommands } from "../keep/keep-offers.ts";
import { Notifier } from "../monitoring/notifier.ts";
import { refuseUnmergedCheckout } from "../rollouts/apply/apply.ts";
import { renderBoardAndMetricsFiles } from "../rollouts/observed-pages.ts";
import { auditJson } from "./audit-json.ts";
import { type AuditResult, audit } from "./findings/audit-fleet.ts";
import type { AuditScope } from "./findings/audit-scope.ts";
import { auditAlert } from "./report/audit-alert.ts";
import { renderAudit } from "./report/render-audit.ts";

export type AuditPorts = NodePorts & Pick<Ports, "store" | "recheck">;

/**
 * Runs `audit`, which checks nodes and compares them with the observed state. It exits with 1 for drift, revoked access, something that does not work,
 * a role that waits for data or an overdue fact such as a certificate, 3 for drift that could not be recorded, and 4 if a node was not checked or the state is damaged.
 */
export async function runAudit(
  ports: AuditPorts,
  selection: Selection,
  report: (audited: FinishedAudit) => Promise<CommandResult> = async ({ answer }) => answer,
): Promise<CommandResult> {
  const { repository, recheck } = ports;
  return runOverNodes(ports, selection, EXIT.notObserved, async (fleet) => {
    const recurring = refuseRecurringUnit(fleet, selection);
    if (recurring !== null) return recurring;

    const { files, works, run, view, state, secrets } = fleet;
    const repositoryStatus = await repository.status(files);
    const objection = refuseUnmergedCheckout(repositoryStatus);
    const store = repositoryStatus.head === null ? null : ports.store(state.fleet.observedBranch);
    const locked = objection === null ? ((await store?.objection()) ?? null) : null;
    if (locked !== null) return refused(locked, EXIT.notObserved);

    const { mainBranch: branch, head: commit } = repositoryStatus;
    const pages = (state: DesiredState, observedState: ObservedState) =>
      renderBoardAndMetricsFiles(
        { state, branch: branch ?? "main", commit: commit ?? "" },
        observedState,
        run.clock.now(),
      );
    const main: AuditScope["main"] =
      objection === null ? { is: true, recheck, pages } : { is: false, why: objection.message };

    const commits = createAncestorReader(repository, { commit, files }, ports.signatures, run.clock.now());
    const result = await audit(works, run, { state, secrets, commits, store, main });
    const status = auditStatus(works, result);
    const audited = {
      ...result,
      ...status,
      generation: state.fleet.generation,
      toMain: howToReachMainHint(repositoryStatus),
    };

    const keepOffers = await findKeepOffers(
      repository,
      { state, observedState: result.observedState },
      result.corrective,
    );
    const answer = {
      exitCode: auditExit(status, result),
      document: { ...auditJson(result, view.leftOut), ...referencedFilesJson(result.reports, files) },
      text: (paint: Paint) => renderAudit(audited, view, paint, listKeepCommands(keepOffers)),
    };

    const notifier = new Notifier(state.fleet, run);
    notifier.notify([auditNotification(audited, answer.exitCode, run)]);
    return notifier.withDeliveryResult(
      await report({ view: audited, answer, run, keepOffers, ofMain: objection === null }),
    );
  });
}

/** Builds the notification sent after every audit, so that a monitor can detect when audits stop. */
function auditNotification(
  view: FinishedAudit["view"],
  exitCode: number,
  { runId, clock, secrets }: RunContext,
): Notification {
  const { outcomes, corrective, unread, fullDisks } = view;
  const data = {
    run_id: runId,
    nodes: outcomes.length,
    drift: corrective.length,
    not_observed: unread.length,
    exit_code: exitCode,
    full_disks: fullDisks.length,
    ...redactSecretsDeep(auditAlert(view), (text) => secrets.redact(text)),
  };
  return { id: `${runId}/audit`, type: "rollcall.audit.completed", time: clock.now().toISOString(), data };
}

/** A finished audit, as passed to the code that reports it. */
export interface FinishedAudit {
  readonly view: AuditResult & AuditStatus & { readonly generation: number; readonly toMain: string | null };
  readonly answer: CommandResult;
  readonly run: RunContext;
  readonly keepOffers: Awaited<ReturnType<typeof findKeepOffers>>;
  /** True if the audit used the unmodified main branch. */
  readonly ofMain: boolean;
}

/** How complete an audit was. */
export interface AuditStatus {
  /** The nodes that could not be checked and are not marked down. */
  readonly unread: readonly string[];
  /** The reason why the audit verified nothing, or null if it verified something. An empty audit must not pass. */
  readonly nothing: string | null;
}

function auditStatus(works: readonly NodeWork[], result: AuditResult): AuditStatus {
  const { outcomes, verdicts, compared, atWork } = result;
  const down = new Set(verdicts.filter(({ standing }) => standing === "down").map(({ node }) => node));
  const unread = outcomes.filter(
    ({ node, outcome }) => !OUTCOMES[outcome].observed && outcome !== "unsupported-os" && !down.has(node),
  );

  const read = outcomes.filter(({ outcome }) => OUTCOMES[outcome].observed && outcome !== "skipped");
  const names = new Set(read.map(({ node }) => node));
  const enforced = works.some(
    ({ node, roles }) => names.has(node.name) && roles.some(({ mode }) => mode === "enforce"),
  );

  const isAllAtWork = atWork.length > 0 && atWork.length === works.length;
  const nothing = isAllAtWork
    ? null
    : read.length === 0
      ? "no node answered: the state of the fleet is unknown"
      : enforced && compared === 0
        ? "nothing was compared: every unit is declined or claimed on the nodes that answered"
        : null;
  return { unread: unread.map(({ node }) => node), nothing };
}

function auditExit({ unread, nothing }: AuditStatus, result: AuditResult): number {
  const { corrective, intentional, hadObservedState, recorded, damaged } = result;
  // Without earlier observed state, drift cannot be distinguished from a pending change, so both count.
  const drift =
    [
      corrective,
      result.drained,
      result.revoked,
      result.exposedSecrets,
      result.broken,
      result.leftovers,
      result.behind,
    ].some(({ length }) => length > 0) ||
    (!hadObservedState && intentional.length > 0);
  if (drift && recorded.ok === false) return EXIT.unreported;

  // Damaged files on `observed-live` are ignored because this audit has rewritten them.
  const isDamaged = damaged.some(({ path }) => !/^(reports\/|heartbeats\.json$)/.test(path));
  if (unread.length > 0 || nothing !== null || isDamaged || recorded.ok === false) return EXIT.notObserved;
  if (result.aging.some(({ overdue }) => overdue) || result.plans.some(awaitsData)) return EXIT.failed;
  return drift ? EXIT.failed : EXIT.ok;
}
