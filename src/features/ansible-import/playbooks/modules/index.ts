import { untranslatable } from "../findings.ts";
import type { AnsibleTask } from "../task.ts";
import { ACCOUNT_MODULES } from "./accounts.ts";
import { ASSERTION_MODULES } from "./assertions.ts";
import { composeModule } from "./compose.ts";
import { DOWNLOAD_MODULES } from "./downloads.ts";
import { EDIT_MODULES } from "./edits.ts";
import { FILE_MODULES } from "./files.ts";
import type { ModuleTranslator } from "./module.ts";
import { PACKAGE_MODULES } from "./packages.ts";
import { SYSTEM_MODULES } from "./system.ts";

const MODULES: ReadonlyMap<string, ModuleTranslator> = new Map(
  Object.entries({
    ...ACCOUNT_MODULES,
    ...ASSERTION_MODULES,
    ...DOWNLOAD_MODULES,
    ...EDIT_MODULES,
    ...FILE_MODULES,
    ...PACKAGE_MODULES,
    ...SYSTEM_MODULES,
    docker_compose_v2: composeModule,
  }),
);

const INERT_MODULES =
  /^(debug|ping|setup|stat|slurp|find|getent|wait_for_connection|(gather|package|service)_facts|set_fact|include_vars)$/;
const INERT_META = /^(flush_handlers|noop|refresh_inventory|reset_connection|clear_host_errors)$/;

/** Returns whether a task changes nothing on the node. It is dropped, and any task that uses its result is reported. */
export function isInert({ module, args }: AnsibleTask): boolean {
  return INERT_MODULES.test(module) || (module === "meta" && INERT_META.test(String(args._raw)));
}

const ADVICE: readonly (readonly [modules: RegExp, instead: string])[] = [
  [/^(rpm_key|yum_repository|deb822_repository)$/, "Write a package_repository with its key."],
  [/^(pam_limits|known_hosts)$/, "Write a line with match, or manage the whole file."],
  [/^docker_(compose|container)$/, "Write a compose resource."],
  [/^docker_login$/, "Put the login under registries of the compose resource."],
  [/^docker_compose_v2_pull$/, "Remove it: a compose resource pulls its images before it changes a container."],
  [/^synchronize$/, "Write a directory with source."],
  [/^(wait_for|uri)$/, "Add a check under health, or write a command with unless."],
  [/^meta$/, "Add the opposite condition to the resources below, and to those of the play's later roles."],
  [/^reboot$/, "Set reboot: if-needed on the role."],
  [/^script$/, "Ship the script as a file, and run it with a command that has unless or creates."],
];

export function findModuleTranslator(name: string): ModuleTranslator {
  return (
    MODULES.get(name) ??
    untranslatable(`the module ${name} has no equivalent`, ADVICE.find(([modules]) => modules.test(name))?.[1])
  );
}
