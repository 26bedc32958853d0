import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { NodeOperation } from "../../../model/node/node-operation.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ImagePull, ServiceChange, StackChange } from "../../../model/node/stack-change.ts";
import { RESTORES_DATA, TRANSFER_MS } from "../../../shell/backup/backup-operations.ts";
import { closeStack, tryStack } from "../../../shell/compose/data/closed-release.ts";
import { restoreStackData } from "../../../shell/compose/data/restore-data.ts";
import { changeStack } from "../../../shell/compose/release/change-stack.ts";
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
import type { Action, DeclaredResource, ResourceFinding } from "../../contract.ts";
import { isRestoring, RESTORE } from "../../data/with-data.ts";
import { type ComposeSpec, modelOf, placeOf, stackServiceName } from "../compose-spec.ts";
import { closedRelease, openingOf } from "../data/closed-steps.ts";
import { whyChangeIsIrreversible } from "../data/irreversible-release.ts";
import { isUnshippedFile } from "../data/mounted-files.ts";
import { neededStorage } from "../data/needed-storage.ts";
import { guardedStorage } from "../data/stack-data.ts";
import { dependenciesOf, type ServiceModel } from "../project/stack-model.ts";
import { reloadOf } from "../proxy/reloads.ts";
import { splitAtSwitches, startsFirst, switchCheck } from "../proxy/start-first.ts";
import { displacedService, lingeringServices } from "../proxy/switch-neighbors.ts";
import type { StackParams } from "./compare-stack.ts";
import { missingNetworks } from "./ensured-networks.ts";
import { buildFileList, isListOutdated } from "./former-files.ts";
import { DOCKER_HUB, registryOf } from "./image-registry.ts";
import { isCreating, secretsHash } from "./service-changes.ts";
import { isStopped, type StackOnNode, stackOnNode, stackState } from "./stack-state.ts";
import { foundImage, foundPlace, isTakeover } from "./takeover.ts";

type Stack = DeclaredResource<ComposeSpec>;

/** A planned change of a service that the stack declares. */
interface Planned {
  readonly service: ServiceModel;
  readonly change: PlannedContainer;
}

export function stackActions(resource: Stack, finding: ResourceFinding, facts: NodeFacts): readonly Action[] {
  const { spec } = resource;
  const action = (name: string, operations: readonly NodeOperation[]): Action => {
    return { name, operations, timeoutMs: spec.timeout ?? null, undo: null };
  };
  if (finding.verb === "remove") return [action("remove", [removeStack({ name: spec.name })])];

  const { containers, closed, awaits_engine, awaits_files, secrets } = finding.params as unknown as StackParams;
  // Without a secret nothing is changed, and the role waits for a run that has it.
  if (secrets !== undefined) return [action("start", [])];

  const planned = modelOf(spec).services.flatMap((service) => {
    const change = containers.find((container) => container.service === service.name);
    return change === undefined ? [] : { service, change };
  });
  const created = planned.filter(({ change }) => isCreating(change));
  const onNode = stackOnNode(spec.name, facts);
  const { record } = onNode;

  const pulled = created.filter((service) => runningImageId(service, onNode) === undefined);
  const readsFiles = created.length > 0 || finding.reasons.includes("unverified") || awaits_files;
  const checked = planned.filter(
    ({ service, change }) => change.start_first || (startsFirst(spec, service) && change.reason === "new-service"),
  );
  const servicesOf = (those: readonly Planned[]): readonly ServiceModel[] => those.map(({ service }) => service);
  const switched = servicesOf(checked.filter(({ change }) => change.start_first));

  // A proxy may be unable to reload just because a service of this stack is down, which the change may repair.
  const isServing = stackState(spec, facts)?.isUp === true && stackState(spec, facts)?.failingParts?.length === 0;
  const stopped = isServing ? containers.filter(({ action }) => action === "recreate" || action === "restart") : [];
  const reloads = stopped.flatMap((container) => container.callers?.reloads ?? container.reloads ?? []);
  const check = switchCheck(spec, servicesOf(checked), switched, reloads);
  const preparations = [
    ...(readsFiles ? [action("validate", [validation(resource, created)])] : []),
    ...(pulled.length === 0
      ? []
      : [action("pull", [pullImages({ stack: spec.name, images: imagesOf(resource, pulled) })])]),
    ...(checked.length + check.reloads.length === 0 ? [] : [action("check", [checkSwitches(check)])]),
  ].map((action): Action => (awaits_engine ? action : { ...action, isPreparation: true }));

  // This needs the old files and no engine, so it is a preparation in any case.
  const noting: Action[] =
    record === null
      ? []
      : [
          {
            ...action("read", [noteHashes({ stack: spec.name, sources: modelOf(spec).sources })]),
            isPreparation: true,
          },
        ];

  const networks = missingNetworks(spec, facts.stacks);
  const unit = { name: stackServiceName(spec.name), user: null };
  const mayBePending =
    finding.reasons.includes("unverified") || finding.params.because !== undefined || facts.pending.has(unit.name);
  const creatingNetworks = containers.length === 0 || networks.length === 0 ? [] : [createNetworks({ networks })];
  const listing = isListOutdated(spec, facts) ? [listFiles(buildFileList(resource, facts))] : [];

  // The node spares the listed files.
  const restoring = isRestoring(finding)
    ? [...creatingNetworks, ...listing, restoreStackData(changeOf(resource, finding, planned, facts))]
    : [];

  const clearing = mayBePending ? [{ do: "clear-pending", unit } as const] : [];
  if (closed) {
    const release = closedRelease(resource, changeOf(resource, finding, planned, facts), containers, onNode);
    return [
      ...noting,
      ...preparations,
      { ...action("save", [...creatingNetworks, ...listing, closeStack(release)]), timeoutMs: TRANSFER_MS },
      action("start closed", [tryStack(release)]),
      { ...action("open", [changeStack(openingOf(release.change)), ...clearing]), undo: [] },
    ];
  }

  return [
    ...(readsFiles ? noting : []),
    ...preparations,
    ...(restoring.length === 0 ? [] : [{ ...action(RESTORE, restoring), timeoutMs: TRANSFER_MS }]),
    action("start", [
      ...creatingNetworks,
      ...(containers.length === 0 ? [] : [changeStack(changeOf(resource, finding, planned, facts))]),
      ...listing,
      ...clearing,
    ]),
  ];
}

function validation({ spec, files = [] }: Stack, created: readonly Planned[]): NodeOperation {
  const texts = files.map(({ name, content }) => ({ name, text: new TextDecoder().decode(content.bytes()) }));
  const services = created.map(({ service: { name, grants } }) => ({ name, grants }));
  return validateStack({ stack: placeOf(spec), texts, objects: modelOf(spec).objects, services });
}

function imagesOf(resource: Stack, created: readonly Planned[]): ImagePull["images"] {
  const images = created.map(({ service: { image, pullPolicy, platform, build }, change }) => {
    const policy = pullPolicy === "always" && (change.to === undefined || resource.returning) ? "missing" : pullPolicy;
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
  const { containers } = finding.params as unknown as StackParams;
  const onNode = stackOnNode(spec.name, facts);
  const { record } = onNode;
  const containersOf = (name: string): StackOnNode["containers"] =>
    onNode.containers.filter(({ service }) => service === name);
  const removed = containers.filter(({ action }) => action === "remove");
  const adopts = isTakeover(onNode);

  const earlier =
    record === null
      ? foundPlace(spec.name, onNode)
      : { name: spec.name, directory: record.directory, files: record.files };
  const previous = earlier && { ...placeOf(spec), ...earlier };
  const first = servicesOfJobs(planned, modelOf(spec).services);

  const reloaded = planned.filter(({ change }) => change.action === "reload");
  const others = planned.filter((container) => !reloaded.includes(container));
  const groups = [
    ...[true, false]
      .map((isFirst) => others.filter(({ service }) => first.has(service.name) === isFirst))
      .flatMap((group) => splitAtSwitches(group, modelOf(spec).services)),
    // Reloads come last, because the new files may name a service that this change creates.
    reloaded,
  ].filter((group) => group.length > 0);

  const commands = new Map(planned.map(({ service }) => [service.name, reloadOf(spec, service)]));
  const whole = { planned: containers, services: modelOf(spec).services, containers: onNode.containers };
  const lastSwitch = groups.findLastIndex((group) => group.some(({ change }) => change.start_first));
  const lingering = lingeringServices(whole);

  return {
    stack: placeOf(spec),
    sources: modelOf(spec).sources,
    role,
    adopts,
    ...(resource.data && { data: isRestoring(finding) ? "restored" : "kept" }),
    groups: groups.map((group) => group.map((container) => serviceChange(container, resource, facts))),
    removals: removed.map(({ service }) => ({ service, containers: containersOf(service).map(({ id }) => id) })),
    groupsBeforeRemovals: displacedService(whole) === undefined ? lastSwitch + 1 : 0,
    irreversible: isRestoring(finding)
      ? RESTORES_DATA
      : adopts && previous === null
        ? "takes over containers whose Compose files are not on the node"
        : whyIrreversible(spec, planned),
    previous,
    leftovers: onNode.leftovers ?? [],
    before: containers.map(
      ({ service: name, action, replicas, start_first, callers = null, reloads, reloads_in_rollback }) => ({
        name,
        isJob: planned.some(({ service }) => service.name === name && service.isJob),
        holdsData: planned.some(({ service }) => service.name === name && service.holdsData),
        invocation: containersOf(name)[0]?.invocation ?? null,
        // An engine that is down lists no containers, and would have started them.
        wasRunning: facts.stacks?.engine !== "running" || containersOf(name).some((container) => !isStopped(container)),
        ...(start_first &&
          containersOf(name)[0] && { switched: { ports: containersOf(name)[0]?.ports ?? [], callers } }),
        ...(lingering.includes(name) && { outlastsSwitches: true }),
        ...(action === "reload" ? { reload: commands.get(name) } : { validate: commands.get(name)?.validate }),
        reloads,
        lateReloads: reloads_in_rollback,
        ...(replicas && { formerReplicas: replicas[0] }),
        ...(action !== "remove" && { found: foundImage(name, onNode) }),
      }),
    ),
  };
}

/** Returns the jobs that run and all that they depend on. The other services keep running until those have succeeded. */
function servicesOfJobs(planned: readonly Planned[], services: readonly ServiceModel[]): ReadonlySet<string> {
  const jobs = planned
    .filter(({ service, change }) => service.isJob && change.action !== "adopt")
    .map(({ service }) => service.name);
  return dependenciesOf(jobs, services);
}

function serviceChange({ service, change }: Planned, resource: Stack, facts: NodeFacts): ServiceChange {
  const { name, isJob, image, digest, first, base, replicas, mounts, grants } = service;
  const action = change.action === "scale" ? "adopt" : change.action;
  const onNode = stackOnNode(resource.spec.name, facts);
  return {
    name,
    action: action === "restart" || action === "reload" || action === "start" || action === "adopt" ? action : "create",
    dependencies: [...dependenciesOf([name], modelOf(resource.spec).services)].filter(
      (dependency) => dependency !== name,
    ),
    reload: action === "reload" ? reloadOf(resource.spec, service) : undefined,
    validate: reloadOf(resource.spec, service)?.validate,
    joins: service.joins.filter((owner) =>
      onNode.containers.some((container) => container.service === owner && !isStopped(container)),
    ),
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
    firstDigest: first.digest,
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
  const found = [service.name, ...onNode.containers.map((container) => container.service)].map((name) =>
    foundImage(name, onNode),
  );
  return found.find((container) => container?.image === service.composeImage)?.imageId;
}

function whyIrreversible(spec: ComposeSpec, planned: readonly Planned[]): string | null {
  const started = planned.filter(({ service, change }) => !service.isJob || change.action === "run");
  return whyChangeIsIrreversible(
    spec,
    started.map(({ service, change }) => ({ service, replacesImage: change.from !== undefined })),
  );
}
