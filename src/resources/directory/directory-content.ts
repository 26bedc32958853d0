import { abbreviateList } from "../../kit/text.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { pathInside } from "../paths/canonical-path.ts";
import { declaredAttributes, declaredPath, ownsFile } from "../paths/declared-path.ts";
import { preservedAttributes, withoutPreserved, withWrittenPreserve } from "../paths/preserved-attributes.ts";
import { neededPathsWithin, resourcesAt, resourcesBelow } from "../paths/resources-by-path.ts";
import type { TreeAttributes } from "../paths/tree-operations.ts";
import { attributesKey, removeTree, setAttributes } from "../paths/tree-operations.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import type { DirectoryContent } from "./directory-spec.ts";
import { asDirectory } from "./directory-spec.ts";
import script from "./mismatches.sh";

/** A placeholder entry for plans, which do not know what a directory contains. */
const PLACEHOLDER_ENTRY = "(every undeclared entry)";
const MAX_ENTRIES = 5000;

const PRINT_UNUSABLE_NAME = `for path; do printf "entries %s\\t/%s\\n" "\${path%/*}" "$(printf %s "\${path##*/}" | LC_ALL=C tr -c "[:print:]" "?")"; done`;

/** Lists the names in each directory, or `/` if the listing failed. An unusable name follows a `/`, with `?` for its odd bytes. */
const ENTRIES = defineProbe({
  name: "entries",
  script: `find "$@" -mindepth 1 -maxdepth 1 -name '*[[:cntrl:]]*' -exec sh -c '${PRINT_UNUSABLE_NAME}' sh {} ';' -o -printf 'entries %H\\t%f\\n' ||
for rc_path; do [ ! -d "$rc_path" ] || find "$rc_path" -maxdepth 1 -printf %f >/dev/null || rc_answer "$rc_path" /; done`,
  simulate: (node, path) => [
    ...node.files.list(path),
    ...(node.savedTrees.has(`${path}/${PLACEHOLDER_ENTRY}`) ? [] : [PLACEHOLDER_ENTRY]),
  ],
});

/**
 * Lists the relative paths with wrong attributes, or `/` if the listing failed. A key is
 * OWNER:GROUP:DIRECTORY_MODE:FILE_MODE:PATH.
 */
const MISMATCHES = defineProbe({
  name: "mismatches",
  script: `rc_most=${MAX_ENTRIES}\n${script}`,
  simulate: (node, key) =>
    node.values.get(`attributes ${key.slice(key.indexOf("/"))}`) === key ? [] : [PLACEHOLDER_ENTRY],
});

function attributesOf({ path, owner, group, mode, file_mode }: DirectoryContent): TreeAttributes {
  return { path, owner, group, directoryMode: mode, fileMode: file_mode ?? mode };
}

export function contentQueries(spec: DirectoryContent): readonly ProbeQuery[] {
  return [
    ...(spec.purge ? [{ probe: ENTRIES, key: spec.path }] : []),
    ...(spec.recurse ? [{ probe: MISMATCHES, key: attributesKey(attributesOf(spec)) }] : []),
  ];
}

function describeUnusableNames(answers: readonly string[]): readonly string[] {
  const names = answers
    .map((name) => name.replace(/^\//, "").replaceAll("\ufffd", "?"))
    .filter((name) => name.includes("?"));
  if (names.length === 0) return [];
  return [`delete or rename ${abbreviateList(names)}, where ? is a control character or not UTF-8`];
}

/** Adds the differences that `purge` and `recurse` detect to the finding about the directory itself. */
export function withDirectoryContentDrift(
  own: ResourceFinding | null,
  spec: DirectoryContent,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  if (own?.severity === "error" || !(spec.purge || spec.recurse)) return own;

  const names = spec.purge ? probeAnswerLines({ probe: ENTRIES, key: spec.path }, facts) : [];
  const unusable = names.filter((name) => /[/\ufffd]|^\.{0,2}$/.test(name));
  if (unusable.length > 0) return unsatisfiableFinding("unreadable", ...describeUnusableNames(unusable));

  const purges = undeclaredNames(spec.path, names, context);
  const found = spec.recurse
    ? [
        ...probeAnswerLines({ probe: MISMATCHES, key: attributesKey(attributesOf(spec)) }, facts),
        ...entriesToBeCreated(spec.path, facts, context),
      ]
    : [];
  if (found.includes("/")) return unsatisfiableFinding("unreadable");

  const except = (found.length === 0 ? [] : resourcesBelow(spec.path, context))
    .filter((resource) => ownsAttributes(resource) || contradicts(resource, spec))
    .flatMap((resource) => declaredPath(resource) ?? []);
  const excepted = new Set(except);
  const isExcepted = (path: string): boolean =>
    [path, ...directoriesAbove(path)].some((parent) => excepted.has(parent));
  const differs = found.some((name) => !isExcepted(`${spec.path}/${name}`));
  const reasons = [...(purges.length > 0 ? ["undeclared-entries"] : []), ...(differs ? ["nested-attributes"] : [])];
  if (reasons.length === 0) return own ?? (found.length < MAX_ENTRIES ? null : unsatisfiableFinding("unreadable"));

  return driftFinding(own?.verb ?? "write", [...(own?.reasons ?? []), ...reasons], {
    ...own?.params,
    purges: purges.length > 0 ? purges : undefined,
    except: differs ? except : undefined,
  });
}

/** Returns the entries that earlier resources are about to create, leaving some of their attributes to `recurse`. */
function entriesToBeCreated(directory: string, facts: NodeFacts, context: CompareContext): readonly string[] {
  if (context.changing.size === 0) return [];
  return resourcesBelow(directory, context)
    .filter(({ spec }) => preservedAttributes(withWrittenPreserve(spec)).length > 0)
    .flatMap((resource) => declaredPath(resource) ?? [])
    .filter((path) => context.changing.has(`path:${path}`) && facts.paths.get(path)?.found === null)
    .flatMap((path) => pathInside(directory, path) ?? []);
}

/** A file that preserves attributes leaves them to `recurse`, unless it has a secret that this could expose. */
function ownsAttributes(resource: DeclaredResource): boolean {
  const preserved = preservedAttributes(withWrittenPreserve(resource.spec));
  return ownsFile(resource) && (preserved.length === 0 || resource.marked !== undefined);
}

/** Returns whether a resource inside the directory declares an attribute that `recurse` would set differently. */
function contradicts({ spec }: DeclaredResource, outer: DirectoryContent): boolean {
  const written = withWrittenPreserve(spec);
  const stated = withoutPreserved(declaredAttributes(written));
  const inner = attributesOf({ ...stated, path: outer.path, file_mode: asDirectory(written)?.file_mode });
  const wanted = attributesOf(outer);
  // chown would clear a declared set-id bit.
  if (inner.owner === undefined && /^[2-7]/.test(inner.fileMode ?? "")) return true;
  return (["owner", "group", "directoryMode", "fileMode"] as const).some(
    (key) => inner[key] !== undefined && wanted[key] !== undefined && inner[key] !== wanted[key],
  );
}

function undeclaredNames(path: string, found: readonly string[], context: CompareContext): readonly string[] {
  const names = found.filter((name) => resourcesAt(`${path}/${name}`, context).length === 0);
  if (names.length === 0) return [];

  const needed = neededPathsWithin(path, context).map(({ name }) => name);
  const below = [...(context.declaredPathsWithin?.(path) ?? []), ...needed].flatMap(
    (other) => pathInside(path, other) ?? [],
  );
  const kept = new Set(["lost+found", ...below.map((other) => other.split("/")[0])]);
  return names
    .filter((name) => !kept.has(name))
    .sort()
    .slice(0, MAX_ENTRIES);
}

export function contentOperations(spec: DirectoryContent, { params }: ResourceFinding): readonly NodeOperation[] {
  const { purges = [], except } = params as {
    readonly purges?: readonly string[];
    readonly except?: readonly string[];
  };
  return [
    ...purges.map((name) => removeTree({ path: `${spec.path}/${name}` })),
    ...(except === undefined ? [] : [setAttributes({ ...attributesOf(spec), except })]),
  ];
}

export function describeContent(
  { owner, group, mode, file_mode }: DirectoryContent,
  { params }: ResourceFinding,
): string {
  const stated = Object.entries({ owner, group, mode, file_mode }).filter(([, value]) => value !== undefined);
  return [
    ...(Array.isArray(params.purges) ? [`removes ${params.purges.join(", ")}`] : []),
    ...(params.except === undefined ? [] : [`sets ${stated.flat().join(" ")} recursively`]),
  ].join("; ");
}
