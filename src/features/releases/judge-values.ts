import { loadDesired } from "../../desired/load-desired.ts";
import { refuseNewWarnings } from "../../desired/refuse-new-warnings.ts";
import { findRoleEffect } from "../../plan/unattended/image-updates.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { Build } from "./build.ts";
import { overlayValue } from "./build-edit.ts";
import { readValue } from "./set-value.ts";

/** The changed values of a build that may deploy nothing, by name. */
export interface IdleValues {
  /** These need a person. */
  readonly unused: readonly string[];
  /** These only reach `env_file: .env` or an inactive service, in a build that does change a service. */
  readonly indirect: readonly string[];
}

/** Judges each changed value by what the role would lack without it. An image may have been pinned in the Compose file. */
export function judgeValues(build: Build, before: DesiredFiles, after: DesiredFiles): IdleValues {
  const { state } = loadDesired(after);
  const findEffect = (files: DesiredFiles): ReturnType<typeof findRoleEffect> => {
    const other = loadDesired(files).state;
    return other === null || state === null ? "unknown" : findRoleEffect(other, state, build.role);
  };

  const unused: string[] = [];
  const indirect: string[] = [];
  for (const [name, files] of undoEachValue(build, before, after)) {
    const effect = findEffect(files);
    if (effect === "none") unused.push(name);
    if (effect === "indirect") indirect.push(name);
  }

  const isCarried = indirect.length === 0 || findEffect(before) === "service";
  return isCarried ? { unused, indirect } : { unused: [...unused, ...indirect], indirect: [] };
}

/** Names the changed values without which the fleet would have fewer errors. */
export function findInvalidValues(build: Build, before: DesiredFiles, after: DesiredFiles): readonly string[] {
  const countErrors = (files: DesiredFiles): number => {
    const { diagnostics } = loadDesired(files);
    return refuseNewWarnings(before, diagnostics).filter(({ severity }) => severity === "error").length;
  };

  const errors = countErrors(after);
  return [...undoEachValue(build, before, after)]
    .filter(([, files]) => countErrors(files) < errors)
    .map(([name]) => name);
}

/** Returns, by the name of each changed value, the files with only that value set back. */
function undoEachValue(build: Build, before: DesiredFiles, after: DesiredFiles): ReadonlyMap<string, DesiredFiles> {
  const undone = new Map<string, DesiredFiles>();
  for (const [name, value] of build.values) {
    const old = readValue(before, build, name);
    if (old !== undefined && old !== value) undone.set(name, overlayValue(after, build, name, old));
  }
  return undone;
}
