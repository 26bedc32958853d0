import type { AnonymousVolumes } from "../../../model/node/anonymous-volumes.ts";
import { repositoryName } from "../../../model/node/servers.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { Mount, ServiceModel } from "../project/stack-model.ts";
import { isSystemPath } from "./moved-data.ts";

/** Whether a service's new image may convert data. The judge, repairs, rollbacks, unattended merges and plans all ask this. */
export interface DataPolicy {
  readonly kind: "returns-with-data" | OpenPolicy;
  /** The policy of a change that does not start closed, such as a rollback without data. */
  readonly whileOpen: OpenPolicy;
  /** Why that is `undeclared`, in words that follow the service's name. */
  readonly doubts: readonly string[];
  /** Whether the data may be in its own storage, and not only in a database beside it. */
  readonly hasOwnData: boolean;
}

/** An `undeclared` service gets no new image. If it has got one before, it counts as one that `stays`. */
type OpenPolicy = "stays" | "undeclared" | "stateless";

export const DATA_UNDECLARED = "data-undeclared";

const CACHES = ["redis", "valkey"];

/** What is known of the containers on the stack's nodes. Without it, the volumes that images declare do not count. */
type Found = readonly AnonymousVolumes[];

/** It is no part of any digest. */
export function dataPolicyOf(spec: ComposeSpec, service: ServiceModel, found: Found = []): DataPolicy {
  const holdsData = spec.holds_data?.includes(service.name) ?? service.holdsData;
  const isUndecided = spec.holds_data === undefined && !holdsData;
  const targets = isUndecided ? listDataTargets(spec, service, found) : [];
  const databases = isUndecided && !service.isJob ? modelOf(spec).services.filter(hasSchema) : [];
  const doubts = [
    ...targets.map((target) => `may hold data in ${target}; set holds_data`),
    ...databases.map(({ name }) => `may migrate the data of ${name}; set holds_data`),
  ];

  const unlisted = doubts.length > 0 ? "undeclared" : "stateless";
  const whileOpen = holdsData ? "stays" : unlisted;
  return {
    kind: spec.rollback_data === true ? "returns-with-data" : whileOpen,
    whileOpen,
    doubts,
    hasOwnData: holdsData || targets.length > 0,
  };
}

export function statesPolicy({ holds_data, rollback_data }: ComposeSpec): boolean {
  return holds_data !== undefined || rollback_data === true;
}

/** Lists the services that get no new image until the stack has `holds_data` or `rollback_data`. A job has its own key. */
export function listUndeclaredServices(spec: ComposeSpec, found: Found = []): readonly ServiceModel[] {
  return modelOf(spec).services.filter(
    (service) => !service.isJob && dataPolicyOf(spec, service, found).kind === "undeclared",
  );
}

/** Lists the services of the most careful `holds_data`: all that may convert data. */
export function listConvertingServices(spec: ComposeSpec, found: Found = []): readonly string[] {
  const undeclared = listUndeclaredServices(spec, found);
  return modelOf(spec)
    .services.filter((service) => service.holdsData || undeclared.includes(service))
    .map(({ name }) => name);
}

/**
 * Gives an earlier declaration without `holds_data` the one that main has, which says nothing of a service that is gone.
 * If main has none either, it gets the most careful one for the volumes that only the nodes know.
 */
export function withPresentPolicy(earlier: ComposeSpec, present: ComposeSpec, found: Found): ComposeSpec {
  if (earlier.holds_data !== undefined) return earlier;

  const converting = listConvertingServices(earlier, found);
  const answer = present.holds_data;
  if (answer === undefined)
    return converting.length > listConvertingServices(earlier).length
      ? { ...earlier, holds_data: [...converting] }
      : earlier;

  const known = new Set(modelOf(present).services.map(({ name }) => name));
  return { ...earlier, holds_data: [...answer, ...converting.filter((name) => !known.has(name))] };
}

/** Lists the paths in a service's containers at which it can keep data. */
export function listDataTargets(spec: ComposeSpec, { name, mounts }: ServiceModel, found: Found): readonly string[] {
  const declared = mounts.filter(mayHaveData).map(({ target }) => target);
  const ofImage = found
    .filter(({ stack, service }) => stack === spec.name && service === name)
    .flatMap(({ volumes = [] }) => volumes)
    .filter((target) => !isSystemPath(target));
  return [...new Set([...declared, ...ofImage])];
}

function mayHaveData({ kind, source, isWritable }: Mount): boolean {
  return isWritable && kind !== "shipped" && !isSystemPath(source);
}

function hasSchema({ isDatabase, isJob, image }: ServiceModel): boolean {
  return isDatabase && !isJob && !CACHES.includes(repositoryName(image));
}
