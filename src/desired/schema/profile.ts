import * as z from "zod";
import { absolutePath, duration, name, positiveInteger } from "../../model/scalar.ts";
import { shellScriptSchema } from "../../resources/procedure/verify.ts";
import { RUNTIMES, runtimeOf } from "../../resources/upgrade/runtimes/index.ts";
import { UPGRADE_ACTION_NAMES } from "../../resources/upgrade/upgrade-spec.ts";

/** The first runtime is split off so that TypeScript knows that the list of schemas is not empty. */
const [first, ...others] = RUNTIMES;
const runtimes = [first.schema, ...others.map(({ schema }) => schema)] as const;

/** The schema of a map of template variables with string values. */
export const variableNamesSchema = z
  .record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/, "must hold only letters, digits and _"), z.string())
  .default({});

const command = z.strictObject({ command: shellScriptSchema });

/** The schema of `roster/profiles/<id>.yaml`, which describes how to upgrade one kind of service. */
export const profileSchema = z
  .strictObject({
    profile: name.describe("Must equal the file name without its extension. Nodes list it in `profiles:`."),
    node_type: name.optional().describe("A label for templates, such as `full`."),
    runtime: z
      .discriminatedUnion("type", runtimes)
      .describe(
        "What starts and stops the service: `{ type: systemd, service: api.service }` or `{ type: docker, container: api }`.",
      ),
    install_target: absolutePath
      .optional()
      .describe("The path of the binary that upgrades replace. Not used for containers."),
    data_dir: absolutePath
      .optional()
      .describe("Where the service keeps its state. No upgrade touches it; plans and incidents name it."),
    configs: z
      .array(absolutePath)
      .default([])
      .describe("Config files that are backed up before every upgrade, and restored with the binary."),
    version: command
      .optional()
      .describe(
        "A command that prints the version. Where it names the install_target, the file of the running process is run instead.",
      ),
    health: z
      .strictObject({
        application: command.optional().describe("Prints `ok`, `degraded` or `critical`."),
        sync: command.optional().describe("Prints `synced`, `syncing` or `stalled`."),
        restarts: positiveInteger.prefault("3").describe("This many restarts after a crash count as a crash loop."),
      })
      .prefault({}),
    timeouts: z
      .partialRecord(z.enum(UPGRADE_ACTION_NAMES), duration)
      .default({})
      .describe(
        "Timeouts of single actions, such as `{ acquire_artifact: 30m }`. From `stop_node` on, they can only be extended.",
      ),
    vars: variableNamesSchema.describe(
      "Variables of the templates of config files, as `{{ vars.NAME }}`; a node's own come first.",
    ),
    keep_backups: positiveInteger.prefault("3").describe("How many backups each node keeps."),
  })
  .superRefine(({ runtime, install_target }, { addIssue }) => {
    const isNamed = runtimeOf(runtime).programOf(runtime) !== null;
    if (isNamed !== (install_target !== undefined)) return;
    const message = isNamed ? "has no meaning for a container: remove it" : "is missing: the path of the program";
    addIssue({ code: "custom", path: ["install_target"], message });
  });

export type Profile = z.output<typeof profileSchema>;

/** Returns the binary's path or the container's name that upgrades of this profile replace. */
export function upgradeTargetOf({ runtime, install_target }: Pick<Profile, "runtime" | "install_target">): string {
  return runtimeOf(runtime).programOf(runtime) ?? install_target ?? "";
}
