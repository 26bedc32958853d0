// A stack's outer files are those that Compose reads, and that other entries of its role declare above it.

import type { FileContent } from "../../model/file-content.ts";
import { textContent } from "../../model/text-content.ts";
import { secretMark } from "../../templates/jinja/secret-marks.ts";
import { composeEnvText } from "../compose-env-text.ts";
import type { DeclaredResource, ResourceSpec } from "../contract.ts";
import { declaredSource } from "../declared-content.ts";
import { asEnv } from "../env/env-spec.ts";
import { asFile } from "../file/file-spec.ts";
import { declaredPath, isDeclaredPresent } from "../paths/declared-path.ts";
import type { StackVariables } from "./compose-spec.ts";
import type { StackFile, StackFiles } from "./project/stack-files.ts";

/** Returns the files among these resources whose whole content a plan knows. */
export function readOuterFiles(resources: readonly DeclaredResource[], filesDirectory: string): StackFiles {
  const files = new Map<string, StackFile>();
  for (const resource of resources) {
    const path = declaredPath(resource);
    const content = knownContentOf(resource);
    if (path === null || content === null) continue;

    const source = declaredSource(resource.spec);
    const vars = asEnv(resource.spec)?.vars ?? {};
    const hasSecrets = resource.marked !== undefined || Object.values(vars).some((value) => typeof value !== "string");
    // The lines of inline content are not those of the manifest, so its problems are placed at its path on the node.
    files.set(path, { file: source === undefined ? path : filesDirectory + source, content, outer: { hasSecrets } });
  }
  return files;
}

/** Returns the content of a resource's file with a mark for each secret, or null if it is decided later or elsewhere. */
export function knownContentOf(resource: DeclaredResource): FileContent | null {
  if (!isDeclaredPresent(resource)) return null;

  const env = asEnv(resource.spec);
  if (env !== undefined) return textContent(composeEnvText(markSecrets(env.vars)));
  const file = asFile(resource.spec);
  return file !== undefined && !file.create_only && !file.template ? resource.content : null;
}

export function isQuotedForSystemd(spec: ResourceSpec): boolean {
  const env = asEnv(spec);
  return env !== undefined && (env.format ?? "systemd") === "systemd";
}

export function markSecrets(vars: StackVariables): ReadonlyMap<string, string> {
  const textOf = (value: StackVariables[string]): string =>
    typeof value === "string" ? value : secretMark(value.secret_ref);
  return new Map(Object.entries(vars).map(([name, value]) => [name, textOf(value)]));
}
