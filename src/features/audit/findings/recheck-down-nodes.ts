import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import type { Advice, NextStep } from "../../../model/next-step.ts";
import { type NodeOutcome, OUTCOMES } from "../../../model/node/node-outcome.ts";
import type { Heartbeat } from "../../../model/observed/node-record.ts";
import type { ObservedState } from "../../../observed/observed-state.ts";
import { type DownStatus, downStatus } from "../../../plan/status/down-verdict.ts";
import type { AuditScope } from "./audit-scope.ts";

/** The result of rechecking a node that an operator marked as down. */
export interface RecheckedDownNode {
  readonly node: string;
  readonly reason: string;
  readonly by: string;
  readonly since: string;
  /** How the node is rechecked: `reachable`, or a probe. */
  readonly recheck: string;
  readonly standing: Exclude<DownStatus["standing"], "none">;
  /** The result of the recheck, or null if it did not run, in which case `message` gives the reason. */
  readonly asked: NonNullable<Heartbeat["recheck"]> | null;
  readonly message: string;
  /** The command that the operator should run next. Empty while the node still counts as down. */
  readonly advice: Advice;
}

interface Context {
  readonly observedState: ObservedState;
  readonly outcomes: readonly NodeOutcome[];
  readonly main: AuditScope["main"];
  readonly run: RunContext;
}

/** Rechecks every node that is marked as down, using either the audit's connection attempt or the node's probe. */
export async function recheckDownNodes(
  works: readonly NodeWork[],
  context: Context,
): Promise<readonly RecheckedDownNode[]> {
  const asked = works.filter(({ node }) => node.down !== null && node.inactive === undefined);
  return inParallel(asked, context.run.parallel, (work) => recheckOne(work, context));
}

async function recheckOne({ node }: NodeWork, context: Context): Promise<RecheckedDownNode> {
  const { down, name } = node;
  if (down === null) throw new Error(`${name} has no verdict`);

  const { observedState, run } = context;
  const recheckResult = await runRecheck(node, down.recheck, context);
  const before = observedState.heartbeats.get(name);
  const after = recheckResult.asked === null ? before : withRecheck(before, recheckResult.asked);
  const { standing } = downStatus(down, after, run.clock.now());
  if (standing === "none") throw new Error(`${name} has a verdict`);

  const { reason, by, since, recheck } = down;
  return {
    node: name,
    reason,
    by,
    since,
    recheck,
    standing,
    ...recheckResult,
    advice: adviceAfterRecheck(name, standing),
  };
}

async function runRecheck(
  { name, address }: NodeWork["node"],
  recheck: string,
  { outcomes, main, run }: Context,
): Promise<Pick<RecheckedDownNode, "asked" | "message">> {
  const at = run.clock.now().toISOString();
  if (recheck === "never") return { asked: null, message: "not tested: its recheck is never" };
  if (recheck === "reachable") {
    const outcome = outcomes.find((candidate) => candidate.node === name);
    if (outcome === undefined || outcome.outcome === "unsupported-os") {
      return { asked: null, message: "not tested: rollcall cannot read this node" };
    }
    const passed = OUTCOMES[outcome.outcome].observed;
    const message = passed ? "it answers" : `${outcome.outcome}: ${run.secrets.redact(outcome.message)}`;
    return { asked: { at, passed, message: message.slice(0, 4000) }, message };
  }
  if (!main.is) return { asked: null, message: `not tested: ${main.why}; rechecks run only as declared on main` };

  const { passed, message } = await main.recheck.run(recheck, address);
  const shown = run.secrets.redact(message);
  return { asked: { at, passed, message: shown }, message: shown };
}

function withRecheck(before: Heartbeat | undefined, recheck: NonNullable<Heartbeat["recheck"]>): Heartbeat {
  if (before !== undefined) return { ...before, recheck };
  return {
    observed_at: null,
    attempted_at: recheck.at,
    outcome: "unreachable",
    message: "",
    failing_since: null,
    recheck,
  };
}

function adviceAfterRecheck(node: string, standing: RecheckedDownNode["standing"]): Advice {
  if (standing === "down") return [];
  const up: NextStep = { do: "mark-up", node };
  return standing === "recovered" ? [up] : [up, { do: "mark-down", node }];
}
