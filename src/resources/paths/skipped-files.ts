import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import { baseName, directoryOf } from "../../kit/paths.ts";
import { type FileContent, MAX_INLINE_BYTES } from "../../model/file-content.ts";
import type { ResourceProblem } from "../contract.ts";
import type { PathWrite } from "../path-write.ts";
import { DROP_IN_DIRECTORIES, type DropInDirectory, type Requirement } from "./drop-in-directories.ts";

/** People choose these names so that the file is skipped. */
const SKIPPED_ON_PURPOSE = /^(README|\.)|\.(disabled|off|bak|example|sample)$/;

type Unmet = Omit<Requirement<never>, "isMet"> & { readonly key: string };

/** What a role's resource writes. `hasSecret` means that its content is not complete yet. */
interface Declaration {
  readonly writes: readonly PathWrite[];
  readonly hasSecret: boolean;
}

/**
 * Warns about files in drop-in directories that their reader would skip, and that would still count as applied.
 * `roleWrites` returns all writes of the role, one of which may name such a file to have it read.
 */
export function skippedFileProblems(
  { writes, hasSecret }: Declaration,
  roleWrites: () => readonly PathWrite[],
): readonly ResourceProblem[] {
  return writes.flatMap((write) => {
    const directory = directoryOf(write.path);
    const dropIn = DROP_IN_DIRECTORIES.find((other) => other.directory.test(directory));
    if (dropIn === undefined || !isMeantToBeRead(write)) return [];

    const badName = findUnmet("path", dropIn.name ? [dropIn.name] : [], baseName(write.path));
    if (badName.length > 0 && roleWrites().some((other) => refersTo(other, write.path))) return [];

    const unmet = [...badName, ...unmetPermissions(dropIn, write), ...(hasSecret ? [] : unmetContent(dropIn, write))];
    return unmet.map(({ key, rule, hint }) => ({
      code: "skipped-file",
      ...ERROR_IF_NEW,
      key,
      message: `${dropIn.reader} will skip ${write.path}, because it reads only files ${rule}`,
      hint,
    }));
  });
}

/** An empty file and a change of attributes alone are the usual ways to turn off what a package ships. */
function isMeantToBeRead({ path, effect }: PathWrite): boolean {
  if (SKIPPED_ON_PURPOSE.test(baseName(path))) return false;
  if (effect.kind === "content") return effect.content.size > 0;
  return effect.kind === "lines" || effect.kind === "link" || (effect.kind === "fetched" && !effect.isTree);
}

function findUnmet<Subject>(key: string, requirements: readonly Requirement<Subject>[], subject: Subject): Unmet[] {
  return requirements.flatMap(({ isMet, rule, hint }) => (isMet(subject) ? [] : { key, rule, hint }));
}

function unmetPermissions({ permissions = [] }: DropInDirectory, { mode, owner, group, preserve }: PathWrite): Unmet[] {
  if (mode === undefined || (preserve?.length ?? 0) > 0) return [];
  return findUnmet("", permissions, {
    mode: Number.parseInt(mode, 8),
    isOwnedByRoot: isRoot(owner),
    hasRootGroup: isRoot(group),
  });
}

function unmetContent({ content = [] }: DropInDirectory, { effect }: PathWrite): Unmet[] {
  const text = effect.kind === "content" && content.length > 0 ? textOf(effect.content) : null;
  return text === null ? [] : findUnmet("", content, text);
}

/** Returns whether another file names the path, as in `include conf.d/tls.inc`. */
function refersTo({ path: own, effect }: PathWrite, path: string): boolean {
  if (own === path) return false;
  const ending = `${baseName(directoryOf(path))}/${baseName(path)}`;
  if (effect.kind === "lines") return effect.lines.some((line) => line.includes(ending));
  return effect.kind === "content" && textOf(effect.content)?.includes(ending) === true;
}

function textOf(content: FileContent): string | null {
  return content.size > MAX_INLINE_BYTES ? null : new TextDecoder().decode(content.bytes());
}

function isRoot(account = "root"): boolean {
  return account === "root" || account === "0";
}
