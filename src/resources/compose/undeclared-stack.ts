import { abbreviateList } from "../../kit/text.ts";
import type { DeclaredResource } from "../contract.ts";
import type { ComposeSpec } from "./compose-spec.ts";

/** Returns the names of the stacks that these roles declare, in any state. */
export function declaredStackNames(
  roles: readonly { readonly resources: readonly DeclaredResource[] }[],
): readonly string[] {
  const specs = roles.flatMap(({ resources }) => resources.map(({ spec }) => spec));
  return specs.filter(({ type }) => type === "compose").map((spec) => (spec as ComposeSpec).name);
}

export function describeUndeclaredStack(ports: readonly string[]): string {
  const published = [...new Set(ports)].filter((port) => port !== "");
  const publishing = published.length === 0 ? "" : ` and publishing port ${abbreviateList(published)}`;
  return `keeps running${publishing}, although no role declares it`;
}

export function adviseOnUndeclaredStack(name: string, directory: string): string {
  const entry = `{ type: compose, name: ${name}, path: ${JSON.stringify(directory)}, state: absent }`;
  return `declare it again with state: stopped, or add ${entry} to the resources of a role, which removes its containers; its data stays in both cases`;
}
