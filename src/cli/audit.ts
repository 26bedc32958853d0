import type { Command } from "commander";
import { originalEnvironment } from "../adapters/system/environment.ts";
import { type CommandResult, EXIT, refused } from "../output/result.ts";
import type { Selection } from "../workspace/selectors.ts";
import { collectOption, GENERATION_OPTION, parseDurationOption } from "./options.ts";
import type { ActionWrapper } from "./output.ts";

/** Adds the commands that connect to nodes. */
export function addNodeCommands(program: Command, run: ActionWrapper): void {
  addNodeSelectingCommand(program, "check", "show how nodes differ from the repository, read-only")
    .option("--diff", "also show how file content differs, except secrets", false)
    .action(
      run(async (fleet, nodes: string[], options: CheckFlags) => {
        const { runCheck } = await import("../features/audit/check.ts");
        const wanted = { ...selectionFromFlags(nodes, options), diff: options.diff };
        return fleet.overNodes((open) => runCheck({ ...fleet, open }, wanted));
      }),
    );

  addNodeSelectingCommand(program, "ps", "show what runs on the nodes now: versions, health, backups and disks").action(
    run(async (fleet, nodes: string[], options: SelectionFlags) => {
      const { runPs } = await import("../features/audit/ps/ps.ts");
      return fleet.overNodes((open) => runPs({ ...fleet, open }, selectionFromFlags(nodes, options)));
    }),
  );

  addAsk(program, run);
  addKeep(program, run);
  addKey(program, run);
  addNodeSelectingCommand(program, "apply", "apply what main declares and repair drift, then verify it on the nodes")
    .option("--dry-run", "show what would change, without changing it", false)
    .option("--diff", "with --dry-run: also show how file content would change", false)
    .option("--allow-unmerged", "apply what is not on main, without canary or stages; needs --reason", false)
    .option(
      "--allow-unrecorded",
      "apply the last fetched commit while the remote is unreachable; needs --reason",
      false,
    )
    .option("--reason <text>", "reason, kept in the observed state")
    .option(
      "--wait <duration>",
      "wait for nodes that do not answer yet, such as 10m (default: no wait)",
      parseDurationOption("10m"),
    )
    .action(
      run(async (fleet, nodes: string[], options: ApplyFlags) => {
        const { runApply } = await import("../features/rollouts/apply/apply.ts");
        const { dryRun, diff, allowUnmerged, allowUnrecorded, reason = null, wait: waitMs = null } = options;
        const wanted = {
          ...selectionFromFlags(nodes, options),
          dryRun,
          diff,
          allowUnmerged,
          allowUnrecorded,
          reason,
          waitMs,
        };

        const { repository, store } = allowUnrecorded ? await fleet.unrecorded() : fleet;
        const record = { store, signatures: fleet.signatures, ...(await fleet.caller()) };
        return fleet.overNodes((open) => runApply(repository, open, wanted, record));
      }),
    );

  addNodeSelectingCommand(
    program,
    "audit",
    "check the whole fleet: drift, nodes not responding, nodes marked down; records the result, on which heal acts",
  ).action(
    run(async (fleet, nodes: string[], options: SelectionFlags) => {
      const { runAudit } = await import("../features/audit/audit.ts");
      return fleet.overNodes((open) => runAudit({ ...fleet, open }, selectionFromFlags(nodes, options)));
    }),
  );
}

function addKeep(program: Command, run: ActionWrapper): void {
  program
    .command("keep")
    .description("edit the repository so that it declares a manual change of a file or a package version")
    .argument("<node>", "the node that has the change")
    .argument("<item>", "as check and audit name it, such as /etc/motd or package:curl")
    .option("--sha256 <hash>", "keep only this content; it confirms a stack's file that others can write")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, node: string, item: string, options: { generation?: number | null; sha256?: string }) => {
        const { generation = null, sha256 } = options;
        const { runKeep } = await import("../features/keep/keep.ts");
        return fleet.overNodes((open) => runKeep({ ...fleet, open }, { node, item, generation, sha256 }));
      }),
    );
}

function addKey(program: Command, run: ActionWrapper): void {
  program
    .command("key")
    .description("manage the controller's SSH key")
    .command("rotate")
    .description(
      "install a new key, or its certificate's CA, on every node; remove the old key once the new one works everywhere",
    )
    .argument("<file>", "the new private key, without a passphrase")
    .action(
      run(async (fleet, file: string) => {
        const { controllerPublicKeys } = await import("../adapters/ssh/keys/private-keys.ts");
        const { runRotateKey } = await import("../features/roster/access/rotate-key.ts");
        const environment = { ROLLCALL_SSH_KEY_FILE: file };
        const old = await controllerPublicKeys(originalEnvironment());
        const renewed = await controllerPublicKeys(environment);
        if ("message" in old) return unusableKey(old.message);
        if ("message" in renewed) return unusableKey(renewed.message);

        const [added = ""] = renewed;
        const rotation = { added: `${added} rollcall`, removed: old.filter((key) => key !== added).map(blobOf) };
        if (old.includes(added) && rotation.removed.length === 0)
          return unusableKey(`${file} is the same key that rollcall uses now; create a new one with ssh-keygen`);

        const { holder } = await fleet.caller();
        // The SSH agent is disabled, because its other keys would hide whether the old key still works.
        return fleet.overNodes(
          (open) =>
            fleet.overNodes((openNew) => runRotateKey({ ...fleet, open, openNew }, rotation, holder), { environment }),
          { environment: { ...originalEnvironment(), SSH_AUTH_SOCK: "" } },
        );
      }),
    );
}

/** Adds the `node leave` command. */
export function addNodeLeaveCommand(node: Command, run: ActionWrapper): void {
  node
    .command("leave")
    .description("remove rollcall's own files from a machine that is no longer in the roster; what was applied stays")
    .argument("<node>", "its former name")
    .action(
      run(async (fleet, name: string) => {
        const { findFormerNode, runNodeLeave } = await import("../features/roster/access/leave.ts");
        const former = await findFormerNode(fleet, name);
        if ("exitCode" in former) return former;
        const { holder } = await fleet.caller();
        return fleet.overNodes((open) => runNodeLeave({ ...fleet, open }, former, holder), {
          knownHosts: former.knownHosts,
        });
      }),
    );
}

function unusableKey(message: string): CommandResult {
  const hint = "set ROLLCALL_SSH_KEY_FILE to the key that the nodes accept now, and pass the new key as the argument";
  return refused({ code: "key", message, hint }, EXIT.usage);
}

function blobOf(key: string): string {
  return key.slice(key.lastIndexOf(" ") + 1);
}

function addAsk(program: Command, run: ActionWrapper): void {
  const fact = "updates, package:openssl, service:ssh.service or file:/etc/hosts";
  const command = program.command("ask").description("ask many nodes for one fact, read-only").argument("<fact>", fact);
  withSelection(command).action(
    run(async (fleet, written: string, nodes: string[], options: SelectionFlags) => {
      const { runFactQuery } = await import("../features/audit/ask/ask.ts");
      return fleet.overNodes((open) => runFactQuery({ ...fleet, open }, written, selectionFromFlags(nodes, options)));
    }),
  );
}

export interface SelectionFlags {
  readonly node?: readonly string[];
  readonly role?: readonly string[];
  readonly class?: readonly string[];
  readonly label?: readonly string[];
  readonly group?: readonly string[];
  readonly unit?: string;
}

interface CheckFlags extends SelectionFlags {
  readonly diff: boolean;
}

interface ApplyFlags extends CheckFlags {
  readonly dryRun: boolean;
  readonly allowUnmerged: boolean;
  readonly allowUnrecorded: boolean;
  readonly reason?: string;
  readonly wait?: number;
}

export function addNodeSelectingCommand(program: Command, verb: string, description: string, names?: string): Command {
  return withSelection(program.command(verb).description(description), names);
}

export function withSelection(command: Command, names = "node names or aliases (default: all)"): Command {
  return command
    .argument("[nodes...]", names)
    .option("--node <pattern>", "nodes whose name matches, such as 'web-*' (repeatable)", collectOption)
    .option("--class <class>", "only nodes of this class (repeatable)", collectOption)
    .option("--label <key=value>", "only nodes with this label", collectOption)
    .option("--group <name>", "only nodes of this group", collectOption)
    .option("--role <role>", "only this role, on the nodes that have it (repeatable)", collectOption)
    .option("--unit <unit>", "only this unit, role:<name>");
}

export function selectionFromFlags(nodes: readonly string[], flags: SelectionFlags): Selection {
  const { node = [], role = [], class: classes = [], label = [], unit = null } = flags;
  return { nodes, patterns: node, roles: role, classes, labels: label, groups: flags.group ?? [], unit };
}
