import { sha256Hex } from "../../../kit/digest.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ContainerFact, DeployedService } from "../../../model/node/stack-facts.ts";
import { secretPlaceholder } from "../../../model/secret/secret-placeholder.ts";
import type { BoundResource, PlacedResource } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { keepsReplacedImage } from "../data/replaced-images.ts";
import type { ServiceDigest, ServiceModel } from "../project/stack-model.ts";
import { isContainerCrashLooping, isStopped, type StackOnNode } from "./stack-state.ts";
import type { DueRestart } from "./stack-triggers.ts";
import { isTakeover, planTakeover } from "./takeover.ts";

export function isCreating({ action }: PlannedContainer): boolean {
  return action === "create" || action === "recreate" || action === "adopt" || action === "scale" || action === "run";
}

/** Returns whether the service certainly gets new containers. */
function isReplacing({ action }: PlannedContainer): boolean {
  return action === "create" || action === "recreate" || action === "run";
}

/** The hash of a service without secrets, and of one whose secrets this run does not have. */
const NO_SECRETS = "-";

/**
 * Returns a hash of a service's secret values, which is salted with the machine. A plan has only references, and marks
 * its hash so that it is never compared with one of values.
 */
export function secretsHash(
  { secrets, spec }: BoundResource<ComposeSpec>,
  service: ServiceDigest,
  facts: NodeFacts,
): string {
  const references = service.secrets.map(({ secret_ref }) => secret_ref);
  const values = references.map((reference) => secrets?.valueOf(reference) ?? null);
  if (values.length === 0 || values.includes(null)) return NO_SECRETS;

  const isSimulated = references.some((reference, index) => values[index] === secretPlaceholder(reference));
  const hash = sha256Hex(JSON.stringify([facts.identity.machineId, spec.name, values])).slice(0, 12);
  return `${isSimulated ? "r" : "v"}${hash}`;
}

/**
 * Decides what each service needs, and which containers go. `due` has the services that other resources restart or
 * reload, and `reread` those that the node's Compose now reads differently. `changing` has the assets that change.
 */
export function planContainers(
  resource: PlacedResource<ComposeSpec>,
  stack: StackOnNode,
  facts: NodeFacts,
  due: ReadonlyMap<string, DueRestart>,
  reread: readonly string[],
  changing: ReadonlySet<string>,
): readonly PlannedContainer[] {
  const { services } = modelOf(resource.spec);
  const planned = new Map<string, PlannedContainer>();
  const jobAction = resource.returning ? "recreate" : "run";

  const plan = (service: ServiceModel, change: Change | null): void => {
    if (change === null) return;

    const action = service.isJob ? jobAction : change.action;
    const before = planned.get(service.name);
    const deployed = stack.record?.services.get(service.name);
    if (before?.reason === "adopted") planned.set(service.name, { ...before, action });
    else planned.set(service.name, withImages({ ...change, action }, service, deployed));
  };

  if (isTakeover(stack)) {
    for (const service of services) {
      const adopted = planTakeover(service, services, stack, due.has(service.name), changing);
      if (adopted !== null) planned.set(service.name, adopted);
    }
  }

  for (const service of services.filter(({ name }) => !planned.has(name))) {
    const hashOf = (digest: ServiceDigest): string => secretsHash(resource, digest, facts);
    plan(service, ownChange(resource.spec, service, stack, due.get(service.name)?.how, reread, hashOf));
  }

  // Each round adds the services that follow those found so far.
  for (let round = 0; round < services.length; round++)
    for (const service of services) plan(service, followingChange(service, planned));

  return [...services.flatMap(({ name }) => planned.get(name) ?? []), ...planRemovals(services, stack)];
}

/** Plans the removal of the services that the node has and the stack does not declare. */
function planRemovals(services: readonly ServiceModel[], stack: StackOnNode): readonly PlannedContainer[] {
  const { record, containers, leftovers = [] } = stack;
  const recorded = record?.services.keys() ?? [];
  const known = new Set([...recorded, ...containers.map(({ service }) => service), ...leftovers]);
  const removed = [...known].filter((name) => !services.some((service) => service.name === name));

  return removed.sort().map((service): PlannedContainer => {
    const from = record?.services.get(service)?.image;
    if (from === undefined) return { service, action: "remove", reason: "extra" };
    return { service, action: "remove", reason: "service-removed", from };
  });
}

/** Returns what a service needs for reasons of its own. */
function ownChange(
  spec: ComposeSpec,
  service: ServiceModel,
  stack: StackOnNode,
  how: DueRestart["how"] | undefined,
  reread: readonly string[],
  hashOf: (digest: ServiceDigest) => string,
): Change | null {
  const { record, containers } = stack;
  const own = containers.filter((container) => container.service === service.name);
  const deployed = record?.services.get(service.name);

  const declared = declaredChange(service, deployed, hashOf(service), own);

  const needed =
    (reread.includes(service.name) ? REREAD : null) ??
    rescale(service, deployed, own, how !== undefined) ??
    repair(service, deployed, own, keepsReplacedImage(spec, service, stack)) ??
    rejoin(service, stack);

  const unfinished = unfinishedChange(service, stack);
  const isSteady = needed === null && unfinished === null && own.every(({ status }) => status === "running");
  if (isSteady && isReloadEnough(service, deployed, declared, how, hashOf)) return RELOAD;

  const change = declared ?? needed;
  return how === undefined ? (change ?? unfinished) : withRestart(change);
}

/** Plans the repairs that deliver no secret: starting containers that exist, and creating those that have none. */
export function planRepairsInPlace(spec: ComposeSpec, stack: StackOnNode): readonly PlannedContainer[] {
  const { record, containers } = stack;
  return modelOf(spec).services.flatMap((service) => {
    const own = containers.filter((container) => container.service === service.name);
    const deployed = record?.services.get(service.name);
    const change =
      deployed === undefined ? null : repair(service, deployed, own, keepsReplacedImage(spec, service, stack));
    const unfinished = unfinishedChange(service, stack);
    if (change === null) return unfinished === null ? [] : { service: service.name, ...unfinished };

    const exists = change.reason === "stopped" || change.reason === "unhealthy";
    const isAsRecorded = service.secrets.length === 0 && record?.reread?.includes(service.name) !== true;
    return exists || isAsRecorded ? { service: service.name, ...change } : [];
  });
}

type Change = Pick<PlannedContainer, "action" | "reason" | "replicas">;

/** Returns what an interrupted change has left to do for a service whose containers are as declared. */
function unfinishedChange({ name, isJob }: ServiceModel, stack: StackOnNode): Change | null {
  const { record, leftovers = [], wasStopped } = stack;
  // A container that someone has started by hand still lacks its restart policy.
  if (wasStopped && !isJob) return { action: "start", reason: "stopped" };
  if (leftovers.includes(name)) return { action: "start", reason: "leftover" };
  return record?.moving.includes(name) ? { action: "start", reason: "proxy-not-reloaded" } : null;
}

const RELOAD: Change = { action: "reload", reason: "reload-due" };
const REREAD: Change = { action: "recreate", reason: "compose-differs" };

const KEEPS_RUNNING: ReadonlySet<Change["action"]> = new Set(["adopt", "scale", "reload"]);

/** The reasons that come from a change in git or in a secret. Only these pull a tag again, or run a job. */
const DECLARED_REASONS = new Set(["new-service", "image", "definition", "secret-rotated", "same-tag", "adopted"]);

export function isDeclaredChange({ reason }: PlannedContainer): boolean {
  return DECLARED_REASONS.has(reason) || reason === "service-removed";
}

function withImages(change: Change, service: ServiceModel, deployed: DeployedService | undefined): PlannedContainer {
  const { name, image, pullPolicy } = service;
  const isPulled = pullPolicy === "always" && DECLARED_REASONS.has(change.reason);
  const keepsImage = deployed?.image === image && !isPulled;
  if (keepsImage) return { service: name, ...change };
  return { service: name, ...change, ...(deployed && { from: deployed.image }), to: image };
}

function withRestart(change: Change | null): Change {
  return change === null || change.action === "start"
    ? { action: "restart", reason: change?.reason ?? "restart-due" }
    : change;
}

function declaredChange(
  service: ServiceModel,
  deployed: DeployedService | undefined,
  secrets: string,
  own: readonly ContainerFact[],
): Change | null {
  const action = own.length === 0 ? "create" : "recreate";
  if (deployed === undefined) return { action, reason: "new-service" };

  if (deployed.digest !== service.digest)
    return { action, reason: deployed.image === service.image ? "definition" : "image" };
  return isRotated(secrets, deployed.secrets) ? { action, reason: "secret-rotated" } : null;
}

/** Only hashes of the same kind can be compared. */
export function isRotated(secrets: string, deployed: string): boolean {
  return secrets[0] === deployed[0] && secrets !== deployed;
}

/**
 * Returns whether a running service needs a reload and nothing more. One that has just got `reload_with` is reloaded
 * once, which tries its commands and records its base.
 */
function isReloadEnough(
  { base }: ServiceModel,
  deployed: DeployedService | undefined,
  declared: Change | null,
  how: DueRestart["how"] | undefined,
  hashOf: (digest: ServiceDigest) => string,
): boolean {
  if (base === null || deployed === undefined || how === "restart") return false;
  if (declared === null) return how === "reload" || deployed.base === null;
  return deployed.base?.digest === base.digest && !isRotated(hashOf(base), deployed.base.secrets);
}

/** The recorded scale tells a newly declared one from a lost container. */
function rescale(
  { replicas, isJob }: ServiceModel,
  deployed: DeployedService | undefined,
  own: readonly ContainerFact[],
  isRestartDue: boolean,
): Change | null {
  const hasOtherCount = own.length > 0 && own.length !== replicas;
  const isNewlyDeclared = deployed?.replicas !== replicas;
  if (isJob || !hasOtherCount || !isNewlyDeclared) return null;

  return isRestartDue
    ? { action: "recreate", reason: "scaled" }
    : { action: "scale", reason: "scaled", replicas: [own.length, replicas] };
}

function repair(
  { isJob, replicas }: ServiceModel,
  deployed: DeployedService | undefined,
  own: readonly ContainerFact[],
  keepsImage: boolean,
): Change | null {
  if (isJob) return null;
  if (own.length === 0) return { action: "create", reason: "container-missing" };

  const hasOtherImage = own.some(({ imageId }) => imageId !== deployed?.imageId);
  const hasOtherSettings = own.some((container) => !container.hasRecordedConfiguration);
  const mustRecreate = hasOtherImage ? !keepsImage : hasOtherSettings;
  if (mustRecreate) return { action: "recreate", reason: "replaced" };

  if (own.length !== replicas)
    return { action: "start", reason: own.length > replicas ? "extra" : "container-missing" };
  if (own.some(({ status }) => status === "paused")) return { action: "restart", reason: "stopped" };
  if (own.some(({ status, health }) => status === "running" && health === "unhealthy"))
    return { action: "restart", reason: "unhealthy" };
  return own.some(isStopped) ? { action: "start", reason: "stopped" } : null;
}

/** A container keeps the namespace that it joined at its start, which is dead once its owner has started again. */
function rejoin({ name, joins, networkOwner, isJob }: ServiceModel, stack: StackOnNode): Change | null {
  const running = stack.containers.filter(({ status }) => status === "running");
  const owners = running.filter(
    (container) => joins.includes(container.service) && !isContainerCrashLooping(container, stack),
  );
  const own = running.filter(({ service }) => service === name);

  const hasYoungerOwner = own.some((container) => owners.some(({ ageMs }) => ageMs < container.ageMs));
  const isCutOff = hasYoungerOwner || (networkOwner !== null && own.some((container) => container.isCutOff));
  return isCutOff && !isJob ? { action: "recreate", reason: "cut-off" } : null;
}

/** Returns what a service needs because of the changes of others, if that is more than it gets already. */
function followingChange(service: ServiceModel, planned: ReadonlyMap<string, PlannedContainer>): Change | null {
  const own = planned.get(service.name);
  const changesOf = (names: readonly string[]): PlannedContainer[] =>
    names.flatMap((name) => planned.get(name) ?? []).filter(({ action }) => !KEEPS_RUNNING.has(action));
  const sharesWithReplaced = changesOf(service.sharesWith).some(isReplacing);

  if (own?.action === "adopt" && !service.isJob && sharesWithReplaced) return { action: "recreate", reason: "adopted" };
  if (own !== undefined && DECLARED_REASONS.has(own.reason)) return null;

  // A tag that is pulled again must not leave a migration on the old image and the application on the new one.
  const isPulledAgain = [...planned.values()].some(({ from, to }) => to === service.image && from === to);
  if (isPulledAgain && service.pullPolicy === "always") return { action: "recreate", reason: "same-tag" };

  if (service.isJob || (own !== undefined && isReplacing(own))) return null;
  if (sharesWithReplaced) return { action: "recreate", reason: "dependency" };

  const isRestarted = changesOf([...service.sharesWith, ...service.restartsWith]).length > 0;
  if (!isRestarted || own?.action === "restart") return null;

  // A restart would replace the service's own change, so only new containers achieve both.
  const hasChangeInPlace = own?.action === "scale" || own?.action === "reload";
  return { action: hasChangeInPlace ? "recreate" : "restart", reason: "dependency" };
}
