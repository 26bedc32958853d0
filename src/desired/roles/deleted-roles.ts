import { cached } from "../../kit/cached.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import type { DesiredState, LeftoverPolicy } from "../desired-state.ts";
import { roleManifestPath } from "../layout.ts";
import { roleSchema } from "../schema/role.ts";

const policySchema = roleSchema.pick({ mode: true, on_release: true }).loose();

/** Returns a reader for the last versions of deleted roles, or undefined if these files have no history. */
export function deletedRoleReader({ repository }: DesiredFiles): DesiredState["deletedRole"] {
  const read = repository?.readLastVersion;
  if (read === undefined) return undefined;

  const known = new Map<string, LeftoverPolicy | null>();
  return (name) =>
    cached(known, name, () => {
      const path = roleManifestPath(name);
      const content = read([path, path.replace(/\.yaml$/, ".yml")]);
      const keys = policySchema.safeParse(content && readYaml(path, content).source?.value).data;
      return keys === undefined ? null : { mode: keys.mode, onRelease: keys.on_release };
    });
}
