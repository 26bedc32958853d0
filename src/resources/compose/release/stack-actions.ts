import { RESTORE } from "../../../model/data/data-status.ts";
import { anonymousVolumesOf } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { NodeOperation } from "../../../model/node/node-operation.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type {
  ImagePull,
  ServiceBefore,
  ServiceChange,
  StackChange,
  SwitchCheck,
} from "../../../model/node/stack-change.ts";
import { RESTORES_DATA, runBackupCommand, TRANSFER_MS } from "../../../shell/backup/backup-operations.ts";
import { closeStack, tryStack } from "../../../shell/compose/data/closed-release.ts";
import { refuseImageVolumes } from "../../../shell/compose/data/image-volumes.ts";
import { restoreStackData } from "../../../shell/compose/data/restore-data.ts";
import { changeStack } from "../../../shell/compose/release/change-stack.ts";
import { resumeStack, stopStack } from "../../../shell/compose/release/stop-stack.ts";
import {
  checkSwitches,
  createNetworks,
  listFiles,
  noteHashes,
  pullImages,
  removeStack,
  validateStack,
} from "../../../shell/compose/stack-operations.ts";
import { encodeBase64Lines } from "../../../shell/text.ts";
import type { Action, BoundResource, ResourceFinding } from "../../contract.ts";
import { startsUnasked } from "../../data/first-start.ts";
import { isRestoring } from "../../data/with-data.ts";
import { type ComposeSpec, modelOf, placeOf, stackServiceName } from "../compose-spec.ts";
import { closedRelease, openingOf } from "../data/closed-steps.ts";
import { replacesRenamedImage } from "../data/former-services.ts";
import { planPasswordChecks } from "../data/ignored-passwords.ts";
import { whyChangeIsIrreversible } from "../data/irreversible-release.ts";
import { isUnshippedFile } from "../data/mounted-files.ts";
import { neededStorage } from "../data/needed-storage.ts";
import { whyNoRecordedImageFits } from "../data/replaced-images.ts";
import { guardedStorage } from "../data/stack-data.ts";
import { dependenciesOf, externalVolumesOf, mountedPathsOf, type ServiceModel } from "../project/stack-model.ts";
import { canReload, reloadOf } from "../proxy/reloads.ts";
import { splitAtSwitches, startsFirst, switchCheck } from "../proxy/start-first.ts";
import { displacedService, lingeringServices } from "../proxy/switch-neighbors.ts";
import type { StackParams } from "./compare-stack.ts";
import { missingNetworks } from "./ensured-networks.ts";
import { buildFileList, isListOutdated } from "./former-files.ts";
import { DOCKER_HUB, registryOf } from "./image-registry.ts";
import { isCreating, secretsHash } from "./service-changes.ts";
import { existsOnNode, isStopped, type StackOnNode, stackOnNode, stackState } from "./stack-state.ts";
import { planStop } from "./stopped-stack.ts";
import { foundImage, foundPlace, isTakeover } from "./takeover.ts";

type Stack = BoundResource<ComposeSpec>;

/** A planned change of a service that the stack declares. */
interface Planned {
  readonly service: ServiceModel;
  readonly change: PlannedContainer;
}

export function stackActions(resource: Stack, finding: ResourceFinding, facts: NodeFacts): readonly Action[] {
  const { spec } = resource;
  if (finding.verb === "remove") return [buildAction(spec, "remove", [removeStack({ name: spec.name })])];
  if (finding.verb === "stop") return [buildAction(spec, "stop", [stopStack(planStop(spec))])];

  const { containers, closed, secrets } = paramsOf(finding);
  // Without a secret nothing is changed, and the role waits for a run that has it.
  if (secrets !== undefined) return [buildAction(spec, "start", [])];

  const planned = modelOf(spec).services.flatMap((service) => {
    const change = containers.find((container) => container.service === service.name);
    return change === undefined ? [] : { service, change };
  });
  const preparations = planPreparations(resource, finding, planned, facts);
  const buildChange = (): StackChange => changeOf(resource, finding, planned, facts);

  const networks = missingNetworks(spec, facts.stacks);
  const creatingNetworks = containers.length === 0 || networks.length === 0 ? [] : [createNetworks({ networks })];

  // A kept edit is on the node already, so no write records its checksum. Without that, no release may reload the proxy.
  const changesProxy = planned.some(({ service }) => canReload(spec, service.name));
  const listing = changesProxy || isListOutdated(spec, facts) ? [listFiles(buildFileList(resource, facts))] : [];

  const unit = { name: stackServiceName(spec.name), user: null };
  const mayBePending =
    finding.reasons.includes("unverified") || finding.params.because !== undefined || facts.pending.has(unit.name);
  const clearing = mayBePending ? [{ do: "clear-pending", unit } as const] : [];

  // The files are listed before data is moved, because the node spares the listed ones.
  const buildTransfer = (name: string, operation: NodeOperation): Action => ({
    ...buildAction(spec, name, [...creatingNetworks, ...listing, operation]),
    timeoutMs: TRANSFER_MS,
  });

  // A switch, a closed start and a rollback each wait for the same checks a second time.
  const verdictMs = planned.reduce((sum, { service }) => sum + service.healthVerdictMs, 0);
  const waitMs = spec.timeout === undefined ? 2 * verdictMs : 0;

  if (closed) {
    const release = closedRelease(resource, buildChange(), containers, stackOnNode(spec.name, facts));
    return [
      ...preparations,
      buildTransfer("save", closeStack(release)),
      { ...buildAction(spec, "start closed", [tryStack(release)]), waitMs },
      { ...buildAction(spec, "open", [changeStack(openingOf(release.change)), ...clearing]), undo: [] },
    ];
  }

  const restoring = isRestoring(finding)
    ? [
        buildTransfer(
          RESTORE,
          restoreStackData({
            ...buildChange(),
            externalVolumes: externalVolumesOf(modelOf(spec)),
            paths: mountedPathsOf(modelOf(spec)),
          }),
        ),
      ]
    : [];
  const changing = containers.length === 0 ? [] : [changeStack(buildChange())];
  const start = buildAction(spec, "start", [...creatingNetworks, ...changing, ...listing, ...clearing]);
  return [...preparations, ...restoring, { ...start, waitMs }];
}

/** Returns whether a change starts a stack that the node does not have, so that its failure takes nothing down. */
export function isFirstStart({ name }: ComposeSpec, finding: ResourceFinding, facts: NodeFacts): boolean {
  return facts.stacks?.engine === "running" && !existsOnNode(stackOnNode(name, facts)) && !paramsOf(finding).closed;
}

function paramsOf(finding: ResourceFinding): StackParams {
  return finding.params as unknown as StackParams;
}

function buildAction({ timeout }: ComposeSpec, name: string, operations: readonly NodeOperation[]): Action {
  return { name, operations, timeoutMs: timeout ?? null, undo: null };
}

/** Plans the actions that come before the change of any container. */
function planPreparations(
  resource: Stack,
  finding: ResourceFinding,
  planned: readonly Planned[],
  facts: NodeFacts,
): readonly Action[] {
  const { spec } = resource;
  const { containers, closed, backs_up, awaits_engine, awaits_files } = paramsOf(finding);
  const onNode = stackOnNode(spec.name, facts);
  const created = planned.filter(({ change }) => isCreating(change));
  const readsFiles = created.length > 0 || finding.reasons.includes("unverified") || awaits_files;

  // A restore replaces the data, and its passwords with it.
  const actions = isRestoring(finding) ? [] : [...planPasswordChecks(resource, containers, facts)];
  const add = (name: string, operation: NodeOperation, isPreparation = !awaits_engine): void => {
    // The check asks the proxies about their files.
    const outlastsFiles = isPreparation && name !== "check";
    actions.push({
      ...buildAction(spec, name, [operation]),
      ...(isPreparation && { isPreparation }),
      ...(outlastsFiles && { outlastsFiles }),
    });
  };

  // This needs the old files and no engine, so it is a preparation in any case.
  const removes = containers.some(({ reason }) => reason === "service-removed");
  const notesHashes = onNode.record !== null && (readsFiles || closed || removes);
  if (notesHashes) add("read", noteHashes({ stack: spec.name, sources: modelOf(spec).sources }), true);

  if (readsFiles)
    add("validate", validation(resource, created, facts), !awaits_engine && !modelOf(spec).readsAbsolutePaths);

  const pulled = created.filter((service) => runningImageId(service, onNode) === undefined);
  if (pulled.length > 0) add("pull", pullImages({ stack: spec.name, images: imagesOf(resource, pulled) }));

  if (onNode.record === null && startsUnasked(stackServiceName(spec.name), facts))
    for (const image of new Set(pulled.map(({ service }) => service.image)))
      add("inspect", refuseImageVolumes({ image }));

  const check = planSwitchCheck(spec, containers, planned, facts);
  if (check.services.length > 0 || check.reloads.length > 0) add("check", checkSwitches(check));

  if (backs_up) actions.push(planBackup(spec));
  if (onNode.wasStopped) add("resume", resumeStack(planStop(spec)), false);
  return actions;
}

/** As a preparation, it saves the data before the node records the new code, and its failure changes nothing. */
function planBackup({ name }: ComposeSpec): Action {
  const operations = [runBackupCommand({ command: "save", names: [stackServiceName(name)] })];
  return { name: "save", operations, timeoutMs: TRANSFER_MS, undo: [], isPreparation: true, outlastsFiles: true };
}

function planSwitchCheck(
  spec: ComposeSpec,
  containers: readonly PlannedContainer[],
  planned: readonly Planned[],
  facts: NodeFacts,
): SwitchCheck {
  const switched = planned.filter(({ change }) => change.start_first).map(({ service }) => service);
  const checked = planned
    .filter(
      ({ service, change }) => change.start_first || (startsFirst(spec, service) && change.reason === "new-service"),
    )
    .map(({ service }) => service);

  // A proxy may be unable to reload just because a service of this stack is down, which the change may repair.
  const state = stackState(spec, facts);
  const isServing = state?.isUp === true && state.failingParts?.length === 0;
  const stopped = isServing ? containers.filter(({ action }) => action === "recreate" || action === "restart") : [];
  const reloads = stopped.flatMap((container) => container.callers?.reloads ?? container.reloads ?? []);
  return switchCheck(spec, checked, switched, reloads);
}

function validation({ spec, files = [] }: Stack, created: readonly Planned[], { stacks }: NodeFacts): NodeOperation {
  const texts = files.map(({ name, content }) => ({ name, text: new TextDecoder().decode(content.bytes()) }));
  const services = created.map(({ service: { name, grants } }) => ({ name, grants }));
  const objects = modelOf(spec).objects.map((object) => {
    const alias = stacks?.aliases?.get(`${object.kind} ${object.name} ${object.digest}`);
    return alias === undefined ? object : { ...object, alias };
  });
  return validateStack({ stack: placeOf(spec), texts, objects, services });
}

function imagesOf(resource: Stack, created: readonly Planned[]): ImagePull["images"] {
  const images = created.map(({ service: { image, pullPolicy, platform, build }, change }) => {
    const needsKnownImage = change.to === undefined || resource.returning;
    const policy = pullPolicy === "always" && needsKnownImage ? "missing" : pullPolicy;

    // Any registry of the stack may have the images that a Dockerfile starts from.
    const sources = build === null ? [image] : Object.keys(resource.spec.registries ?? {}).map((host) => `${host}/`);
    return { image, policy, platform, build, login: loginFor(sources, resource) };
  });
  return [...new Map(images.map((image) => [`${image.policy} ${image.image}`, image])).values()];
}

/** Returns a `config.json` for the registries of these images, or null if the stack has no login for them. */
function loginFor(images: readonly string[], { spec, secrets }: Stack): string | null {
  const auths = images.flatMap((image) => {
    const { host, login } = registryOf(image, spec);
    if (login === undefined) return [];
    const password = secrets?.valueOf(login.password.secret_ref) ?? "";
    const auth = encodeBase64Lines(new TextEncoder().encode(`${login.user}:${password}`)).replaceAll("\n", "");
    return [[host === DOCKER_HUB ? "https://index.docker.io/v1/" : host, { auth }]];
  });
  return auths.length === 0 ? null : JSON.stringify({ auths: Object.fromEntries(auths) });
}

function changeOf(
  resource: Stack,
  finding: ResourceFinding,
  planned: readonly Planned[],
  facts: NodeFacts,
): StackChange {
  const { spec, role } = resource;
  const { services, sources } = modelOf(spec);
  const { containers } = paramsOf(finding);
  const onNode = stackOnNode(spec.name, facts);
  const adopts = isTakeover(onNode);
  const previous = findPreviousPlace(spec, onNode);

  const groups = groupInOrder(planned, spec, onNode);
  const lastSwitch = groups.findLastIndex((group) => group.some(({ change }) => change.start_first));
  const whole = { planned: containers, services, containers: onNode.containers };
  const lingering = lingeringServices(whole);

  const removals = containers
    .filter(({ action }) => action === "remove")
    .map(({ service }) => ({ service, containers: containersOf(service, onNode).map(({ id }) => id) }));

  return {
    stack: placeOf(spec),
    sources,
    role,
    adopts,
    ...(resource.data && { data: isRestoring(finding) ? "restored" : "kept" }),
    groups: groups.map((group) => group.map((container) => serviceChange(container, resource, facts))),
    removals,
    groupsBeforeRemovals: displacedService(whole) === undefined ? lastSwitch + 1 : 0,
    irreversible: whyIrreversible(spec, finding, planned, onNode, adopts && previous === null),
    previous,
    leftovers: onNode.leftovers ?? [],
    before: containers.map((change) => serviceBefore(change, spec, facts, lingering)),
  };
}

function containersOf(name: string, { containers }: StackOnNode): StackOnNode["containers"] {
  return containers.filter(({ service }) => service === name);
}

function findPreviousPlace(spec: ComposeSpec, onNode: StackOnNode): StackChange["previous"] {
  const { record } = onNode;
  if (record !== null) return { ...placeOf(spec), directory: record.directory, files: record.files };

  const found = foundPlace(spec.name, onNode);
  return found && { ...placeOf(spec), ...found };
}

/** Jobs come first. Reloads come last, because the new files may name a service that this change creates. */
function groupInOrder(
  planned: readonly Planned[],
  spec: ComposeSpec,
  onNode: StackOnNode,
): readonly (readonly Planned[])[] {
  const { services } = modelOf(spec);
  const reloaded = planned.filter(({ change }) => change.action === "reload");
  const others = planned.filter(({ change }) => change.action !== "reload");

  const neededByJobs = servicesOfJobs(planned, spec, onNode);
  const first = others.filter(({ service }) => neededByJobs.has(service.name));
  const later = others.filter(({ service }) => !neededByJobs.has(service.name));

  const groups = [...splitAtSwitches(first, services), ...splitAtSwitches(later, services), reloaded];
  return groups.filter((group) => group.length > 0);
}

/** Returns what a rollback must know about a service that changes. */
function serviceBefore(
  change: PlannedContainer,
  spec: ComposeSpec,
  facts: NodeFacts,
  lingering: readonly string[],
): ServiceBefore {
  const { service: name, action, replicas, start_first, callers = null, reloads, reloads_in_rollback } = change;
  const service = modelOf(spec).services.find((declared) => declared.name === name);
  const reload = service && reloadOf(spec, service);

  const onNode = stackOnNode(spec.name, facts);
  const containers = containersOf(name, onNode);
  const [first] = containers;

  return {
    name,
    isJob: service?.isJob ?? false,
    holdsData: service?.holdsData ?? false,
    invocation: first?.invocation ?? null,
    // An engine that is down lists no containers, and would have started them.
    wasRunning: facts.stacks?.engine !== "running" || containers.some((container) => !isStopped(container)),
    ...(start_first && first && { switched: { ports: first.ports, callers } }),
    ...(lingering.includes(name) && { outlastsSwitches: true }),
    ...(action === "reload" ? { reload } : { validate: reload?.validate }),
    reloads,
    lateReloads: reloads_in_rollback,
    ...(replicas && { formerReplicas: replicas[0] }),
    ...(action !== "remove" && { found: foundImage(name, onNode) }),
  };
}

/** Returns the jobs that run and all that they depend on. The other services keep running until those have succeeded. */
function servicesOfJobs(planned: readonly Planned[], spec: ComposeSpec, onNode: StackOnNode): ReadonlySet<string> {
  const { services } = modelOf(spec);
  const jobs = planned
    .filter(
      ({ service, change }) => service.isJob && change.action !== "adopt" && !spec.oneshots?.includes(service.name),
    )
    .map(({ service }) => service.name);
  if (jobs.length === 0) return new Set();

  // Many jobs wait for their database without `depends_on`.
  const databases = services.filter(
    ({ name, isDatabase, isJob }) => isDatabase && !isJob && containersOf(name, onNode).every(isStopped),
  );
  return dependenciesOf([...jobs, ...databases.map(({ name }) => name)], services);
}

function actionOnNode({ action }: PlannedContainer): ServiceChange["action"] {
  // Compose keeps the containers that match, and adds or removes the others.
  if (action === "scale" || action === "adopt") return "adopt";

  const keepsContainers = action === "restart" || action === "reload" || action === "start";
  return keepsContainers ? action : "create";
}

function serviceChange({ service, change }: Planned, resource: Stack, facts: NodeFacts): ServiceChange {
  const { name, isJob, image, digest, base, replicas, mounts, grants } = service;
  const action = actionOnNode(change);
  const reload = reloadOf(resource.spec, service);
  const needed = dependenciesOf([name], modelOf(resource.spec).services);
  const onNode = stackOnNode(resource.spec.name, facts);

  return {
    name,
    action,
    dependencies: [...needed].filter((dependency) => dependency !== name),
    reload: action === "reload" ? reload : undefined,
    validate: reload?.validate,
    joins: service.joins.filter((owner) => containersOf(owner, onNode).some((container) => !isStopped(container))),
    foundImageId: runningImageId({ service, change }, onNode),
    isJob,
    initializes: service.holdsData && !isJob && change.reason === "new-service",
    containerName: service.containerName,
    neededFiles: mounts.filter(isUnshippedFile).map(({ source }) => source),
    neededStorage: neededStorage(resource, [change], facts).map(({ source, former, identity, override }) =>
      // A stopped engine does not say whether a container still has its anonymous volume.
      source === null ? { source: former.source, identity: former.identity, override } : { source, identity, override },
    ),
    storage: guardedStorage(resource, service),
    image,
    keepsImage: change.to === undefined,
    hasVolumes: service.mounts.some(({ kind }) => kind === "volume" || kind === "anonymous"),
    ...(resource.returning && { isReturning: true }),
    ...(change.action === "run" && { isRun: true }),
    grants,
    digest,
    alias: facts.stacks?.aliases?.get(service.releaseDigest),
    releaseDigest: service.releaseDigest,
    secrets: secretsHash(resource, service, facts),
    base: base && { digest: base.digest, secrets: secretsHash(resource, base, facts) },
    routing: service.routing,
    replicas,
    ports: service.ports,
    switched: change.start_first && { ports: service.ports, callers: change.callers ?? null },
    reloads: change.reloads,
    writableMounts: mounts.filter(({ isWritable, kind }) => isWritable && kind !== "anonymous"),
  };
}

/** Returns the image that a service keeps in a takeover. A job without a container shares it with the others. */
function runningImageId({ service, change }: Planned, onNode: StackOnNode): string | undefined {
  if (change.reason !== "adopted" || change.to !== undefined) return undefined;

  const names = [service.name, ...onNode.containers.map((container) => container.service)];
  const found = names.map((name) => foundImage(name, onNode));
  return found.find((container) => container?.image === service.composeImage)?.imageId;
}

function whyIrreversible(
  spec: ComposeSpec,
  finding: ResourceFinding,
  planned: readonly Planned[],
  onNode: StackOnNode,
  adoptsWithoutFiles: boolean,
): string | null {
  if (isRestoring(finding)) return RESTORES_DATA;
  if (adoptsWithoutFiles) return "takes over containers whose Compose files are not on the node";

  const started = planned
    .filter(({ service, change }) => !service.isJob || change.action === "run")
    .map(({ service, change }) => ({
      service,
      replacesImage: change.from !== undefined || replacesRenamedImage(spec, service, onNode),
    }));
  const found = onNode.containers.map(anonymousVolumesOf);
  return (
    whyChangeIsIrreversible(spec, started, found) ?? whyNoRecordedImageFits(spec, paramsOf(finding).containers, onNode)
  );
}
