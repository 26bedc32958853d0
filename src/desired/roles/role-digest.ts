import { sha256Hex } from "../../kit/digest.ts";
import { stableJson } from "../../kit/stable-json.ts";
import { roleSchema } from "../schema/role.ts";
import { omitDefaultsForDigest } from "./digest-form.ts";
import type { RoleFile } from "./read-role.ts";

/** These keys are hashed even with their defaults. Never add one, or change one of the defaults. */
const ALWAYS_HASHED = ["requires", "mutually_exclusive", "mode", "risk", "on_release", "rollout"];

/**
 * Returns a role's digest: the hexadecimal SHA-256 of its parsed manifest and the digests of its files. Comments and
 * key order do not affect it.
 */
export function roleDigest(role: RoleFile): string {
  return role.converted?.digest ?? sha256Hex(stableJson(digested(role)));
}

/** Returns a role's digest without its `version`, to detect content that changed without a version increment. */
export function roleContentDigest(role: RoleFile): string {
  return role.converted?.contentDigest ?? sha256Hex(stableJson({ ...digested(role), version: null }));
}

/** Returns the form in which the keys that belong to no resource are hashed. */
export function settingsForDigest(settings: object): Readonly<Record<string, unknown>> {
  return omitDefaultsForDigest(ALWAYS_HASHED, roleSchema, {
    ...settings,
    on_release: Object(settings).on_release ?? "keep",
  });
}

/** Claims and promotions store digests, so this form is a stored format, also in its constant parts. */
function digested({ written, files, converted: _converted, ...settings }: RoleFile): object {
  return {
    ...settingsForDigest(settings),
    syntax: "jinja",
    unexpanded: { ...written, files },
    resources: [],
    files: [],
  };
}
