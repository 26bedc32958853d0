import * as z from "zod";
import { isWithin } from "../../kit/paths.ts";
import type { NodeFacts, PathFact } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import { absolutePath, boolean, mode } from "../../model/scalar.ts";
import { replayPath } from "../../simulation/from-report.ts";
import { commonKeys, relativePaths, sourceOrReference, withDefaultId } from "../common-keys.ts";
import type {
  CompareContext,
  DeclaredResource,
  ObservedResourceState,
  ResourceFinding,
  ResourceProblem,
  WrittenResource,
} from "../contract.ts";
import { isRestoring, withData } from "../data/with-data.ts";
import { isDeclaredMountPoint } from "../declared-mounts.ts";
import { driftFinding } from "../drift-finding.ts";
import { haveSameValuesExcept } from "../key-problems.ts";
import { pathWrite } from "../path-write.ts";
import { attributesToRecord, omitPreservedParams, omittedAttributes } from "../paths/omitted-attributes.ts";
import { withKeptAttributes } from "../paths/part-attributes.ts";
import type { OwnedPath } from "../paths/path-comparison.ts";
import { attributeFinding, missingParentFinding, withAttributeDefaults } from "../paths/path-comparison.ts";
import type { PathDeclaration } from "../paths/path-owner.ts";
import { optionalOwnerKeys, pathOwnerHooks } from "../paths/path-owner.ts";
import { removablePathProblems, resourceError } from "../paths/path-problems.ts";
import {
  describePreserved,
  type FileAttribute,
  preserveSchema,
  statedAndPreservedProblems,
  withPreserved,
} from "../paths/preserved-attributes.ts";
import { mayReplaceKind, WRONG_KIND } from "../paths/replaced-kind.ts";
import { removeTree } from "../paths/tree-operations.ts";
import { directoryQueries, rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { contentOperations, contentQueries, describeContent, withDirectoryContentDrift } from "./directory-content.ts";
import {
  DIRECTORY_DATA,
  dataProblems,
  directoryDataSchema,
  fillingQueries,
  restoreActions,
  withDataDrift,
} from "./directory-data.ts";
import { DIRECTORY_DOCS } from "./directory-docs.ts";
import type { DirectoryTreeSpec } from "./directory-spec.ts";
import { parentOperations } from "./parent-operations.ts";
import { unpurgedSubdirectories } from "./unpurged-subdirectories.ts";

export interface DirectorySpec extends PathDeclaration, DirectoryTreeSpec {
  readonly source?: string | undefined;
  readonly exclude?: readonly string[] | undefined;

  readonly force?: boolean | undefined;
  readonly data?: z.output<typeof directoryDataSchema>;
  readonly type: "directory";
}

const schema = z
  .strictObject({
    type: z.literal("directory"),
    ...commonKeys,
    path: absolutePath.describe("Absolute path of the directory, without //, /./ or /../."),
    mode: mode
      .optional()
      .meta({ default: "0755" })
      .describe('Octal, quoted. Without it, an existing directory keeps its mode, and a new one gets "0755".'),
    ...optionalOwnerKeys,
    preserve: preserveSchema,
    parents: boolean
      .optional()
      .describe(
        "true: also create missing parent directories, with the same mode, owner and group. Existing ones are left alone. Only a rollback removes them.",
      ),
    source: sourceOrReference
      .optional()
      .describe(
        "A directory below `host-roles/<role>/files/`, or [`/PATH` from the repository's root](../desired-state.md#referenced-files). Each of its files and directories becomes a resource with this owner and group.",
      ),
    exclude: relativePaths.describe(
      "Files or directories of `source` to leave out. Declare one separately to give it another mode, such as a script, or to render it. It does not protect from `purge`.",
    ),
    purge: boolean
      .optional()
      .describe(
        "true: remove everything in it that no role of the node declares or needs, such as a home or the target of a link. A subdirectory that stays is emptied only by a `purge` of its own, which the directories of `source` inherit. With `state: absent`, remove it with its content.",
      ),
    force: boolean
      .optional()
      .describe(
        "true, with `state: absent` and `purge`: also remove a file or a link at this path. A link's target stays.",
      ),
    recurse: boolean
      .optional()
      .describe(
        "true: the stated owner, group and mode, and only those, also apply to everything below it, except a declared file or tree that states otherwise. Declare it after what fills it.",
      ),
    data: directoryDataSchema,
    file_mode: mode
      .optional()
      .describe(
        'The mode of files below it. Default: `mode` with `recurse`, otherwise "0644" for the files of `source`.',
      ),
  })
  .transform(
    (written): DirectorySpec => withDefaultId(written.recurse ? written : withAttributeDefaults(written, "0755")),
  );

type Found = NonNullable<PathFact["found"]>;

const plainDirectory: ResourceType<DirectorySpec> = {
  type: "directory",
  alwaysHashed: ["mode", "owner", "group", "state"],
  summary:
    "A directory: its mode, owner and group, or its absence. Optionally a shipped tree, and what else it may contain.",
  query:
    "lstat of all paths and their parent directories; for paths to be removed, whether they are empty; `find` for purge and recurse",
  docs: DIRECTORY_DOCS,
  schema,
  state: ({ state }) => state,
  shownKeys: ["mode", "owner", "group"],
  problems: ({ spec }, siblings) => [
    ...dataProblems(spec, siblings),
    ...removablePathProblems(spec),
    ...contentProblems(spec),
    ...(spec.recurse ? statedAndPreservedProblems(spec, "a directory with recurse") : []),
    ...unpurgedSubdirectories(spec, siblings),
  ],
  ...pathOwnerHooks,
  leftover: { isInert: true },
  agrees: (one, other) => one.recurse === other.recurse && haveSameValuesExcept(one, other, "parents"),
  describe,
  writes: ({ spec }) => [
    pathWrite(spec, {
      kind: "directory",
      purges: spec.purge === true,
      recurses: spec.recurse === true,
      fileMode: spec.file_mode,
    }),
  ],
  queries: (spec) => ({
    ...NO_QUERIES,
    probes: spec.state === "absent" ? [] : [...contentQueries(spec), ...fillingQueries(spec)],
    paths: [{ path: spec.path, hash: false, entries: spec.state === "absent" }, ...directoryQueries(spec.path)],
  }),
  observe: ({ spec }, facts) => observe(spec, facts),
  compare: (resource, facts, context) =>
    withDataDrift(
      rejectUnsafePath(
        resource.spec.path,
        facts,
        context,
        omitPreservedParams(compare(resource, facts, context), withKeptAttributes(resource.spec, facts)),
      ),
      resource,
      facts,
      context,
    ),
  actions: (resource, finding, facts) => {
    const own = singleAction(finding.verb, operations(resource, finding, facts));
    return isRestoring(finding) ? restoreActions(resource, finding, own, facts) : own;
  },
  provides: { kind: "directory", name: ({ path }) => path },
  file: {
    path: ({ path }) => path,
    attributes: (spec) => spec,
    purges: ({ purge }) => purge === true,
    appliedAttributes: (spec, facts) => attributesToRecord(spec, effective(spec, facts)),
  },
  content: { source: ({ source }) => source },
  simulation: { replay: replayPath },
  composite: { expand },
};

export const directory = withData(plainDirectory, DIRECTORY_DATA);

function describe(spec: DirectorySpec, finding: ResourceFinding): string {
  if (finding.verb === "remove") return spec.purge ? "with all that it contains" : "";
  if (finding.reasons.includes(WRONG_KIND)) return "removes the file at its path";
  const parents = finding.verb === "install" && spec.parents ? "with any missing parents" : "";
  return [parents, describeContent(spec, finding), describePreserved(spec)].filter((part) => part !== "").join("; ");
}

const SYSTEM_DIRECTORY = /^\/(s?bin|boot|etc|home|lib\w*|root|run|usr(\/(s?bin|lib\w*|share))?|var(\/lib)?)$/;

function contentProblems({
  path,
  purge,
  recurse,
  source,
  file_mode,
  state,
  exclude,
  force,
  data,
}: DirectorySpec): readonly ResourceProblem[] {
  if (exclude !== undefined && source === undefined)
    return [
      resourceError(
        "invalid-value",
        "exclude",
        "exclude only applies to the files of source",
        "add source, or remove exclude",
      ),
    ];

  if (force && !(purge && state === "absent"))
    return [
      resourceError("invalid-value", "force", "force only applies to a removal", "add state: absent and purge: true"),
    ];

  if ((purge || recurse || data) && SYSTEM_DIRECTORY.test(path))
    return [
      resourceError(
        "not-ours",
        purge ? "purge" : recurse ? "recurse" : "data",
        `the content of ${path} belongs to the system`,
        "name a directory below it",
      ),
    ];
  if (state === "absent" && source !== undefined)
    return [resourceError("content-of-absent", "source", "an absent directory has no content", "remove source")];

  return file_mode === undefined || recurse
    ? []
    : [resourceError("invalid-value", "file_mode", "file_mode applies to no file", "add source or recurse: true")];
}

/**
 * Expands a directory with `source` into resources, parents first. Role digests include the result, so its form must
 * not change.
 */
function expand(spec: DirectorySpec, list: (source: string) => readonly string[]): readonly WrittenResource[] | null {
  const { path, source, mode: bits, owner, group, purge, recurse, file_mode, preserve } = spec;
  if (source === undefined || spec.state === "absent" || spec.data !== undefined) return null;

  const all = list(source);
  const names = all.filter((name) => !spec.exclude?.some((excluded) => isWithin(name, excluded)));
  // The directory of an excluded file is still created, because that file is usually declared separately.
  const parents = [...names, ...all.filter((name) => spec.exclude?.includes(name))].flatMap((name) =>
    [...name.matchAll(/\//g)].map(({ index }) => `${path}/${name.slice(0, index)}`),
  );

  const options = { purge: purge?.toString(), ...(recurse ? { recurse: "true", file_mode } : {}) };
  const fileMode = file_mode ?? (recurse ? bits : undefined);
  return [
    ...[...new Set([path, ...parents])].map(
      (file): WrittenResource => ({
        type: "directory",
        path: file,
        mode: bits,
        owner,
        group,
        preserve,
        ...options,
        ...(file === path && spec.parents ? { parents: "true" } : {}),
      }),
    ),
    ...names.map(
      (name): WrittenResource => ({
        type: "file",
        path: `${path}/${name}`,
        source: `${source}/${name}`,
        mode: fileMode,
        owner,
        group,
        // A stated file mode is enforced, so that a tree can preserve only the modes of its directories.
        preserve: file_mode === undefined ? preserve : preserve?.filter((key) => key !== "mode"),
      }),
    ),
  ];
}

/** Returns the directory's effective attributes. Undeclared attributes keep their current values. */
function effective(declared: DirectorySpec, facts: NodeFacts): OwnedPath {
  const spec = withKeptAttributes(declared, facts);
  const there = facts.paths.get(spec.path)?.found;
  const found = there?.type === "directory" ? there : undefined;
  const { path, mode: bits = found?.mode, owner = found?.owner, group = found?.group } = spec;
  return withPreserved(
    withAttributeDefaults({ path, mode: bits, owner, group, preserve: spec.preserve, derived: spec.derived }, "0755"),
    found,
    "directory",
  );
}

function preserving(spec: DirectorySpec, keys: readonly FileAttribute[]): DirectorySpec {
  return keys.length === 0 ? spec : { ...spec, preserve: [...new Set([...(spec.preserve ?? []), ...keys])] };
}

function observe(spec: DirectorySpec, facts: NodeFacts): ObservedResourceState | null {
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return { exists: null };
  if (fact.found === null) return null;

  const { type, mode: observedMode, owner, group, empty, acl } = fact.found;
  return {
    exists: true,
    type,
    mode: observedMode,
    owner,
    group,
    ...(type === "directory" && spec.state === "absent" ? { empty } : {}),
    ...(acl === undefined ? {} : { acl }),
  };
}

function compare(
  { spec }: DeclaredResource<DirectorySpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const fact = facts.paths.get(spec.path);
  if (fact === undefined) return unsatisfiableFinding("not-observed");
  if (spec.state === "absent") return compareAbsent(spec, fact.found, context);

  // What is mounted has attributes of its own, whereas the node has recorded those of the directory below it.
  const isMountPoint =
    fact.found !== null && isDeclaredMountPoint(spec.path, context.everyResource ?? context.siblings);
  const wanted = effective(isMountPoint ? preserving(spec, omittedAttributes(spec)) : spec, facts);
  if (fact.found?.type === "file" && mayReplaceKind(spec.path, context))
    return { ...install(wanted), reasons: [WRONG_KIND], params: { ...install(wanted).params, purges: ["."] } };
  const obstacle = spec.parents ? null : missingParentFinding(spec.path, facts, context);
  const own = fact.found === null ? (obstacle ?? install(wanted)) : comparePresent(wanted, fact.found);
  return withDirectoryContentDrift(own, spec, facts, context);
}

/**
 * Compares a directory that should be absent. It must be empty, unless `purge` or an earlier resource is about to empty
 * it.
 */
function compareAbsent(spec: DirectorySpec, found: PathFact["found"], context: CompareContext): ResourceFinding | null {
  if (found === null) return null;
  if (spec.force && found.type !== "other") return driftFinding("remove", ["exists"]);
  if (found.type === "link") return unsatisfiableFinding("link-in-the-way");
  if (found.type !== "directory") return unsatisfiableFinding("special-in-the-way");
  const inside = `path:${spec.path}/`;
  const emptied = spec.purge === true || [...context.changing].some((asset) => asset.startsWith(inside));
  if (found.empty === null && !emptied) return unsatisfiableFinding("unreadable");
  if (found.empty === false && !emptied) return unsatisfiableFinding("not-empty");
  return { verb: "remove", severity: "drift", reasons: ["exists"], params: {} };
}

/** Returns the finding for a missing directory, whose `install` action also sets its mode and owner. */
function install({ mode: declaredMode, owner, group }: OwnedPath): ResourceFinding {
  const params = { mode: declaredMode, owner, group };
  return { verb: "install", severity: "drift", reasons: ["missing"], params };
}

function comparePresent(spec: OwnedPath, found: Found): ResourceFinding | null {
  if (found.type === "link") return unsatisfiableFinding("link-in-the-way");
  if (found.type !== "directory") return unsatisfiableFinding("special-in-the-way");
  return attributeFinding(spec, found);
}

function operations(
  { spec }: DeclaredResource<DirectorySpec>,
  finding: ResourceFinding,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const untouched = omittedAttributes(spec).filter(
    (key) => finding.verb !== "install" && !finding.reasons.includes(key),
  );
  const { path, mode: declaredMode, owner, group } = effective(preserving(spec, untouched), facts);
  if (finding.verb === "remove") return [spec.purge ? removeTree({ path }) : { do: "remove-directory", path }];

  const dropsAcl = finding.reasons.includes("acl");
  const own: NodeOperation = {
    do: "make-directory",
    path,
    mode: declaredMode,
    owner,
    group,
    ...(dropsAcl ? { dropsAcl } : {}),
  };
  if (finding.reasons.includes(WRONG_KIND)) return [{ do: "remove-file", path }, own];

  // An earlier step may create the directory together with its content.
  const due =
    spec.recurse && finding.verb === "install" ? { ...finding, params: { except: [], ...finding.params } } : finding;
  const parents = spec.parents ? parentOperations(effective(spec, facts), facts) : [];
  return [...parents, own, ...contentOperations(spec, due)];
}
