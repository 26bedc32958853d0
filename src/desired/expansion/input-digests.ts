import { addToGroup } from "../../kit/add-to-group.ts";
import { BUILD_VERSION } from "../../kit/build-version.ts";
import { cached } from "../../kit/cached.ts";
import { sha256Hex } from "../../kit/digest.ts";
import { contentText } from "../../model/text-content.ts";
import { readYaml } from "../../model/yaml/read-yaml.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { storedFiles } from "../current-files.ts";
import { fileDigest } from "../executable-bits.ts";
import { FLEET_FILE, roleOfFile } from "../layout.ts";

const digests = new WeakMap<DesiredFiles, ReadonlyMap<string, string>>();

/**
 * Returns a digest for each role that covers all that its rendering and validation can read: its own files, all
 * fleet files outside roles and parcels, the names of the other roles, and the version of rollcall.
 */
export function roleInputDigests(given: DesiredFiles): ReadonlyMap<string, string> {
  const files = storedFiles(given);
  return cached(digests, files, () => {
    const shared = [BUILD_VERSION];
    const own = new Map<string, string[]>();
    for (const path of files.paths.filter((candidate) => !candidate.startsWith("parcels/"))) {
      const role = roleOfFile(path);
      if (role === null) shared.push(entryOf(path, files));
      else addToGroup(own, role, entryOf(path, files));
    }
    const common = sha256Hex(JSON.stringify([shared, [...own.keys()]]));
    return new Map([...own].map(([role, entries]) => [role, sha256Hex(JSON.stringify([common, entries]))]));
  });
}

function entryOf(path: string, files: DesiredFiles): string {
  const content = files.read(path);
  if (path !== FLEET_FILE || content === undefined) return `${path} ${fileDigest(files, path)}`;
  // The generation changes with every merge, and no template can read it. The text counts beside the values, because
  // quotes decide what is ambiguous.
  const values = { ...readYaml(path, content).source?.value, generation: null };
  return JSON.stringify([values, contentText(content).replace(/\b(generation"?: *"?)\d+/g, "$1")]);
}
