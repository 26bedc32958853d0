import { EARLY_EXITS } from "../../../model/node/crash-watch.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import { type ContainerFact, STACK_RECORD_VERSION } from "../../../model/node/stack-facts.ts";
import type {
  BoundResource,
  CompareContext,
  DeclaredResource,
  PlacedResource,
  ResourceFinding,
} from "../../contract.ts";
import { isRestoreDue } from "../../data/awaited-data.ts";
import { withDataWarnings } from "../../data/data-warnings.ts";
import { driftFinding } from "../../drift-finding.ts";
import { maySiblingInstall } from "../../earlier-installs.ts";
import { joinWarnings, notInForceFinding, warningFinding } from "../../not-in-force.ts";
import { isDeclaredPresent } from "../../paths/declared-path.ts";
import { unsatisfiableFinding } from "../../unsatisfiable.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import {
  describeClosing,
  describeOutdatedStorage,
  describeUnsavedRestart,
  findCarried,
  startsClosed,
  whyNotClosed,
  withClosing,
} from "../data/closed-release.ts";
import { DATA_UNDECLARED, dataPolicyOf } from "../data/data-policy.ts";
import { describeConversionRisk, describeUndeclaredImages } from "../data/data-services.ts";
import { formerServicesOnNode } from "../data/former-services.ts";
import { describeIgnoredPasswords } from "../data/ignored-passwords.ts";
import { describeMovedData } from "../data/moved-data.ts";
import { describeLostStorage, isStorageLost, type NeededStorage, neededStorage } from "../data/needed-storage.ts";
import { describeReplacedImage, keepsReplacedImage, whyNoRecordedImageFits } from "../data/replaced-images.ts";
import { findRestoreThatHolds, withRestore } from "../data/stack-data.ts";
import { isStoppedStack } from "../find-stack.ts";
import { describeReportedProxy, type Surroundings } from "../proxy/callers.ts";
import { withReloadCommands } from "../proxy/reloads.ts";
import { withReloads, withStartFirst } from "../proxy/start-first.ts";
import { describeDifferingNetwork, missingNetworks } from "./ensured-networks.ts";
import { isListDue } from "./former-files.ts";
import { networkFollowers } from "./network-followers.ts";
import { isCreating, planContainers, planRepairsInPlace } from "./service-changes.ts";
import {
  existsOnNode,
  hasRestartedAfterCrash,
  isContainerCrashLooping,
  isStopped,
  type StackOnNode,
  stackOnNode,
} from "./stack-state.ts";
import { dueRestarts } from "./stack-triggers.ts";
import { compareStoppedStack } from "./stopped-stack.ts";
import { refuseTakeover } from "./takeover.ts";

/** The parameters of a finding that changes containers. */
export interface StackParams {
  readonly containers: readonly PlannedContainer[];
  readonly untouched: readonly string[];
  /** Set if the stack stops, its data is saved, and it starts closed. */
  readonly closed?: true;
  /** Set if a release with `rollback_data` has no image to return to, so that it only takes a backup. */
  readonly backs_up?: true;
  /** Set if an earlier resource may install or configure the engine, so that nothing can be pulled before it. */
  readonly awaits_engine?: true;
  /** Set if only the node's Compose can tell which services change, once the new files are in place. */
  readonly awaits_files?: true;
  /** The secrets that the change needs and that this run does not have. */
  readonly secrets?: readonly string[];
}

/** The assets of resources that may install, start or configure the engine, or make a registry reachable. */
const ENGINE_ASSET =
  /^(package|unit|created|unpacked|ansible-role|compose):|^path:\/(etc\/(docker|containers|hosts|resolv|ssl|pki|systemd)|root\/\.docker|usr\/(local\/)?(s?bin|lib|libexec|share\/ca-certificates)\/)/;

const ENGINE_REASONS = {
  missing: "engine-missing",
  stopped: "engine-stopped",
  unreachable: "engine-unreachable",
} as const;

const SNAP =
  "Docker is a snap here, which stacks cannot use; move its volumes to Docker from a package, and remove the snap";

export function compareStack(
  resource: DeclaredResource<ComposeSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { spec } = resource;
  const { stacks } = facts;
  if (stacks === undefined) return unsatisfiableFinding("not-observed");

  const stack = stackOnNode(spec.name, facts);
  if ((stack.record?.version ?? 0) > STACK_RECORD_VERSION) return unsatisfiableFinding("newer-record");

  const isGone = spec.state !== "present" && stacks.engine === "missing";
  if (isGone) return null;

  // A package above the stack would install a second engine.
  if (stacks.engine === "missing" && stacks.hasSnap) return unsatisfiableFinding("engine-missing", SNAP);
  if (stacks.engine !== "running" && !mayChangeEngine(context))
    return unsatisfiableFinding(ENGINE_REASONS[stacks.engine]);
  if (spec.state === "absent") return removalFinding(stack);
  if (spec.state === "stopped") return compareStoppedStack(resource, facts, surroundingsOf(facts, context));

  const { everyResource = context.siblings } = context;
  const isKept = (name: string): boolean =>
    everyResource.some(
      (resource) =>
        resource.spec.type === "compose" && isDeclaredPresent(resource) && (resource.spec as ComposeSpec).name === name,
    );

  // A restore brings the data to wherever the stack has it then.
  const isRestored = stack.record !== null && isRestoreDue(resource, stackServiceName(spec.name), facts);
  const moved = isRestored ? null : describeMovedData(resource, stacks, isKept);
  if (moved !== null) return unsatisfiableFinding("data-would-move", moved);

  const network = describeDifferingNetwork(spec, stacks);
  if (network !== null) return unsatisfiableFinding("network-differs", network);
  return refuseTakeover(spec, stack, facts) ?? changeFinding(resource, stack, facts, context);
}

/** Compares a stack whose secrets must stay as they are on the node. */
export function compareStackInPlace(
  resource: DeclaredResource<ComposeSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { spec } = resource;
  const stack = stackOnNode(spec.name, facts);

  if (spec.state === "stopped") return compareStack(resource, facts, context);

  // These repairs start containers, which must not happen on half a restore.
  if (isRestoreDue(resource, stackServiceName(spec.name), facts)) return null;
  if (findRestoreThatHolds(stack.containers, facts) !== undefined) return null;

  const repairs = facts.stacks?.engine === "running" ? planRepairsInPlace(spec, stack) : [];
  const containers = repairs.map((container) => withReloads(spec, container, surroundingsOf(facts, context)));
  if (containers.length === 0) return null;

  const lost = neededStorage(resource, containers, facts).filter((need) => isStorageLost(need, facts));
  if (lost.length > 0) return unsatisfiableFinding("data-missing", describeLostStorage(lost, facts));

  return driftFinding("start", [...new Set(containers.map(({ reason }) => reason))], {
    service: spec.name,
    containers,
    untouched: [],
    restart: containers.some(({ action }) => action === "restart" || action === "recreate") || undefined,
  });
}

function surroundingsOf(facts: NodeFacts, context: CompareContext): Surroundings {
  const changesFirst = ({ name }: ComposeSpec): boolean => context.changing.has(stackServiceName(name));
  return {
    resources: (context.everyResource ?? context.siblings).filter((resource) => !isStoppedStack(resource)),
    containers: facts.stacks?.containers ?? [],
    isDue: ({ stack, service }) => !changesFirst(stack) && dueRestarts(stack, facts, context).has(service.name),
    changesFirst,
  };
}

function changeFinding(
  resource: BoundResource<ComposeSpec>,
  stack: StackOnNode,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { spec } = resource;
  const restarts = dueRestarts(spec, facts, context);

  // What Compose reads in files that are about to be replaced says nothing about the containers.
  const replacesSources = modelOf(spec).sources.some((path) => context.changing.has(`path:${path}`));
  const reread = replacesSources ? [] : (stack.record?.reread ?? []);
  const planned = planContainers(resource, stack, facts, restarts, reread, context.changing).map((container) =>
    withDockerfile(spec, withReloadCommands(spec, container)),
  );
  const awaitsFiles = replacesSources && hasInferredDigest(spec, stack, planned);
  const isUnverified = awaitsFiles || (replacesSources && stack.record?.reread === null);

  const decided = decideAboutData(resource, planned, facts, context);
  if ("verb" in decided) return decided;

  const { containers } = decided;
  const { checked, unchecked } = describeIgnoredPasswords(resource, planned, facts);
  const params = withDataWarnings(withDataWarnings(decided.params, checked), unchecked, { isRepeated: true });
  const isPending = facts.pending.has(stackServiceName(spec.name));
  if (containers.length === 0 && !isPending && !isUnverified) return unchangedFinding(spec, stack, facts, context);

  const reasonWithoutContainers = isPending ? "restart-due" : "unverified";
  const reasons = containers.length === 0 ? [reasonWithoutContainers] : containers.flatMap(reasonsOf);

  const because = [...new Set([...restarts.values()].flatMap((restart) => restart.because))];
  const followers = networkFollowers(spec, containers, surroundingsOf(facts, context).resources);
  const missingSecrets = secretRefsOfStack(spec).filter((reference) => resource.secrets?.valueOf(reference) === null);
  const needsRepair = reasons.includes("secret-rotated") && planRepairsInPlace(spec, stack).length > 0;

  return driftFinding(existsOnNode(stack) ? "start" : "install", [...new Set(reasons)], {
    service: spec.name,
    ...containerParams(spec, containers, facts),
    ...params,
    followers: followers.length === 0 ? undefined : followers,
    because: because.length === 0 ? undefined : because,
    awaits_engine: mayChangeEngine(context) || undefined,
    needs_repair: needsRepair || undefined,
    awaits_files: awaitsFiles || undefined,
    secrets: missingSecrets.length === 0 ? undefined : missingSecrets,
  });
}

/** A stopped engine lists no containers, and starts them again by itself. */
function asStoppedWithEngine(planned: PlannedContainer, { stacks }: NodeFacts): PlannedContainer {
  const isStopped = stacks?.engine !== "running" && planned.reason === "container-missing";
  return isStopped ? { ...planned, action: "start", reason: "stopped" } : planned;
}

/** The containers that a change affects, and the parameters that say what it does to their data. */
interface DataDecision {
  readonly containers: readonly PlannedContainer[];
  readonly params: Readonly<Record<string, unknown>>;
}

/** A restore and a closed release replace all containers. Any other change keeps to those that differ. */
function decideAboutData(
  resource: PlacedResource<ComposeSpec>,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
  context: CompareContext,
): DataDecision | ResourceFinding {
  const { spec, returning } = resource;
  const stack = stackOnNode(spec.name, facts);
  const around = surroundingsOf(facts, context);

  if (isRestoreDue(resource, stackServiceName(spec.name), facts)) {
    const containers = withRestore(resource, planned, facts).map((container) => withReloads(spec, container, around));
    return { containers, params: {} };
  }
  if (startsClosed(resource, planned, stack)) return decideClosedRelease(resource, planned, facts, context);

  const refusal = refuseDataLoss(resource, planned, facts, context);
  if (refusal !== null) return refusal;

  const switched = withStartFirst(spec, stack, planned, around);
  const containers = switched.map((container) => asStoppedWithEngine(container, facts));
  const updates = describeLostUpdates(spec, stack, planned);
  const replaces = updates.length === 0 ? {} : { replaces_image: true };
  const params = withDataWarnings(replaces, updates, { isRepeated: true });
  if (returning) return { containers, params };

  const question = resource.isAdmitted ? null : describeUndeclaredImages(spec, planned, stack);
  if (question !== null) return unsatisfiableFinding(DATA_UNDECLARED, question);

  const returnsWithData = modelOf(spec).services.some((one) => dataPolicyOf(spec, one).kind === "returns-with-data");
  const whyOpen = returnsWithData ? whyNoRecordedImageFits(spec, planned, stack) : null;
  if (whyOpen !== null) {
    const text = `${stackServiceName(spec.name)} gets a backup first, but no closed start and no rollback, because it ${whyOpen}`;
    return { containers, params: withDataWarnings({ ...params, backs_up: true }, [text], { isRepeated: true }) };
  }

  const risks = [describeConversionRisk(spec, planned, stack), describeUnsavedRestart(spec, planned)];
  return { containers, params: withDataWarnings(params, risks) };
}

/** A service without data is repaired with its recorded image, even if someone has pulled a newer one on purpose. */
function describeLostUpdates(
  spec: ComposeSpec,
  { containers, record }: StackOnNode,
  planned: readonly PlannedContainer[],
): readonly string[] {
  const hasOtherImage = (service: string): boolean =>
    containers.some((own) => own.service === service && own.imageId !== record?.services.get(service)?.imageId);
  return planned
    .filter(({ service, reason }) => reason === "replaced" && hasOtherImage(service))
    .map(
      ({ service }) =>
        `${service} goes back to the image that was deployed; to keep the one that it runs, declare that by its tag or digest, which docker compose -p ${spec.name} images and docker images --digests show`,
    );
}

function decideClosedRelease(
  resource: DeclaredResource<ComposeSpec>,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
  context: CompareContext,
): DataDecision | ResourceFinding {
  const { spec } = resource;
  const obstacle = whyNotClosed(resource, planned, facts, context);
  if (obstacle !== null) return unsatisfiableFinding("rollback-data", obstacle);

  const closing = withClosing(spec, planned);
  const refusal = refuseDataLoss(resource, closing, facts, context);
  if (refusal !== null) return refusal;

  const warning = describeClosing(spec, findCarried(resource, planned, stackOnNode(spec.name, facts)));

  const around = surroundingsOf(facts, context);
  const containers = closing.map((container) => withReloads(spec, container, around));
  return { containers, params: withDataWarnings({ closed: true }, [warning]) };
}

/** Adds the Dockerfile to the plan of the service that builds a new image. */
function withDockerfile(spec: ComposeSpec, planned: PlannedContainer): PlannedContainer {
  const build = modelOf(spec).services.find(({ name }) => name === planned.service)?.build;
  const isBuilt = build?.service === planned.service && planned.to !== undefined;
  return isBuilt ? { ...planned, dockerfile: build.dockerfile } : planned;
}

/** Returns the parameters that say what happens to the containers. */
function containerParams(spec: ComposeSpec, containers: readonly PlannedContainer[], facts: NodeFacts): object {
  const running = stackOnNode(spec.name, facts).containers.filter((container) => !isStopped(container));
  const runs = (name: string): boolean => running.some(({ service }) => service === name);
  const networks = missingNetworks(spec, facts.stacks).map(({ name }) => name);
  return {
    containers,
    untouched: untouchedBy(containers, spec),
    networks: containers.length === 0 || networks.length === 0 ? undefined : networks,
    restart: containers.some((container) => stopsContainers(container) && runs(container.service)) || undefined,
    reload: containers.some(({ action }) => action === "reload") || undefined,
  };
}

function refuseDataLoss(
  resource: DeclaredResource<ComposeSpec>,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { spec } = resource;
  const restoring = findRestoreThatHolds(stackOnNode(spec.name, facts).containers, facts);
  if (restoring !== undefined) {
    const text = `it writes to the storage of ${restoring}, and stays stopped until that restore is finished`;
    // An error would keep a role that has both stacks from finishing the restore, which starts these containers.
    return notInForceFinding(context, "shares-restore", text);
  }

  const outdated = describeOutdatedStorage(resource, facts);
  if (outdated !== null) return unsatisfiableFinding("data-would-move", outdated);

  const [downgraded] = listDowngrades(spec, stackOnNode(spec.name, facts), planned);
  if (downgraded !== undefined) return unsatisfiableFinding("image-replaced", describeReplacedImage(spec, downgraded));

  const lost = neededStorage(resource, planned, facts).filter(
    (need) => isStorageLost(need, facts) && !mayProvideStorage(need, facts, context),
  );
  return lost.length === 0 ? null : unsatisfiableFinding("data-missing", describeLostStorage(lost, facts));
}

function unchangedFinding(
  spec: ComposeSpec,
  stack: StackOnNode,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  if (!isListDue(spec, facts, context))
    return joinWarnings([...troubleFindings(spec, stack), proxyFinding(spec, facts, context)]);
  return driftFinding("start", ["file-list"], { service: spec.name, containers: [], untouched: untouchedBy([], spec) });
}

/** The report keeps this warning, which is also how a plan learns what the service runs. */
function proxyFinding(spec: ComposeSpec, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const text = describeReportedProxy(spec, surroundingsOf(facts, context));
  return text === null ? null : warningFinding("remembers-addresses", text);
}

function untouchedBy(containers: readonly PlannedContainer[], spec: ComposeSpec): readonly string[] {
  const { services } = modelOf(spec);
  const changed = new Set(containers.map(({ service }) => service));
  return services.filter(({ name, isJob }) => !isJob && !changed.has(name)).map(({ name }) => name);
}

function stopsContainers({ action, replicas }: PlannedContainer): boolean {
  if (replicas === undefined) return action !== "start" && action !== "reload";

  const [from, to] = replicas;
  return to < from;
}

function reasonsOf({ service, reason }: PlannedContainer): readonly string[] {
  if (reason !== "compose-differs") return [reason];
  return [
    reason,
    `the node's Compose sees a change of ${service} that the plan did not show; add a label to it, so that it is recreated`,
  ];
}

/** Returns whether a service that seems to stay has an inferred digest, which misses some edits. */
function hasInferredDigest(spec: ComposeSpec, { record }: StackOnNode, planned: readonly PlannedContainer[]): boolean {
  const created = planned.filter(isCreating).map(({ service }) => service);
  return modelOf(spec).services.some(
    ({ name }) => record?.services.get(name)?.isInferred === true && !created.includes(name),
  );
}

export function secretRefsOfServices(spec: ComposeSpec): readonly string[] {
  return [...new Set(modelOf(spec).services.flatMap(({ secrets }) => secrets.map(({ secret_ref }) => secret_ref)))];
}

export function secretRefsOfStack(spec: ComposeSpec): readonly string[] {
  const passwords = Object.values(spec.registries ?? {}).map(({ password }) => password.secret_ref);
  return [...new Set([...secretRefsOfServices(spec), ...passwords])];
}

function mayChangeEngine(context: CompareContext): boolean {
  return [...context.changing].some((asset) => ENGINE_ASSET.test(asset)) || maySiblingInstall(context);
}

/** An earlier step may mount a disk, copy the data or start the engine. The node then checks the storage after it. */
function mayProvideStorage({ source }: NeededStorage, { stacks }: NodeFacts, context: CompareContext): boolean {
  if (source === null) return stacks?.engine !== "running";
  return mayChangeEngine(context) || [...context.changing].some((asset) => asset.startsWith(`path:${source}/`));
}

/** Lists the services that would be created from their recorded image, although someone has replaced that. */
function listDowngrades(
  spec: ComposeSpec,
  stack: StackOnNode,
  planned: readonly PlannedContainer[],
): readonly string[] {
  return modelOf(spec).services.flatMap((service) => {
    const change = planned.find((container) => container.service === service.name);
    if (change === undefined || !isCreating(change) || !keepsReplacedImage(spec, service, stack)) return [];

    const unchanged = formerServicesOnNode(spec, service, stack).find(({ name, image }) =>
      name === service.name ? change.to === undefined : image === service.image,
    );
    return unchanged?.name ?? [];
  });
}

function removalFinding(stack: StackOnNode): ResourceFinding | null {
  const names = [...new Set(stack.containers.map(({ service }) => service))].sort();
  const containers = names.map((service): PlannedContainer => ({ service, action: "remove", reason: "exists" }));
  return existsOnNode(stack) ? driftFinding("remove", ["exists"], { containers }) : null;
}

/** Reports containers that are as declared and still have a problem, which no step can repair. */
function troubleFindings(spec: ComposeSpec, stack: StackOnNode): readonly ResourceFinding[] {
  const { record, containers: all } = stack;
  const jobs = modelOf(spec)
    .services.filter(({ isJob }) => isJob)
    .map(({ name }) => name);
  const containers = all.filter(({ service }) => !jobs.includes(service));

  const looping = containers.find((container) => isContainerCrashLooping(container, stack));
  if (looping !== undefined) return [driftFinding("noop", ["crash-loop", describeLoop(looping)])];

  const moved = containers.filter(({ service, imageId }) => imageId !== record?.services.get(service)?.imageId);
  const crashed = containers.filter((container) => hasRestartedAfterCrash(container, stack));
  const distinct = (details: readonly string[]): readonly string[] => [...new Set(details)];
  return [
    ...distinct(moved.map(({ service }) => describeReplacedImage(spec, service))).map((detail) =>
      warningFinding("image-replaced", detail),
    ),
    ...distinct(crashed.map((container) => describeCrash(spec, container))).map((detail) =>
      warningFinding("has-crashed", detail),
    ),
  ];
}

function describeCrash({ name }: ComposeSpec, { service, lastExit }: ContainerFact): string {
  const what =
    lastExit === "forgotten"
      ? "has exited with a status that Docker no longer knows, and was restarted"
      : "has crashed and was restarted";
  return `${service} ${what}; see docker compose -p ${name} logs ${service}`;
}

function describeLoop({ service, lastExit }: ContainerFact): string {
  return lastExit === "early"
    ? `${service} ${EARLY_EXITS}; if it is meant to end, give the stack oneshots: [${service}]`
    : `${service} keeps crashing`;
}
