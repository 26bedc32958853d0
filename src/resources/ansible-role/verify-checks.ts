import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { CheckQuery } from "../../model/node/node-query.ts";
import { buildCommandScript } from "../command/command-script.ts";
import type { BoundResource } from "../contract.ts";
import { type AnsibleRoleSpec, asAnsibleRole, type VerifyCommand } from "./ansible-role-spec.ts";

/** Returns the script of each entry of `verify`. */
export function verifyScripts({ verify = {} }: AnsibleRoleSpec): readonly (readonly [entry: string, script: string])[] {
  return Object.entries(verify).map(([entry, command]) => [entry, scriptOf(command)]);
}

function scriptOf(command: VerifyCommand): string {
  return typeof command === "string" ? command : buildCommandScript(command.run, command, () => null);
}

/** The key hashes the command, so that a plan expects a changed one to fail. */
export function verifyKeyOf(command: unknown): string {
  return `ansible_verify:${sha256Hex(stableJson(command ?? null))}`;
}

/** Returns the query of each entry of `verify`. The keys do not depend on the values of secrets. */
export function verifyChecks({ spec, shown }: BoundResource<AnsibleRoleSpec>): ReadonlyMap<string, CheckQuery> {
  const { verify = {} } = asAnsibleRole(shown?.spec ?? spec) ?? spec;
  return new Map(
    verifyScripts(spec).map(([entry, run]) => [
      entry,
      {
        key: verifyKeyOf(verify[entry]),
        step: { run, shell: "sh", runAs: null, parcel: "none", node: "", payload: null },
      },
    ]),
  );
}

/** Returns the entries whose command failed, or null if the node has not run all of them. */
export function findFailingEntries(
  resource: BoundResource<AnsibleRoleSpec>,
  facts: NodeFacts,
): readonly string[] | null {
  const failing: string[] = [];
  for (const [entry, { key }] of verifyChecks(resource)) {
    const result = facts.checks.get(key);
    if (result?.kind !== "ran") return null;
    if (result.exit !== 0) failing.push(entry);
  }
  return failing;
}
