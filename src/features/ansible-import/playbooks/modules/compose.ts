import { untranslatable } from "../findings.ts";
import { containsJinja } from "../values.ts";
import type { ImportedResourceFields, ModuleArguments } from "./module.ts";

/** The default of `step_timeout`, which also covers pulls and so must not be shortened. */
const STEP_TIMEOUT_SECONDS = 180;

/**
 * Translates `docker_compose_v2` to the draft of a stack, which `completeStacks` joins with the tasks that write its
 * files. The state `restarted` is kept, and later becomes a trigger if the task is a handler.
 */
export function composeModule(args: ModuleArguments): readonly ImportedResourceFields[] {
  // A Compose file with `build` is refused, and the two keys for removals apply only to `state: absent`.
  args.ignore("build", "wait", "remove_orphans", "remove_images", "remove_volumes", "check_files_existing");
  args.allow({ dependencies: true, renew_anon_volumes: false, assume_yes: false });

  const state = args.choice("state", ["present", "restarted"]);
  const isForced = args.choice("recreate", ["auto", "always"]) === "always";
  const pull = args.choice("pull", ["policy", "missing", "always", "never"]);
  if (pull === "always")
    args.caveat("a tag that has moved is no longer pulled by every run", "Give each release its own tag.");

  if (pull === "never") args.caveat("missing images are now pulled", "Give the services pull_policy: never.");
  if (args.raw("timeout") !== undefined)
    args.caveat("timeout is not applied", "Give the services a stop_grace_period.");
  if (args.user !== undefined)
    args.caveat("Compose now runs as root, with root's engine and logins", "Put the logins under registries.");

  const seconds = args.settled("wait_timeout") ?? "0";
  const definition = args.value("definition");
  return [
    {
      type: "compose",
      name: args.valueAsText("project_name"),
      path: definition === undefined ? args.path("project_src") : undefined,
      definition,
      files: fileNames(args),
      profiles: args.list("profiles"),
      timeout: Number(seconds) <= STEP_TIMEOUT_SECONDS ? undefined : `${args.text("wait_timeout")}s`,
      state: state === "restarted" || isForced ? "restarted" : undefined,
    },
  ];
}

function fileNames(args: ModuleArguments): readonly string[] | undefined {
  const files = args.list("files");
  if (files === undefined) return undefined;
  if (!Array.isArray(files) || containsJinja(files)) untranslatable("files depends on a variable", "List the files.");
  return files.length === 0 ? undefined : files.map((name) => String(name).replace(/^\.\//, ""));
}
