import * as z from "zod";
import { secretRef, secretRefText } from "../../model/secret/secret-ref.ts";
import { environmentName } from "../common-keys.ts";
import type { BoundResource } from "../contract.ts";
import type { CommandExecutionOptions } from "./command-script.ts";

export const commandEnvSchema = z.record(
  environmentName,
  z.union([
    z.string().regex(/^[^\0]*$/, "must not contain NUL"),
    z.strictObject({ secret_ref: secretRef.transform(secretRefText) }),
  ]),
);

export function secretRefs({ env = {} }: CommandExecutionOptions): readonly string[] {
  return Object.values(env).flatMap((value) => (typeof value === "string" ? [] : value.secret_ref));
}

export function missingSecrets({ spec, secrets }: BoundResource<CommandExecutionOptions>): readonly string[] {
  return secretRefs(spec).filter((reference) => (secrets?.valueOf(reference) ?? null) === null);
}
