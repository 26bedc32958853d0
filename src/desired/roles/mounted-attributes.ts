import { isWithin } from "../../kit/paths.ts";
import { declaredContainers } from "../../resources/compose/container-settings.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { declaredAttributes, declaredPath, isDeclaredPresent } from "../../resources/paths/declared-path.ts";
import { partAttributesOf } from "../../resources/paths/part-attributes.ts";
import { ATTRIBUTES, type FileAttribute, withImpliedPreserve } from "../../resources/paths/preserved-attributes.ts";

interface Entry {
  readonly declared: DeclaredResource;
  readonly unstated?: readonly FileAttribute[] | undefined;
}

/** Returns the attributes that a `file` or `directory` gets only by default. Its parsed form no longer shows that. */
export function unstatedAttributes(type: string, written: object): Pick<Entry, "unstated"> {
  if (type !== "file" && type !== "directory") return {};

  const isStated = (key: FileAttribute): boolean => key in written || (key === "mode" && "file_mode" in written);
  return { unstated: ATTRIBUTES.filter((key) => !isStated(key)) };
}

/**
 * Lets the paths below a role's writable mounts keep the owner, group and mode that the role does not state. Many images
 * take over their storage at each start. So a later change of those is no drift.
 */
export function preserveMountedAttributes<Placed extends Entry>(entries: readonly Placed[]): readonly Placed[] {
  const sources = entries.flatMap(({ declared }) => writableSources(declared));
  if (sources.length === 0) return entries;

  return entries.map((entry) => {
    const { declared } = entry;
    const path = declaredPath(declared);
    const isMounted = path !== null && isDeclaredPresent(declared) && sources.some((source) => isWithin(path, source));
    const attributes = isMounted ? preservableAttributes(entry) : [];
    if (attributes.length === 0) return entry;

    return { ...entry, declared: { ...declared, spec: withImpliedPreserve(declared.spec, attributes) } };
  });
}

function writableSources({ spec }: DeclaredResource): readonly string[] {
  const containers = declaredContainers(spec);
  const mounts = containers.flatMap((container) => container.mounts);
  return mounts.filter(({ source, isWritable }) => isWritable && source.startsWith("/")).map(({ source }) => source);
}

function preservableAttributes({ declared: { spec, marked }, unstated = [] }: Entry): readonly FileAttribute[] {
  const part = partAttributesOf(spec);
  const defaulted = part?.unstated ?? unstated.filter((key) => declaredAttributes(spec)[key] !== undefined);

  // Only a stated mode may let other accounts read a secret.
  const isPrivate = marked !== undefined || part?.isPrivate === true;
  return isPrivate ? defaulted.filter((key) => key !== "mode") : defaulted;
}
