import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { workingTreeFiles } from "../../../src/adapters/files/desired-files.ts";
import { createRunSecrets } from "../../../src/adapters/secrets/run-secrets.ts";
import { sshTransport } from "../../../src/adapters/ssh/transport.ts";
import { newRunId, systemClock } from "../../../src/adapters/system/system-clock.ts";
import type { DesiredState } from "../../../src/desired/desired-state.ts";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import type { NodeWork } from "../../../src/engine/node/node-work.ts";
import type { RunContext } from "../../../src/engine/node/run-context.ts";
import { secretValues } from "../../../src/engine/node/secret-values.ts";
import { type CheckResult, checkNodes } from "../../../src/engine/run/check.ts";
import type { DriftItem } from "../../../src/model/node/drift-item.ts";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import type { ProgressEvent } from "../../../src/model/progress-event.ts";
import type { Observation } from "../../../src/ports/transport.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import { selectNodes } from "../../../src/workspace/select-nodes.ts";
import { WHOLE_FLEET } from "../../../src/workspace/selectors.ts";
import { applyWorks } from "../engine/run/apply-works.ts";
import { type EmbeddedFleet, type EmbeddedNodePlan, startEmbeddedFleet } from "./fleet.ts";
import { copyFleetRepository } from "./fleet-repository.ts";

/** An embedded fleet with the repository that declares it, driven by the real engine over the real ssh adapter. */
export interface Trial {
  readonly fleet: EmbeddedFleet;
  check(...nodes: string[]): Promise<CheckResult>;
  apply(...nodes: string[]): Promise<CheckResult>;
  /** Returns a node's facts for all its roles twice: as read over SSH, and from the underlying model. */
  observe(node: string): Promise<{ readonly answered: Observation; readonly model: NodeFacts }>;
  /** The progress events of the last run. */
  readonly progress: readonly ProgressEvent[];
  close(): Promise<void>;
}

/** Embeds the nodes of `repository`, and writes their addresses into a copy of it. */
export async function startTrial(repository: string, plans: readonly EmbeddedNodePlan[]): Promise<Trial> {
  const fleet = await startEmbeddedFleet(plans);
  const directory = mkdtempSync(join(tmpdir(), "rollcall-embedded-"));
  const progress: ProgressEvent[] = [];
  copyFleetRepository(repository, directory, fleet.nodes);
  const { state, diagnostics } = loadDesired(await workingTreeFiles(directory));
  if (state === null) throw new Error(JSON.stringify(diagnostics, null, 2));
  const run = <Result>(names: readonly string[], work: Work<Result>) => {
    progress.length = 0;
    return withContext(
      directory,
      fleet,
      (event) => progress.push(event),
      async (context) => {
        return work(await worksFor(state, names, context), context);
      },
    );
  };
  return {
    fleet,
    progress,
    check: (...names) => run(names, checkNodes),
    apply: (...names) => run(names, applyWorks),
    observe: (name) =>
      run([name], async ([work], { transport }) => {
        if (work === undefined) throw new Error(`there is nothing to ask ${name}`);
        const answered = await transport.observe(work.target, work.queries);
        return { answered, model: answerQueries(fleet.node(name).machine.node, work.queries) };
      }),
    close: async () => {
      await fleet.close();
      rmSync(directory, { recursive: true });
    },
  };
}

type Work<Result> = (works: readonly NodeWork[], context: RunContext) => Promise<Result>;

async function worksFor(state: DesiredState, nodes: readonly string[], context: RunContext) {
  const secrets = await secretValues(state, context.secrets);
  const selected =
    "kind" in secrets ? secrets : selectNodes(state, { ...WHOLE_FLEET, nodes }, secrets, context.clock.now());
  if ("code" in selected) throw new Error(`${selected.code}: ${selected.message}`);
  return selected.works;
}

async function withContext<Result>(
  directory: string,
  fleet: EmbeddedFleet,
  onEvent: (event: ProgressEvent) => void,
  work: (context: RunContext) => Promise<Result>,
): Promise<Result> {
  const environment = { ROLLCALL_SSH_KEY: fleet.clientKey.privateKey };
  const transport = await sshTransport({ knownHostsFile: join(directory, "roster", "known_hosts"), environment });
  const secrets = createRunSecrets({ root: directory, environment });
  const progress = { event: onEvent, end: () => {} };
  const runId = newRunId(systemClock.now());
  try {
    return await work({ runId, transport, secrets, clock: systemClock, progress, parallel: 50 });
  } finally {
    await transport.close();
  }
}

/** Formats an item as `verb resource`, with any accompanying enable, restart or reload. */
function brief({ action_to_apply: { verb, params }, resource, severity }: DriftItem): string {
  const riders = ["enable", "restart", "reload"].filter((rider) => params[rider] === true && rider !== verb);
  return `${severity === "drift" ? "" : `${severity} `}${[verb, ...riders].join("+")} ${resource.id}`;
}

/** Returns one node's items for one stage. A check has only one report, which counts as `before`. */
export function itemsOf(result: CheckResult, node: string, stage: "before" | "after" = "before"): string[] {
  const reports = result.reports.filter(({ host }) => host === node);
  return (reports.find((report) => report.stage === stage) ?? reports[0])?.items.map(brief) ?? [];
}

export function outcomes(result: CheckResult): Record<string, string> {
  return Object.fromEntries(result.outcomes.map(({ node, outcome }) => [node, outcome]));
}
