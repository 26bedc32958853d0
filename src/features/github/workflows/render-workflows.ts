import type { Paint } from "../../../output/text/colour.ts";
import { renderContentComparison } from "../../../output/text/content-diff.ts";
import { unifiedDiff } from "../../../plan/drift/unified-diff.ts";
import { RELEASE_LAUNCHER } from "./templates/release-launcher.ts";

const DIRECTORY = ".github/workflows";

/** A workflow file before and after regeneration. */
export interface WorkflowChange {
  /** The file name within .github/workflows. */
  readonly file: string;
  /** The current content, or null if the file does not exist. */
  readonly before: string | null;
  /** The content that this version generates, without the user's edits. */
  readonly fresh: string;
  /** The new content with the user's edits merged in, or null if they conflict. */
  readonly after: string | null;
  /** True if the file has not been edited since rollcall wrote it. */
  readonly isOurs: boolean;
  /** True if the file was edited and rollcall's template has also changed since. */
  readonly isNewer: boolean;
  /** An unused name for the file, if it is another workflow that only has the same name. */
  readonly renameTo: string | null;
}

interface Asked {
  readonly inSubdirectory: boolean;
  readonly write: boolean;
  /** The command that writes the workflow files. */
  readonly again: string;
}

/** Renders which workflow files were or would be written, with diffs for those that need attention. */
export function renderWorkflows(changes: readonly WorkflowChange[], asked: Asked, paint: Paint): string {
  const { write } = asked;
  const stuck = changes.filter(({ after }) => after === null);
  const lines = changes.flatMap((change) => linesOf(change, write && stuck.length === 0, paint));
  return [...lines, ...endOf(changes, stuck, asked, paint), ""].join("\n");
}

function linesOf(change: WorkflowChange, written: boolean, paint: Paint): readonly string[] {
  const { file, before, after, fresh, isOurs, isNewer } = change;
  const path = pathOf(file);
  if (change.renameTo !== null) return [`${paint.red("name taken")} ${path}`];
  if (after === null) return [`${paint.red("changed by hand")} ${path}`, ...differences(path, before, fresh, paint)];

  const what = after === before ? "up to date" : written ? "wrote" : "would write";
  const kept = isOurs ? "" : ", with your changes";
  const line = `${after === before ? paint.dim(what) : paint.green(what)} ${path}${kept}`;
  if (isOurs || !isNewer) return [line];

  return [
    line,
    "  rollcall's own text has changed since; take over what you need:",
    ...differences(path, after, fresh, paint),
  ];
}

function endOf(
  changes: readonly WorkflowChange[],
  stuck: readonly WorkflowChange[],
  { write, again, inSubdirectory }: Asked,
  paint: Paint,
): readonly string[] {
  // For git, a path that starts with :/ is relative to the repository's root.
  const root = inSubdirectory ? ":/" : "";

  const moves = stuck
    .filter(({ renameTo }) => renameTo !== null)
    .map(({ file, renameTo }) => `git mv ${pathOf(file).replace(/\/action\.yml$/, "")} ${pathOf(renameTo ?? "")}`)
    .join(" && ");
  // `git mv` takes no such paths.
  const rename = inSubdirectory ? `(cd "$(git rev-parse --show-toplevel)" && ${moves})` : moves;
  if (moves !== "")
    return [
      "",
      "nothing was written: a workflow of your own has a file name that rollcall needs. Rename it, also in badges and in workflows that call it",
      `next: ${paint.cyan(`${rename} && ${again}`)}`,
    ];

  const paths = stuck.map(({ file }) => root + pathOf(file)).join(" ");
  if (stuck.length > 0)
    return [
      "",
      `nothing was written: your changes of ${paths} cannot be merged into this version's text`,
      `next: ${paint.cyan(`git rm ${paths} && ${again}`)}, then make your changes again`,
    ];
  if (changes.every(({ before, after }) => before === after)) return [];
  // The push of the first workflows would start a run before GitHub has the keys.
  const skip = changes.every(({ before }) => before === null) ? " [skip ci]" : "";
  const launcher = changes.some(({ file }) => file === RELEASE_LAUNCHER) ? ` ${root}${pathOf(RELEASE_LAUNCHER)}` : "";
  const commit = `git add ${root}${DIRECTORY}${launcher} && git commit -m "ci: rollcall's workflows${skip}"`;
  return ["", `next: ${paint.cyan(write ? commit : again)}`];
}

function pathOf(file: string): string {
  return `${DIRECTORY}/${file}`.replace("workflows/../", "");
}

function differences(path: string, before: string | null, after: string, paint: Paint): readonly string[] {
  const diff = unifiedDiff(path, { text: before, label: "yours" }, { text: after, label: "rollcall's" });
  return diff === null ? [] : renderContentComparison({ status: "text", diff }, paint).map((line) => `  ${line}`);
}
