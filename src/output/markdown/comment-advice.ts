import {
  adviceOf,
  effectOf,
  formatAction,
  freezeWords,
  type Hint,
  leadOf,
  type NextStep,
  type NodeEditCommand,
  REASON_FLAG,
  type ReconcileOverride,
  rollbackWords,
  rolloutWords,
} from "../../model/next-step.ts";
import { type Paint, PLAIN } from "../text/colour.ts";
import { truncateText } from "../text/truncate-text.ts";
import { markdownCode, markdownText } from "./markdown-text.ts";

/** Words, or a comment that the reader can copy. */
type Part = string | { readonly comment: string };

/** An instruction can quote text of any length from git. */
const MAX_WORDS_LENGTH = 1000;

/** The paint of a command's output in a reply. Its advice is what a reader without a clone can do. */
export const COMMENT_PAINT: Paint = {
  ...PLAIN,
  step: (step) => partsOf(step).map(plainText).join("") + effectOf(step),
};

/** Formats advice as Markdown, with each comment as code. `place` is Markdown that follows each command. */
export function markdownAdvice(hint: Hint, place = ""): string {
  return adviceOf(hint)
    .map((step) => partsOf(step).map(markdown).join("") + place + effectOf(step))
    .join(", or ");
}

function plainText(part: Part): string {
  return typeof part === "string" ? part : part.comment;
}

function markdown(part: Part): string {
  return typeof part === "string" ? markdownText(truncateText(part, MAX_WORDS_LENGTH)) : markdownCode(part.comment);
}

function partsOf(step: NextStep): readonly Part[] {
  return [leadOf(step), ...onGitHub(step), step.after ?? ""];
}

/** The input of the reconcile workflow for each override. */
const INPUTS: Readonly<Record<ReconcileOverride, string>> = {
  "take-over-lock": "take_over_lock",
  "main-rewritten": "main_rewritten",
  "state-lost": "accept_escalation",
};

function onGitHub(step: NextStep): readonly Part[] {
  switch (step.do) {
    case "follow":
      return [step.text];
    case "run":
      return [step.command];
    case "bump":
      return ["open a pull request with any edit in roster/, and comment ", comment("bump"), " on it"];
    case "reconcile":
      return step.override === undefined
        ? [comment("reconcile")]
        : [`start reconcile.yml under Actions with a reason in ${INPUTS[step.override]}`];
    case "freeze":
      return [comment(...freezeWords(step))];
    case "accept":
    case "unfreeze":
      return [comment(step.do)];
    case "show-board":
      return [comment("status")];
    case "revert-commit":
      return [comment("revert"), " on the merged pull request"];
    case "create-parcel":
      return ["add parcels/ID/parcel.yaml in a pull request"];
    case "revert":
      return [comment("revert", step.unit)];
    case "roll-back-role":
      return [step.withData ? `on the command line, ${formatAction(step)}` : comment(...rollbackWords(step))];
    case "withdraw":
      return [comment("revert", step.unit, REASON_FLAG)];
    case "show-status":
    case "list-nodes":
      return [comment("status", step.unit)];
    case "show-history":
      return [step.unit === undefined ? "see the commits of the branch observed" : "see the runs under Actions"];
    case "list-roster":
      return ["see the files in roster/nodes/"];
    case "show-node":
      return [comment("check", step.node)];
    case "apply":
    case "check":
    case "audit":
      return [comment(step.do, step.unit ?? "", ...(step.nodes ?? []))];
    default:
      return ["node" in step ? nodeEdit(step) : comment(...rolloutWords(step))];
  }
}

function nodeEdit(edit: NodeEditCommand): Part {
  const inFile = (words: string): string => `in a pull request, edit roster/nodes/${edit.node}.yaml and ${words}`;
  switch (edit.do) {
    case "mark-down":
      return comment("down", edit.node, REASON_FLAG);
    case "mark-up":
      return comment("up", edit.node);
    case "enable":
      return inFile("remove enabled: false");
    case "adopt":
      return inFile("add adopt");
    case "decline":
      return inFile(`add ${edit.unit} to declines`);
    case "claim":
      return comment("claim", edit.node, edit.unit, REASON_FLAG);
    case "set-machine-id":
      return inFile(`set machine_id: ${edit.machineId}`);
  }
}

/** An empty word is left out, such as the unit of a command that applies to the pull request on which it stands. */
function comment(...words: readonly string[]): Part {
  return { comment: ["/rollcall", ...words.filter((word) => word !== "")].join(" ") };
}
