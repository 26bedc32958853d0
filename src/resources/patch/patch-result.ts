import type { NodeFacts } from "../../model/node/node-facts.ts";
import { MAX_TEXT_BYTES } from "../../model/node/node-query.ts";
import { STATE_DIRECTORY } from "../../model/node/state-directory.ts";
import type { PatchResult } from "../../model/observed/patch-result.ts";
import type { PatchSpec } from "./patch-spec.ts";

/** The words come from another node, and must stay data when a package manager gets them as arguments. */
const PACKAGE_VERSION = /^\w[\w+.-]{0,199}=\w[\w+.:~^-]{0,199}$/;

/** Returns the files in which the node lists what an `only_tested` patch did. */
export function resultPaths({ receipt, onlyTested }: PatchSpec): readonly string[] {
  const names = [
    ...(onlyTested?.hasLaterStage ? ["after", "changes"] : []),
    ...(onlyTested?.hasEarlierStage ? ["skipped", "untested"] : []),
  ];
  return names.map((name) => `${STATE_DIRECTORY}/${receipt}/${name}`);
}

/** A list that cannot be read must not count as empty, or a later stage would install everything. */
export function hasOversizedResult(spec: PatchSpec, facts: NodeFacts): boolean {
  return resultPaths(spec).some((path) => (facts.paths.get(path)?.found?.size ?? 0) > MAX_TEXT_BYTES);
}

export function readPatchResult(spec: PatchSpec, facts: NodeFacts): PatchResult | null {
  if (spec.onlyTested === undefined) return null;

  const linesOf = (name: string): string[] => {
    const bytes = facts.texts.get(`${STATE_DIRECTORY}/${spec.receipt}/${name}`) ?? new Uint8Array();
    return new TextDecoder()
      .decode(bytes)
      .split("\n")
      .flatMap((line) => line.slice(0, 600) || []);
  };
  const packages = packageVersions(linesOf("after"));
  const installed = packageVersions(linesOf("changes").map((line) => line.replace(/ \S+ -> /, "=")));

  const skipped = linesOf("skipped");
  const untested = linesOf("untested");
  return {
    manager: managerOf(facts),
    ...(packages.length > 0 && { packages: packages.join(" ") }),
    ...(installed.length > 0 && { installed }),
    ...(skipped.length > 0 && { skipped }),
    ...(untested.length > 0 && { untested }),
  };
}

/** Drops the architecture, so that a stage with other processors is held to the same versions. */
function packageVersions(lines: readonly string[]): string[] {
  const words = lines.map((line) => line.replace(/^([^:=]+):[^=]*=/, "$1=").replace("=0:", "="));
  return [...new Set(words.filter((word) => PACKAGE_VERSION.test(word)))];
}

/**
 * Lists the versions that earlier stages have, one `NAME=VERSION` on each line. The word `new` follows those that this
 * patch installed there.
 */
export function testedVersions(results: readonly PatchResult[], facts: NodeFacts): string {
  const alike = results.filter(({ manager }) => manager === managerOf(facts));
  const installed = new Set(alike.flatMap((result) => result.installed ?? []));
  const lists = new Set(alike.map(({ packages = "" }) => packages));
  return [...new Set([...lists].flatMap((list) => list.split(" ")))]
    .filter((word) => PACKAGE_VERSION.test(word))
    .map((word) => (installed.has(word) ? `${word} new` : word))
    .join("\n");
}

function managerOf({ identity }: NodeFacts): PatchResult["manager"] {
  return identity.has.has("dpkg") ? "dpkg" : "rpm";
}
