import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Marker } from "../../model/observed/marker.ts";
import type { DataSet } from "../../resources/data/data-set.ts";

// A release that fails may stay, and have converted the data, which the last verified version must then not meet. So a marker
// keeps the images that the node had with that version, and each failed visit compares the node with them.

type Notes = NonNullable<Marker["instances"]>;

const IMAGE = "image ";
const DATA = "data";
const STAYED = "stayed";
const [CONVERTED, RESTORED] = ["converted", "restored"];

/** Returns whether a later release than the verified one may have written the node's data. */
export function hasConvertedData(marker: Marker | undefined): boolean {
  return marker?.result !== "converged" && marker?.instances?.[DATA] === CONVERTED;
}

/** Returns the digest of the failed change to which the marker's visit was rolled back, if it may have converted the data. */
export function stayedDigest(marker: Marker): string | undefined {
  return marker.result === "differs" ? marker.instances?.[STAYED] : undefined;
}

/** Returns whether a failed change is one that may convert data, even if this node has gone back. */
export function convertsData(marker: Marker | undefined): boolean {
  return marker?.instances?.[DATA] !== undefined;
}

/** Returns the image that rollcall has last given each service on the node. */
export function deployedImages({ name }: DataSet, { stacks }: NodeFacts): ReadonlyMap<string, string> {
  const services = stacks?.records.get(stackOf(name))?.services ?? [];
  return new Map([...services].map(([service, { image }]) => [service, image]));
}

/** Lists the services that may convert the data, and that have another image on the node. */
export function findReplacedConverters(set: DataSet, facts: NodeFacts): readonly string[] {
  const deployed = deployedImages(set, facts);
  return (set.converters ?? []).filter((name) => deployed.has(name) && deployed.get(name) !== set.images.get(name));
}

/** Returns the notes of a `begun` marker. Until a run has seen the visit's end, what it plans counts as done. */
export function noteImagesBefore(
  earlier: Marker | undefined,
  sets: readonly DataSet[],
  facts: NodeFacts | null,
): Notes {
  if (!earlier?.proved || earlier.result === "released") return {};
  const noted = earlier.result === "converged" ? {} : notedImages(earlier);
  const converts = facts !== null && sets.some((set) => findReplacedConverters(set, facts).length > 0);
  return {
    ...(earlier.result === "converged" && facts !== null ? readImages(sets, facts) : noted),
    ...((converts || hasConvertedData(earlier)) && { [DATA]: CONVERTED }),
    ...(Object.keys(noted).length > 0 && { [STAYED]: stayedDigest(earlier) ?? earlier.digest }),
  };
}

/** Returns the notes of a failed visit, given its `begun` marker. */
export function noteImagesAfter(
  begun: Marker | undefined,
  sets: readonly DataSet[],
  facts: NodeFacts,
  isRolledBack: boolean,
): Notes {
  const verified = notedImages(begun);
  const [now, isExpected] = [readImages(sets, facts), hasConvertedData(begun)];
  const converters = sets.flatMap(({ name, converters = [] }) => converters.map((service) => keyOf(name, service)));
  // What a rollback has left could not be undone, as after a command without `undo`.
  const compared = isExpected || isRolledBack ? Object.keys(now) : converters;
  const isKnown = isExpected || Object.keys(verified).length > 0;
  const stayed = isRolledBack ? begun?.instances?.[STAYED] : undefined;
  if (isKnown && compared.some((key) => now[key] !== verified[key]))
    return { ...verified, [DATA]: CONVERTED, ...(stayed && { [STAYED]: stayed }) };
  return isExpected ? { ...verified, [DATA]: RESTORED } : verified;
}

function notedImages(marker: Marker | undefined): Notes {
  return Object.fromEntries(Object.entries(marker?.instances ?? {}).filter(([key]) => key.startsWith(IMAGE)));
}

/** The record may lack a container of an unfinished change. A rollback leaves the container of a job that has ended. */
function readImages(sets: readonly DataSet[], { stacks }: NodeFacts): Notes {
  const images: Notes = {};
  for (const { name } of sets) {
    for (const [service, { imageId }] of stacks?.records.get(stackOf(name))?.services ?? [])
      images[keyOf(name, service)] = imageId.slice(-12);
    for (const { stack, service, status, imageId } of stacks?.containers ?? [])
      if (stack === stackOf(name) && status !== "exited") images[keyOf(name, service)] = imageId.slice(-12);
  }
  return images;
}

function keyOf(data: string, service: string): string {
  return `${IMAGE}${stackOf(data)}/${service}`.slice(0, 400);
}

function stackOf(data: string): string {
  return data.replace("compose:", "");
}
