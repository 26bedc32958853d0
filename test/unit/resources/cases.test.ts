import { describe, expect, it } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import type { ResourceFinding } from "../../../src/resources/contract.ts";
import { RESOURCE_CATALOGUE, resourceType } from "../../../src/resources/index.ts";
import { missingSecretFinding } from "../../../src/resources/marked-secrets.ts";
import {
  bound,
  caseContext,
  caseFacts,
  declare,
  type ResourceCase,
  readCases,
} from "../../support/resources/resource-case.ts";

// The contract test on real nodes covers every type. These cases cover comparisons that have many branches.
describe.each(RESOURCE_CATALOGUE.map(({ type }) => type).filter((type) => readCases(type).length > 0))(
  "the resource type %s",
  (name) => {
    const cases = readCases(name);

    it("has a test case for every action, and the case names are unique", () => {
      const verbs = cases.flatMap(({ finding }) => /(\w+):/.exec(JSON.stringify(finding ?? ""))?.[1] ?? []);
      expect(verbs).toEqual(expect.arrayContaining(resourceType(name).docs.verbs.map(({ verb }) => verb)));
      expect(new Set(cases.map((one) => one.name)).size).toBe(cases.length);
    });

    it.each(cases.map((one) => [one.name, one] as const))(
      "gives the expected finding and operations: %s",
      (_name, one) => check(name, one),
    );
  },
);

function check(name: (typeof RESOURCE_CATALOGUE)[number]["type"], one: ResourceCase): void {
  const type = resourceType(name);
  if (one.invalid !== undefined) {
    const { error } = type.schema.safeParse(one.declared);
    expect(error?.issues.map(({ path, message }) => `${path.join(".")}: ${message}`).join("\n")).toContain(one.invalid);
    return;
  }
  const resource = bound(one, declare(one.declared));
  const context = caseContext(one, resource);
  const facts = caseFacts(one.facts);
  expect(type.problems(resource, context.siblings).map(({ code }) => code)).toEqual(one.problems ?? []);
  if (one.spec !== undefined) expect(resource.spec).toEqual(one.spec);
  if (one.observed !== undefined) expect(type.observe(resource, facts)).toEqual(one.observed);
  if (one.problems !== undefined) return;
  const compare = () => missingSecretFinding(resource) ?? type.compare(resource, facts, context);
  const finding = compare();
  expect(brief(finding)).toEqual(one.finding ?? null);
  // A comparison keeps no state, so the same facts must give the same finding.
  expect(compare()).toEqual(finding);
  if (finding === null) return;
  expect(finding.reasons.length).toBeGreaterThan(0);
  if (finding.verb === "noop") expect(finding.severity).not.toBe("drift");
  else
    expect(type.actions(resource, finding, facts).flatMap(({ operations }) => operations.map(line))).toEqual(
      one.operations ?? "the operations of a verb are written in each case",
    );
}

/** Formats a finding as `error noop: reasons` or `verb: reasons`, with its params if there are any. */
function brief(finding: ResourceFinding | null): unknown {
  if (finding === null) return null;
  const { severity, verb, reasons, params } = finding;
  const head = `${severity === "drift" ? "" : `${severity} `}${verb}: ${(reasons[0] === "secret-unfit" ? [reasons[0]] : reasons).join(" ")}`;
  return Object.keys(params).length === 0 ? head : { [head]: params };
}

/** Formats an operation as one line, such as `start-unit a.service`. */
function line(operation: NodeOperation): string {
  if (operation.do === "own") return `${operation.name} ${Object.values(operation.input)[0]}`;
  const { do: kind, ...rest } = operation as NodeOperation & Record<string, unknown>;
  const words = Object.values(rest).map((value) => {
    if (typeof value !== "object" || value === null) return String(value);
    if ("bytes" in value) return JSON.stringify(new TextDecoder().decode((value as { bytes(): Uint8Array }).bytes()));
    const { user, name } = value as { readonly user?: string | null; readonly name?: string };
    if (name !== undefined) return [user, name].filter(Boolean).join("//");
    return JSON.stringify(value);
  });
  return [kind, ...words].join(" ");
}
