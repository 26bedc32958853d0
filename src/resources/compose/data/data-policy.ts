import { repositoryName } from "../../../model/node/servers.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";

/** Whether a service's new image may convert data. The judge, repairs, rollbacks, unattended merges and plans all ask this. */
export interface DataPolicy {
  readonly kind: "returns-with-data" | OpenPolicy;
  /** The policy of a change that does not start closed, such as a rollback without data. */
  readonly whileOpen: OpenPolicy;
  /** Why that is `undeclared`, in words that follow the service's name. */
  readonly doubts: readonly string[];
  /** Whether the data may be in its own storage, and not only in a database beside it. */
  readonly hasOwnData: boolean;
  /**
   * Whether records list its image as code, so that going below it is refused. Nodes and snapshots have records without the
   * services that only stand beside a database, so those get warnings.
   */
  readonly isRecorded: boolean;
}

type OpenPolicy = "stays" | "undeclared" | "stateless";

const CACHES = ["redis", "valkey"];

/** It is no part of any digest. */
export function dataPolicyOf(spec: ComposeSpec, service: ServiceModel): DataPolicy {
  const isUndecided = spec.holds_data === undefined && !service.holdsData;
  const mounts = service.mounts.filter(({ kind, isWritable }) => isUndecided && isWritable && kind !== "shipped");
  const databases = isUndecided && !service.isJob ? modelOf(spec).services.filter(hasSchema) : [];
  const doubts = [
    ...mounts.map(({ target }) => `may hold data in ${target}; set holds_data`),
    ...databases.map(({ name }) => `may migrate the data of ${name}; set holds_data`),
  ];

  const unlisted = doubts.length > 0 ? "undeclared" : "stateless";
  const whileOpen = service.holdsData ? "stays" : unlisted;
  const hasOwnData = service.holdsData || mounts.length > 0;
  const returns = spec.rollback_data === true;
  return {
    kind: returns ? "returns-with-data" : whileOpen,
    whileOpen,
    doubts,
    hasOwnData,
    isRecorded: returns || hasOwnData,
  };
}

function hasSchema({ isDatabase, isJob, image }: ServiceModel): boolean {
  return isDatabase && !isJob && !CACHES.includes(repositoryName(image));
}
