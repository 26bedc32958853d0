import { cpSync } from "node:fs";
import { resetCommandState } from "../../../../src/adapters/system/command-state.ts";
import { createFleetContext } from "../../../../src/cli/fleet.ts";
import { terminalPaint } from "../../../../src/cli/output.ts";
import { runReconcile } from "../../../../src/features/rollouts/reconcile/reconcile.ts";
import type { CommandResult } from "../../../../src/output/result.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { debianNode } from "../../../../src/simulation/adapters/debian-node.ts";
import { MemoryTransport } from "../../../../src/simulation/adapters/memory-transport.ts";
import type { MemoryNode } from "../../../../src/simulation/memory-node.ts";
import { simulatedImageId } from "../../../../src/simulation/stacks/memory-engine.ts";
import type { RunFactory } from "../../../../src/workspace/ports.ts";
import { givenSecrets } from "../../engine/given-secrets.ts";
import { commitAll } from "../fleet-repository.ts";
import type { Stage } from "./stage.ts";
import type { Scene } from "./story.ts";
import { type Audience, narrator, propose, runQuietly } from "./tell.ts";

const NODE = "db-01";
const COMPOSE_FILE = "host-roles/orders/files/orders/compose.yaml";
const OLD_IMAGE = "registry.example.org/orders:1";
const NEW_IMAGE = "registry.example.org/orders:2";

/**
 * Returns the scenes in which a release's migration fails. `source` is their fleet directory. The embedded nodes have
 * no Docker, so these scenes use a node of the in-memory transport.
 */
export function migrationScenes(source: string): readonly Scene[] {
  const node = debianNode({ name: NODE });
  node.engine.crashing.set(simulatedImageId(NEW_IMAGE), { afterMs: 0, says: 'column "total" contains null values' });
  return [
    {
      title: "A release with a database migration",
      says: [
        `In a second fleet, ${NODE} runs a Compose stack with rollback_data: true. This node is only an`,
        "in-memory model: no SSH, Docker or restic runs, and its containers hold no data.",
      ],
      does: { kind: "function", run: (stage, audience) => planRelease(source, node, secondStage(stage), audience) },
    },
    {
      title: "The migration fails and is undone",
      says: ["The job's failure and its log are simulated. On a real node, the rollback also restores the data."],
      does: { kind: "function", run: (stage, audience) => mergeRelease(node, secondStage(stage), audience) },
    },
  ];
}

/** The second repository is next to the first, so that it is removed with it. */
function secondStage(stage: Stage): Stage {
  const repository = `${stage.repository}-orders`;
  return { ...stage, repository, rollcall: stage.rollcall.with(-1, repository) };
}

async function planRelease(source: string, node: MemoryNode, stage: Stage, audience: Audience): Promise<string | null> {
  cpSync(source, stage.repository, { recursive: true });
  await commitAll(stage.repository, "Declare the fleet");
  const first = await reconcileInMemory(node, stage, audience.signal);
  if (first.exitCode !== 0) return `the first release failed:\n${first.text(PLAIN)}`;
  const edit = { path: COMPOSE_FILE, from: `image: ${OLD_IMAGE}`, to: `image: ${NEW_IMAGE}` };
  await propose({ kind: "edit", ...edit }, stage, audience);
  const plan = await runQuietly(stage, ["plan", "--verbose"], audience.signal);
  const [excerpt] = /^ {2}Containers: .*(\n {4}.*)*\n {2}Data: .*(\n {4}.*)*/m.exec(plan) ?? [];
  if (excerpt === undefined) return `the plan lists no containers:\n${plan}`;
  const say = narrator(audience.stream);
  say.line("\nFrom its plan:");
  for (const line of excerpt.split("\n")) say.line(`  │ ${line.slice(2)}`);
  return null;
}

async function mergeRelease(node: MemoryNode, stage: Stage, { stream, signal }: Audience): Promise<string | null> {
  const say = narrator(stream);
  await commitAll(stage.repository, "Release version 2 of the orders");
  say.command("$ rollcall reconcile");
  const { exitCode, text } = await reconcileInMemory(node, stage, signal);
  stream.write(text(terminalPaint(process.stdout)));
  if (exitCode !== 1) return `rollcall reconcile ended with ${exitCode}, and the story says 1`;
  const running = listRunningServices(node);
  say.line(`\nRunning in the model of ${NODE}: ${running.join(", ")}`);
  return running.includes(`app (${OLD_IMAGE})`) ? null : `${NODE} does not run the old version`;
}

/** Runs `rollcall reconcile` in this process, with the in-memory transport instead of SSH and a fixed backup password. */
function reconcileInMemory(node: MemoryNode, { repository }: Stage, signal: AbortSignal): Promise<CommandResult> {
  resetCommandState();
  const fleet = createFleetContext(repository);
  const open: RunFactory = (parallel) => ({
    runId: fleet.runId,
    transport: new MemoryTransport(new Map([[NODE, node]])),
    secrets: givenSecrets({ "env:BACKUP_PASSWORD": "only-for-the-demo" }),
    clock: fleet.clock,
    progress: { event: () => {}, end: () => {} },
    parallel,
  });
  return runReconcile(
    { ...fleet, open, interrupted: () => signal.aborted },
    {
      isScheduled: false,
      budgetMs: null,
      takeOverLock: false,
      mainRewritten: false,
      reason: null,
      holder: "demo",
      actor: "demo",
    },
  );
}

/** Lists the running containers as `SERVICE (IMAGE)`. */
function listRunningServices({ engine }: MemoryNode): readonly string[] {
  const references = new Map([...engine.tags].map(([reference, imageId]) => [imageId, reference]));
  return engine.containers
    .filter(({ isRunning }) => isRunning)
    .map(({ service, imageId }) => `${service} (${references.get(imageId)})`)
    .sort();
}
