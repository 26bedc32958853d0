import { realpathSync } from "node:fs";
import { machine as hostProcessor } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { newKeyPair } from "../../adapters/ssh/keys/private-keys.ts";
import { originalEnvironment } from "../../adapters/system/environment.ts";
import { writeText } from "../../adapters/system/streams.ts";
import { newRunId } from "../../adapters/system/system-clock.ts";
import { terminalProgress } from "../../adapters/system/terminal-progress.ts";
import {
  type ContainerEngine,
  type EngineName,
  findContainerEngine,
} from "../../features/rehearsal/adapters/container-engine.ts";
import { type KeptRecord, machineContainerName } from "../../features/rehearsal/adapters/container-machines.ts";
import { ContainerProvider } from "../../features/rehearsal/adapters/container-provider.ts";
import { ContainerSessions } from "../../features/rehearsal/adapters/container-sessions.ts";
import { dummySecrets } from "../../features/rehearsal/adapters/dummy-secrets.ts";
import { MachineImages } from "../../features/rehearsal/adapters/machine-images.ts";
import { RehearsalCache } from "../../features/rehearsal/adapters/rehearsal-cache.ts";
import { withCleanup } from "../../features/rehearsal/adapters/with-cleanup.ts";
import { loadRehearsalSources } from "../../features/rehearsal/load-rehearsal.ts";
import { missingEngineRefusal, refuseUnsafeHost } from "../../features/rehearsal/refuse-rehearsal.ts";
import { type RehearsalCommandResult, runRehearse } from "../../features/rehearsal/rehearse.ts";
import { plural } from "../../kit/text.ts";
import { recommendCommand } from "../../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../../output/result.ts";
import { memorySimulator } from "../../simulation/adapters/simulator.ts";
import type { FleetContext } from "../fleet.ts";

export interface RehearseFlags {
  readonly base?: string;
  readonly keep: boolean;
  readonly fromScratch: boolean;
  readonly trust: boolean;
  readonly node?: readonly string[];
  readonly engine?: EngineName;
}

/** Connects `rehearse` to the container engine, and removes the containers however it ends. */
export async function rehearseInContainers(
  fleet: Pick<FleetContext, "repository" | "directory" | "clock">,
  flags: RehearseFlags,
  version: string,
): Promise<RehearsalCommandResult> {
  const { keep, fromScratch, trust, node: nodes = [] } = flags;
  const variables = originalEnvironment();
  const cache = new RehearsalCache(variables);
  const dummyOf = dummySecrets(cache);
  const found = await findContainerEngine(flags.engine ?? null, variables);
  if (found.kind === "missing") return refused(missingEngineRefusal(found.problems), EXIT.notObserved);
  const { engine, isRootlessPodman } = found;
  const sessions = new ContainerSessions(engine, cache, keep ? keptSessionOf(fleet, engine) : null);
  await sessions.open();

  const rehearse = async (): Promise<RehearsalCommandResult> => {
    const sources = await loadRehearsalSources(fleet.repository, { base: flags.base ?? null, keep }, dummyOf);
    if ("exitCode" in sources) return sources;

    const secretVariables = [sources.real, sources.main].flatMap((state) => state?.fleet.secrets.env ?? []);
    const unsafe = refuseUnsafeHost({ engine: engine.name, isRootlessPodman, variables }, secretVariables);
    if (unsafe !== null && !trust) return refused(unsafe, EXIT.refused);

    const announce = (phase: string, activity: string): void => writeText(process.stderr, `${phase}: ${activity}\n`);
    const images = new MachineImages(engine, cache, sessions);
    const services = { engine, cache, sessions, images, login: await cache.remember("login", newKeyPair) };
    const ports = {
      provider: new ContainerProvider(services, (activity) => announce("base", activity)),
      // Containers have the processor of their host, which macOS names differently.
      architecture: hostProcessor().replace("arm64", "aarch64"),
      dummyOf,
      announce,
      clock: fleet.clock,
      sleep: (milliseconds: number) => sleep(milliseconds),
      progress: await terminalProgress(process.stderr),
      newRunId: () => newRunId(fleet.clock.now()),
      simulator: memorySimulator,
    };
    return runRehearse(ports, sources, { keep, fromScratch, trust, nodes, version });
  };
  return withCleanup(rehearse, (isInterrupted) => sessions.close({ force: isInterrupted }));
}

/** Runs `rehearse shell`. Its exit code is that of the shell or command. */
export async function openShell(
  fleet: FleetContext,
  flags: RehearseFlags,
  node: string,
  command: readonly string[],
): Promise<CommandResult> {
  const found = await findContainerEngine(flags.engine ?? null, originalEnvironment());
  if (found.kind === "missing") return refused(missingEngineRefusal(found.problems), EXIT.notObserved);

  const cache = new RehearsalCache(originalEnvironment());
  const sessions = new ContainerSessions(found.engine, cache, keptSessionOf(fleet, found.engine));
  await sessions.removeAbandoned();

  const machines = (await cache.read<KeptRecord>("kept", sessions.id))?.machines ?? [];
  const machine = machines.find(({ names }) => names.includes(node));
  if (machine === undefined) {
    const others = machines.length === 0 ? "" : `, only for ${machines.map(({ names }) => names[0]).join(", ")}`;
    const message = `no machine is kept for ${node}${others}`;
    return refused(
      { code: "machine-not-kept", message, hint: [recommendCommand("rehearse", "--keep", "--node", node)] },
      EXIT.usage,
    );
  }

  const terminal = process.stdin.isTTY && process.stdout.isTTY ? ["--tty"] : [];
  const words = command.length === 0 ? ["sh", "-c", "cd && exec $(command -v bash || echo sh) -l"] : command;
  const container = machineContainerName(sessions, machine);
  const exitCode = await found.engine.attach(["exec", "--interactive", ...terminal, container, ...words]);
  return { exitCode, document: { ok: exitCode === 0, exit_status: exitCode }, text: () => "" };
}

/** Runs `rehearse clean`. It leaves the machines of a rehearsal that is running. */
export async function removeRehearsals(flags: RehearseFlags): Promise<CommandResult> {
  const found = await findContainerEngine(flags.engine ?? null, originalEnvironment());
  if (found.kind === "missing") return refused(missingEngineRefusal(found.problems), EXIT.notObserved);

  const cache = new RehearsalCache(originalEnvironment());
  const sessions = new ContainerSessions(found.engine, cache, null);
  const containers = await sessions.removeAbandoned({ keptToo: true });
  const images = await new MachineImages(found.engine, cache, sessions).removeAll();

  return {
    exitCode: EXIT.ok,
    document: { ok: true, containers, images },
    text: () => `removed ${plural(containers, "container")} and ${plural(images, "image")}\n`,
  };
}

/** Each fleet has its own kept machines in each engine. */
function keptSessionOf({ directory }: Pick<FleetContext, "directory">, engine: ContainerEngine): string {
  return `${engine.name} ${realpathSync(directory)}`;
}
