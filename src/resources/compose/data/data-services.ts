import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { anonymousVolumesOf } from "../../../model/node/anonymous-volumes.ts";
import type { PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ResourceProblem } from "../../contract.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import { asText, composeMap } from "../project/compose-value.ts";
import type { Project } from "../project/service-inputs.ts";
import type { Mount, ServiceModel } from "../project/stack-model.ts";
import type { StackOnNode } from "../release/stack-state.ts";
import { dataPolicyOf, listConvertingServices, listUndeclaredServices } from "./data-policy.ts";
import { replacesRenamedImage } from "./former-services.ts";

/** The images that convert their data when a newer version starts, and that an older one may then be unable to read. */
const DATABASE_IMAGE =
  /(^|\/)((zulip-)?postgres(ql)?|postgis|pgvector|pgvecto-rs|pgautoupgrade|timescaledb(-ha)?|mysql(-server)?|mariadb|percona(-server)?|mssql\/server|mongo(db(-(community|enterprise)-server)?)?|(cp-)?kafka|redis|valkey|elasticsearch|opensearch|meilisearch|clickhouse(-server)?|cassandra|couchdb|cockroach|influxdb|neo4j|etcd|rabbitmq|minio)([:@][^/]*)?$/;

/** Where those keep their data, under whatever name the image has. */
export const DATABASE_DIRECTORY =
  /^(\/var\/lib\/(postgresql|mysql|mongodb|clickhouse|cassandra|influxdb2?|rabbitmq|kafka)|\/data\/db|\/var\/opt\/mssql|\/usr\/share\/(elasticsearch|opensearch)\/data|\/bitnami\/(postgresql|mysql|mariadb|mongodb))(\/|$)/;

export function isDatabase(image: string, mounts: readonly Mount[]): boolean {
  return (
    DATABASE_IMAGE.test(image) ||
    mounts.some(({ kind, target, isWritable }) => isWritable && kind !== "shipped" && DATABASE_DIRECTORY.test(target))
  );
}

const SUGGESTION = "to roll a failed release back together with its data, set rollback_data: true";

function getsOtherImage(
  spec: ComposeSpec,
  service: ServiceModel,
  planned: readonly PlannedContainer[],
  stack: StackOnNode,
): boolean {
  const isReplaced = planned.some((container) => container.service === service.name && container.from && container.to);
  return isReplaced || replacesRenamedImage(spec, service, stack);
}

/** Asks what a failed release is to do, if it gives an undeclared service a new image. Either guess could do harm. */
export function describeUndeclaredImages(
  spec: ComposeSpec,
  planned: readonly PlannedContainer[],
  stack: StackOnNode,
): string | null {
  const found = stack.containers.map(anonymousVolumesOf);
  const changed = listUndeclaredServices(spec, found).filter((service) =>
    getsOtherImage(spec, service, planned, stack),
  );
  if (changed.length === 0) return null;

  const names = changed.map(({ name }) => name);
  const all = listConvertingServices(spec, found);
  const others = all.filter((name) => !names.includes(name));
  return [
    `a new image of ${names.join(", ")} may convert data, so give the stack one of these`,
    `holds_data: [${all.join(", ")}], and a failed image stays`,
    `holds_data: [${others.join(", ")}] if it never converts data, and the old image returns`,
    "or rollback_data: true, and the old image returns with its data",
  ].join("; ");
}

/** Suggests a closed release for a change that may convert data, and so has no rollback. */
export function describeConversionRisk(
  spec: ComposeSpec,
  planned: readonly PlannedContainer[],
  stack: StackOnNode,
): string | undefined {
  const { services, storage } = modelOf(spec);
  const getsImage = (name: string): boolean =>
    services.some((service) => service.name === name && getsOtherImage(spec, service, planned, stack));

  const volumes = storage
    .filter(({ dump }) => dump && getsImage(dump.service))
    .map(({ key }) => `${key} stays in use, and a new major version may need a new volume in its place`);
  if (volumes.length > 0) return [...volumes, SUGGESTION].join("; ");

  const mayConvert = (service: ServiceModel): boolean => {
    const { name, isJob } = service;
    if (!isJob) return dataPolicyOf(spec, service).whileOpen !== "stateless" && getsImage(name);
    return !spec.rollback_after_jobs && planned.some((container) => container.service === name && container.from);
  };
  return storage.length > 0 && services.some(mayConvert) ? SUGGESTION : undefined;
}

/** `holds_data` replaces the recognized databases, so that it is easy to lose one by accident. */
export function unlistedDatabaseProblems(services: readonly ServiceModel[]): readonly ResourceProblem[] {
  return services
    .filter(({ isDatabase, holdsData, isJob, storage }) => isDatabase && !holdsData && !isJob && storage.length > 0)
    .map(({ name }) => ({
      code: "database-unlisted",
      severity: "warning",
      key: "holds_data",
      message: `${name} looks like a database, and holds_data leaves it out`,
      hint: `Add ${name}, unless its data may be lost, or read by an older image.`,
    }));
}

/** RabbitMQ finds its data by its host name, which Docker changes with each container. A closed release replaces them all. */
export function hostNameProblems(
  services: readonly ServiceModel[],
  { value }: Project,
  startsClosed: boolean,
): readonly ResourceProblem[] {
  return services.flatMap(({ name, storage }): ResourceProblem | [] => {
    const { hostname, network_mode, environment } = composeMap(composeMap(value.services)[name]);
    const isFixed =
      hostname !== undefined ||
      network_mode === "host" ||
      asText(composeMap(environment).RABBITMQ_NODENAME).includes("@");
    if (isFixed || !storage.some(({ target }) => /^\/var\/lib\/rabbitmq(\/|$)/.test(target))) return [];

    return {
      code: "hostname-changes",
      ...(startsClosed ? { severity: "error" } : ERROR_IF_NEW),
      key: "source",
      message: `${name} keeps its data under its host name, so it starts empty in each new container, also after a restore`,
      hint: "Set its hostname. If it already has data, use the name that its container has now.",
    };
  });
}
