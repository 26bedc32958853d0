import type { DesiredState } from "../../desired/desired-state.ts";
import { roleInputDigests } from "../../desired/expansion/input-digests.ts";
import { roleOfFile } from "../../desired/layout.ts";
import type { Diagnostic } from "../../kit/diagnostic.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { isInDesiredDirectory } from "../../model/desired-paths.ts";
import type { RenderedRoles } from "../../model/observed/rendered-roles.ts";
import { unitId } from "../../model/unit.ts";
import { type DesiredFiles, findListedPaths } from "../../ports/desired-files.ts";
import { unitDigestsOf } from "./changed-units.ts";

/** Describes a loaded fleet for later plans. Returns null if no role reads its nodes, since they could skip nothing. */
export function describeRenderedRoles(
  state: DesiredState,
  files: DesiredFiles,
  warnings: readonly Diagnostic[],
): RenderedRoles | null {
  if (![...state.roles.values()].some(({ byNode }) => byNode !== undefined)) return null;

  const { units } = unitDigestsOf(state);
  const warned = new Set(warnings.flatMap(({ file }) => findListedPaths(files, file)).map(roleOfFile));
  const roles = [...roleInputDigests(files)].flatMap(([name, inputs]) => {
    const targets = units.get(unitId("role", name))?.targets;
    return targets === undefined || warned.has(name)
      ? []
      : [[name, { inputs, results: resultsDigest(targets) }] as const];
  });
  return { warnings: rosterWarningsDigest(warnings), roles: Object.fromEntries(roles) };
}

/** `digests` has what a role requires of each node, in the order of the roster. */
export function resultsDigest(digests: ReadonlyMap<string, string>): string {
  return sha256Hex(JSON.stringify([...digests]));
}

/** Rendering a role may cause a warning in the file that defines a variable. */
export function rosterWarningsDigest(warnings: readonly Diagnostic[]): string {
  const located = warnings.filter(
    ({ file }) => isInDesiredDirectory(file) && roleOfFile(file) === null && !file.startsWith("parcels/"),
  );
  return sha256Hex(JSON.stringify(located.map(({ code, file, line, message }) => [code, file, line, message])));
}
