import { abbreviateList } from "../../kit/text.ts";
import type { DeclaredResource } from "../contract.ts";
import { asStack } from "./find-stack.ts";

interface DeclaringRole {
  readonly mode: "enforce" | "observe";
  readonly resources: readonly DeclaredResource[];
}

/** Returns the names of the stacks that these roles account for. One that only observes neither stops nor removes a stack. */
export function declaredStackNames(roles: readonly DeclaringRole[]): readonly string[] {
  return roles.flatMap(({ mode, resources }) =>
    resources
      .flatMap(({ spec }) => asStack(spec) ?? [])
      .filter(({ state }) => mode === "enforce" || state === "present")
      .map(({ name }) => name),
  );
}

export function describeUndeclaredStack(ports: readonly string[]): string {
  const published = [...new Set(ports)].filter((port) => port !== "");
  const publishing = published.length === 0 ? "" : ` and publishing port ${abbreviateList(published)}`;
  return `keeps running${publishing}, although no role declares it`;
}
