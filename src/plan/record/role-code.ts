import { cached } from "../../kit/cached.ts";
import type { Code, CodePart } from "../../model/node/release-record.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";

const codeByResources = new WeakMap<readonly DeclaredResource[], readonly Code[]>();

/** Returns a role's code, with one entry for each data. Its secrets must not have been filled in. */
export function codeOfRole(role: { readonly resources: readonly DeclaredResource[] } | undefined): readonly Code[] {
  if (role === undefined) return [];

  return cached(codeByResources, role.resources, () => {
    const declared = role.resources.map(codeOfResource).filter((code) => code !== null);
    const byData = Map.groupBy(declared, ({ data }) => data);
    return Array.from(byData, ([data, all]) => ({ data, parts: all.flatMap(({ parts }) => parts) }));
  });
}

export function codeOfResource({ spec }: DeclaredResource): Code | null {
  return resourceType(spec.type).rollback?.codeOf?.(spec) ?? null;
}

export function partsFor(data: string, code: readonly Code[]): readonly CodePart[] {
  return code.filter((entry) => entry.data === data).flatMap(({ parts }) => parts);
}

export function canConvert({ kind }: CodePart): boolean {
  return kind !== "other-image";
}

/** Services can share an image, so a part is compared with its namesake. Without one, it may have been renamed. */
export function withoutParts(parts: readonly CodePart[], others: readonly CodePart[]): readonly CodePart[] {
  return parts.filter(({ name, hash }) => {
    const namesakes = others.filter((other) => other.name === name);
    return !(namesakes.length > 0 ? namesakes : others).some((other) => other.hash === hash);
  });
}

export function convertAlike(parts: readonly CodePart[], others: readonly CodePart[]): boolean {
  return ![...withoutParts(parts, others), ...withoutParts(others, parts)].some(canConvert);
}
