import { expect } from "vitest";
import { rolloutIssue } from "../../../src/features/github/merge/merge-issues.ts";
import { mergeSummaryRow, rolloutView } from "../../../src/features/github/merge/merge-rows.ts";
import { mergeSummary } from "../../../src/features/github/merge/merge-summary.ts";
import { currentPlan } from "../../../src/plan/fleet/unit-status.ts";
import type { World } from "../laws/world/world.ts";
import { isAgent, nextIn, run, textOf, withoutKind } from "./story.ts";

/** What every command reports for one state of the unit `a`. */
export interface Answers {
  /** Exit codes of `reconcile`, `board`, `audit`, `check` and `rollout status`. */
  readonly exits: string;
  /** The same for an agent, whose failure on a node also fails the audit. */
  readonly agentExits?: string;
  /** Text that the output must contain. */
  readonly says: string;
  /** The suggested command. It is omitted if no command helps or none is needed. */
  readonly next?: string;
  /** The same for an agent, which has no data to protect. */
  readonly agentNext?: string;
}

/** Asserts that the commands and the GitHub pages all report the same status and next step. */
export async function expectAnswers(world: World, answers: Answers): Promise<void> {
  const { exits, agentExits = exits, says } = answers;
  const next = (isAgent(world) ? answers.agentNext : undefined) ?? answers.next ?? "";
  const codes: (number | null)[] = [];
  for (const verb of ["reconcile", "board", "audit", "check", "status of a"]) {
    await run(world, verb);
    codes.push(world.told?.result?.exitCode ?? null);
    const text = textOf(world);
    if (verb !== "audit" && verb !== "check") expect(text, verb).toContain(says);
    // `check` does not read the observed state, so it cannot suggest a next step.
    expect(nextIn(text), verb).toBe(verb === "check" ? "" : next);
  }
  const [plan] = currentPlan(world.state, world.observedState, new Date(world.nowMs)).units;
  expect(codes.join(" ")).toBe(plan?.unit.kind === "agent" ? agentExits : exits);
  const { summary, issue } = onGitHub(world);
  expect(summary).toContain(`**${says}**`);
  if (issue === null) return;
  expect(issue).toContain(`**${says}**`);
  const typed = next.split(", or ").flatMap((one) => {
    const comment = one.replace(
      /(?<=^|: )rollcall (rollout |(?=apply |check |audit |revert |reconcile ))/,
      "/rollcall ",
    );
    // An issue also offers to mark a node down that does not answer.
    const node = /^rollcall audit (\S+)$/.exec(one)?.[1];
    return node === undefined ? comment : [comment, `/rollcall down ${node} --reason "…"`];
  });
  const expected = typed.map((step) => step.replace(/(?<=^|: )\/?rollcall .*?(?= \(|$)/, "`$&`")).join(", or ");
  expect(/^\*\*next:\*\* (.*)$/m.exec(issue)?.[1]).toBe(next === "" ? undefined : expected);
}

/** Renders the summary of a merge run, and the rollout's issue if it has one. */
function onGitHub(world: World): { readonly summary: string; readonly issue: string | null } {
  const [plan] = currentPlan(world.state, world.observedState, new Date(world.nowMs)).units;
  if (plan === undefined) throw new Error("there is no unit");
  const issue = rolloutView(plan, null);
  const view = { generation: 1, commit: null, standing: "", accepted: null };
  const none = { todo: [], pullRequests: [], escalations: [], moved: [], notes: [], problems: [] };
  const summary = mergeSummary({ ...view, ...none, rows: [mergeSummaryRow(plan)] });
  return { summary, issue: issue === null ? null : withoutKind(world, rolloutIssue(issue).body) };
}
