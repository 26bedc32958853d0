import { sha256Hex } from "../../../kit/digest.ts";
import { isAnonymousVolume } from "../../../model/node/anonymous-volumes.ts";
import type { NodeFacts } from "../../../model/node/node-facts.ts";
import { type ProbeQuery, probeAnswerLines } from "../../../model/node/probe.ts";
import type { MountFact } from "../../../model/node/stack-facts.ts";
import { LEFT_DATA } from "../../../shell/compose/data/left-data.ts";
import { lastingStorageOf } from "../../data/data-set.ts";
import { dataStatusOf } from "../../data/node-records.ts";
import { type ComposeSpec, modelOf, stackServiceName } from "../compose-spec.ts";
import type { ServiceModel } from "../project/stack-model.ts";
import { isDatabase } from "./data-services.ts";
import { describeKeeping, describeSource, isSystemPath } from "./moved-data.ts";
import { isSameSoftware } from "./same-software.ts";

/** A stack that rollcall has deployed on a node, and that is no longer declared there. */
interface LeftStack {
  readonly name: string;
  readonly directory: string;
  readonly services: readonly LeftService[];
}

interface LeftService {
  readonly name: string;
  readonly image: string;
  /** The mounts that have data. */
  readonly mounts: readonly MountFact[];
}

const LEFT_STACKS: ProbeQuery = { probe: LEFT_DATA, key: "-" };

export function leftDataQueries(spec: ComposeSpec): readonly ProbeQuery[] {
  const sources = lastingStorageOf(modelOf(spec)).map(({ source }) => source ?? "");
  const fillings = sources
    .filter((source) => /^\P{Cc}+$/u.test(source))
    .flatMap((source) => [fillingQuery(spec, source), ...twinQueries(spec, source)]);
  return [LEFT_STACKS, { probe: LEFT_DATA, key: spec.name }, ...fillings];
}

function fillingQuery({ name }: ComposeSpec, source: string): ProbeQuery {
  return { probe: LEFT_DATA, key: `${name} ${source}` };
}

/** Asks for the same volume or relative path of other stacks. Storage that is named otherwise has no such twin. */
function twinQueries({ name, directory }: ComposeSpec, source: string): readonly ProbeQuery[] {
  return [`${directory}/`, `${name}_`]
    .filter((prefix) => source.startsWith(prefix))
    .map((prefix) => ({ probe: LEFT_DATA, key: `${name} ~${source.slice(prefix.length - 1)}` }));
}

/** Returns the mounts that a service would have had in a stack whose containers someone has removed. */
function listTwinMounts(
  spec: ComposeSpec,
  { storage }: ServiceModel,
  { name }: LeftStack,
  facts: NodeFacts,
): readonly MountFact[] {
  return storage.flatMap(({ source, target }) =>
    twinQueries(spec, source)
      .flatMap((query) => probeAnswerLines(query, facts))
      .filter((line) => line.startsWith(`${name} `))
      .map((line) => ({ source: line.slice(name.length + 1, 1000), target })),
  );
}

/**
 * Describes the data beside which a new stack would start empty, or returns null. It judges the node and not the commit,
 * so it also sees a rename in two commits, and one in a retry.
 */
export function describeLeftData(
  spec: ComposeSpec,
  facts: NodeFacts,
  isDeclared: (data: string) => boolean,
): string | null {
  const left = parseLeftStacks(probeAnswerLines(LEFT_STACKS, facts));
  const hasMovedAway = (name: string): boolean =>
    dataStatusOf(stackServiceName(name), facts)["handed-over"] !== undefined;
  const missed = left
    .filter(({ name }) => !isDeclared(stackServiceName(name)) && !hasMovedAway(name))
    .flatMap((stack) => listMissedMounts(spec, stack, facts).map((mount) => ({ stack, ...mount })));
  const waivers = missed.map(({ stack, service }) => `${service}@${sha256Hex(stack.name).slice(0, 8)}`);
  const unwaived = missed.filter((_, index) => !spec.start_empty?.includes(waivers[index] ?? ""));
  if (unwaived.length === 0) return null;

  // Only the user knows which of several former stacks this one continues.
  const candidates = [...Map.groupBy(unwaived, ({ stack }) => stack.name).values()].flatMap((own) => own.slice(0, 1));
  return [
    ...(candidates.length > 1 ? [`${candidates.length} former stacks fit, so choose one`] : []),
    ...candidates.flatMap(({ stack, service, source, target }) => [
      `${service} would start with an empty ${target}, which the stack ${stack.name} kept in ${describeSource(source)}`,
      `${describeKeeping(stack.name, stack.directory)}, or copy the data`,
    ]),
    `to start without it, give it start_empty: [${[...new Set(waivers)].join(", ")}]`,
  ].join("; ");
}

function listMissedMounts(
  spec: ComposeSpec,
  left: LeftStack,
  facts: NodeFacts,
): readonly (MountFact & { readonly service: string })[] {
  const { services } = modelOf(spec);
  const isOther = isOtherApplication(services, left);

  return services
    .filter((service) => !(isOther && service.isDatabase))
    .flatMap((service) =>
      left.services
        .filter((former) => former.name === service.name || isSameSoftware(former, service))
        .flatMap((former) =>
          [...former.mounts, ...listTwinMounts(spec, service, left, facts)].filter((mount) =>
            startsEmpty(spec, service, { former, mount }, facts),
          ),
        )
        .map((mount) => ({ ...mount, service: service.name })),
    );
}

/** Unrelated stacks have the same databases, so only the other services tell them apart. */
function isOtherApplication(services: readonly ServiceModel[], left: LeftStack): boolean {
  const own = services.filter((service) => !service.isDatabase);
  const others = left.services.filter(({ image }) => !isDatabase(image, []));
  if (own.length === 0 || others.length === 0) return false;
  return !own.some((service) => others.some((former) => isSameSoftware(former, service)));
}

function startsEmpty(
  spec: ComposeSpec,
  service: ServiceModel,
  { former, mount }: { readonly former: LeftService; readonly mount: MountFact },
  facts: NodeFacts,
): boolean {
  // Only the same image is known to declare the same volume.
  const isMounted = service.mounts.some(({ target }) => target === mount.target);
  if (!isMounted) return isAnonymousVolume(mount.source) && isSameSoftware(former, service);

  const storage = lastingStorageOf(modelOf(spec)).find(({ places }) =>
    places.includes(`${service.name}:${mount.target}`),
  );
  if (storage === undefined) return false;
  return storage.source === null || probeAnswerLines(fillingQuery(spec, storage.source), facts).length === 0;
}

function parseLeftStacks(lines: readonly string[]): readonly LeftStack[] {
  const rows = lines.slice(0, 2000).map((line) => line.slice(0, 1000).split(" "));
  return Array.from(
    Map.groupBy(rows, ([stack = ""]) => stack),
    ([name, own]): LeftStack => {
      const rowsOf = (wanted: string): readonly string[][] =>
        own.filter(([, kind]) => kind === wanted).map((row) => row.slice(2));
      const mounts = rowsOf("mount")
        .map(([service, target = "", ...source]) => ({
          service,
          target: decodeTarget(target),
          source: source.join(" "),
        }))
        .filter(({ source, target }) => !isSystemPath(source) && !isSystemPath(target));
      const services = rowsOf("service").map(([service = "", image = ""]) => ({
        name: service,
        image,
        mounts: mounts.filter((mount) => mount.service === service),
      }));
      return { name, directory: rowsOf("path")[0]?.join(" ") ?? "", services };
    },
  );
}

function decodeTarget(encoded: string): string {
  try {
    return decodeURIComponent(encoded.replaceAll("+", " ")).replace(/(.)\/$/, "$1");
  } catch {
    return encoded;
  }
}
