// The simulations of the operations in `shell/compose/`.

import { dataFilePath } from "../../model/data/data-status.ts";
import type {
  ImagePull,
  NetworkCreation,
  ServiceChange,
  StackChange,
  StackFileList,
  StackPlace,
  StackRestart,
  StackRollback,
} from "../../model/node/stack-change.ts";
import { recordedDigests } from "../../model/node/stack-change.ts";
import { shippedListPath, stackRecordHeader, stackRecordPath, stoppedListPath } from "../../model/node/stack-facts.ts";
import { simulateRestore } from "../backups.ts";
import { simulateValidation } from "../commands.ts";
import { putFile, removeFile } from "../files/file-operations.ts";
import type { MemoryNode, OperationResult } from "../memory-node.ts";
import { type StackContainer, simulatedImageId } from "./memory-engine.ts";
import { containerFact, recordedService, recordLines } from "./read-stacks.ts";

export function simulateStackValidation({ engine }: MemoryNode): OperationResult {
  if (engine.state === "missing") return { code: "no-compose", detail: "there is no docker command" };
  return engine.refusal === null ? null : { code: "config-refused", detail: engine.refusal };
}

export function simulateImagePull({ engine, freeBytes }: MemoryNode, { images }: ImagePull): OperationResult {
  for (const { image, policy, build } of images) {
    if (engine.tags.has(image) && policy !== "always") continue;
    if (build !== null) engine.builds.push(image);

    const served = engine.registry.get(image);
    if (served === null) return { code: "fetch-failed", detail: `${image}: manifest unknown` };
    if (freeBytes === 0) return { code: "disk-full", detail: `${image}: no space left on device` };
    engine.tags.set(image, served ?? simulatedImageId(image));
  }
  return null;
}

export function simulateNetworkCreation({ engine }: MemoryNode, { networks }: NetworkCreation): OperationResult {
  for (const { name, subnet, internal = false, ipv6 = false } of networks)
    if (!engine.networks.has(name))
      engine.networks.set(name, { subnets: subnet === undefined ? [] : [subnet], internal, ipv6 });
  return null;
}

export function simulateStackChange(
  node: MemoryNode,
  { stack, role, adopts, groups, removals, groupsBeforeRemovals, data }: StackChange,
): OperationResult {
  const { name } = stack;
  if (data === "restored") simulateRestore(node, `compose:${name}`);

  const kept = adopts ? [] : recordLines(node, name).filter((line) => line.startsWith("service "));
  const lines = new Map(kept.map((line) => [line.split(" ")[1], line]));
  const store = (): void =>
    putFile(node, stackRecordPath(name), `${[stackRecordHeader({ ...stack, role }), ...lines.values()].join("\n")}\n`);

  const note = (change: ServiceChange): void => {
    const { name: service, replicas, secrets, image } = change;
    const { imageId = "", configuration = "" } = containersOf(node, name, service)[0] ?? {};
    lines.set(
      service,
      `service ${service} ${replicas} ${secrets} ${image} ${imageId} ${imageId} ${configuration} ${recordedDigests(change)}`,
    );
    if (!adopts) store();
  };

  // A takeover stores its record only once it has succeeded.
  if (!adopts) store();

  const leaving = removals.flatMap(({ containers }) => containers);
  for (const [index, services] of groups.entries()) {
    if (index === groupsBeforeRemovals) update(node, ({ id }) => leaving.includes(id), { isRunning: false });
    const failure = changeGroup(node, stack, services, note);
    if (failure !== null) return failure;
  }

  endSwitches(node, name);
  remove(node, ({ id }) => leaving.includes(id));
  for (const { service } of removals)
    if (!groups.flat().some((change) => change.name === service)) lines.delete(service);
  store();
  return null;
}

function changeGroup(
  node: MemoryNode,
  stack: StackPlace,
  services: readonly ServiceChange[],
  note: (service: ServiceChange) => void,
): OperationResult {
  const created = services.filter(({ action }) => action === "create" || action === "adopt");
  const refusal = startTemporary(node, created);
  if (refusal !== null) return refusal;

  for (const service of created) createService(node, stack, service);
  for (const service of created) if (!service.isJob) note(service);

  for (const service of services) {
    const failure = activate(node, stack.name, service);
    if (failure !== null) return failure;
    if (service.isJob || service.reload) note(service);
  }
  return null;
}

function activate(node: MemoryNode, stack: string, service: ServiceChange): OperationResult {
  const { name, action, isJob, isRun, reload } = service;
  if (reload !== undefined) {
    const refusal = simulateValidation(node, reload.validate?.at(-1));
    if (refusal === null) node.engine.reloads.push(`${stack}/${name}`);
    return refusal;
  }

  if (action === "restart") stop(node, stack, name);
  return isJob && !isRun ? null : start(node, stack, name, isJob);
}

/** A temporary container fails before the service's own one is touched. */
function startTemporary(node: MemoryNode, created: readonly ServiceChange[]): OperationResult {
  const service = created.find(({ switched, keepsImage }) => switched !== undefined && !keepsImage);
  return service === undefined ? null : crashOf(node, service.name, node.engine.tags.get(service.image), false);
}

function createService(node: MemoryNode, stack: StackPlace, service: ServiceChange): void {
  const { name, action, image, foundImageId, keepsImage, digest, secrets, replicas, writableMounts } = service;
  const { tags, configurations } = node.engine;
  const recorded = keepsImage ? recordedService(node, stack.name, name) : null;
  const pinned = foundImageId ?? recorded?.imageId;
  if (pinned !== undefined) tags.set(image, pinned);

  const configuration = `${digest}/${secrets}`;
  configurations.set(configuration, { replicas, mounts: writableMounts, ports: service.ports });

  const wanted = { imageId: tags.get(image) ?? simulatedImageId(image), configuration };
  const matching = containersOf(node, stack.name, name).filter(
    (container) => container.imageId === wanted.imageId && container.configuration === configuration,
  );
  create(node, stack, name, wanted, replicas, action === "adopt" ? matching : []);
}

export function restoreStack(node: MemoryNode, { stack, services, wasClosed }: StackRollback): OperationResult {
  if (wasClosed) removeFile(node, dataFilePath(`compose:${stack.name}`, "request"));

  for (const { name, invocation, isJob, wasRunning, formerReplicas, found } of services) {
    const own = containersOf(node, stack.name, name);
    const recorded = found ? { ...found, configuration: "found" } : recordedService(node, stack.name, name);
    if (recorded === null && invocation === null) remove(node, (container) => own.includes(container));
    if (recorded === null || isJob) continue;

    const isUntouched = own.some(
      (container) => container.isRunning && containerFact(node, container).invocation === invocation,
    );
    if (isUntouched && formerReplicas === undefined) continue;

    const hasSameContainer = own.some(({ id }) => invocation?.startsWith(`${id}@`));
    if (formerReplicas !== undefined) {
      create(node, stack, name, recorded, formerReplicas, own);
    } else if (hasSameContainer) {
      stop(node, stack.name, name);
    } else {
      node.engine.tags.set(recorded.image, recorded.imageId);
      create(node, stack, name, recorded, node.engine.configurations.get(recorded.configuration)?.replicas ?? 1, []);
    }
    if (wasRunning) start(node, stack.name, name, false);
  }
  return null;
}

export function withdrawStack(node: MemoryNode, { name }: { readonly name: string }): OperationResult {
  if (recordLines(node, name).length > 0) remove(node, ({ stack }) => stack === name);
  return null;
}

export function simulateStackRemoval(node: MemoryNode, { name }: { readonly name: string }): OperationResult {
  endSwitches(node, name);
  remove(node, ({ stack }) => stack === name);
  return (
    removeFile(node, stoppedListPath(name)) ??
    removeFile(node, shippedListPath(name)) ??
    removeFile(node, stackRecordPath(name))
  );
}

export function simulateFileList(node: MemoryNode, { stack, files }: StackFileList): OperationResult {
  putFile(node, shippedListPath(stack), `${files.map(({ path }) => path).join("\n")}\n`);
  return null;
}

export function simulateStackRestart(node: MemoryNode, { stack, services }: StackRestart): OperationResult {
  for (const { name } of services) {
    stop(node, stack.name, name);
    const failure = start(node, stack.name, name, false);
    if (failure !== null) return failure;
  }
  return null;
}

export function endSwitches({ engine }: MemoryNode, name: string): void {
  engine.leftovers = engine.leftovers.filter(({ stack }) => stack !== name);
}

function containersOf({ engine }: MemoryNode, stack: string, service: string): readonly StackContainer[] {
  return engine.containers.filter((container) => container.stack === stack && container.service === service);
}

function create(
  node: MemoryNode,
  { name: stack, directory }: StackPlace,
  service: string,
  { imageId, configuration }: Pick<StackContainer, "imageId" | "configuration">,
  replicas: number,
  matching: readonly StackContainer[],
): void {
  const kept = matching.slice(0, replicas);
  remove(node, (container) => container.stack === stack && container.service === service && !kept.includes(container));

  const { engine } = node;
  const created = Array.from({ length: replicas - kept.length }, () => {
    const id = (++node.starts).toString(16).padStart(12, "0");
    return { id, stack, service, directory, imageId, configuration, isRunning: false, startedMs: node.nowMs, start: 0 };
  });
  engine.containers = [...engine.containers, ...created];
}

function start(node: MemoryNode, stack: string, service: string, isJob: boolean): OperationResult {
  const own = containersOf(node, stack, service);
  const started = { isRunning: !isJob, startedMs: node.nowMs, start: ++node.starts };
  update(node, (container) => own.includes(container) && !container.isRunning, started);
  if (isJob) node.engine.jobRuns.push(`${stack}/${service}`);
  return crashOf(node, service, own[0]?.imageId, isJob);
}

function crashOf(
  { engine }: MemoryNode,
  service: string,
  imageId: string | undefined,
  isJob: boolean,
): OperationResult {
  const crash = engine.crashing.get(imageId ?? "");
  if (crash?.afterMs !== 0) return null;
  return {
    code: "container-failed",
    detail: `${service} ${isJob ? "exited with status 1" : "keeps crashing"}\n${crash.says}`,
  };
}

function stop(node: MemoryNode, stack: string, service: string): void {
  update(node, (container) => container.stack === stack && container.service === service, { isRunning: false });
}

export function stopStack(node: MemoryNode, name: string): void {
  update(node, ({ stack }) => stack === name, { isRunning: false });
}

type Selection = (container: StackContainer) => boolean;

function update({ engine }: MemoryNode, isSelected: Selection, change: Partial<StackContainer>): void {
  engine.containers = engine.containers.map((container) =>
    isSelected(container) ? { ...container, ...change } : container,
  );
}

function remove({ engine }: MemoryNode, isSelected: Selection): void {
  engine.containers = engine.containers.filter((container) => !isSelected(container));
}
