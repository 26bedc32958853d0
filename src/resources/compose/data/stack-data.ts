import { RESTORE, SKIPS_JOBS } from "../../../model/data/data-status.ts";
import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import { type ProbeQuery, probeAnswerLines } from "../../../model/node/probe.ts";
import type { ContainerFact } from "../../../model/node/stack-facts.ts";
import { MOUNT_FILLING } from "../../../shell/backup/backup-queries.ts";
import { encodeBase64Lines, quoteWords } from "../../../shell/text.ts";
import type { DataCapability } from "../../capabilities/data.ts";
import type { PlacedResource, ReviewableScript } from "../../contract.ts";
import { FILLINGS, lastingStorageOf, savedStorageOf } from "../../data/data-set.ts";
import { declaredFilesIn } from "../../data/declared-files.ts";
import { dataStatuses, dataStatusOf, hasRecordOf } from "../../data/node-records.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import { type ContainerCommand, dependenciesOf, type Mount, type ServiceModel } from "../project/stack-model.ts";
import { describeLeftData, leftDataQueries } from "./left-data.ts";
import { isSystemPath } from "./moved-data.ts";

type Stack = PlacedResource<ComposeSpec>;

export const STACK_DATA: DataCapability<Stack> = {
  nameOf: ({ spec }) => stackServiceName(spec.name),
  setOf: ({ spec, beside }) => {
    if (spec.state === "absent") return null;

    const { storage, services } = modelOf(spec);
    const saved = savedStorageOf({ storage });
    const stalledPlaces = saved.filter(({ dump }) => !dump).flatMap(({ places }) => places);
    const written = saved.filter(({ isOnlyRead }) => !isOnlyRead);
    // A database without a volume of its own is usually a cache.
    const isMeantToLast = (service: string): boolean =>
      spec.holds_data?.includes(service) === true ||
      written.some(({ use, places }) => use === "covered" && places.some((place) => place.startsWith(`${service}:`)));
    const lasting = services.filter(({ name, isJob }) => !isJob && isMeantToLast(name));
    const needsFiles =
      lasting.some(({ holdsData, isDatabase }) => holdsData || isDatabase) || saved.some(({ dump }) => dump);

    return {
      name: stackServiceName(spec.name),
      storage,
      writers: [...new Set(stalledPlaces.map((place) => place.replace(/:.*/s, "")))],
      holders: lasting.filter(({ holdsData }) => holdsData).map(({ name }) => name),
      mayBeEmpty: saved.length > 0 && !needsFiles,
      images: new Map(services.map(({ name, image }) => [name, image])),
      returnsWithRelease: spec.rollback_data === true,
      ...(spec.state === "stopped" && { isStopped: true }),
      declaration: declarationOf(spec, beside?.files ?? []),
    };
  },
  // The node knows the shipped files. Without a backup, it must get no declaration that the stack does not state.
  withSiblings: (resource, siblings) => {
    if (resource.data === undefined) return resource;

    const { storage, shipped, sources } = modelOf(resource.spec);
    const paths = storage.flatMap(({ source }) => (source?.startsWith("/") ? source : []));
    const files = declaredFilesIn(paths, siblings).filter((path) => !shipped.includes(path) && !sources.includes(path));
    return { ...resource, beside: { files, undeclaredWriters: [] } };
  },
  fillingOf: (source, facts, { spec }) => {
    const [answer] = probeAnswerLines(mountQuery(spec, source), facts);
    const state = FILLINGS.find((filling) => filling === answer) ?? facts.stacks?.storage?.get(source)?.state ?? null;
    return state === "other" ? "filled" : state;
  },
  hasImageVolumes: ({ spec }, { stacks }) => {
    const { storage, services } = modelOf(spec);
    const containers = stacks?.containers.filter(({ stack }) => stack === spec.name) ?? [];
    const declared = new Set(storage.flatMap(({ places }) => places));
    const hasVolume = ({ service, writableMounts }: ContainerFact): boolean =>
      writableMounts.some(
        ({ source, target }) =>
          isAnonymousVolume(source) && !isSystemPath(target) && !declared.has(`${service}:${target}`),
      );
    if (containers.some(hasVolume)) return true;

    const isComplete = services.every(({ name }) => containers.some(({ service }) => service === name));
    return isComplete ? false : null;
  },
  leftDataQueries: ({ spec }) => leftDataQueries(spec),
  describeLeftData: ({ spec }, facts, isDeclared) => describeLeftData(spec, facts, isDeclared),
  isDeployed: ({ spec }, facts) => {
    const { stacks } = facts;
    if (stacks === undefined || stacks.records.has(spec.name)) return true;

    // Such an answer may lack the records too.
    if (stacks.engine === "unreachable") return hasRecordOf(stackServiceName(spec.name), facts);
    return stacks.containers.some(({ stack }) => stack === spec.name);
  },
};

/** Reads whether the mounted paths have data, which needs no engine. */
export function mountQueries(spec: ComposeSpec): readonly ProbeQuery[] {
  const sources = lastingStorageOf(modelOf(spec)).map(({ source }) => source ?? "");
  return sources.filter((source) => /^\/\P{Cc}*$/u.test(source)).map((path) => mountQuery(spec, path));
}

function mountQuery({ name }: ComposeSpec, path: string): ProbeQuery {
  return { probe: MOUNT_FILLING, key: `${name} ${path}` };
}

function declarationOf(spec: ComposeSpec, excluded: readonly string[]): string {
  const { storage, services } = modelOf(spec);
  const checks = Object.entries(spec.data_check ?? {});
  const needed = dependenciesOf(Object.keys(spec.data_check ?? {}), services);
  // A service has more dependencies than any service that it needs, so those start first.
  const depth = ({ name }: ServiceModel): number => dependenciesOf([name], services).size;
  const started = services
    .filter(({ name, isJob }) => needed.has(name) && !isJob)
    .toSorted((a, b) => depth(a) - depth(b));

  return [
    ...storage
      .filter(({ stated }) => stated)
      .map(({ nodeKey, stated }) => `${stated === "include" ? "include" : "skip"} ${nodeKey}\n`),
    ...storage.flatMap(({ nodeKey, dump }) =>
      dump ? `dump ${dump.service} ${encodePipe(dump.dump)} ${encodePipe(dump.load)} ${nodeKey}\n` : [],
    ),
    ...excluded.map((path) => `exclude ${path}\n`),
    ...started.map(({ name }) => `start ${name}\n`),
    ...checks.map(([service, command]) => `check ${service} ${encodeCommand(command)}\n`),
  ].join("");
}

function encodeCommand(command: ContainerCommand): string {
  return encodeWord(quoteWords(...(typeof command === "string" ? ["sh", "-c", command] : command)));
}

/** Runs its argument so that a failure anywhere in a pipe counts, if the container has a shell that can. */
const WITH_PIPEFAIL = `if (set -o pipefail) 2>/dev/null; then set -o pipefail
elif command -v bash >/dev/null; then exec bash -o pipefail -c "$0"; fi
eval "$0"`;

/** The node never evaluates these words, because it may read them from a snapshot. */
function encodePipe(command: ContainerCommand): string {
  return (typeof command === "string" ? ["sh", "-c", WITH_PIPEFAIL, command] : command).map(encodeWord).join(",");
}

function encodeWord(text: string): string {
  return encodeBase64Lines(new TextEncoder().encode(text)).replaceAll("\n", "");
}

export function dataCommandsOf({ data = {}, data_check = {} }: ComposeSpec): readonly ReviewableScript[] {
  const textOf = (command: ContainerCommand): string =>
    typeof command === "string" ? command : JSON.stringify(command);
  const dumps = Object.values(data).filter((setting) => typeof setting === "object");
  return [
    ...Object.entries(data_check).map(
      ([service, command]) =>
        ({ step: "health", text: textOf(command), as: `the drill's copy of ${service}` }) as const,
    ),
    ...dumps.flatMap(({ service, dump, load }) => [
      { step: "apply", text: textOf(dump), as: `the container ${service}, for a backup` } as const,
      { step: "apply", text: textOf(load), as: `a copy of ${service}, for a restore` } as const,
    ]),
  ];
}

/** Returns the storage without which a service must not start, or null if it has no such guard. */
export function guardedStorage({ spec, data }: Stack, service: ServiceModel): readonly Mount[] | null {
  if (service.isJob) return null;
  if (service.holdsData) return service.storage;
  const covered = data === undefined ? [] : service.storage.filter(({ source }) => isCovered(spec, source));
  return covered.length === 0 ? null : covered;
}

function isCovered(spec: ComposeSpec, source: string): boolean {
  return modelOf(spec).storage.some((storage) => storage.source === source && storage.use === "covered");
}

/** Returns other data that holds half a restore, for which these containers were stopped because they write to it. */
export function findRestoreThatHolds(containers: readonly ContainerFact[], facts: NodeFacts): string | undefined {
  const isListed = (line: string): boolean => containers.some(({ id }) => line.startsWith(`other ${id}`));
  return [...dataStatuses(facts)].find(([, { begun, stopped }]) => begun !== undefined && stopped?.some(isListed))?.[0];
}

/** A restore gives every service new containers, which no boot starts, and usually runs the jobs on the restored data. */
export function withRestore(
  { spec }: Stack,
  planned: readonly PlannedContainer[],
  facts: NodeFacts,
): readonly PlannedContainer[] {
  const skipsJobs = dataStatusOf(stackServiceName(spec.name), facts).request?.includes(SKIPS_JOBS) === true;
  const restored = modelOf(spec).services.map(({ name, isJob }): PlannedContainer => {
    const { from, to, action: due } = planned.find(({ service }) => service === name) ?? {};
    const action = isJob && (!skipsJobs || due === "run") ? "run" : "recreate";
    return { service: name, action, reason: RESTORE, ...(from && { from }), ...(to && { to }) };
  });
  return [...restored, ...planned.filter(({ action }) => action === "remove")];
}
