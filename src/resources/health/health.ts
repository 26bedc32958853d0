import * as z from "zod";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { HealthSpec } from "../health-check.ts";
import { healthCommand, healthQuery } from "../health-check.ts";
import type { ResourceType } from "../resource-type.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

export const health: ResourceType<HealthSpec> = {
  type: "health",
  summary: "A check that a role's service works.",
  query: "the exit status of the check",
  docs: {
    example: "health: [pg_isready -q]",
    verbs: [],
    reasons: [{ codes: ["unhealthy"], severity: "drift", means: "The check fails on the node." }],
  },
  // This type is generated from a role's `health` list, and cannot be declared under `resources`.
  schema: z.custom<HealthSpec>(() => false),
  problems: () => [],
  writes: () => [],
  assets: () => [],
  stands: () => true,
  removal: () => "stays",
  queries: (spec) => ({ ...NO_QUERIES, checks: [healthQuery(spec)] }),
  // The output is left out: it often contains a time, which would add a commit to observed state on every audit.
  observe({ spec }, { checks }) {
    const result = checks.get(spec.id);
    return result?.kind === "ran" ? { exit_status: result.exit } : null;
  },
  compare({ spec }, { checks }) {
    const result = checks.get(spec.id);
    if (result?.kind !== "ran") return unsatisfiableFinding("not-observed");
    if (result.exit === 0) return null;
    return { verb: "noop", severity: "drift", reasons: ["unhealthy"], params: { exit_status: result.exit } };
  },
  actions: () => [],
  scripts: { runs: (spec) => [{ step: "health", text: describeCheck(spec), as: "root" }] },
};

/** A reviewer needs the URL of `http_ok`, and not the script that requests it. */
function describeCheck(spec: HealthSpec): string {
  const { check } = spec;
  return typeof check !== "string" && "http_ok" in check ? `http_ok: ${check.http_ok}` : healthCommand(spec);
}
