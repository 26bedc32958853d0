import { existsSync, readdirSync, readFileSync } from "node:fs";
import { parse } from "yaml";
import type { Role } from "../../../src/desired/desired-state.ts";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import { mergeQueries, type NodeQueries } from "../../../src/model/node/node-query.ts";
import { compareNode, type DriftEntry } from "../../../src/plan/drift/drift.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { givenSecrets } from "../../support/engine/given-secrets.ts";
import { CASE_NODE, declare } from "../../support/resources/resource-case.ts";

/**
 * A test case for a real node: the initial state, the declaration, and the expected results of check, apply and a
 * second check.
 */
export interface RealCase {
  readonly name: string;
  /** Shell that sets up the initial state. */
  readonly setup?: string;
  /** The resources as written in a manifest, in order. */
  readonly declared: readonly Record<string, unknown>[];
  /** Secrets by reference; all others are absent. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** The expected items of the first check, as {@link brief} formats them. */
  readonly before: readonly string[];
  /** The expected `observed` value of the first check's items, for the resource ids listed. */
  readonly observed?: Readonly<Record<string, unknown>>;
  /** The expected result of each step. By default, all are done. */
  readonly acted?: readonly string[];
  /** Milliseconds between the last service start and the second check. */
  readonly health_wait?: number;
  /** The expected items of the second check. The default is none. */
  readonly after?: readonly string[];
  /** Commands to run afterwards, with their expected output. */
  readonly holds?: Readonly<Record<string, string>>;
}

const CASES = new URL("../../fixtures/cases/", import.meta.url);

/** Every directory of test/fixtures/cases that has cases for a real node. */
export const REAL_CASE_TYPES = readdirSync(CASES).filter((type) => existsSync(new URL(`${type}/real/`, CASES)));

/** Loads test/fixtures/cases/<type>/real/*.yaml, parsing the resources as the product does. */
export function realCases(type: string): RealCase[] {
  const directory = new URL(`${type}/real/`, CASES);
  return readdirSync(directory).flatMap((name) => {
    const text = readFileSync(new URL(name, directory), "utf8");
    const typed = parse(text, { schema: "core" }) as RealCase[];
    const written = parse(text, { schema: "failsafe" }) as RealCase[];
    return typed.map((one, index) => ({ ...one, declared: (written[index] as RealCase).declared }));
  });
}

export function roleOf(one: RealCase): Role {
  const resources = one.declared.map((written) => declare(written));
  for (const resource of resources) {
    const problems = resourceType(resource.spec.type).problems(resource, resources);
    const errors = problems.filter(({ severity }) => severity === "error");
    if (errors.length > 0) throw new Error(`${one.name}: ${errors.map(({ message }) => message).join("; ")}`);
  }
  const binding = { secrets: givenSecrets(one.secrets), node: CASE_NODE };
  return {
    name: "edge",
    version: 1,
    description: one.name,
    requires: [],
    mode: "enforce",
    risk: "safe",
    onRelease: "keep",
    reboot: "never",
    rollout: {},
    resources: resources.map(
      (resource) => resourceType(resource.spec.type).binding?.bind(resource, binding) ?? resource,
    ),
    digest: "",
  };
}

export function queriesOf(role: Role): NodeQueries {
  return mergeQueries(role.resources.map(({ spec }) => resourceType(spec.type).queries(spec)));
}

export function compareRole(role: Role, facts: NodeFacts): readonly DriftEntry[] {
  return compareNode([role], { host: "n1", facts, at: new Date(0), everyRole: [role] }).entries;
}

/** Formats an entry as `id: verb reasons`, with the severity before the verb unless it is drift. */
export function brief({ resource, finding }: DriftEntry): string {
  const severity = finding.severity === "drift" ? "" : `${finding.severity} `;
  return `${resource.spec.id}: ${severity}${finding.verb} ${finding.reasons.join(" ")}`;
}
