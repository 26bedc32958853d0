import { isWithin } from "../kit/paths.ts";
import type { FileContent } from "../model/file-content.ts";
import { textContent } from "../model/text-content.ts";
import { type DesiredFiles, realPathOf } from "../ports/desired-files.ts";
import type { ResourceSpec } from "../resources/contract.ts";
import { declaredSource } from "../resources/declared-content.ts";
import { resourceType } from "../resources/index.ts";
import { isDeclaredPresent } from "../resources/paths/declared-path.ts";
import { gitPlaceholderProblem } from "./git-pointer.ts";
import { roleFilesDirectory } from "./layout.ts";
import type { ProblemText } from "./problem-at.ts";

export interface ResourceContentResult {
  readonly content: FileContent | null;
  /** A problem with the resource's `source` key, or null if there is none. */
  readonly problem: ProblemText | null;
}

/**
 * Returns a resource's content: its inline `content`, or the role file that `source` names. The resource type decides
 * whether content is required.
 */
export function readResourceContent(spec: ResourceSpec, role: string, files: DesiredFiles): ResourceContentResult {
  if (!isDeclaredPresent({ spec })) return { content: null, problem: null };

  const inline = resourceType(spec.type).content?.inline?.(spec);
  if (inline !== undefined) return { content: textContent(inline), problem: null };
  const source = declaredSource(spec);
  return source !== undefined ? fromSource(source, role, files) : { content: null, problem: null };
}

function fromSource(source: string, role: string, files: DesiredFiles): ResourceContentResult {
  const directory = roleFilesDirectory(role);
  if (
    source
      .replace(/^\//, "")
      .split("/")
      .some((part) => part === "" || part === "." || part === "..")
  ) {
    const message = `source ${JSON.stringify(source)} is outside ${directory}`;
    const hint = `Name a file under ${directory} by its path from there.`;
    return { content: null, problem: { code: "source-outside", message, hint } };
  }

  const content = files.read(directory + source);
  if (content !== undefined)
    return { content, problem: gitPlaceholderProblem(realPathOf(files, directory + source), content) };
  if (files.paths.some((path) => path.startsWith(`${directory}${source}/`))) {
    const message = `${directory}${source} is a directory, and this resource ships one file`;
    return { content: null, problem: { code: "source-missing", message, hint: "Name a file inside it." } };
  }

  const message = `there is no file ${directory}${source}`;
  return {
    content: null,
    problem: {
      code: "source-missing",
      message,
      hint: suggestReference(source, files) ?? "Add the file, or fix its name.",
    },
  };
}

/** Returns the hint for a `source` that is missing in its role, if git tracks that path elsewhere. */
export function suggestReference(source: string, { repository }: Pick<DesiredFiles, "repository">): string | null {
  const found = [source, `${repository?.prefix}${source}`].find((path) =>
    repository?.listTracked().some((file) => isWithin(file, path)),
  );
  return found === undefined ? null : `For the path that git tracks, write source: /${found}`;
}
