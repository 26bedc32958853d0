import type { NodeWork } from "../../../engine/node/node-work.ts";
import type { OwnedFact } from "../../../model/node/owned-resource.ts";
import type { DeployedService, StackFacts, StackRecord } from "../../../model/node/stack-facts.ts";
import { withoutRevision } from "../../../model/secret/managed-secret.ts";
import { type ComposeSpec, modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import type { ServiceDigest, ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import { type FirstDigests, firstDigestsOf } from "./first-digests.ts";

/** Up to 0.10.0, the second word of a service's line was its first digest, and not its scale. */
const FIRST_DIGEST = /^[0-9a-f]{16}$/;
/** Version 0.4.0 ended the line after this many words, without the digest that is compared today. */
const WORDS_OF_FIRST_LINE = 7;

/** Converts the records of the stacks that a node's work declares. */
export function convertStacks(stacks: StackFacts, owned: OwnedFact, work: NodeWork): StackFacts {
  const records = new Map(stacks.records);
  const shipped = new Map(stacks.shipped);
  const aliases = new Map(stacks.aliases);

  // The selected roles come last, because the node is compared with their versions.
  for (const resource of [...work.everyRole, ...work.roles].flatMap(({ resources }) => resources)) {
    const spec = presentStack(resource);
    const first = spec && firstDigestsOf(spec);
    if (!spec || !first) continue;

    const record = records.get(spec.name);
    if (record !== undefined) records.set(spec.name, convertRecord(record, spec, first, stacks));

    const list = shipped.get(spec.name);
    if (list?.digest === null) shipped.set(spec.name, { ...list, inferred: createdParts(spec, resource.role, owned) });

    for (const [key, alias] of listAliases(spec, first)) aliases.set(key, alias);
  }
  return { ...stacks, records, aliases, ...(stacks.shipped && { shipped }) };
}

function convertRecord(record: StackRecord, spec: ComposeSpec, first: FirstDigests, facts: StackFacts): StackRecord {
  const services = [...record.services].map(([name, deployed]) => {
    const declared = modelOf(spec).services.find((service) => service.name === name);
    const own = facts.containers.filter(({ stack, service }) => stack === spec.name && service === name);
    return [name, declared === undefined ? deployed : convertService(deployed, declared, first, own.length)] as const;
  });
  return { ...record, services: new Map(services) };
}

/** A digest cannot be converted, but it can be recognized as that of the declared service. */
function convertService(
  deployed: DeployedService,
  declared: ServiceModel,
  first: FirstDigests,
  containers: number,
): DeployedService {
  const words = deployed.line.split(" ");
  const [, recorded = "", secrets = ""] = words;
  if (!FIRST_DIGEST.test(recorded)) return deployed;

  const isAsDeclared = recorded === first.ofService(declared).digest;
  const replicas = isAsDeclared ? declared.replicas : null;
  if (words.length > WORDS_OF_FIRST_LINE) return { ...deployed, replicas };

  const differsInScale = containers !== declared.replicas && first.atScale(declared, containers).includes(recorded);
  const coversSameSecrets = listReferences(first.ofService(declared)) === listReferences(declared);
  return {
    ...deployed,
    replicas,
    digest: isAsDeclared || differsInScale ? declared.digest : recorded,
    // A hash of other secrets would look like a rotation. The node's Compose still notices a real one.
    secrets: coversSameSecrets ? secrets : "-",
    isInferred: true,
  };
}

function listReferences({ secrets }: ServiceDigest): string {
  return secrets.map(({ secret_ref }) => withoutRevision(secret_ref)).join();
}

/** The node itself compares these digests: with the lines of earlier releases, and with the settings of its objects. */
function listAliases(spec: ComposeSpec, first: FirstDigests): readonly (readonly [string, string])[] {
  const { services, objects } = modelOf(spec);
  const ofServices = services.map((service) => [service.releaseDigest, first.ofService(service).digest] as const);
  const ofObjects = objects.map(
    ({ kind, name, digest }) => [`${kind} ${name} ${digest}`, first.objects.get(`${kind} ${name}`) ?? digest] as const,
  );
  return [...ofServices, ...ofObjects];
}

/**
 * Version 0.4.0 kept no list of a stack's files. The node lists what it created in the order of its role, so they are
 * those from one that is still in the source up to its `.env`.
 */
function createdParts(spec: ComposeSpec, role: string, owned: OwnedFact): readonly string[] {
  const paths = owned.resources
    .filter((resource) => resource.role === role && !resource.isUnstored)
    .map((resource) => resource.removal?.path ?? "");
  const first = paths.findIndex((path) => modelOf(spec).shipped.includes(path));
  const last = paths.indexOf(`${spec.directory}/.env`);
  return first < 0 || last < 0 ? [] : paths.slice(first, last);
}
