import * as z from "zod";
import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { boolean } from "../../model/scalar.ts";
import { secretPlaceholder } from "../../model/secret/secret-placeholder.ts";
import { contentText } from "../../model/text-content.ts";
import { checkMessage } from "../check-message.ts";
import { commandEnvSchema, missingSecrets, secretRefs } from "../command/command-env.ts";
import { buildCommandScript, commandStep } from "../command/command-script.ts";
import { commonKeys, singleLineSchema, sourcePath, withDefaultId } from "../common-keys.ts";
import type { DeclaredResource, ResourceFinding } from "../contract.ts";
import { inlineSecretProblems } from "../key-problems.ts";
import { warningFinding } from "../not-in-force.ts";
import { NOT_OBSERVED } from "../paths/path-docs.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { ResourceType } from "../resource-type.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { shellCommandSchema } from "../validate-key.ts";

const schema = z
  .strictObject({
    type: z.literal("assert"),
    ...commonKeys,
    name: singleLineSchema.describe("What must be true, in a few words."),
    check: shellCommandSchema
      .optional()
      .describe(
        "A read-only check, run as root and limited to 30 seconds. It must pass before the role's first step, so it cannot use what the role installs, and in every audit. If it fails, the first 2,000 bytes of its output are shown and stored in observed state.",
      ),
    source: sourcePath.optional().describe("Instead of `check`: a script in the role's `files/`, which sh runs."),
    template: boolean.optional().describe("Whether `source` is Jinja. By default, one that ends in `.j2` is."),
    env: commandEnvSchema.optional().describe("Its environment: name → value, or `{ secret_ref: … }`."),
    severity: z
      .enum(["error", "warn"], { error: "must be error or warn" })
      .default("error")
      .describe("warn: a failure is only reported, and the role is applied."),
  })
  .transform(withDefaultId);

/** `derived` is the text of `source`, which stays out of reports. */
type AssertSpec = z.output<typeof schema> & { readonly derived?: string };

const FAILS = "assertion-fails";
const NEEDS_ONE_SCRIPT = resourceError(
  "invalid-value",
  "name",
  "an assertion needs either check or source",
  "give it exactly one of them",
);
const NOT_RENDERED = resourceError(
  "invalid-value",
  "template",
  "template is for a source, and check is always rendered",
  "remove template",
);

export const assert: ResourceType<AssertSpec> = {
  type: "assert",
  summary: "A condition that a node must meet. While it does not, the role changes nothing there.",
  query: "the exit status and output of check",
  docs: {
    example: `- type: assert
  name: data disk is mounted
  check: mountpoint /data`,
    verbs: [],
    reasons: [
      { codes: [FAILS], severity: "error", means: "the role takes no step on this node until the check passes" },
      { codes: [FAILS], severity: "warn", means: "the check fails, and has `severity: warn`" },
      { codes: ["secret-absent"], severity: "warn", means: "this run lacks a secret, so it is not checked" },
      NOT_OBSERVED,
    ],
  },
  schema,
  problems: ({ spec }) => [
    ...((spec.check === undefined) === (spec.source === undefined) ? [NEEDS_ONE_SCRIPT] : []),
    ...(spec.template ? [NOT_RENDERED] : []),
    ...(["restarts", "reloads", "confirm"] as const)
      .filter((key) => spec[key] !== undefined)
      .map((key) => resourceError("invalid-value", key, "an assertion changes nothing", `remove ${key}`)),
    ...inlineSecretProblems("env", spec.env ?? {}),
  ],
  writes: () => [],
  assets: () => [],
  stands: () => true,
  removal: () => null,
  queries(spec, secrets) {
    const resource = { role: "", spec, content: null, ...(secrets && { secrets }) };
    if (missingSecrets(resource).length > 0) return NO_QUERIES;
    const step = commandStep(scriptOf(spec), resource);
    return { ...NO_QUERIES, checks: [{ key: keyOf(spec), step, isHealth: true, isMessage: true }] };
  },
  observe({ spec }, { checks }) {
    const result = checks.get(keyOf(spec));
    return result?.kind === "ran" ? { exit_status: result.exit } : null;
  },
  compare,
  actions: () => [],
  content: { source: ({ source }) => source, isTemplate: ({ template }) => template === true },
  sequence: { guards: true },
  composite: {
    complete: (resource) => [
      resource.content === null
        ? resource
        : { ...resource, spec: { ...resource.spec, derived: contentText(resource.content) } },
    ],
    expand: () => null,
  },
  scripts: {
    // The environment is listed apart, so that the plan for a changed value does not repeat the whole script.
    runs: (spec) =>
      [buildCommandScript("", spec, secretPlaceholder).trimEnd(), scriptOf(spec)]
        .filter((text) => text !== "")
        .map((text) => ({ step: "validate", text, as: "root" })),
    auditChecks: (spec) => ({
      [spec.source === undefined ? "check" : "source"]: buildCommandScript(scriptOf(spec), spec, () => "hidden"),
    }),
  },
  binding: { bind: (resource, { secrets }) => ({ ...resource, secrets }), secretRefs, heldSecretRefs: () => [] },
  reporting: {
    remarks(resource, facts) {
      const warning = compare(resource, facts)?.params.warning;
      return typeof warning === "string" ? [warning] : [];
    },
  },
};

function compare(resource: DeclaredResource<AssertSpec>, { checks }: NodeFacts): ResourceFinding | null {
  const { spec } = resource;
  const secrets = missingSecrets(resource);
  if (secrets.length > 0) return { verb: "noop", severity: "warn", reasons: ["secret-absent"], params: { secrets } };
  const result = checks.get(keyOf(spec));
  if (result?.kind !== "ran") return spec.severity === "warn" ? null : unsatisfiableFinding("not-observed");
  if (result.exit === 0) return null;
  const message = checkMessage(result);
  return spec.severity === "warn" ? warningFinding(FAILS, message) : unsatisfiableFinding(FAILS, message);
}

function scriptOf({ check, derived }: AssertSpec): string {
  return check ?? derived ?? "";
}

/** The key depends on the script, because two roles of a node may use the same name. */
function keyOf(spec: AssertSpec): string {
  return `assert:${sha256Hex(buildCommandScript(scriptOf(spec), spec, secretPlaceholder))}`;
}
