import { tierOf } from "../tiers.ts";
import type { Checkout } from "./checkout.ts";
import { importingFiles, readImporters } from "./importing-files.ts";
import { deepNameOf, readLastResult } from "./last-results.ts";
import { divideFiles, PART_COUNT, partOfCommit } from "./parts.ts";
import { relatedFiles } from "./related-files.ts";

/** The CPU seconds that a run without an option spends on the files that import what has changed. */
export const CHANGE_BUDGET = 400;

export interface Selection {
  readonly files: readonly string[];
  /** Says what was selected, and how to repeat it. */
  readonly description: string;
}

/** Returns the files that `npm run test:ci` runs with an option, or without one. It throws for an unknown option. */
export function selectFiles(option: string | undefined, allFiles: readonly string[], checkout: Checkout): Selection {
  const files = allFiles.filter((file) => tierOf(file) !== "deep");
  if (option === undefined) return selectForCommit(files, checkout);
  if (option === "--all") return selectRemaining(files, checkout.tree);

  const [name, value] = option.split("=");
  if (name === "--changed") return selectChanged(files, checkout, value ?? "main");

  const { core, parts } = divideFiles(files);
  if (option === "--core") return { files: core, description: "The core." };

  const part = name === "--part" ? parts[Number(value) - 1] : undefined;
  if (part !== undefined) return { files: part, description: `Part ${value} of ${PART_COUNT}.` };

  throw new Error(
    `there is no option ${option}; choose --core, --part=1 to --part=${PART_COUNT}, --all or --changed[=REF]`,
  );
}

/** Returns the files that `npm run test:deep` runs with an option. It throws for an unknown one. */
export function selectDeepFiles(option: string, files: readonly string[], { tree }: Checkout): Selection {
  if (option === "--resume") return selectRemaining(files, tree, deepNameOf);
  if (option !== "--failed") throw new Error(`there is no option ${option}; choose --resume or --failed`);

  const left = files.filter((file) => readLastResult(deepNameOf(file))?.hasPassed !== true);
  return { files: left, description: `The ${left.length} files whose last deep run failed, or that have had none.` };
}

/** Failed files stay selected, because another commit would otherwise pass by choosing another part. */
function selectForCommit(files: readonly string[], { commit, recentPaths }: Checkout): Selection {
  const { core, parts } = divideFiles(files);
  const number = partOfCommit(commit);
  const chosen = [...core, ...parts[number - 1]];
  const failed = files.filter((file) => !chosen.includes(file) && readLastResult(file)?.hasPassed === false);

  const others = files.filter((file) => tierOf(file) === "ci" && !chosen.includes(file) && !failed.includes(file));
  const paths = recentPaths();
  const touched =
    paths.length === 0 ? [] : importingFiles(paths, others, { importers: readImporters(), budget: CHANGE_BUDGET });

  const lines = [
    `The core, and part ${number} of ${PART_COUNT}, which commit ${commit.slice(0, 8)} chooses.`,
    ...(touched.length === 0 ? [] : [`Also ${touched.length} files that import what the latest commits have changed.`]),
    ...failed.map((file) => `Also test/${file}, which failed when it last ran on this machine.`),
    `To repeat the part: npm run test:ci -- --part=${number}`,
  ];
  return { files: [...chosen, ...failed, ...touched], description: lines.join("\n") };
}

function selectRemaining(files: readonly string[], tree: string, nameOf = (file: string) => file): Selection {
  const remaining = files.filter((file) => {
    const result = readLastResult(nameOf(file));
    return result?.tree !== tree || !result.hasPassed;
  });

  const passed = files.length - remaining.length;
  const description = `All ${files.length} files, except ${passed} that had already passed on this working tree.`;
  return { files: remaining, description };
}

function selectChanged(files: readonly string[], checkout: Checkout, base: string): Selection {
  const paths = checkout.changedPaths(base);
  const related = new Set(paths.flatMap((path) => relatedFiles(path, files)));
  const unmatched = paths.filter((path) => relatedFiles(path, files).length === 0);

  const lines = [`${related.size} files for the ${paths.length} paths that have changed since ${base}.`];
  if (unmatched.length > 0) lines.push(`No tests were selected for ${unmatched.join(", ")}.`);
  return { files: [...related], description: lines.join("\n") };
}
