import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { Step } from "../../model/node/node-operation.ts";
import type { NodeQueries } from "../../model/node/node-query.ts";
import { NO_QUERIES } from "../../model/node/node-query.ts";
import type { OwnedResource } from "../../model/node/owned-resource.ts";
import { probeAnswerLines } from "../../model/node/probe.ts";
import { COPY_LIMITS } from "../../model/node/saved-copy.ts";
import type { DeclaredResource } from "../../resources/contract.ts";
import { resourceProvides } from "../../resources/index.ts";
import { resourceType } from "../../resources/known-types.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { pathExistsOnNode } from "../../resources/paths/path-comparison.ts";
import ownFile from "../../shell/functions/own-file.sh";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { ApplicableUnit } from "../../units/contract.ts";
import script from "./file-evidence.sh";
import type { Question } from "./questions.ts";

const FILE_EVIDENCE = defineProbe({
  name: "leftover-file",
  script: `${ownFile}\n${script}`,
  simulate: (node, path) => {
    const file = node.files.get(path);
    if (file?.type !== "file") return [];

    // A plan knows a file that it has not written only from a marker.
    return node.written.get(path)?.includes(file.content.sha256) === false ? [] : ["own"];
  },
});

/** Returns the files that the removal of a resource deletes. */
function deletedPaths(gone: DeclaredResource): readonly string[] {
  const { writes, edits } = resourceType(gone.spec.type);
  if (edits !== undefined) return [];
  return writes(gone)
    .filter(({ effect }) => effect.kind === "absent")
    .map(({ path }) => path);
}

export function evidenceQueries(gone: DeclaredResource): NodeQueries {
  return { ...NO_QUERIES, probes: deletedPaths(gone).map((key) => ({ probe: FILE_EVIDENCE, key })) };
}

/** Returns what the node knows against deleting a resource's files, the gravest first. */
export function questionsOfFiles(owned: OwnedResource, gone: DeclaredResource, facts: NodeFacts): readonly Question[] {
  const found = deletedPaths(gone).flatMap((path): Question[] => {
    const file = facts.paths.get(path)?.found;
    if (file?.type !== "file" && file?.type !== "link") return [];

    const [evidence] = probeAnswerLines({ probe: FILE_EVIDENCE, key: path }, facts);
    if (evidence === "package-file" || owned.isPackaged) return ["package-file"];
    if (file.type === "link") return file.target === owned.target ? [] : ["changed"];

    const isTooLarge = file.size > COPY_LIMITS.fileMiB * 2 ** 20;
    return [...(evidence === "own" ? [] : (["changed"] as const)), ...(isTooLarge ? (["too-large"] as const) : [])];
  });
  return (["package-file", "changed", "too-large"] as const).filter((question) => found.includes(question));
}

const PACKAGED = defineProbe({
  name: "packaged",
  script: `${ownFile}\nrc_packaged_paths "$@" | while IFS= read -r rc_key; do rc_answer "$rc_key" yes; done`,
  simulate: () => [],
});

/**
 * Asks which of the roles' files belong to packages, so that a plan knows. That can only have changed if a change records a new
 * file or installs a package.
 */
export function packagedFileQueries(
  roles: readonly ApplicableUnit[],
  steps: readonly Step[],
  before: NodeFacts,
): NodeQueries {
  const files = roles.flatMap(({ resources }) => resources.filter(({ spec }) => resourceProvides(spec, "file")));
  const installs = steps.some(({ operations }) => operations.some((operation) => operation.do.includes("package")));
  const listed = new Set(before.owned.resources.map(({ removal }) => removal?.path));

  const paths = files.flatMap((file) => declaredPath(file) ?? []);
  const asked = installs ? paths : paths.filter((path) => !listed.has(path) && pathExistsOnNode(path, before));
  return { ...NO_QUERIES, probes: asked.map((key) => ({ probe: PACKAGED, key })) };
}

export function isPackagedFile(path: string | undefined, facts: NodeFacts): boolean {
  return path !== undefined && probeAnswerLines({ probe: PACKAGED, key: path }, facts).length > 0;
}
