import { sha256Hex } from "../../../kit/digest.ts";
import { isWithin } from "../../../kit/paths.ts";
import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { MountFact, StorageFact } from "../../../model/node/stack-facts.ts";
import type { PlacedResource } from "../../contract.ts";
import { dataStatusOf } from "../../data/node-records.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import { isStopped, type StackOnNode, stackOnNode } from "../release/stack-state.ts";
import { findCarried } from "./closed-release.ts";
import { formerServicesOnNode } from "./former-services.ts";
import { dataMounts, describeSource, isSystemPath } from "./moved-data.ts";
import { guardedStorage } from "./stack-data.ts";

/** Storage that a service had on this machine, and where it would look for that data now. */
export interface NeededStorage {
  readonly service: string;
  readonly former: FormerStorage;
  /** The volume or path that it would get, or null if that is a new anonymous volume or nothing. */
  readonly source: string | null;
  /** The identity with which `source` may be empty. */
  readonly identity: string;
  /** The entry of `start_empty` that waives this need. */
  readonly override: string;
  readonly isNewDumpStorage: boolean;
}

interface FormerStorage extends MountFact {
  readonly identity: string;
}

type Storage = ReadonlyMap<string, StorageFact>;

const ANY_IDENTITY = "any";
const NO_IDENTITY = "none";

/** Returns the storage without which the planned services must not start. A simulated node has none. */
export function neededStorage(
  resource: PlacedResource<ComposeSpec>,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
): readonly NeededStorage[] {
  const { spec, data } = resource;
  const storage = facts.stacks?.storage;
  const { request, accepted } = data === undefined ? {} : dataStatusOf(stackServiceName(spec.name), facts);
  if (storage === undefined || request !== undefined || accepted !== undefined) return [];

  const stack = stackOnNode(spec.name, facts);
  const services = modelOf(spec).services.filter(
    (serviceModel) =>
      guardedStorage(resource, serviceModel) !== null && planned.some(({ service }) => service === serviceModel.name),
  );

  const isNoData = ({ source }: MountFact): boolean =>
    modelOf(spec).storage.some((storage) => storage.source === source && storage.use !== "covered");
  const carried = findCarried(resource, planned, stack);
  return services.flatMap((service) => {
    const all = formerStorage(service, spec, stack, storage).filter(
      (storage) => service.holdsData || !isNoData(storage),
    );
    return all.flatMap((former) => {
      const found = storage.get(former.source);
      const isCarried = carried.some(({ from }) => from === former.source);
      const source = isCarried ? former.source : presentSource(former, all, service, stack);
      const hasMoved = source !== former.source;
      const leavesNothingBehind = found?.state === "empty" && found.identity === former.identity;
      if (hasMoved && leavesNothingBehind) return [];

      // An override for a lost disk lapses once new storage is recorded. One for an edit suits all nodes.
      const event = hasMoved ? [source] : [former.identity, facts.identity.machineId];
      const override = `${service.name}@${sha256Hex(JSON.stringify([former.source, ...event])).slice(0, 8)}`;
      if (spec.start_empty?.includes(override)) return [];

      const isNewDumpStorage =
        hasMoved && modelOf(spec).storage.some((storage) => storage.dump && storage.source === source);
      return {
        isNewDumpStorage,
        service: service.name,
        former,
        source,
        identity: hasMoved ? NO_IDENTITY : former.identity,
        override,
      };
    });
  });
}

export function isStorageLost({ source, identity }: NeededStorage, { stacks }: NodeFacts): boolean {
  if (source === null) return true;
  const found = stacks?.storage?.get(source);
  return found?.state === "missing" || (found?.state === "empty" && ![ANY_IDENTITY, found.identity].includes(identity));
}

export function describeLostStorage(lost: readonly NeededStorage[], { stacks }: NodeFacts): string {
  const causes = lost.map(({ service, former, source }) => {
    const had = `${service} kept ${former.target || "its data"} in ${describeSource(former.source)}`;
    if (source === null) return `${had}, which it would no longer mount`;
    const state = stacks?.storage?.get(source)?.state;
    return `${had}${source === former.source ? "" : `, and would get ${source}`}, which is ${state}`;
  });

  const overrides = lost.map(({ override }) => override).join(", ");
  const way = lost.some(({ isNewDumpStorage }) => isNewDumpStorage)
    ? "to load a dump, first run the earlier image on the earlier storage, and then change only those two, in one merge"
    : "bring the data back";
  return `${causes.join("; ")}; ${way}, or give the stack start_empty: [${overrides}]`;
}

/** A renamed service inherits the records of the storage that it mounts, and of what its own replaces. */
function formerStorage(
  service: ServiceModel,
  spec: ComposeSpec,
  stack: StackOnNode,
  storage: Storage,
): readonly FormerStorage[] {
  const model = modelOf(spec);
  const isNew = stack.record?.services.has(service.name) !== true;
  const hasDump = model.storage.some(({ dump }) => dump?.service === service.name);
  const isDropped = ({ source }: MountFact): boolean =>
    !isAnonymousVolume(source) && !model.storage.some((declared) => declared.source === source);
  const formerNames = formerServicesOnNode(spec, service, stack).map(({ name }) => name);
  const isInherited = (mount: MountFact & { readonly service: string }): boolean => {
    const isReplaced = (hasDump || formerNames.includes(mount.service)) && isDropped(mount);
    return service.storage.some((own) => own.source === mount.source || (isReplaced && overlap(own, mount)));
  };

  const recorded = (stack.record?.storage ?? []).filter((storage) =>
    isNew ? isInherited(storage) : storage.service === service.name,
  );
  if (recorded.length === 0) return inferStorage(service, stack, storage);

  return recorded.flatMap(({ source, target, identity }) =>
    identity === null || isSystemPath(target) ? [] : { source, target, identity },
  );
}

/** A service has no recorded storage if it got `holds_data` after its last start, or if its record is inferred. */
function inferStorage(
  service: ServiceModel,
  { record, containers }: StackOnNode,
  storage: Storage,
): readonly FormerStorage[] {
  const deployed = record?.services.get(service.name);
  const container = containers.find((candidate) => candidate.service === service.name);
  if (deployed === undefined || container?.status === "created") return [];

  const isInferred = deployed.isInferred === true;
  const declared = isInferred || deployed.digest === service.digest ? service.storage : [];
  const isPath = ({ source }: MountFact): boolean => source.startsWith("/");
  // A path that nothing replaces may have been a file of settings.
  const isData = (mount: MountFact): boolean =>
    isPath(mount) ? service.storage.some(({ target }) => target === mount.target) : !isSystemPath(mount.target);
  const mounts: readonly MountFact[] = container === undefined ? declared : dataMounts(container).filter(isData);

  // Without an identity, an empty directory is taken for a missing disk only if the service has no data anywhere.
  const looksUnmounted =
    isInferred &&
    (container === undefined || isStopped(container)) &&
    !mounts.some(({ source }) => storage.get(source)?.state === "filled");

  return mounts.map((mount) => ({
    source: mount.source,
    target: mount.target,
    identity: looksUnmounted && isPath(mount) ? NO_IDENTITY : ANY_IDENTITY,
  }));
}

function presentSource(
  { source, target }: FormerStorage,
  all: readonly FormerStorage[],
  { name, mounts, storage }: ServiceModel,
  { containers }: StackOnNode,
): string | null {
  if (mounts.some((mount) => mount.source === source)) return source;

  const replacement = storage.find((mount) => mount.target === target);
  if (replacement !== undefined) return replacement.source;
  if (isAnonymousVolume(source)) {
    // Compose hands an anonymous volume on to the next container, but only from one that still exists.
    const held = containers.filter(({ service }) => service === name).flatMap(({ writableMounts }) => writableMounts);
    return held.find((mount) => mount.target === target)?.source ?? null;
  }

  const added = storage.filter((mount) => mount.target !== "" && !all.some((former) => former.source === mount.source));
  return added.find((mount) => overlap(mount, { source, target }))?.source ?? null;
}

function overlap(one: MountFact, other: MountFact): boolean {
  return isWithin(one.target, other.target) || isWithin(other.target, one.target);
}
