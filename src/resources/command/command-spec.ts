import * as z from "zod";
import { absolutePath, account, boolean, text } from "../../model/scalar.ts";
import { commonKeys, unitNames, withDefaultId } from "../common-keys.ts";
import { shellCommandSchema } from "../validate-key.ts";
import { commandEnvSchema } from "./command-env.ts";

export const commandSchema = z
  .strictObject({
    type: z.literal("command"),
    ...commonKeys,
    run: shellCommandSchema.describe(
      "Shell lines, run by sh with `LC_ALL=C` and stdin closed. The first command that fails, also in a pipe, fails the script, unless that begins with `set +e`. It may take `defaults.step_timeout` (180s).",
    ),
    creates: absolutePath.optional().describe("A path that the command creates. It runs only while that is missing."),
    unless: shellCommandSchema
      .optional()
      .describe(
        "A read-only check, limited to 30 seconds. The command runs when it fails, and it must pass afterwards. Audits run it too.",
      ),
    explain: boolean
      .optional()
      .describe("true: what a failing `unless` prints is shown as the reason, and stored in observed state."),
    run_on: z
      .array(text)

      .optional()
      .describe(
        "Ids of resources above. The command also runs when one of them changes, even if that run is interrupted.",
      ),
    undo: shellCommandSchema
      .optional()
      .describe(
        "Reverses the command in a rollback, and must be safe to repeat. It runs first. After a change in `run_on`, it runs once the files are restored if it equals `run`, or if the command was only repeated for files that existed.",
      ),
    may_restart: unitNames.describe(
      "Services that the command restarts if it finds that necessary. Plans say so, and their roles are drained for it.",
    ),
    user: account.optional().describe("Who runs `run`, `unless` and `undo`. Default: root."),
    cwd: absolutePath.optional().describe("Their working directory. Default: `/`."),
    env: commandEnvSchema.optional().describe("Their environment: name → value, or `{ secret_ref: … }`."),
    idempotent: boolean
      .prefault("true")
      .describe(
        "false: the command may change something each time it runs. Needs a reason, and stays a warning in every report.",
      ),
    reason: text.optional().describe("Why idempotent is false, for whoever reads the warning."),
  })
  .transform(withDefaultId);

export type CommandSpec = z.output<typeof commandSchema>;

/** Returns the declaration if it is of this type. */
export function asCommand(spec: { readonly type: string }): CommandSpec | undefined {
  return spec.type === "command" ? (spec as CommandSpec) : undefined;
}
