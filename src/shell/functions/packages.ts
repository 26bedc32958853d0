import type { PackageChange } from "../../model/node/node-operation.ts";
import { quoteWords } from "../text.ts";
import apt from "./apt.sh";
import automaticPackages from "./automatic-packages.sh";
import dnf from "./dnf.sh";
import transactions from "./package-transactions.sh";
import unfinishedPackages from "./unfinished-packages.sh";

export const PACKAGE_FUNCTIONS: string = [apt, automaticPackages, unfinishedPackages, dnf, transactions].join("\n");

/** Formats package changes as shell words in apt's notation: `NAME`, `NAME=VERSION`, or `NAME-` for a removal. */
export function packageShellArguments(changes: readonly PackageChange[]): string {
  return quoteWords(
    ...changes.map((change) => {
      if (change.do === "remove-package") return `${change.name}-`;
      return change.version === null ? change.name : `${change.name}=${change.version}`;
    }),
  );
}
