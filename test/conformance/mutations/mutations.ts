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

export function readRuleMutations(): readonly RuleMutation[] {
  return parse(readFileSync("test/conformance/mutations/rollout-model.yaml", "utf8"));
}

export function readFaults(): readonly Fault[] {
  return parse(readFileSync("test/conformance/mutations/faults.yaml", "utf8"));
}
