import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { CarriedStorage } from "../../../model/node/stack-change.ts";
import type { CompareContext, PlacedResource } from "../../contract.ts";
import { storageOf } from "../../data/data-set.ts";
import { editedPathsIn } from "../../data/declared-files.ts";
import { dataStatusOf } from "../../data/node-records.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import { type StackOnNode, stackOnNode } from "../release/stack-state.ts";
import { dataMounts } from "./moved-data.ts";
import { whyNoRecordedImageFits } from "./replaced-images.ts";

type Stack = PlacedResource<ComposeSpec>;

const CLOSED_RELEASE = "closed-release";

/** Returns whether a change stops the stack, saves its data and starts closed. A first install has nothing to return to. */
export function startsClosed(resource: Stack, planned: readonly PlannedContainer[], stack: StackOnNode): boolean {
  const { spec, returning } = resource;
  if (returning || !stack.record?.services.size) return false;

  const mayMigrate = planned.some(({ action, to }) => action === "run" || to !== undefined);
  const canGoBack = spec.rollback_data === true && whyNoRecordedImageFits(spec, planned, stack) === null;
  return (canGoBack && mayMigrate) || findCarried(resource, planned, stack).length > 0;
}

/** Returns the storage with a dump that a service gets together with a new image, in place of other storage. */
export function findCarried(
  { spec, returning }: Stack,
  planned: readonly PlannedContainer[],
  { containers }: StackOnNode,
): readonly CarriedStorage[] {
  const { storage, services } = modelOf(spec);
  return storage.flatMap(({ dump, source, nodeKey }) => {
    const service = services.find(({ name }) => name === dump?.service);
    if (returning || service === undefined || source === null) return [];

    const target = service.mounts.find((mount) => mount.source === nodeKey)?.target;
    const container = containers.find((candidate) => candidate.service === service.name);
    const getsImage = planned.some((change) => change.service === service.name && change.from !== undefined);
    if (!getsImage || container === undefined || target === undefined) return [];

    const had = dataMounts(container);
    if (had.some((mount) => mount.source === nodeKey)) return [];

    const left = had.filter((other) => !service.mounts.some((mount) => mount.source === other.source));
    const former =
      left.find((mount) => mount.target === target) ??
      left.find((mount) => isWithin(mount.target, target) || isWithin(target, mount.target)) ??
      left.find((mount) => !isAnonymousVolume(mount.source));
    return former ? { from: former.source, mount: `${service.name}:${former.target}`, key: nodeKey, source } : [];
  });
}

/** Returns why a change that has to start closed cannot, or null. */
export function whyNotClosed(
  resource: Stack,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
  { siblings, changingIds }: CompareContext,
): string | null {
  const { spec, data } = resource;
  const { closing, services } = modelOf(spec);
  if (data === undefined || "external" in data.backup)
    return "the node has no backup with a repository, which would save the data first; give it one";
  if (dataStatusOf(stackServiceName(spec.name), facts).damaged !== undefined)
    return `a drill has found content missing or corrupt, so the data might not come back; run restic's check and repair, and drill again; see: rollcall manual reference/data`;
  if (closing?.obstacle) return `the stack cannot start closed, because ${closing.obstacle}`;

  const unchecked = services.filter(
    ({ name, isJob, hasHealthCheck }) =>
      !isJob && !hasHealthCheck && planned.some(({ service, to }) => service === name && to !== undefined),
  );
  if (unchecked.length > 0)
    return `no health check would judge the new image of ${abbreviateList(unchecked.map(({ name }) => name))}; add one`;

  const changing = siblings.filter((resource) => changingIds.has(resource.spec.id));
  const other = changing.find(
    (resource) => resource.spec.type === "compose" && mayStartClosed(resource.spec as ComposeSpec, facts),
  );
  if (other !== undefined)
    return `${other.spec.id} gets a release in the same change, and only one stack of a role can go back with its data; merge one after the other`;

  const saved = storageOf(modelOf(spec), "covered", "possible", "presumed").flatMap(({ source }) => source ?? []);
  const edited = editedPathsIn(saved, changing);
  if (edited.length > 0)
    return `the role would change ${abbreviateList(edited)} before the data is saved; merge that on its own, or leave it out of the role until this release is done`;

  const filled = findCarried(resource, planned, stackOnNode(spec.name, facts)).find(({ source }) =>
    ["filled", "other"].includes(facts.stacks?.storage?.get(source)?.state ?? ""),
  );
  return filled
    ? `${filled.source} already has files, so the data of ${filled.from} cannot be loaded into it; name a new volume`
    : null;
}

function mayStartClosed(spec: ComposeSpec, facts: NodeFacts): boolean {
  const deployed = stackOnNode(spec.name, facts).record?.services;
  if (spec.state === "absent" || !deployed?.size) return false;

  const { services, storage } = modelOf(spec);
  const upgraded = services.filter(({ name, image }) => deployed.get(name)?.image !== image);
  return spec.rollback_data === true || upgraded.some(({ name }) => storage.some(({ dump }) => dump?.service === name));
}

/** Describes storage that a service would return to, although its data has been carried away from there, or returns null. */
export function describeOutdatedStorage({ spec }: Stack, facts: NodeFacts): string | null {
  const { outdated = [] } = dataStatusOf(stackServiceName(spec.name), facts);
  const mounted = stackOnNode(spec.name, facts).record?.storage.map(({ source }) => source) ?? [];
  const found = modelOf(spec).storage.find(
    ({ nodeKey, source }) =>
      outdated.includes(nodeKey) &&
      !mounted.includes(nodeKey) &&
      facts.stacks?.storage?.get(source ?? "")?.state === "filled",
  );

  return found
    ? `${found.nodeKey} lacks what was written since its data was loaded into other storage; to discard that, use rollback --with-data, and to keep it, declare a dump and a new volume`
    : null;
}

/** Every service stops, and gets new containers. Only the jobs that are due run. */
export function withClosing(spec: ComposeSpec, planned: readonly PlannedContainer[]): readonly PlannedContainer[] {
  const all = modelOf(spec).services.flatMap(({ name, isJob }): PlannedContainer | [] => {
    const own = planned.find(({ service }) => service === name);
    if (isJob || own?.action === "create" || own?.action === "recreate") return own ?? [];
    return { service: name, action: "recreate", reason: own?.reason ?? CLOSED_RELEASE };
  });
  return [...all, ...planned.filter(({ action }) => action === "remove")];
}

/** Tells a reviewer that the stack stops, what is saved, and what does not go back. */
export function describeClosing(spec: ComposeSpec, carried: readonly CarriedStorage[]): string {
  const keysOf = (...uses: Parameters<typeof storageOf>[1][]): string[] =>
    storageOf(modelOf(spec), ...uses)
      .filter(({ source }) => !carried.some((storage) => storage.source === source))
      .map(({ key }) => key);
  const saved = keysOf("covered", "possible", "presumed");
  const outside = [...keysOf("disposable", "external", "uncovered"), "what the stack does outside"];

  return [
    "the stack stops. It starts without ports and cut off from other stacks, and opens once it works",
    ...carried.map(({ from, source }) => `The data of ${from} is dumped and loaded into ${source}, and stays as it is`),
    ...(saved.length === 0 ? [] : [`Saved first, and restored by a rollback: ${abbreviateList(saved)}`]),
    `Not restored: ${abbreviateList(outside)}, and anything after it has opened`,
    ...(spec.rollback_data
      ? ["A database outside the stack does not go back. If you have one, use holds_data instead"]
      : []),
  ].join(". ");
}

/** Warns that `rollback_data` does not cover a change that restarts a service with data, but does not start closed. */
export function describeUnsavedRestart(spec: ComposeSpec, planned: readonly PlannedContainer[]): string | undefined {
  const restarted = planned.filter(({ action }) => action === "recreate" || action === "restart");
  const names = modelOf(spec)
    .services.filter(({ name, storage }) => storage.length > 0 && restarted.some(({ service }) => service === name))
    .map(({ name }) => name);

  if (!spec.rollback_data || names.length === 0) return undefined;
  return `the data of ${abbreviateList(names)} does not go back if this fails, because only a new image or a job starts closed`;
}
