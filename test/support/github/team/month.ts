import { workflowTexts } from "../../../../src/features/github/workflows/templates/workflow-files.ts";
import type { WorkflowEvent } from "../../workflows/event.ts";
import { EVENTS } from "../../workflows/events.ts";
import type { Workflow } from "../../workflows/workflow-file.ts";
import { JOB_TOKEN } from "../rules.ts";
import type { Edits } from "./memory-git.ts";
import { dataImage, dataStacks } from "./pending-updates.ts";
import { all, role, shop } from "./shop.ts";
import { listStartedRuns, parseWorkflows } from "./started-runs.ts";
import { HOUR, MINUTE, type Team } from "./team.ts";

const BOT = "renovate[bot]";
const STAGES = [
  { name: "staging", match: ["label:env=staging"], soak: "30m" },
  { name: "production", approval: "manual" },
];

const image = (tag: number): Edits => ({
  "host-roles/cart/files/shop/compose.yaml": `services:\n  app: { image: "shop/app:1.${tag}", restart: always, healthcheck: { test: /ready } }\n`,
});

/** Returns the workflows of a fleet with unattended updates. */
export const unattendedWorkflows = (more: object = {}) =>
  workflowTexts({
    controller: { kind: "released", action: `acme/rollcall@${"1".repeat(40)}`, version: "1.2.3" },
    secrets: [],
    signer: null,
    shardSize: null,
    judgesUnattended: true,
    ...more,
  });

/** Those of a fleet that also has a soak. */
export const MONTH_WORKFLOWS = unattendedWorkflows();

/** Counts the jobs that events start, from the triggers and conditions of the workflow files. */
class JobCounter {
  readonly jobs: Record<string, number> = {};
  readonly #workflows: ReadonlyMap<string, Workflow>;

  constructor(texts: ReadonlyMap<string, string>) {
    this.#workflows = parseWorkflows(texts);
  }

  /** `only` names the workflow of a schedule or a dispatch. */
  send(event: WorkflowEvent, only?: string): void {
    for (const { jobs, completion } of listStartedRuns(this.#workflows, event, only)) {
      for (const { id } of jobs) this.jobs[id] = (this.jobs[id] ?? 0) + 1;
      this.send(completion);
    }
  }

  /** Returns whether a workflow's schedule has a run in this hour of the day. */
  isScheduled(file: string, hour: number): boolean {
    const [{ cron }] = this.#workflows.get(file).on.schedule as unknown as { cron: string }[];
    const [, field] = cron.split(" ");
    return field.startsWith("*") ? hour % Number(field.slice(2) || 1) === 0 : hour === Number(field);
  }
}

interface MonthOptions {
  readonly days: number;
  /** Pull requests by people, each with two pushes. */
  readonly pullRequests: number;
  /** Further ones by Renovate, each with one push, which it merges when their status is green. */
  readonly updates: number;
  /** Updates of other roles that stay open for the whole time. */
  readonly pending?: number;
  /** Renovate's `rebaseWhen`, for each set of workflows. */
  readonly rebaseWhen?: readonly ("conflicted" | "behind-base-branch")[];
  /** Whether each change soaks in staging and is approved by a comment. */
  readonly isStaged?: boolean;
}

/**
 * Plays a team's month, and counts the jobs of each set of workflows. It throws unless every change reaches production.
 */
export async function simulateMonth(
  { days, pullRequests, updates, pending = 0, rebaseWhen = [], isStaged = true }: MonthOptions,
  ...workflows: readonly ReadonlyMap<string, string>[]
): Promise<readonly Record<string, number>[]> {
  const stack = role("cart", { more: "  - { type: compose, name: shop, source: shop }\n" });
  const team = await shop({
    fleet: { stages: isStaged ? STAGES : [], github: { unattended: [BOT] } },
    files: all(stack, image(0), dataStacks(pending)),
  });
  const counters = workflows.map((texts) => new JobCounter(texts));
  const send = (event: WorkflowEvent, only?: string): void => {
    for (const counter of counters) counter.send(event, only);
  };

  const open: number[] = [];
  for (let index = 0; index < pending; index++) {
    open.push(await team.open(dataImage(index, 1), BOT));
    send({ ...EVENTS.pullRequest, actor: BOT });
  }

  // Each rebase is a push to the pull request. It is only counted, because the sets of workflows share one team.
  const land = async (actor: string, pushes: readonly Edits[]): Promise<void> => {
    const number = await merge(team, send, actor, pushes);
    if (isStaged) await promote(team, send, number);

    const conflicted = open.filter((other) => team.git.merged(team.git.main, team.pull(other).headSha) === null);
    for (const [index, counter] of counters.entries())
      for (const _pull of rebaseWhen[index] === "behind-base-branch" ? open : conflicted)
        counter.send({ ...EVENTS.pullRequest, actor: BOT });
  };

  const isDue = (count: number, hour: number): boolean =>
    Math.floor(((hour + 1) * count) / (days * 24) + 0.5) > Math.floor((hour * count) / (days * 24) + 0.5);
  const start = team.world.now;
  let [limit, tag] = [1, 0];
  for (let hour = 0; hour < days * 24; hour++) {
    team.world.now = start + hour * HOUR;
    if (isDue(pullRequests, hour))
      await land("octocat", [role("api", { limit: "draft" }), role("api", { limit: `${++limit}` })]);
    if (isDue(updates, hour)) await land(BOT, [image(++tag)]);
    team.world.now = start + hour * HOUR + 45 * MINUTE;
    for (const file of ["reconcile.yml", "audit.yml"].filter((one) => counters[0].isScheduled(one, hour % 24))) {
      send(EVENTS.schedule, file);
      await (file === "audit.yml" ? team.audit() : team.reconcile({ isScheduled: true }));
    }
  }
  const running = `${team.read("web-02", "/etc/api")} ${team.read("web-02", "/srv/shop/compose.yaml")}`;
  if (!running.includes(`limit=${limit}\n`) || !running.includes(`app:1.${tag}"`))
    throw new Error(`production has ${running}`);
  return counters.map(({ jobs }) => jobs);
}

async function merge(
  team: Team,
  send: JobCounter["send"],
  actor: string,
  [first, ...later]: readonly Edits[],
): Promise<number> {
  const number = await team.open(first, actor);
  for (const edits of later) await team.edit(number, edits, actor);
  for (let push = 0; push <= later.length; push++) send({ ...EVENTS.pullRequest, actor });
  if (actor === BOT && team.world.statuses.at(-1)?.state !== "success")
    throw new Error(`Renovate cannot merge #${number}`);
  team.merge(number);
  send({ ...EVENTS.push, actor });
  await team.replan();
  await team.reconcile();
  return number;
}

async function promote(team: Team, send: JobCounter["send"], number: number): Promise<void> {
  const dispatched = team.world.dispatches.length;
  const body = "/rollcall promote";
  await team.command(number, body);
  send({ ...EVENTS.issueComment, payload: { action: "created", comment: { body } } });
  for (const { workflow } of team.world.dispatches.slice(dispatched))
    send({ ...EVENTS.workflowDispatch, actor: JOB_TOKEN }, String(workflow));
}
