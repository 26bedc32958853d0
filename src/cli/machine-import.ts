import { posix } from "node:path";
import { type Command, Option } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import { RefusedError } from "../kit/expected-error.ts";
import type { FileContent } from "../model/file-content.ts";
import { recommendCommand } from "../model/next-step.ts";
import { EXIT, refused } from "../output/result.ts";
import { collectOption, GENERATION_OPTION } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { openScanner, SCAN_OPTION } from "./roster/sync.ts";

interface ImportFlags {
  readonly ansible?: string;
  readonly playbookDir?: readonly string[];
  readonly name?: string;
  readonly class?: readonly string[];
  readonly role?: string;
  readonly port?: string;
  readonly user?: string;
  readonly become?: string;
  readonly jump?: string;
  readonly scan: boolean;
  readonly stacks: boolean;
  readonly sources?: string;
  readonly generation?: number | null;
}

/** Adds the `node import` command, which imports a running machine or an Ansible inventory. */
export function addNodeImportCommand(node: Command, run: ActionWrapper): void {
  node
    .command("import")
    .description("import a running machine, read-only, or the hosts of an Ansible inventory")
    .argument("[address]", "host name or IP address of the machine")
    .option("--ansible <inventory>", "the inventory's file or directory: a node for each host")
    .option("--playbook-dir <dir>", "with --ansible: also read the group_vars and host_vars there", collectOption)
    .option("--name <name>", "name of the node (default: its host name)")
    .option("--class <class>", "its class; with --ansible: a group that is a class (repeatable)", collectOption)
    .option("--role <role>", "role to write, or one of another machine to compare it with (default: the node's name)")
    .option("--port <port>", "SSH port")
    .option("--user <user>", "SSH user")
    .option("--become <how>", "how to become root: sudo or none")
    .option("--jump <node>", "jump host, another node of the roster")
    .option(...SCAN_OPTION)
    .option("--stacks", "also import each running Compose project as an enforced role", false)
    .addOption(
      new Option(
        "--sources <dir>",
        "like --stacks, but reference the stacks that git tracks below DIR, a path from the repository's root",
      ).implies({ stacks: true }),
    )
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, address: string | undefined, flags: ImportFlags) => {
        const { ansible, class: classes = [], generation = null } = flags;
        if ((address === undefined) === (ansible === undefined)) {
          const hint = [
            recommendCommand("node import", "ADDRESS"),
            recommendCommand("node import", "--ansible", "INVENTORY"),
          ];
          return refused({ code: "usage", message: "specify an address or an inventory", hint }, EXIT.usage);
        }

        if (ansible !== undefined && (flags.scan || flags.stacks)) {
          const hint = [recommendCommand("node import", "ADDRESS", "--scan", "--stacks")];
          return refused(
            { code: "usage", message: "--scan, --stacks and --sources need an address", hint },
            EXIT.usage,
          );
        }

        if (ansible !== undefined) {
          const { readInventoryFiles } = await import("../adapters/files/inventory-files.ts");
          const { runImportAnsible } = await import("../features/ansible-import/import-ansible.ts");
          return runImportAnsible(fleet.editor, {
            ...readInventoryFiles([ansible], flags.playbookDir ?? []),
            classes,
            generation,
          });
        }

        const { runImportNode } = await import("../features/machine-import/import-node.ts");
        const { name = null, role = null, port = null, user = null, become = null, jump = null } = flags;
        const way = { address: address ?? "", port, user, become, jump };
        const sources = flags.sources === undefined ? undefined : await readSources(fleet.directory, flags.sources);
        const wanted = { ...way, name, role, class: classes.at(-1) ?? null, stacks: flags.stacks, sources, generation };

        return runImportNode(
          {
            ...fleet,
            connect: (knownHosts, work) => fleet.overNodes(work, { knownHosts }),
            scanner: flags.scan ? await openScanner() : null,
            cipher: await fleet.openCipher(),
            publicKeys,
          },
          wanted,
        );
      }),
    );
}

async function readSources(root: string, typed: string): Promise<ReadonlyMap<string, FileContent>> {
  const { readTrackedFiles } = await import("../adapters/files/desired-files.ts");
  const directory = posix.resolve("/", typed).slice(1);
  const files = await readTrackedFiles(root, directory);
  if (files.size > 0) return files;
  throw new RefusedError({
    code: "source-missing",
    message: `git tracks no file at /${directory}`,
    hint: "give --sources a directory of the fleet's repository, by its path from that repository's root",
  });
}

async function publicKeys(): Promise<readonly string[]> {
  const { controllerPublicKeys } = await import("../adapters/ssh/keys/private-keys.ts");
  const keys = await controllerPublicKeys(originalEnvironment());
  return "message" in keys ? [] : keys;
}
