import type { RecordedItem } from "../../observed/recorded-items.ts";
import { appliesOnce } from "../../resources/index.ts";

const OTHER_PROGRAM: ReadonlySet<string> = new Set(["program", "version", "other-version"]);

/**
 * Returns the reason codes of a difference. If a service runs another version than its upgrade declares, that version
 * is appended.
 */
export function reasonList({
  resource,
  action_to_apply,
}: Pick<RecordedItem, "resource" | "action_to_apply">): readonly string[] {
  const { reasons, from, version = from } = action_to_apply.params ?? {};
  const codes = Array.isArray(reasons) ? reasons.map(String) : [];
  const isOther = appliesOnce(resource) && codes.some((code) => OTHER_PROGRAM.has(code));
  return isOther && typeof version === "string" ? [...codes, `runs ${version}`] : codes;
}
