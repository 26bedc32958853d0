import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { declaredSource } from "../../resources/declared-content.ts";
import { roleSchema } from "../schema/role.ts";
import { omitDefaultsForDigest, specForDigest } from "./digest-form.ts";
import type { RoleFile } from "./read-role.ts";

/** Release 0.1.0 hashed these keys even with their defaults. Never add one, or change one of the defaults. */
const ALWAYS_HASHED = ["requires", "mutually_exclusive", "mode", "risk", "on_release", "rollout"];

/**
 * Returns a role's digest: the hexadecimal SHA-256 of its parsed manifest and the digests of its files. Comments and
 * key order do not affect it.
 */
export function roleDigest(role: RoleFile): string {
  return sha256Hex(stableJson(digested(role)));
}

/** Returns a role's digest without its `version`, to detect content that changed without a version increment. */
export function roleContentDigest(role: RoleFile): string {
  return sha256Hex(stableJson({ ...digested(role), version: null }));
}

function digested({ resources, complete: _complete, ...manifest }: RoleFile) {
  const files = resources.flatMap(({ declared: { spec, content } }) => {
    const source = declaredSource(spec);
    return content === null || source === undefined ? [] : [{ source, sha256: content.sha256 }];
  });
  files.sort((a, b) => (a.source < b.source ? -1 : 1));
  return {
    ...omitDefaultsForDigest(ALWAYS_HASHED, roleSchema, manifest),
    resources: resources.map(({ declared: { spec, only } }) => ({ ...specForDigest(spec), only })),
    files,
  };
}
