import { groupBy } from "../../kit/group-by.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceType } from "../../resources/index.ts";
import { roleFilesDirectory } from "../layout.ts";

interface Part {
  /** The entry of the manifest from which the resource was expanded. */
  readonly index: number;
  readonly declared: DeclaredResource;
}

export function needsCompletion({ declared }: Part): boolean {
  return resourceType(declared.spec.type).complete !== undefined;
}

/** Lets each composite resource read its parts, once those have their content. */
export function completeComposites(resources: readonly Part[]): readonly Part[] {
  if (!resources.some(needsCompletion)) return resources;
  return [...groupBy(resources, ({ index }) => index)].flatMap(([index, parts]) => {
    const whole = parts.find(needsCompletion)?.declared;
    const all = parts.map(({ declared }) => declared);
    const completed = whole && resourceType(whole.spec.type).complete?.(whole, all, roleFilesDirectory(whole.role));
    return completed?.map((declared) => ({ index, declared })) ?? parts;
  });
}
