import { sha256Hex } from "../../kit/digest.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { mergeQueries } from "../../model/node/node-query.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { putFileWithUnknownContent } from "../../simulation/from-report.ts";
import type { CompareContext, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { pathWrite } from "../path-write.ts";
import { pathInside } from "../paths/canonical-path.ts";
import { isDeclaredPresent } from "../paths/declared-path.ts";
import {
  DIRECTORY_CONTENT_PARAMS,
  describeDeclaredAttributes,
  directoryObstacle,
  guardedFiles,
  keptFiles,
  modifiedFiles,
  prepareDirectory,
  withKeptFiles,
} from "../paths/filled-directory.ts";
import { attributesToRecord, withOmittedAttributes } from "../paths/omitted-attributes.ts";
import type { OwnedPath } from "../paths/path-comparison.ts";
import { differingDeclaredAttributes, pathExistsOnNode } from "../paths/path-comparison.ts";
import { IN_USE } from "../paths/path-docs.ts";
import { removablePathProblems, resourceError } from "../paths/path-problems.ts";
import { describePreserved, statedAndPreservedProblems, withPreserved } from "../paths/preserved-attributes.ts";
import { compareRegularFile, observePath, pathQueries, REGULAR_FILE_REASONS } from "../paths/regular-file.ts";
import { rejectUnsafePath } from "../paths/unsafe-path.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import type { SharedArchivePaths, UnpackedArchive } from "./download-operations.ts";
import {
  downloadFile,
  removeUnpacked,
  stageArchive,
  UNPACKED_ARCHIVE_PROBE,
  unpackArchive,
  unpackedKey,
} from "./download-operations.ts";
import type { DownloadSpec } from "./download-spec.ts";
import { downloadSchema } from "./download-spec.ts";
import { pathsUsedByOtherResources } from "./shared-paths.ts";

const SHARING_PARAMS = {
  spared: "the paths that other resources need, which are not removed",
  neighbours: "other archives in, above or below its directory, whose files are not removed",
} as const;

export const download: ResourceType<DownloadSpec> = {
  type: "download",
  summary: "A file or an unpacked archive from a URL, pinned by its checksum.",
  query: "lstat and sha256sum of the downloaded files, and of the files that archives brought",
  docs: {
    requiredUnlessAbsent: ["url", "sha256"],
    example: `- type: download
  url: https://releases.example.org/shop-1.4.0.tar.gz
  sha256: 5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef
  path: /opt/shop
  unpack: true
  strip_components: 1`,
    verbs: [
      {
        verb: "write",
        does: "fetches, checks and extracts it in a private directory, then puts it in place",
        params: { ...DIRECTORY_CONTENT_PARAMS, ...SHARING_PARAMS },
      },
      {
        verb: "remove",
        does: "removes the file, or the files that the archive brought and the directories that it created",
        params: { kept: DIRECTORY_CONTENT_PARAMS.kept, ...SHARING_PARAMS },
      },
    ],
    reasons: [
      {
        codes: ["modified"],
        severity: "drift",
        means: "files that it brought were changed, deleted or made non-executable on the node",
      },
      IN_USE,
      ...REGULAR_FILE_REASONS,
    ],
  },
  schema: downloadSchema,
  state: ({ state }) => state,
  shownKeys: ["url", "mode", "owner", "group"],

  problems: ({ spec }) => [
    ...removablePathProblems(spec),
    ...requiredWhenPresent(spec, "url", "sha256"),
    ...(spec.unpack ? statedAndPreservedProblems(spec, "the directory of an archive") : []),
    ...(["strip_components", "exclude"] as const)
      .filter((key) => spec[key] !== undefined && !spec.unpack)
      .map((key) => resourceError("invalid-value", key, `${key} only applies to an archive`, "add unpack: true")),
  ],
  assets: (spec) => [spec.unpack ? `unpacked:${spec.path} ${spec.id}` : `path:${spec.path}`],
  stands: ({ spec }, facts) => (spec.unpack ? answers(spec, facts).length > 0 : pathExistsOnNode(spec.path, facts)),
  leftover: { isInert: true },
  removal: ({ path, unpack, state }) => (state === "absent" ? null : { path, unpack: String(unpack), state: "absent" }),
  writes: ({ spec }) => [pathWrite(spec, { kind: "fetched", source: describeSource(spec), isTree: spec.unpack })],
  queries: (spec) => ({
    ...mergeQueries(
      [spec.path, ...(spec.replaced ?? [])].map((path) => pathQueries(path, { hash: path === spec.path })),
    ),
    probes: spec.unpack ? [query(spec)] : [],
  }),
  observe: ({ spec }, facts) => observePath(spec.path, facts),
  compare: ({ spec }, facts, context) => {
    if (!spec.unpack && presentReplacedFiles(spec, facts).length > 0) return null;
    const content = spec.state === "absent" ? null : { sha256: spec.sha256 ?? "" };
    const finding = spec.unpack
      ? withSharing(
          withKeptFiles(compareArchive(spec, facts, context), spec.path, facts, context),
          spec,
          facts,
          context,
        )
      : compareRegularFile({ ...fileOf(spec, facts), content }, facts, context);
    return rejectUnsafePath(spec.path, facts, context, finding);
  },
  actions: ({ spec }, finding, facts) => singleAction(finding.verb, operations(spec, finding, facts)),
  describe: (spec, { verb }) =>
    verb === "write"
      ? [`${spec.url} sha256:${spec.sha256}${describeDeclaredAttributes(spec)}`, describePreserved(spec)]
          .filter((part) => part !== "")
          .join("; ")
      : "",
  sideEffects: { mayCreateAnything: true, mayInstall: ({ url }) => url !== undefined },
  file: {
    isFilled: ({ unpack }) => unpack,
    path: ({ path }) => path,
    attributes: (spec) => spec,
    appliedAttributes: (spec, facts) => attributesToRecord(spec, fileOf(spec, facts)),
    isCreatedOnly: ({ unpack, replaced }) => !unpack && replaced !== undefined,
    asFirstVersion: (spec, { programs, configs }) => {
      const isOwn = (file: string): boolean => (spec.unpack ? file.startsWith(`${spec.path}/`) : file === spec.path);
      const replaced = [...programs, ...configs].filter(isOwn);
      return replaced.length === 0 ? null : { ...spec, replaced };
    },
  },
  content: { isGenerated: ({ url, unpack }) => url !== undefined && !unpack },
  network: { urls: ({ url, proxy }) => [url, proxy] },
  simulation: {
    seed: (node, spec, isLeaving) => {
      if (isLeaving && spec.unpack) node.values.set(query(spec).key, "unknown");
      else if (isLeaving) putFileWithUnknownContent(node, spec.path);
    },
  },
};

function describeSource({ url, sha256: checksum, strip_components: stripped, exclude }: DownloadSpec): string {
  return [
    `${url} sha256:${checksum}`,
    ...(stripped ? [`strip_components ${stripped}`] : []),
    ...(exclude === undefined ? [] : [`without ${exclude.join(" ")}`]),
  ].join(", ");
}

function fileOf(spec: DownloadSpec, facts: NodeFacts): OwnedPath {
  const { path, mode: bits = "0644", owner = "root", group = "root", preserve } = withOmittedAttributes(spec, facts);
  return withPreserved({ ...spec, path, mode: bits, owner, group, preserve }, facts.paths.get(path)?.found, "file");
}

function presentReplacedFiles({ replaced = [] }: DownloadSpec, facts: NodeFacts): readonly string[] {
  return replaced.filter((file) => facts.paths.get(file)?.found?.type === "file");
}

function placeOf({ path, id }: DownloadSpec): UnpackedArchive {
  return { path, key: sha256Hex(`${path}\n${id}`).slice(0, 24) };
}

function query(spec: DownloadSpec): ProbeQuery {
  return { probe: UNPACKED_ARCHIVE_PROBE, key: unpackedKey(placeOf(spec)) };
}

function answers(spec: DownloadSpec, facts: NodeFacts): readonly string[] {
  return probeAnswerLines(query(spec), facts);
}

function versionOf(spec: DownloadSpec): string {
  const excluded = spec.exclude?.length ? ` ${sha256Hex(spec.exclude.join("\n"))}` : "";
  return `${spec.sha256} ${spec.strip_components ?? 0}${excluded}`;
}

function compareArchive(spec: DownloadSpec, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const { path } = spec;
  const [version, ...lines] = answers(spec, facts);
  if (spec.state === "absent") return version === undefined ? null : driftFinding("remove", ["exists"]);

  const obstacle = directoryObstacle(path, facts, context);
  const found = facts.paths.get(path)?.found ?? null;
  if (obstacle !== null || version === undefined || found === null)
    return obstacle ?? driftFinding("write", ["missing"]);
  if (version !== versionOf(spec)) return driftFinding("write", ["content"]);
  if (lines.includes("unreadable")) return unsatisfiableFinding("unreadable");

  const replaced = presentReplacedFiles(spec, facts);
  const listed = (label: string): readonly string[] =>
    lines
      .flatMap((line) => (line.startsWith(`${label}./`) ? path + line.slice(label.length + 1) : []))
      .filter((file) => !replaced.includes(file));
  const modified = modifiedFiles(path, { changed: listed(""), notExecutable: listed("mode ") }, context);
  if (modified !== null) return modified;

  const reasons = differingDeclaredAttributes(spec, found);
  return reasons.length === 0 ? null : driftFinding("write", reasons);
}

/** Adds to a finding the paths that must be kept when the archive's files are removed. */
function withSharing(
  finding: ResourceFinding | null,
  spec: DownloadSpec,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  if (finding === null || finding.verb === "noop") return finding;

  const needed = pathsUsedByOtherResources(spec.path, spec.id, context);
  const neighbours = overlappingArchives(spec, context);

  // A new version recreates the targets of links, but a removal would leave the links dangling.
  const targets = finding.verb === "remove" ? needed.filter(({ isLinkTarget }) => isLinkTarget) : [];
  const whole = targets.find(({ name }) => name === ".");
  if (whole !== undefined && !neighbours.some(({ path }) => path === spec.path))
    return unsatisfiableFinding("in-use", whole.id);

  const replaced = presentReplacedFiles(spec, facts).map((file) => `.${file.slice(spec.path.length)}`);
  const lists = {
    kept: [...keptFiles(finding), ...replaced, ...targets.map(({ name }) => name).filter((name) => name !== ".")],
    spared: [...new Set(needed.filter(({ isLinkTarget }) => !isLinkTarget).map(({ name }) => name))],
    neighbours: neighbours.map((other) => unpackedKey(placeOf(other))),
  };
  const stated = Object.entries(lists).filter(([, list]) => list.length > 0);
  return { ...finding, params: { ...finding.params, ...Object.fromEntries(stated) } };
}

function overlappingArchives(own: DownloadSpec, { everyResource = [] }: CompareContext): readonly DownloadSpec[] {
  return everyResource
    .filter((resource) => resource.spec.type === own.type && isDeclaredPresent(resource))
    .map((resource) => resource.spec as DownloadSpec)
    .filter(({ unpack, path, id }) => unpack && (path !== own.path || id !== own.id))
    .filter(({ path }) => (pathInside(path, own.path) ?? pathInside(own.path, path)) !== null);
}

function operations(spec: DownloadSpec, finding: ResourceFinding, facts: NodeFacts): readonly NodeOperation[] {
  const { path, unpack, state } = spec;
  const { spared = [], neighbours = [] } = finding.params as Partial<SharedArchivePaths>;
  const place = { ...placeOf(spec), kept: keptFiles(finding), spared, neighbours };
  if (state === "absent") return [unpack ? removeUnpacked(place) : { do: "remove-file", path }];

  const remote = { url: spec.url ?? "", sha256: spec.sha256 ?? "", proxy: spec.proxy };
  const keepsAcl = spec.preserve?.includes("mode") === true && facts.paths.get(path)?.found?.acl !== undefined;
  if (!unpack) return [downloadFile({ ...remote, ...fileOf(spec, facts), ...(keepsAcl ? { keepsAcl } : {}) })];

  const version = versionOf(spec);
  const created = !pathExistsOnNode(path, facts) || answers(spec, facts).includes("created");
  return [
    stageArchive({ ...remote, strip: spec.strip_components ?? 0, exclude: spec.exclude ?? [], version }),
    ...prepareDirectory(spec, created, facts),
    unpackArchive({ ...place, version, created, guarded: guardedFiles(finding) }),
  ];
}
