import { groupBy } from "../../kit/group-by.ts";
import { RESOURCE_CATALOGUE } from "../../resources/index.ts";
import { type CommandResult, didYouMeanHint, EXIT, refused } from "../result.ts";
import { FILE_MEANINGS } from "./file-codes.ts";
import { GITHUB_MEANINGS } from "./github-codes.ts";
import { FAILURE_MEANINGS, OUTCOME_MEANINGS } from "./node-codes.ts";
import { PENDING_MEANINGS, PLAN_MEANINGS } from "./plan-codes.ts";
import { RESOURCE_MEANINGS } from "./resource-codes.ts";
import { RUN_MEANINGS } from "./run-codes.ts";
import { TEXT_MEANINGS } from "./text-codes.ts";

const REASONS = RESOURCE_CATALOGUE.flatMap(({ type, docs }) =>
  docs.reasons.flatMap(({ codes, means }) => codes.map((code) => ({ code, type, means }))),
);

/** Explains the codes for why a resource differs. Resource types share codes, so each meaning names its types. */
const REASON_MEANINGS = Object.fromEntries(
  [...groupBy(REASONS, ({ code }) => code)].map(([code, reasons]) => {
    const sentences = [...groupBy(reasons, ({ means }) => means)].map(
      ([means, same]) => `For ${same.map(({ type }) => type).join(", ")}: ${means}.`,
    );
    return [code, sentences.join(" ")];
  }),
);

export const CODE_MEANINGS: ReadonlyMap<string, string> = new Map(
  [
    ...[REASON_MEANINGS, PENDING_MEANINGS, OUTCOME_MEANINGS, FAILURE_MEANINGS, RUN_MEANINGS, FILE_MEANINGS],
    ...[RESOURCE_MEANINGS, TEXT_MEANINGS, PLAN_MEANINGS, GITHUB_MEANINGS],
  ].flatMap((codes) => Object.entries(codes)),
);

/** Runs `explain CODE`, which prints the meaning of an error or status code. */
export function explain(code: string): CommandResult {
  const meaning = CODE_MEANINGS.get(code);
  if (meaning !== undefined)
    return { exitCode: EXIT.ok, document: { code, meaning }, text: () => `${code}\n  ${meaning}\n` };
  const hint = didYouMeanHint(
    code,
    [...CODE_MEANINGS.keys()],
    "codes appear in errors, on the board and in rollcall log",
  );
  return refused({ code: "unknown-code", message: `there is no explanation of ${code}`, hint }, EXIT.usage);
}
