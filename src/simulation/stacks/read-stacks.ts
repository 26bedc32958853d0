import { sha256Hex } from "../../kit/digest.ts";
import { guessServer, repositoryName } from "../../model/node/servers.ts";
import type { MountFact } from "../../model/node/stack-facts.ts";
import {
  type ContainerFact,
  parseStackRecord,
  type ShippedList,
  type StackFacts,
  shippedListDigest,
  shippedListPath,
  stackRecordPath,
  stoppedListPath,
} from "../../model/node/stack-facts.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { MemoryNode } from "../memory-node.ts";
import type { StackContainer } from "./memory-engine.ts";

export function readStacks(node: MemoryNode): StackFacts {
  const names = node.files.list(STATE_DIRECTORY).flatMap((file) => /^stack-([^.]+)$/.exec(file)?.[1] ?? []);
  const records = names.flatMap((name) => {
    const record = parseStackRecord([...recordLines(node, name), "compared"]);
    return record === null ? [] : [[name, record] as const];
  });

  const stopped = node.files.list(STATE_DIRECTORY).flatMap((file) => /^stack-(.+)\.stopped$/.exec(file)?.[1] ?? []);
  const { state, containers } = node.engine;
  return {
    engine: state,
    containers: state === "running" ? containers.map((container) => containerFact(node, container)) : [],
    records: new Map(records),
    networks: new Map(state === "running" ? node.engine.networks : []),
    leftovers: node.engine.leftovers,
    ...(stopped.length > 0 && { stopped }),
    origins: new Map([...node.engine.origins].filter(([name]) => !names.includes(name))),
    shipped: new Map(names.map((name) => [name, shippedList(node, name)])),
  };
}

/** Nobody edits files on a simulated node. */
function shippedList(node: MemoryNode, stack: string): ShippedList {
  const paths = linesOf(node, shippedListPath(stack));
  const present = paths.filter((path) => node.files.get(path)?.type === "file");
  return {
    digest: paths.length === 0 ? null : shippedListDigest(paths),
    edited: new Map(present.map((path) => [path, false])),
  };
}

export function recordLines(node: MemoryNode, stack: string): readonly string[] {
  return linesOf(node, stackRecordPath(stack));
}

function linesOf(node: MemoryNode, path: string): readonly string[] {
  const file = node.files.get(path);
  return file?.type === "file" ? new TextDecoder().decode(file.content.bytes()).trim().split("\n") : [];
}

/** Returns the image and the configuration that the record has for a service, or null. */
export function recordedService(
  node: MemoryNode,
  stack: string,
  service: string,
): { readonly image: string; readonly imageId: string; readonly configuration: string } | null {
  const line = recordLines(node, stack).find((candidate) => candidate.startsWith(`service ${service} `));
  const [, , , , image = "", imageId = "", , configuration = ""] = line?.split(" ") ?? [];
  return line === undefined ? null : { image, imageId, configuration };
}

/** The engine restarts a crashing container for ever, as under `restart: unless-stopped`. */
export function containerFact(node: MemoryNode, container: StackContainer): ContainerFact {
  const { id, stack, service, directory, imageId, configuration, isRunning, startedMs, start } = container;
  const crash = isRunning ? node.engine.crashing.get(imageId) : undefined;
  const { proxies } = node.engine;
  const proxy =
    proxies === null
      ? repositoryName(recordedService(node, stack, service)?.image ?? "")
      : proxies.get(`${stack}/${service}`);

  const mounts = node.engine.configurations.get(configuration)?.mounts ?? [];
  const lifeMs = Math.max(1, crash?.afterMs ?? Number.POSITIVE_INFINITY);
  const restarts = Math.floor((node.nowMs - startedMs) / lifeMs);
  return {
    id,
    stack,
    service,
    directory,
    status: !isRunning ? "exited" : crash?.afterMs === 0 ? "restarting" : "running",
    health: null,
    restarts,
    ...(proxy !== undefined && { server: guessServer(proxy ?? "") }),
    exitCode: 0,
    ageMs: (node.nowMs - startedMs) % lifeMs,
    invocation: `${id}@${start}.${restarts}`,
    imageId,
    hasRecordedConfiguration: recordedService(node, stack, service)?.configuration === configuration,
    ...(linesOf(node, stoppedListPath(stack)).includes(id) && { isRestartOff: true }),
    writableMounts: [...mounts, ...listAnonymousMounts(node, container, mounts)],
    ports: node.engine.configurations.get(configuration)?.ports ?? [],
    replaced: false,
    said: crash !== undefined && (restarts > 0 || crash.afterMs === 0) ? [crash.says] : [],
  };
}

function listAnonymousMounts(
  { engine }: MemoryNode,
  { stack, service }: StackContainer,
  declared: readonly MountFact[],
): readonly MountFact[] {
  const { volumes = [] } = engine.anonymousVolumes.find((one) => one.stack === stack && one.service === service) ?? {};
  return volumes
    .filter((target) => !declared.some((mount) => mount.target === target))
    .map((target) => ({ source: sha256Hex(`${stack} ${service} ${target}`), target }));
}
