import { readFileSync } from "node:fs";
import { parse } from "yaml";

export interface Mutation {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

interface RuleMutation extends Mutation {
  readonly rows: readonly string[];
}

export type Fault = Mutation & { readonly name: string } & (
    | { readonly search: string }
    | { readonly test: string; readonly title: string }
  );

/** Returns whether every run of CI must catch a fault, which rules out the other parts and all deep cases. */
export function isCoreFault({ name }: Fault): boolean {
  return name.startsWith("core-");
}

export function readRuleMutations(): readonly RuleMutation[] {
  return parse(readFileSync("test/conformance/mutations/rollout-model.yaml", "utf8"));
}

export function readFaults(): readonly Fault[] {
  return parse(readFileSync("test/conformance/mutations/faults.yaml", "utf8"));
}
