import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Command } from "commander";
import { recommendCommand } from "../model/next-step.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import { collectOption, GENERATION_OPTION } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

interface ImportFlags {
  readonly inventory?: readonly string[];
  readonly role?: readonly string[];
  readonly rolesPath?: readonly string[];
  readonly playbookDir?: readonly string[];
  readonly extraVars?: readonly string[];
  readonly vaultPasswordFile?: readonly string[];
  readonly system?: readonly string[];
  readonly class?: readonly string[];
  readonly become?: boolean;
  readonly bridge?: boolean;
  readonly notSecret?: readonly string[];
  readonly generation?: number | null;
}

export function addImportCommands(program: Command, run: ActionWrapper): void {
  program
    .command("import")
    .description("translate the configuration of another tool")
    .command("ansible")
    .description("translate playbooks, roles and an inventory; runs nothing and contacts no node")
    .argument("[playbooks...]", "the playbooks, in the order in which they are run")
    .option(
      "-i, --inventory <path>",
      "an inventory file or directory (repeatable; default: that of ansible.cfg)",
      collectOption,
    )
    .option("--role <dir>", "a role to translate without a play (repeatable)", collectOption)
    .option("--roles-path <dir>", "another directory with roles or collections (repeatable)", collectOption)
    .option("--playbook-dir <dir>", "another directory with group_vars and host_vars (repeatable)", collectOption)
    .option("-e, --extra-vars <name=value>", "a variable that you pass to ansible-playbook (repeatable)", collectOption)
    .option(
      "--vault-password-file <file>",
      "a file with a vault password, to read the variable names of encrypted files (repeatable)",
      collectOption,
    )
    .option(
      "--system <name>",
      "an operating system of the nodes, such as debian-12 or rocky; tasks for others are left out (repeatable)",
      collectOption,
    )
    .option("-b, --become", "you pass --become to ansible-playbook")
    .option("--bridge", "run each role that would have a TODO with Ansible on the node, instead of translating it")
    .option(
      "--not-secret <file[:line]>",
      "a file or line of the project that only looks like a secret, and is copied as it is (repeatable)",
      collectOption,
    )
    .option("--class <group>", "a group that is a class (repeatable)", collectOption)
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, named: readonly string[], flags: ImportFlags) => {
        const playbooks = named.map((path) => resolve(path));
        const roles = (flags.role ?? []).map((path) => resolve(path));
        const paths = [...playbooks, ...roles];
        const settings = (flags.extraVars ?? []).map((setting) => /^(\w+)=(.*)$/s.exec(setting)?.slice(1) ?? []);
        if (paths[0] === undefined) return usage("specify a playbook or a role");
        const problem = await problemOf(paths, settings, flags.system ?? []);
        if (problem !== null) return usage(problem);

        const { ansibleSource } = await import("../features/ansible-import/adapters/ansible-source.ts");
        const { readInventoryFiles } = await import("../adapters/files/inventory-files.ts");
        const { runImportPlaybooks } = await import("../features/ansible-import/import-playbooks.ts");
        const { vaultReader } = await import("../features/ansible-import/adapters/ansible-vault.ts");
        const { variableNames } = await import("../features/ansible-import/inventory/vault-names.ts");

        const source = ansibleSource(dirname(paths[0]), [...(flags.rolesPath ?? []), ...new Set(roles.map(dirname))]);
        const configured = playbooks.length === 0 ? [] : (source.settings.get("inventory")?.split(",") ?? []);
        const inventories = flags.inventory ?? configured.map((path) => resolve(source.root, path.trim()));

        const notSecret = (flags.notSecret ?? []).map((written) => filePartOf(written, source.root));
        const unknown = notSecret.find(({ path }) => !statSync(path, { throwIfNoEntry: false })?.isFile());
        if (unknown !== undefined) return usage(`--not-secret takes FILE or FILE:LINE, and ${unknown.path} is no file`);

        return runImportPlaybooks(fleet.editor, {
          source: {
            ...source,
            settings: withFlags(source.settings, flags),
            readVault: vaultReader(flags.vaultPasswordFile ?? [], variableNames),
          },
          playbooks,
          roles,
          inventory: readInventoryFiles(inventories, [...(flags.playbookDir ?? []), ...playbooks.map(dirname)]).files,
          hasInventory: inventories.length > 0,
          notSecret,
          extraVariables: Object.fromEntries(settings),
          systems: flags.system ?? [],
          bridge: flags.bridge === true,
          classes: flags.class ?? [],
          generation: flags.generation ?? null,
        });
      }),
    );
}

/** Ansible gives `--become` the place of the setting in ansible.cfg, which plays and variables override. */
function withFlags(settings: ReadonlyMap<string, string>, { become }: ImportFlags): ReadonlyMap<string, string> {
  return become ? new Map(settings).set("become", "true") : settings;
}

async function problemOf(
  paths: readonly string[],
  settings: readonly (readonly string[])[],
  systems: readonly string[],
): Promise<string | null> {
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) return `${missing} does not exist`;
  if (settings.some((setting) => setting.length === 0)) return "-e takes NAME=VALUE";

  const { DISTRIBUTION_NAMES, factsOfSystem } = await import("../features/ansible-import/playbooks/systems.ts");
  const isUnknown = systems.some((name) => factsOfSystem(name) === undefined);
  return isUnknown
    ? `--system takes NAME or NAME-VERSION, where NAME is one of ${DISTRIBUTION_NAMES.join(", ")}`
    : null;
}

/** The report names files from the root of the Ansible project, and a shell completes them from the working directory. */
function filePartOf(written: string, root: string): { readonly path: string; readonly line: number | null } {
  const [, file = written, line] = /^(.+):([1-9]\d*)$/s.exec(written) ?? [];
  const inProject = resolve(root, file);
  return {
    path: existsSync(inProject) || !existsSync(file) ? inProject : resolve(file),
    line: line === undefined ? null : Number(line),
  };
}

function usage(message: string): CommandResult {
  const hint = [
    recommendCommand("import ansible", "PLAYBOOK", "-i", "INVENTORY"),
    recommendCommand("import ansible", "--role", "DIR"),
  ];
  return refused({ code: "usage", message, hint }, EXIT.usage);
}
