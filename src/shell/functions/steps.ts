import { sha256Hex } from "../../kit/digest.ts";
import { PAYLOAD_DIRECTORY } from "../../model/node/state-directory.ts";
import type { StepText } from "../../model/node/step.ts";
import { quote } from "../text.ts";
import script from "./steps.sh";

/**
 * `rc_my_step SECONDS SHELL LOGIN PARCEL NODE DIGEST`, the text on descriptor 5: in an argument every user of the node could read it,
 * and `pgrep -f` would find the shell that carries it. The shell reads all of it before it runs any, and begins where its payload is.
 */
export const STEP_FUNCTIONS = `rc_payloads=${PAYLOAD_DIRECTORY}
${script}`;

/** The text as a document on descriptor 5, after the command that reads it. */
export function onFive(text: string): string {
  const end = `RC_${sha256Hex(text).slice(0, 16)}`;
  return `5<<'${end}'\n${text}\n${end}`;
}

/** Runs a step; its exit status is the text's own, and 124 when its time ran out. */
export function callStep({ run, shell, runAs, parcel, node, payload }: StepText, seconds: string): string {
  const words = [shell, runAs ?? "root", parcel, node, payload?.digest ?? "none"].map(quote);
  return `rc_my_step ${seconds} ${words.join(" ")} ${onFive(run)}`;
}
