import type { DeclaredResource } from "../contract.ts";
import type { ComposeSpec } from "./compose-spec.ts";

/** Returns the declaration of a stack that runs or is stopped, or undefined for any other resource. */
export function presentStack({ spec }: DeclaredResource): ComposeSpec | undefined {
  const stack = asStack(spec);
  return stack?.state === "absent" ? undefined : stack;
}

export function isStoppedStack({ spec }: { readonly spec: { readonly type: string } }): boolean {
  return asStack(spec)?.state === "stopped";
}

/** Returns the stack of that name among a role's resources. */
export function findStack(resources: readonly DeclaredResource[], name: string): ComposeSpec | undefined {
  return resources.map(presentStack).find((stack) => stack?.name === name);
}

export function isStackType(type: string): boolean {
  return type === "compose";
}

/** Returns the declaration if it is of this type. */
export function asStack(spec: { readonly type: string }): ComposeSpec | undefined {
  return spec.type === "compose" ? (spec as ComposeSpec) : undefined;
}

export function isStack(resource: DeclaredResource): resource is DeclaredResource<ComposeSpec> {
  return isStackType(resource.spec.type);
}
