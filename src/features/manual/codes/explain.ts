import { recommendCommand } from "../../../model/next-step.ts";
import { type CommandResult, didYouMeanHint, EXIT, refused } from "../../../output/result.ts";
import { RESOURCE_CATALOGUE } from "../../../resources/index.ts";
import { FILE_CODE_EXPLANATIONS } from "./file-codes.ts";
import { GITHUB_CODE_EXPLANATIONS } from "./github-codes.ts";
import { FAILURE_EXPLANATIONS, OUTCOME_EXPLANATIONS } from "./node-codes.ts";
import { PENDING_REASON_EXPLANATIONS, PLAN_CODE_EXPLANATIONS } from "./plan-codes.ts";
import { RESOURCE_CODE_EXPLANATIONS } from "./resource-codes.ts";
import { RUN_CODE_EXPLANATIONS } from "./run-codes.ts";
import { TEXT_CODE_EXPLANATIONS } from "./text-codes.ts";

const REASONS = RESOURCE_CATALOGUE.flatMap(({ type, docs }) =>
  docs.reasons.flatMap(({ codes, means }) => codes.map((code) => ({ code, type, means }))),
);

/** Explains the codes for why a resource differs. Resource types share codes, so each meaning names its types. */
const REASON_MEANINGS = Object.fromEntries(
  [...Map.groupBy(REASONS, ({ code }) => code)].map(([code, reasons]) => {
    const sentences = [...Map.groupBy(reasons, ({ means }) => means)].map(
      ([means, same]) => `For ${same.map(({ type }) => type).join(", ")}: ${means}.`,
    );
    return [code, sentences.join(" ")];
  }),
);

type Meanings = Readonly<Record<string, string>>;

/** The codes by where they appear. For a code in several groups, `explain` uses the last one. */
export const CODE_GROUPS: ReadonlyMap<string, Meanings> = new Map<string, Meanings>([
  ["Why a unit is pending on a node", PENDING_REASON_EXPLANATIONS],
  ["Outcomes of a node", OUTCOME_EXPLANATIONS],
  ["Failures of a step", FAILURE_EXPLANATIONS],
  ["Refused or failed commands", RUN_CODE_EXPLANATIONS],
  ["Errors in fleet files", FILE_CODE_EXPLANATIONS],
  ["Errors in resources, agents and upgrades", RESOURCE_CODE_EXPLANATIONS],
  ["Errors in syntax, encoding and secrets", TEXT_CODE_EXPLANATIONS],
  ["Decisions and trust changes in plans", PLAN_CODE_EXPLANATIONS],
  ["GitHub settings and comment commands", GITHUB_CODE_EXPLANATIONS],
]);

/** The meanings of this code call for different commands. */
const BOTH_MEANINGS: Meanings = {
  "rolled-back": [PENDING_REASON_EXPLANATIONS, OUTCOME_EXPLANATIONS].map((codes) => codes["rolled-back"]).join(" "),
};

const CODE_EXPLANATIONS: ReadonlyMap<string, string> = new Map(
  [REASON_MEANINGS, ...CODE_GROUPS.values(), BOTH_MEANINGS].flatMap((codes) => Object.entries(codes)),
);

/** Runs `explain CODE`, which prints the meaning of an error or status code. */
export function explain(code: string): CommandResult {
  const meaning = CODE_EXPLANATIONS.get(code);
  if (meaning !== undefined)
    return { exitCode: EXIT.ok, document: { code, meaning }, text: () => `${code}\n  ${meaning}\n` };
  const hint = didYouMeanHint(
    code,
    [...CODE_EXPLANATIONS.keys()],
    [{ ...recommendCommand("history"), before: "codes appear in errors, on the board and in " }],
  );
  return refused({ code: "unknown-code", message: `there is no explanation of ${code}`, hint }, EXIT.usage);
}
