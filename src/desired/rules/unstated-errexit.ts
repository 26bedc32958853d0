import { hidesFailure } from "../../resources/shell-arguments.ts";
import type { ProblemText } from "../problem-at.ts";

/**
 * A check gets no `set -e` by default, because an `unless` that newly fails would run its command again. So one whose
 * earlier commands could fail unnoticed has to say what it means.
 */
export function describeUnstatedErrexit(script: string): ProblemText | null {
  if (!hidesFailure(script)) return null;
  return {
    code: "check-ambiguous",
    message: "this check has several commands, and only the last one decides its result",
    hint: "Begin it with set -e if every command must succeed, or with set +e if only the last one counts.",
  };
}
