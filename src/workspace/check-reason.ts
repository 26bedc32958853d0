import type { Refusal } from "../output/result.ts";

const MAX_CHARACTERS = 2000;

/** Returns why an operator's reason cannot be stored, or null if it can or if none was given. */
export function checkReason(reason: string | null): Refusal | null {
  if (reason?.trim() === "")
    return { code: "reason-missing", message: "the reason is empty", hint: 'say why: --reason "…"' };
  if (reason === null || reason.length <= MAX_CHARACTERS) return null;
  return {
    code: "usage",
    message: `the reason is longer than ${MAX_CHARACTERS} characters`,
    hint: "shorten the reason",
  };
}
