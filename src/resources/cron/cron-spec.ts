import * as z from "zod";
import { account } from "../../model/scalar.ts";
import { commonKeys, environmentName, presenceSchema, withDefaultId } from "../common-keys.ts";
import { isCronSchedule } from "./schedule.ts";

export const cronSchema = z
  .strictObject({
    type: z.literal("cron"),
    ...commonKeys,
    name: z
      .string()
      .regex(/^[\w-]{1,100}$/, "must hold only letters, digits, _ and -, because cron ignores other file names")
      .describe("Names the file, `/etc/cron.d/rollcall-NAME`."),
    schedule: z
      .string()
      .refine(isCronSchedule, 'must be five fields such as "30 2 * * mon-fri", or a keyword such as "@daily"')
      .optional()
      .describe("Five cron fields, or a keyword such as `@daily`. At the end of a range, write Sunday as 7."),
    run: z
      .string()
      .regex(/^[^\0\r\n]+\n?$/, "must be one line; put a longer script in a file")
      .overwrite((text) => text.replace(/\n$/, ""))
      .optional()
      .describe("One line of shell. A `%` needs no escaping, and `\\%` also means `%`, as in a crontab."),
    user: account.default("root").describe("The user who runs it."),
    env: z
      .record(environmentName, z.string().regex(/^[^\p{Cc}"]*$/u, "must be one line without double quotes"))
      .optional()
      .describe("Variables such as `MAILTO` or `PATH`. Every user can read them, and cron does not expand `$NAME`."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

export type CronSpec = z.output<typeof cronSchema>;

/** Returns the declaration if it is of this type. */
export function asCron(spec: { readonly type: string }): CronSpec | undefined {
  return spec.type === "cron" ? (spec as CronSpec) : undefined;
}
