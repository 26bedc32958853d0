import { type AuditResult, audit } from "../../engine/audit/audit.ts";
import type { AuditScope } from "../../engine/audit/audit-scope.ts";
import type { NodeWork } from "../../engine/node/node-work.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { OUTCOMES } from "../../model/node/node-outcome.ts";
import type { ObservedState } from "../../observed/observed-state.ts";
import type { Notification } from "../../plan/rollout/notifications.ts";
import { renderAudit } from "../../render/audit/audit.ts";
import type { Paint } from "../../render/text/colour.ts";
import { auditJson } from "../json/checks.ts";
import { Notifier } from "../notifier.ts";
import type { Ports } from "../ports.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { observedPages } from "../rollout/observed-pages.ts";
import { wayToMain } from "../way-to-main.ts";
import { objectionTo } from "./apply.ts";
import { type NodePorts, runOverNodes } from "./selected-fleet.ts";
import type { Selection } from "./selectors.ts";

export type AuditPorts = NodePorts & Pick<Ports, "store" | "recheck">;

/**
 * `audit`: the whole fleet, or who was asked for, read and held against the record. 0 no drift · 1 drift that arose on nodes ·
 * 3 found, and could not be recorded · 4 some node was not observed, nobody was, or the record is broken (DESIGN §5).
 */
export async function runAudit(
  ports: AuditPorts,
  selection: Selection,
  told: (audited: Audited) => Promise<CommandResult> = async ({ answer }) => answer,
): Promise<CommandResult> {
  const { repository, recheck } = ports;
  return runOverNodes(ports, selection, EXIT.notObserved, async ({ files, works, run, view, state }) => {
    const repositoryStatus = await repository.status(files);
    const objection = objectionTo(repositoryStatus);
    const store = repositoryStatus.head === null ? null : ports.store(state.fleet.observedBranch);
    const locked = objection === null ? ((await store?.objection()) ?? null) : null;
    if (locked !== null) return refused(locked, EXIT.notObserved);
    const { mainBranch: branch, head: commit } = repositoryStatus;
    const pages = (observedState: ObservedState) =>
      observedPages({ state, branch: branch ?? "main", commit: commit ?? "" }, observedState, run.clock.now());
    const main: AuditScope["main"] =
      objection === null ? { is: true, recheck, pages } : { is: false, why: objection.message };
    const result = await audit(works, run, { state, store, main });
    const came = auditStatus(works, result);
    const audited = { ...result, ...came, generation: state.fleet.generation, toMain: wayToMain(repositoryStatus) };
    const answer = {
      exitCode: auditExit(came, result),
      document: auditJson(result, view.leftOut),
      text: (paint: Paint) => renderAudit(audited, view, paint),
    };
    const notifier = new Notifier(state.fleet, run);
    notifier.notify([auditNotification(audited, run)]);
    return notifier.withDeliveryResult(await told({ view: audited, answer, run, ofMain: objection === null }));
  });
}

/** Told after each audit: who expects it notices when audits stop. */
function auditNotification(
  { outcomes, corrective, unread }: Audited["view"],
  { runId, clock }: RunContext,
): Notification {
  const data = { run_id: runId, nodes: outcomes.length, drift: corrective.length, not_observed: unread.length };
  return { id: `${runId}/audit`, type: "rollcall.audit.completed", time: clock.now().toISOString(), data };
}

/** An audit that is over, for who tells of it. */
export interface Audited {
  readonly view: AuditResult & AuditStatus & { readonly generation: number; readonly toMain: string | null };
  readonly answer: CommandResult;
  readonly run: RunContext;
  /** What was audited is main's, unchanged. */
  readonly ofMain: boolean;
}

/** What an audit comes to. */
export interface AuditStatus {
  /** Of whom nothing is known as it is now, and no live verdict says why. */
  readonly unread: readonly string[];
  /** Why nothing at all was proved by this audit; null: something was. Never green on zero. */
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
  // Without a record nobody can tell whose doing it is.
  const drift = corrective.length > 0 || (!hadObservedState && intentional.length > 0);
  if (drift && recorded.ok === false) return EXIT.unreported;
  // What is damaged on observed-live was written anew by this audit.
  const broken = damaged.some(({ path }) => !/^(reports\/|heartbeats\.json$)/.test(path));
  if (unread.length > 0 || nothing !== null || broken || recorded.ok === false) return EXIT.notObserved;
  return drift ? EXIT.failed : EXIT.ok;
}
