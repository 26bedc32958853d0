import * as z from "zod";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { absolutePath, boolean, mode } from "../../model/scalar.ts";
import { assumeFile } from "../../simulation/assumptions.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys, sourceOrReference, withDefaultId } from "../common-keys.ts";
import type {
  CompareContext,
  DeclaredResource,
  ObservedResourceState,
  ResourceFinding,
  ResourceProblem,
} from "../contract.ts";
import { joinWarnings, notInForceFinding } from "../not-in-force.ts";
import { pathWrite } from "../path-write.ts";
import { fileOperations } from "../paths/file-operations.ts";
import { attributesToRecord, omitPreservedParams } from "../paths/omitted-attributes.ts";
import { withKeptAttributes } from "../paths/part-attributes.ts";
import type { OwnedPath } from "../paths/path-comparison.ts";
import {
  attributeFinding,
  compareAbsentFile,
  differingAttributes,
  missingParentFinding,
  nonRegularFileFinding,
  withAttributeDefaults,
} from "../paths/path-comparison.ts";
import { optionalOwnerKeys, pathOwnerHooks } from "../paths/path-owner.ts";
import { describePreserved, preserveSchema, withPreserved } from "../paths/preserved-attributes.ts";
import { isNeededInside, mayReplaceKind, WRONG_KIND } from "../paths/replaced-kind.ts";
import { DUPLICATE_LOG, describeDuplicateLog, logrotateQueries } from "../paths/rotated-logs.ts";
import { sshdQueries, sshdSettingFinding } from "../paths/sshd-settings.ts";
import { directoryQueries, rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { validateKeySchema, validationRuns } from "../validate-key.ts";
import { refuseExposedSecret, refuseNewSecretInPart } from "./exposed-secret.ts";
import { attributeOperations, compareAttributes, isAttributesOnly } from "./file-attributes.ts";
import { FILE_DOCS } from "./file-docs.ts";
import { fileProblems } from "./file-problems.ts";
import type { FileSpec } from "./file-spec.ts";

const schema = z
  .strictObject({
    type: z.literal("file"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the file, without //, /./ or /../."),
    content: z
      .string()
      .optional()
      .describe(
        "The text, written as UTF-8, or a `{ secret_ref: … }`. Use either content or source. With neither, the file must exist, and only the stated mode, owner and group are managed.",
      ),
    source: sourceOrReference
      .optional()
      .describe(
        "A file below `host-roles/<role>/files/`, or [`/PATH` from the repository's root](../desired-state.md#referenced-files). May be binary. Use either source or content.",
      ),
    mode: mode
      .optional()
      .meta({ default: "0644" })
      .describe(
        'Octal, quoted. Without it, an existing file keeps its mode. A new one gets "0644", and any file with a secret "0600".',
      ),
    ...optionalOwnerKeys,
    preserve: preserveSchema,
    template: boolean
      .optional()
      .transform((isTemplate) => isTemplate ?? false)
      .describe(
        "Whether the content is [Jinja](../templates.md). Without this key, inline content and a source that ends in `.j2` are, and any other source is not.",
      ),
    validate: validateKeySchema,
    create_only: boolean
      .prefault("false")
      .describe(
        "Create the file if it is missing, and never compare it afterwards: for what the service itself changes later.",
      ),
  })
  .transform(
    (written): FileSpec => withDefaultId(isAttributesOnly(written) ? written : withAttributeDefaults(written, "0644")),
  );

type Found = NonNullable<PathFact["found"]>;

/** The `file` resource type, which manages a regular file's content and attributes. */
export const file: ResourceType<FileSpec> = {
  type: "file",
  alwaysHashed: ["mode", "owner", "group", "state", "template", "create_only"],
  summary: "A regular file: its content, mode, owner and group, or its absence.",
  query: "lstat of all paths and their parent directories; sha256sum of regular files",
  docs: FILE_DOCS,
  schema,
  state: ({ state }) => state,
  shownKeys: ["mode", "owner", "group"],
  problems: (resource): readonly ResourceProblem[] => fileProblems(resource),
  describe: (spec, { reasons }) =>
    reasons.includes(WRONG_KIND) ? "removes the directory with all that it contains" : describePreserved(spec),
  ...pathOwnerHooks,
  leftover: { caution: ({ create_only }) => (create_only ? "create-only" : undefined) },
  removal: (spec) => (isAttributesOnly(spec) ? "stays" : pathOwnerHooks.removal(spec)),
  stands: (resource, facts) => isAttributesOnly(resource.spec) || pathOwnerHooks.stands(resource, facts),
  writes: ({ spec, content }) => [
    pathWrite(spec, content === null ? { kind: "attributes" } : { kind: "content", content }),
  ],
  queries: (spec) => ({
    ...NO_QUERIES,
    paths: [
      { path: spec.path, hash: spec.state === "present" && !isAttributesOnly(spec), entries: false },
      ...directoryQueries(spec.path),
    ],
    probes: [...sshdQueries(spec.path), ...logrotateQueries(spec.path)],
  }),
  observe: ({ spec }, facts) => observe(spec, facts),
  compare: (resource, facts, context) =>
    rejectUnsafePath(
      resource.spec.path,
      facts,
      context,
      omitPreservedParams(compare(resource, facts, context), withKeptAttributes(resource.spec, facts)),
    ),
  actions: ({ spec, content }, finding, facts) =>
    singleAction(
      finding.verb,
      isAttributesOnly(spec)
        ? attributeOperations(spec)
        : fileOperations(effective(spec, facts), content, finding, facts),
    ),
  provides: { kind: "file", name: ({ path }) => path },
  file: {
    path: ({ path }) => path,
    attributes: (spec) => spec,
    isCreatedOnly: ({ create_only }) => create_only,
    appliedAttributes: (spec, facts) => attributesToRecord(spec, effective(spec, facts)),
    // People edit the text of a config, and must be told that an upgrade owns it.
    asFirstVersion: (spec, { programs }) => (programs.includes(spec.path) ? { ...spec, create_only: true } : null),
  },
  content: { inline: ({ content }) => content, source: ({ source }) => source, isTemplate: ({ template }) => template },
  keep: { properties: ["content", "mode", "owner", "group"] },
  simulation: {
    replay: replayPath,
    seed: (node, spec) => {
      if (isAttributesOnly(spec)) assumeFile(node, spec.path, "");
    },
  },
  diff: { path: (spec) => spec.path },
  scripts: { runs: validationRuns },
  reporting: { remarks: ({ spec }, facts) => [describeDuplicateLog(spec.path, facts) ?? []].flat() },
};

/** Returns the declaration with the attributes that the file must have on this node. */
function effective(spec: FileSpec, facts: NodeFacts): FileSpec & OwnedPath {
  return withPreserved(
    withAttributeDefaults(withKeptAttributes(spec, facts), "0644"),
    facts.paths.get(spec.path)?.found,
    "file",
  );
}

function observe(spec: FileSpec, facts: NodeFacts): ObservedResourceState | null {
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return { exists: null };
  if (fact.found === null) return null;

  const { type, mode: observedMode, owner, group, sha256, target, acl } = fact.found;
  return {
    exists: true,
    type,
    mode: observedMode,
    owner,
    group,
    ...(type === "file" && spec.state === "present" ? { sha256 } : {}),
    ...(type === "link" ? { target } : {}),
    ...(acl === undefined ? {} : { acl }),
  };
}

function compare(
  resource: DeclaredResource<FileSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { content } = resource;
  const spec = effective(resource.spec, facts);
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return unsatisfiableFinding("not-observed");
  if (spec.state === "absent") return compareAbsentFile(fact.found);

  if (isAttributesOnly(spec)) return compareAttributes(resource.spec, fact.found, context);
  if (content === null) throw new Error(`${spec.id} of role ${resource.role} is present and has no content`);
  if (fact.found === null) return missingParentFinding(spec.path, facts, context) ?? write(spec, content, ["missing"]);
  if (fact.found.type === "directory" && mayReplaceKind(spec.path, context) && !isNeededInside(spec.path, context))
    return withPurgedDirectory(write(spec, content, [WRONG_KIND]));
  if (spec.create_only && fact.found.type !== "directory" && fact.found.type !== "other") return null;

  return (
    refuseExposedSecret(resource, { ...fact.found, mode: spec.mode, owner: spec.owner, group: spec.group }) ??
    refuseNewSecretInPart(resource, spec, comparePresent(spec, content, fact.found)) ??
    joinWarnings([
      sshdSettingFinding(resource, facts, context, ({ section }) => section === null),
      duplicateLogFinding(spec.path, facts, context),
    ])
  );
}

function duplicateLogFinding(path: string, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const text = describeDuplicateLog(path, facts);
  return text === null ? null : notInForceFinding(context, DUPLICATE_LOG, text);
}

/** Marks a write as deleting a directory's content, which plans show like any other purge. */
function withPurgedDirectory(finding: ResourceFinding): ResourceFinding {
  return { ...finding, params: { ...finding.params, purges: ["."] } };
}

function comparePresent(spec: OwnedPath, content: FileContent, found: Found): ResourceFinding | null {
  const obstacle = nonRegularFileFinding(found);
  if (obstacle !== null) return obstacle;
  if (found.sha256 === null) return unsatisfiableFinding("unreadable");
  if (found.sha256 === content.sha256 || content.acceptedForms?.includes(found.sha256))
    return attributeFinding(spec, found);
  return write(spec, content, ["content", ...differingAttributes(spec, found)]);
}

function write(spec: OwnedPath, content: FileContent, reasons: readonly string[]): ResourceFinding {
  const { mode: declaredMode, owner, group } = spec;
  const { sha256, size } = content;
  return { verb: "write", severity: "drift", reasons, params: { mode: declaredMode, owner, group, sha256, size } };
}
