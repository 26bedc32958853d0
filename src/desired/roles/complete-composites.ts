import { directoryOf, isWithin } from "../../kit/paths.ts";
import { modelOf } from "../../resources/compose/compose-spec.ts";
import { isStack } from "../../resources/compose/find-stack.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import type { FileAttribute } from "../../resources/paths/preserved-attributes.ts";
import { roleFilesDirectory } from "../layout.ts";

interface Part {
  /** The entry of the manifest from which the resource was expanded. */
  readonly index: number;
  readonly declared: DeclaredResource;
  readonly unstated?: readonly FileAttribute[] | undefined;
}

function needsCompletion({ declared }: Part): boolean {
  return resourceType(declared.spec.type).composite?.complete !== undefined;
}

/**
 * Completes the parts of one entry with those resources above it that it reads. Each of them may name further ones.
 * `share` may return an earlier result for the same inputs.
 */
export function completeEntry(
  parts: readonly Part[],
  above: readonly Part[],
  share = (_inputs: readonly Part[], complete: () => readonly Part[]): readonly Part[] => complete(),
): readonly Part[] {
  const whole = parts.find(needsCompletion);
  if (whole === undefined) return parts;

  const completeWith = (outer: readonly Part[]): readonly Part[] => {
    const completed = share([...parts, ...outer], () => completeParts(whole, parts, outer));
    const further = findOuterParts(completed, above).filter((part) => !outer.includes(part));
    return further.length === 0 ? completed : completeWith([...outer, ...further]);
  };
  return completeWith([]);
}

function completeParts(
  { index, declared: whole }: Part,
  parts: readonly Part[],
  outer: readonly Part[],
): readonly Part[] {
  const resourcesOf = (some: readonly Part[]): readonly DeclaredResource[] => some.map(({ declared }) => declared);
  const directory = roleFilesDirectory(whole.role);
  const completed = resourceType(whole.spec.type).composite?.complete?.(
    whole,
    resourcesOf(parts),
    directory,
    resourcesOf(outer),
  );
  return completed?.map((declared) => ({ index, declared })) ?? parts;
}

/** Returns the candidates that are at a path which one of these composites reads. */
function findOuterParts<Found extends Part>(readers: readonly Part[], candidates: readonly Found[]): readonly Found[] {
  const paths = readers.flatMap(({ declared }) => (isStack(declared) ? modelOf(declared.spec).outerPaths : []));
  if (paths.length === 0) return [];
  return candidates.filter(({ declared }) => paths.some((path) => isWithin(declaredPath(declared) ?? "", path)));
}

/**
 * Moves each implied directory before the first resource in it, such as a data directory or a secret file above a
 * stack. It is left out if the role has declared that directory by then, in an entry that `reaches` the same nodes.
 */
export function placeImpliedDirectories(
  resources: readonly Part[],
  reaches: (entry: number, other: number) => boolean = () => true,
): readonly Part[] {
  if (!resources.some(({ declared }) => declared.isImplied)) return resources;

  const readEntries = new Map(
    resources
      .filter(needsCompletion)
      .map((whole) => [whole.index, findOuterParts([whole], resources).map(({ index }) => index)]),
  );

  const placed: Part[] = [];
  for (const part of resources) {
    const { isImplied } = part.declared;
    const path = isImplied ? declaredPath(part.declared) : null;
    const isDeclared = (other: Part): boolean =>
      other.declared.spec.type === part.declared.spec.type &&
      declaredPath(other.declared) === path &&
      isDeclaredPresent(other.declared) &&
      reaches(other.index, part.index);
    if (path !== null && placed.some(isDeclared)) continue;

    const first =
      path === null ? -1 : placed.findIndex((other) => needsDirectory(other, path, readEntries.get(part.index)));
    placed.splice(first < 0 ? placed.length : first, 0, part);
  }
  return placed;
}

/** A stack's directory is created with its parents, which on a new machine the files that it reads beside it need too. */
function needsDirectory({ index, declared }: Part, directory: string, readEntries: readonly number[] = []): boolean {
  const path = declaredPath(declared) ?? "";
  const isBeside = readEntries.includes(index) && !isWithin(directory, path) && isWithin(directory, directoryOf(path));
  return isBeside || isWithin(path, directory);
}
