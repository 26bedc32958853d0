import { sha256Hex } from "../../kit/digest.ts";
import { PAYLOAD_DIRECTORY } from "../../model/node/state-directory.ts";
import type { StepText } from "../../model/node/step.ts";
import { strictScript } from "../strict-script.ts";
import { quote } from "../text.ts";
import script from "./steps.sh";

/**
 * Defines `rc_my_step SECONDS SHELL LOGIN PARCEL NODE DIGEST [ROUND_START]`, which runs a script in its payload directory. The script
 * is read from descriptor 5, because an argument would be visible to every user and to `pgrep -f`.
 */
export const STEP_FUNCTIONS = `rc_payloads=${PAYLOAD_DIRECTORY}
${script}`;

/** Returns a here-document that passes a text to the preceding command on descriptor 5. */
export function hereDocumentOnFd5(text: string): string {
  const end = `RC_${sha256Hex(text).slice(0, 16)}`;
  return `5<<'${end}'\n${text}\n${end}`;
}

/** Returns shell that runs a step. Its exit status is the step's own, or 124 after a timeout. */
export function renderStepCall(step: StepText, seconds: string): string {
  const { run, shell, runAs, parcel, node, payload, roundStart, stopsAt } = step;
  const words = [shell, runAs ?? "root", parcel, node, payload?.digest ?? "none"].map(quote);
  if (roundStart !== undefined) words.push(String(roundStart));
  return `rc_my_step ${seconds} ${words.join(" ")} ${hereDocumentOnFd5(stopsAt ? strictScript(run, stopsAt) : run)}`;
}
