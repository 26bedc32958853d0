import type { DeclaredResource } from "../contract.ts";
import type { ComposeSpec } from "./compose-spec.ts";

/** Returns the stack of that name among a role's resources. */
export function findStack(resources: readonly DeclaredResource[], name: string): ComposeSpec | undefined {
  const stacks = resources.flatMap(({ spec }) => (spec.type === "compose" ? (spec as ComposeSpec) : []));
  return stacks.find((stack) => stack.name === name && stack.state === "present");
}
