import { isWithin } from "../../kit/paths.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import type { CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { asDirectory } from "../directory/directory-spec.ts";
import { driftFinding } from "../drift-finding.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import {
  declaredAttributes,
  declaredLinkTarget,
  declaredPath,
  isDeclaredPresent,
  isPurging,
  ownsFile,
} from "./declared-path.ts";
import type { OptionalFileAttributes } from "./path-comparison.ts";
import { differingDeclaredAttributes, missingParentFinding, pathExistsOnNode } from "./path-comparison.ts";
import { preservedAttributes } from "./preserved-attributes.ts";
import { resourcesBelow } from "./resources-by-path.ts";
import { setAttributes } from "./tree-operations.ts";

/** A directory that an archive or a checkout fills. Attributes that are not stated are not managed. */
interface FilledDirectory extends OptionalFileAttributes {
  readonly path: string;
}

export function directoryObstacle(path: string, facts: NodeFacts, context: CompareContext): ResourceFinding | null {
  const found = facts.paths.get(path)?.found;
  if (found === undefined) return unsatisfiableFinding("not-observed");
  if (found === null) return missingParentFinding(path, facts, context);
  if (found.type === "link") return unsatisfiableFinding("link-in-the-way");
  return found.type === "directory" ? null : unsatisfiableFinding("special-in-the-way");
}

/** Formats the declared owner, group and mode as a suffix for a line of the plan. */
export function describeDeclaredAttributes({ owner, group, mode }: OptionalFileAttributes): string {
  return Object.entries({ owner, group, mode })
    .map(([key, value]) => (value === undefined ? "" : `, ${key} ${value}`))
    .join("");
}

/**
 * Returns the operations that create a directory or set its declared attributes. If `ownsContent`, a new owner also
 * applies to its content.
 */
export function prepareDirectory(
  spec: FilledDirectory,
  ownsContent: boolean,
  facts: NodeFacts,
): readonly NodeOperation[] {
  const { path } = spec;
  const found = facts.paths.get(path)?.found ?? null;
  if (found !== null && differingDeclaredAttributes(spec, found).length === 0) return [];
  const { mode = found?.mode ?? "0755", owner = found?.owner ?? "root", group = found?.group ?? "root" } = spec;
  const content = found !== null && ownsContent ? [setAttributes({ path, owner: spec.owner, group: spec.group })] : [];
  return [...content, { do: "make-directory", path, mode, owner, group }];
}

/** The absolute paths of the files that differ from an archive or a commit. */
export interface TreeChanges {
  readonly changed: readonly string[];
  readonly notExecutable: readonly string[];
}

/**
 * Returns a finding for modified files of an archive or checkout, ignoring files that other resources replace, edit or
 * remove.
 */
export function modifiedFiles(
  directory: string,
  { changed, notExecutable }: TreeChanges,
  context: CompareContext,
): ResourceFinding | null {
  const unintended = notExecutable.filter(
    (path) => !context.everyResource?.some((resource) => statesModeOf(resource, path)),
  );
  const paths = [...new Set([...changed, ...unintended])];
  if (paths.length === 0) return null;

  const intended = resourcesBelow(directory, context)
    .filter(
      (resource) =>
        ownsFile(resource) || resource.content !== null || !isDeclaredPresent(resource) || isPurging(resource.spec),
    )
    .flatMap((resource) => declaredPath(resource) ?? []);
  const modified = paths.filter((path) => !intended.some((other) => isWithin(path, other)));
  if (modified.length === 0) return null;
  return driftFinding("write", ["modified", ...modified.slice(0, 3)], { modified: modified.slice(0, 10) });
}

function statesModeOf(resource: DeclaredResource, file: string): boolean {
  const path = declaredPath(resource);
  const directory = asDirectory(resource.spec);
  if (path === null || (declaredAttributes(resource.spec).mode ?? directory?.file_mode) === undefined) return false;
  if (file === path && preservedAttributes(resource.spec).includes("mode")) return false;
  return directory?.recurse ? isWithin(file, path) : file === path;
}

/** Returns the mode that a resource declares for a file, directly or through a directory with `recurse`. */
export function declaredModeOf(resource: DeclaredResource, file: string): string | undefined {
  if (!isDeclaredPresent(resource) || !statesModeOf(resource, file)) return undefined;
  return declaredPath(resource) === file
    ? declaredAttributes(resource.spec).mode
    : asDirectory(resource.spec)?.file_mode;
}

/**
 * Adds to a finding the relative paths that other resources own. They may hold secrets, so they are neither replaced
 * nor copied.
 */
export function withKeptFiles(
  finding: ResourceFinding | null,
  directory: string,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  if (finding === null || finding.verb === "noop") return finding;

  const kept = resourcesBelow(directory, context)
    .filter((resource) => isDeclaredPresent(resource) && ownsFile(resource))
    .flatMap((resource) => {
      const path = declaredPath(resource) ?? "";
      // A command may need the original before it is first replaced. A link, though, could never replace a directory.
      const isNew =
        facts.paths.has(path) && !pathExistsOnNode(path, facts) && declaredLinkTarget(resource.spec) === undefined;
      return isNew ? [] : `.${path.slice(directory.length)}`;
    });

  const guarded = finding.verb === "write" ? editedByOtherRoles(directory, facts, context) : [];
  const stated = Object.entries({ kept, guarded }).filter(([, paths]) => paths.length > 0);
  return { ...finding, params: { ...finding.params, ...Object.fromEntries(stated) } };
}

/**
 * Returns the existing files that another role edits or gives attributes. Only the changed role is applied, so nothing
 * would repeat those edits after the files were replaced.
 */
function editedByOtherRoles(directory: string, facts: NodeFacts, context: CompareContext): readonly string[] {
  const role = context.siblings[0]?.role;
  const paths = resourcesBelow(directory, context)
    .filter((resource) => resource.role !== role && isDeclaredPresent(resource) && !ownsFile(resource))
    .flatMap((resource) => declaredPath(resource) ?? [])
    .filter((path) => !facts.paths.has(path) || facts.paths.get(path)?.found?.type === "file");
  return [...new Set(paths)].map((path) => `.${path.slice(directory.length)}`);
}

export function guardedFiles({ params }: ResourceFinding): readonly string[] {
  return (params.guarded as readonly string[] | undefined) ?? [];
}

export function keptFiles({ params }: ResourceFinding): readonly string[] {
  return (params.kept as readonly string[] | undefined) ?? [];
}

export const DIRECTORY_CONTENT_PARAMS = {
  modified: "some of the files that changed",
  kept: "the files that other resources declare, which are left alone",
  guarded: "the files that another role edits; the change fails rather than replace one",
} as const;
