import { roleFilesDirectory } from "../../../desired/layout.ts";
import type { DeletedFile, EarlierCommits } from "../../../engine/deployed/earlier-commits.ts";
import { appliedRoles, type NodeWork } from "../../../engine/node/node-work.ts";
import type { ObservedNode } from "../../../engine/node/observe-node.ts";
import { mergeQueries, NO_QUERIES } from "../../../model/node/node-query.ts";
import { modelOf } from "../../../resources/compose/compose-spec.ts";
import { presentStack } from "../../../resources/compose/find-stack.ts";
import { usedPaths } from "../../../resources/compose/release/former-files.ts";
import { declaredSource } from "../../../resources/declared-content.ts";
import { declaredPath } from "../../../resources/paths/declared-path.ts";

/** The newest deletions that an audit looks for on one node. */
const MAX_CANDIDATES = 1000;

interface LeftoverWarning {
  readonly node: string;
  readonly resource: string;
  readonly detail: string;
}

interface StackSource {
  readonly resource: string;
  /** The stack's directory on the node. */
  readonly directory: string;
  /** Its directory in the repository, with a trailing slash. */
  readonly source: string;
  readonly used: ReadonlySet<string>;
}

interface Candidate {
  readonly resource: string;
  readonly path: string;
  readonly file: DeletedFile;
}

/** The files that may have been left on each node, by its name. */
type Candidates = ReadonlyMap<string, readonly Candidate[]>;

/**
 * Lists the files that have left the sources of applied stacks. Versions up to 0.7.0 could drop an adopted file from the
 * node's list without removing it, so only git still knows of it.
 */
export async function listLeftoverCandidates(works: readonly NodeWork[], commits: EarlierCommits): Promise<Candidates> {
  const nodes = works.map((work) => ({ work, stacks: listStackSources(work) }));
  const directories = new Set(nodes.flatMap(({ stacks }) => stacks.map(({ source }) => source)));
  const deleted = directories.size === 0 ? [] : ((await commits.deletedFiles?.([...directories])) ?? []);
  if (deleted.length === 0) return new Map();

  return new Map(nodes.map(({ work, stacks }) => [work.node.name, selectCandidates(work, stacks, deleted)]));
}

function listStackSources(work: NodeWork): readonly StackSource[] {
  const applied = appliedRoles(work);
  const roles = work.roles.filter(({ name }) => applied?.has(name));

  return roles.flatMap(({ name, resources }) => {
    const stacks = resources.map(presentStack).filter((stack) => stack !== undefined);
    return stacks.map((stack) => {
      // Once a stack is expanded, only its files name their source.
      const [main = ""] = modelOf(stack).files;
      const part = resources.find((resource) => declaredPath(resource) === `${stack.directory}/${main}`);
      const mainSource = (part && declaredSource(part.spec)) ?? main;

      const source = roleFilesDirectory(name) + mainSource.slice(0, -main.length);
      return { resource: `compose:${stack.name}`, directory: stack.directory, source, used: usedPaths(stack) };
    });
  });
}

function selectCandidates(
  { everyRole }: NodeWork,
  stacks: readonly StackSource[],
  deleted: readonly DeletedFile[],
): readonly Candidate[] {
  const declared = new Set(everyRole.flatMap(({ resources }) => resources.map(declaredPath)));
  const isInUse = (path: string): boolean => declared.has(path) || stacks.some(({ used }) => used.has(path));
  const hasControlCharacter = (path: string): boolean => /\p{Cc}/u.test(path);

  return deleted
    .flatMap((file) => locateOnNode(file, stacks))
    .filter(({ path }) => !isInUse(path) && !hasControlCharacter(path))
    .slice(-MAX_CANDIDATES);
}

function locateOnNode(file: DeletedFile, stacks: readonly StackSource[]): readonly Candidate[] {
  const shipping = stacks.filter(({ source }) => file.path.startsWith(source));
  return shipping.map(({ resource, directory, source }) => {
    const name = file.path.slice(source.length);
    return { resource, file, path: `${directory}/${name}` };
  });
}

export function withLeftoverQueries(work: NodeWork, candidates: Candidates): NodeWork {
  const paths = (candidates.get(work.node.name) ?? []).map(({ path }) => ({ path, hash: true, entries: false }));
  return paths.length === 0 ? work : { ...work, queries: mergeQueries([work.queries, { ...NO_QUERIES, paths }]) };
}

/** Warns of the candidates that still have their content from git. One with other content may be data by now. */
export async function findLeftoverFiles(
  nodes: readonly ObservedNode[],
  candidates: Candidates,
): Promise<readonly LeftoverWarning[]> {
  const warnings: LeftoverWarning[] = [];
  for (const { work, facts } of nodes) {
    for (const { resource, path, file } of candidates.get(work.node.name) ?? []) {
      const found = facts.paths.get(path)?.found;
      if (found?.type !== "file" || found.sha256 !== (await file.read())?.sha256) continue;

      const detail = `still has ${path}, which was deleted in git; delete it on the node, and restart the service that reads it`;
      warnings.push({ node: work.node.name, resource, detail });
    }
  }
  return warnings;
}
