import * as z from "zod";
import { displaySecretMarks } from "../templates/jinja/secret-marks.ts";
import type { ReviewableScript } from "./contract.ts";

export const shellCommandSchema = z
  .string()
  .max(65_536)
  .regex(/^[^\0]*\S[^\0]*$/, "must be a command");

/** The schema of `validate` for resource types that write a file. */
export const validateKeySchema = shellCommandSchema
  .regex(/%s/, "must contain %s, which stands for the new file")
  .optional()
  .describe(
    "A command that must accept the new file before it replaces the old one. `%s` is its path, and `%%` is a percent sign.",
  );

export function validationRuns({ validate }: { readonly validate?: string | undefined }): readonly ReviewableScript[] {
  return validate === undefined ? [] : [{ step: "validate", text: validate, as: "root" }];
}

/** Returns whether a command, as it is shown, can be stored and compared by runs that have no secrets. */
export function isFreeOfSecrets(command: string): boolean {
  return !displaySecretMarks(command).includes("<secret ");
}
