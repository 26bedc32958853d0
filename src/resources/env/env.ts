import * as z from "zod";
import type { SecretTextQuery } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { absolutePath, mode } from "../../model/scalar.ts";
import { secretRef, secretRefText } from "../../model/secret/secret-ref.ts";
import { textContent } from "../../model/text-content.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys } from "../common-keys.ts";
import type { BoundResource, DeclaredResource, ResourceBinding } from "../contract.ts";
import { pathWrite } from "../path-write.ts";
import { fileOperations } from "../paths/file-operations.ts";
import { attributesToRecord, omitPreservedParams } from "../paths/omitted-attributes.ts";
import { withKeptAttributes } from "../paths/part-attributes.ts";
import { ownerKeys, pathOwnerHooks } from "../paths/path-owner.ts";
import { directoryQueries, rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { compareEnv, confirmRotation, maskedEnv, observeEnv } from "./env-comparison.ts";
import { ENV_DOCS } from "./env-docs.ts";
import { ENV_FORMAT_NAMES, envFormatOf } from "./env-formats.ts";
import { envProblems } from "./env-problems.ts";
import type { EnvSpec } from "./env-spec.ts";

const schema = z
  .strictObject({
    type: z.literal("env"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the file, without //, /./ or /../."),
    vars: z
      .record(z.string(), z.union([z.string(), z.strictObject({ secret_ref: secretRef.transform(secretRefText) })]))
      .prefault({})
      .describe(
        "Name → value, or `{ secret_ref: … }` with `env:NAME`, `file:PATH` or `age:PATH`. Written in this order; the file contains only these.",
      ),
    format: z
      .enum(ENV_FORMAT_NAMES, { error: "must be systemd, compose or raw" })
      .optional()
      .describe(
        "Who reads the file, which decides how values are quoted. `systemd`, the default: a unit's `EnvironmentFile=`, or a shell. `compose`: Compose's `.env` or `env_file`. `raw`: `--env-file` of Docker and Podman, or a quadlet.",
      ),
    mode: mode.prefault("0640").describe('Octal, quoted: "0640".'),
    ...ownerKeys,
  })
  .transform((written): EnvSpec => ({ ...written, id: written.id ?? `env:${written.path}` }));

/** The `env` resource type, which manages an environment file. */
export const env: ResourceType<EnvSpec> = {
  type: "env",
  alwaysHashed: ["vars", "mode", "owner", "group", "state"],
  summary: "An environment file for systemd, Compose or a container, with secrets by reference.",
  query: "lstat of all paths and their parent directories; the content of small regular files",
  docs: ENV_DOCS,
  schema,
  state: ({ state }) => state,
  shownKeys: ["mode", "owner", "group"],
  problems: ({ spec }) => envProblems(spec),
  ...pathOwnerHooks,
  writes: ({ spec }) => [pathWrite(spec, { kind: "content", content: textContent(declaredText(spec)) })],
  queries: (spec) => ({
    ...NO_QUERIES,
    paths: [
      {
        path: spec.path,
        hash: Object.values(spec.vars).some((value) => typeof value !== "string"),
        entries: false,
      },
      ...directoryQueries(spec.path),
    ],
    texts: spec.state === "present" ? [spec.path] : [],
  }),
  observe: observeEnv,
  compare: (resource, facts, context) =>
    rejectUnsafePath(
      resource.spec.path,
      facts,
      context,
      omitPreservedParams(compareEnv(resource, facts, context), withKeptAttributes(resource.spec, facts)),
    ),
  // If a secret is missing, nothing is written, and the role waits for a run that has the secret.
  actions: ({ spec, content }, finding, facts) =>
    singleAction(
      finding.verb,
      finding.params.secrets === undefined
        ? fileOperations(withKeptAttributes(spec, facts), content, finding, facts)
        : [],
    ),
  provides: { kind: "file", name: ({ path }) => path },
  file: {
    path: ({ path }) => path,
    attributes: (spec) => spec,
    appliedAttributes: (spec, facts) => attributesToRecord(spec, withKeptAttributes(spec, facts)),
  },
  content: { isGenerated: () => true },
  simulation: { replay: replayPath },
  diff: { path: (spec) => spec.path, maskedContent: maskedEnv, secretText },
  binding: {
    confirmRotation,
    secretRefs: (spec) =>
      Object.values(spec.vars).flatMap((value) => (typeof value === "string" ? [] : value.secret_ref)),
    bind,
  },
};

/**
 * Returns the query that reads the file without its secrets. Common quoting styles count as equal, so an existing file
 * can be adopted.
 */
function secretText({ spec, secrets, marked, content }: BoundResource<EnvSpec>): SecretTextQuery | null {
  const { path, vars } = spec;
  if (marked === undefined && Object.values(vars).every((value) => typeof value === "string")) return null;

  const expected = Object.entries(vars).flatMap(([name, written]) => {
    const value = typeof written === "string" ? written : (secrets?.valueOf(written.secret_ref) ?? "");
    const ours = envFormatOf(spec).write(new Map([[name, value]]));
    return [
      ...(ours.kind === "formatted" ? [ours.text.slice(0, -1)] : []),
      ...["", '"', "'"].map((mark) => `${name}=${mark}${value}${mark}`),
    ];
  });
  const whole = content === null ? undefined : new TextDecoder().decode(content.bytes());
  return { path, prefixes: [], whole, expected: expected.flatMap((line) => [line, `${line} `, `${line}\r`]) };
}

/**
 * Renders the file's content with the secret values. If any secret is missing, the content stays null and nothing is
 * written.
 */
function bind(resource: DeclaredResource<EnvSpec>, { secrets }: ResourceBinding): BoundResource<EnvSpec> {
  const vars = new Map<string, string>();
  for (const [name, value] of Object.entries(resource.spec.vars)) {
    const known = typeof value === "string" ? value : secrets.valueOf(value.secret_ref);
    if (known === null) return { ...resource, secrets };
    vars.set(name, known);
  }

  const formatted = envFormatOf(resource.spec).write(vars);
  // Validation has checked the declared values, so only a secret's value can be invalid here.
  if (formatted.kind === "problems") {
    // The messages about sizes have the value's length, which would help to guess it.
    const causes = formatted.problems.map(({ code, name, message }) => {
      const isSize = code === "too-long" || code === "too-large";
      return `${name || "vars"}: ${isSize ? "too long for the environment of a process; use a file" : message}`;
    });
    return { ...resource, secrets, unfitSecret: causes.join("; ") };
  }
  return { ...resource, secrets, content: textContent(formatted.text) };
}

/** Returns the variables as a plan shows them, with each secret by its reference. */
function declaredText({ vars }: EnvSpec): string {
  return Object.entries(vars)
    .map(([name, value]) => `${name}=${typeof value === "string" ? value : `<secret ${value.secret_ref}>`}\n`)
    .join("");
}
