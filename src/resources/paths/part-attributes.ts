import { cached } from "../../kit/cached.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import type { OwnedFact } from "../../model/node/owned-resource.ts";
import type { ResourceSpec } from "../contract.ts";
import { omittedAttributes, withOmittedAttributes } from "./omitted-attributes.ts";
import { type FileAttribute, type PreservingSpec, preservedAttributes } from "./preserved-attributes.ts";

/**
 * How a file or directory of a stack gets the attributes that the stack does not state. It is the part's `derived`, so
 * that it is in no digest, apart from a tracked bit.
 */
export interface PartAttributes {
  /** The attributes that a path keeps if rollcall has not created it, or if a container may write to it. */
  readonly unstated: readonly FileAttribute[];
  /** Whether git stores the file as executable. */
  readonly isExecutable: boolean;
  /** Whether it is executable, and the fleet counts that as a part of the role. */
  readonly isBitTracked: boolean;
  /**
   * For a file of variables, the stack's first Compose file. If rollcall has not created that, its owner runs Compose
   * by hand, and has to be able to read the variables too.
   */
  readonly readWith: string | null;
  readonly isPrivate: boolean;
  /** Whether it is written in place, because a running container has to see its new content. */
  readonly keepsInode: boolean;
}

type Part = ResourceSpec & PreservingSpec & { readonly path: string };
type Found = NonNullable<PathFact["found"]>;

export function partAttributesOf({ derived }: ResourceSpec): PartAttributes | null {
  return typeof derived === "object" && derived !== null && "unstated" in derived ? (derived as PartAttributes) : null;
}

/** Returns the attributes that a path may have with any value. */
export function unmanagedAttributes(spec: ResourceSpec): readonly FileAttribute[] {
  return partAttributesOf(spec)?.unstated ?? [...preservedAttributes(spec), ...omittedAttributes(spec)];
}

const createdPaths = new WeakMap<OwnedFact, ReadonlySet<string | undefined>>();

/** Returns what is at a path if it was there before rollcall declared it. */
function foundBefore(path: string | null, { owned, paths }: NodeFacts): Found | null {
  const created = cached(
    createdPaths,
    owned,
    () => new Set(owned.resources.filter(({ origin }) => origin === "added").map(({ removal }) => removal?.path)),
  );
  return path === null || created.has(path) ? null : (paths.get(path)?.found ?? null);
}

/** Returns a declaration with the attributes that its path keeps on this node. */
export function withKeptAttributes<R extends Part>(spec: R, facts: NodeFacts): R {
  const part = partAttributesOf(spec);
  if (part === null) return withOmittedAttributes(spec, facts);
  const { unstated, isExecutable, isPrivate, readWith } = part;
  const model = foundBefore(readWith, facts);
  const present = facts.paths.get(spec.path)?.found ?? null;
  const isSameKind = present?.type === (spec.type === "directory" ? "directory" : "file");
  const wasTakenOver = model !== null || foundBefore(spec.path, facts) !== null;
  const keptValue = (key: FileAttribute): string | undefined =>
    isSameKind && (wasTakenOver || spec.preserve?.includes(key)) ? present[key] : undefined;

  const defaultMode = isPrivate ? masked(model?.mode ?? "0600", 0o660) : (model?.mode ?? spec.mode ?? "0644");
  const mode = keptValue("mode") ?? defaultMode;
  const values = {
    owner: keptValue("owner") ?? model?.owner ?? spec.owner,
    group: keptValue("group") ?? model?.group ?? spec.group,
    mode: isExecutable ? executable(mode) : mode,
  };

  const kept = unstated.filter((key) => keptValue(key) !== undefined && values[key] === keptValue(key));
  return {
    ...spec,
    ...Object.fromEntries(unstated.map((key) => [key, values[key]])),
    preserve: kept.length === 0 ? undefined : kept,
  };
}

/** Lets those run a file who can read it, unless its owner can run it already. */
function executable(mode: string): string {
  const bits = Number.parseInt(mode, 8);
  return (bits & 0o100) === 0 ? octal(bits | ((bits & 0o444) >> 2)) : mode;
}

function masked(mode: string, mask: number): string {
  return octal(Number.parseInt(mode, 8) & mask);
}

function octal(bits: number): string {
  return bits.toString(8).padStart(4, "0");
}
