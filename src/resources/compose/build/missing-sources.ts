import { isWithin } from "../../../kit/paths.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { resolvePath } from "../project/compose-value.ts";
import type { StackBuild } from "../project/stack-model.ts";
import { MAX_CONTEXT_FILES } from "./builds.ts";

/** Says what it means for a build that its context lacks these tracked files, named within that context. */
export function describeMissingSources(build: StackBuild, missed: readonly string[]): string {
  const isIn = (names: readonly string[], source: string): boolean =>
    names.some((name) => source === "/" || isWithin(`/${name}`, source));
  const shipped = build.files.map(({ name }) => name);
  const copied = listCopiedPaths(build).filter((source) => isIn(missed, source));
  const absent = copied.filter((source) => !isIn(shipped, source)).map((source) => source.slice(1) || ".");

  const parts: string[] = [];
  if (absent.length > 0) parts.push(`. The build will fail, because its Dockerfile copies ${abbreviateList(absent)}`);
  else if (copied.length > 0)
    parts.push(". Its Dockerfile copies them, so the build may fail, or its image lacks them");

  if (shipped.length + missed.length > MAX_CONTEXT_FILES)
    parts.push(`. With them it exceeds ${MAX_CONTEXT_FILES} files, so ignore what it does not need, or build it in CI`);
  return parts.join("");
}

/** Lists the paths that the needed stages copy from the context, starting with a slash. Patterns and variables match nothing. */
function listCopiedPaths(build: StackBuild): readonly string[] {
  const instructions = listNeededStages(build).flatMap((stage) => [
    ...stage.matchAll(/^[ \t]*(?:COPY|ADD)[ \t]+(.*)/gim),
  ]);
  const paths = instructions.flatMap(([, written = ""]) => {
    const words = written.split(/[\s,"[\]]+/).filter((word) => word !== "");
    if (words.some((word) => word.startsWith("--from="))) return [];
    return words.filter((word) => !word.startsWith("--")).slice(0, -1);
  });
  return [...new Set(paths.map((path) => resolvePath(path, "/")))];
}

/** Returns the text of the target and of each earlier stage that a needed one names, because BuildKit skips the others. */
function listNeededStages({ dockerfile, settings }: StackBuild): readonly string[] {
  const stages = dockerfile.replace(/\\[ \t]*\r?\n/g, " ").split(/^(?=[ \t]*FROM[ \t])/im);
  const nameOf = (stage: string): string | undefined => /^.*[ \t]AS[ \t]+(\S+)/i.exec(stage)?.[1]?.toLowerCase();
  const target = settings.target?.toLowerCase();

  const needed: string[] = [];
  for (const stage of stages.toReversed()) {
    const name = nameOf(stage);
    const isTarget = needed.length === 0 && (target === undefined || name === target);
    const used = needed.flatMap((later) => [...later.matchAll(/\bfrom[= \t]+(?:--\S+[ \t]+)*([\w.-]+)/gi)]);
    if (isTarget || used.some(([, other]) => other?.toLowerCase() === name)) needed.push(stage);
  }
  return needed.toReversed();
}
