import type { Command } from "commander";
import type { NodeFlags } from "../features/roster/nodes/node-edit.ts";
import type { UnitStatementFlags } from "../features/roster/nodes/node-statements.ts";
import { addAgentEdits } from "./agents.ts";
import type { FleetContext } from "./fleet.ts";
import { addNodeImportCommand } from "./machine-import.ts";
import { AT_OPTION, collectOption, fleetAsOf, GENERATION_OPTION, parseWholeNumber } from "./options.ts";
import type { ActionWrapper } from "./output.ts";
import { addKeyCommand, addNodeLeaveCommand } from "./roster/access.ts";
import { addBootstrap } from "./roster/bootstrap.ts";
import { addNodeFactsCommand } from "./roster/facts.ts";
import { addInit, addValidate } from "./roster/repository.ts";
import { addNodeSyncCommand, openScanner, SCAN_OPTION } from "./roster/sync.ts";
import { addVendorCommands } from "./roster/vendor.ts";

interface Guard {
  readonly generation?: number | null;
}

/** Adds the commands that create a fleet, and read and edit its files. */
export function addRosterCommands(program: Command, run: ActionWrapper): void {
  addInit(program, run);
  addValidate(program, run);
  addVendorCommands(program, run);
  addBootstrap(program, run);
  addKeyCommand(program, run);

  const node = program.command("node").description("list, show and edit the nodes of the roster");
  addReaders(node, run);
  addNodeLeaveCommand(node, run);
  addNodeImportCommand(node, run);
  addNodeSyncCommand(node, run);
  addNodeFactsCommand(node, run);
  addWriter(node, run, "add", "add a node");
  addWriter(node, run, "set", "change fields of a node: key=value, labels.key=value, list+=item, list-=item");

  node
    .command("remove")
    .description("remove a node from the roster")
    .argument("<name>")
    .option(...GENERATION_OPTION)
    .action(
      run(async ({ editor }, name: string, { generation = null }: Guard) => {
        const { runNodeRemove } = await import("../features/roster/nodes/node-edit.ts");
        return runNodeRemove(editor, { name, generation });
      }),
    );

  node
    .command("rename")
    .description("rename a node; the old name stays as an alias")
    .argument("<name>")
    .argument("<new-name>")
    .option(...GENERATION_OPTION)
    .action(
      run(async ({ editor }, from: string, to: string, { generation = null }: Guard) => {
        const { runNodeRename } = await import("../features/roster/nodes/node-edit.ts");
        return runNodeRename(editor, { from, to, generation });
      }),
    );

  addStatements(node, run);
  addAdopt(node, run);
  addAgentEdits(node, run);
  program
    .command("fleet")
    .description("manage the fleet's identity")
    .command("identity")
    .description("make a copied repository a separate fleet")
    .requiredOption("--new", "generate a new id, and use this repository's remote as home")
    .option(...GENERATION_OPTION)
    .action(
      run(async (fleet, { generation = null }: Guard) => {
        const { runNewIdentity } = await import("../features/roster/fleet-identity.ts");
        return runNewIdentity(fleet, { generation });
      }),
    );

  const counter = program
    .command("generation")
    .description("show or increment the counter that rises with every change");
  counter
    .command("show")
    .description("print the generation of the working tree")
    .action(
      run(async ({ repository }) => {
        const { runGenerationShow } = await import("../features/roster/generation.ts");
        return runGenerationShow(repository);
      }),
    );

  counter
    .command("bump")
    .description("increment the generation, and the version of each role that changed")
    .option(...GENERATION_OPTION)
    .option("--above <n>", "set it higher than this number", parseWholeNumber)
    .option("--base <ref>", "also above this commit: its generation, and versions of its roles")
    .action(
      run(async (fleet, { generation = null, above, base }: Guard & { above?: number; base?: string }) => {
        const { runGenerationBump } = await import("../features/roster/generation.ts");
        return runGenerationBump(fleet, { generation, above: above ?? null, bases: base === undefined ? [] : [base] });
      }),
    );
}

function addReaders(node: Command, run: ActionWrapper): void {
  node
    .command("list")
    .description("list all nodes: class, address, units, last answer")
    .option(...AT_OPTION)
    .action(
      run(async (fleet, { at }: { readonly at?: Date }) => {
        const { runNodeList } = await import("../features/roster/nodes/node-read.ts");
        const ports = await fleetAsOf(fleet, at);
        return "exitCode" in ports ? ports : runNodeList(ports);
      }),
    );
  node
    .command("show")
    .description("show one node: what it has, since when, from which commit, and what differs")
    .argument("<name>", "name or alias")
    .option(...AT_OPTION)
    .action(
      run(async (fleet, name: string, { at }: { readonly at?: Date }) => {
        const { runNodeShow } = await import("../features/roster/nodes/node-read.ts");
        const ports = await fleetAsOf(fleet, at);
        return "exitCode" in ports ? ports : runNodeShow(ports, name);
      }),
    );
}

function addWriter(node: Command, run: ActionWrapper, verb: "add" | "set", description: string): void {
  const command = node
    .command(verb)
    .description(description)
    .argument("<name>")
    .argument("[changes...]", "key=value, labels.key=value, roles+=edge, roles-=edge")
    .option(...GENERATION_OPTION)
    .option("--class <class>", "kind of machine, for choosing canaries")
    .option("--os <os>", "linux, windows or macos")
    .option("--address <address>", "host name or IP address")
    .option("--port <port>", "SSH port")
    .option("--user <user>", "SSH user")
    .option("--become <how>", "how to become root: sudo or none")
    .option("--jump <node>", "jump host, another node of the roster")
    .option("--machine-id <sha256>", "SHA-256 of its /etc/machine-id")
    .option("--role <role>", "add a role (repeatable)", collectOption)
    .option("--alias <alias>", "add an alias", collectOption)
    .option("--label <key=value>", "add a label", collectOption)
    .option("--var <key=value>", "add a variable", collectOption)
    .action(
      run(async (fleet, name: string, changes: string[], options: NodeFlags & Guard & { scan?: boolean }) => {
        const { runNodeAdd, runNodeSet, changesFromFlags } = await import("../features/roster/nodes/node-edit.ts");
        const edit = {
          name,
          words: [...changesFromFlags(options), ...changes],
          generation: options.generation ?? null,
        };
        if (verb === "set") return runNodeSet(fleet.editor, edit);
        return runNodeAdd(fleet, edit, options.scan ? await openScanner() : null);
      }),
    );
  if (verb === "add") command.option(...SCAN_OPTION);
}

/** Adds the commands that record an operator's statement about a node: `decline`, `claim`, `down` and `up`. */
function addStatements(node: Command, run: ActionWrapper): void {
  addUnitStatement(node, run, "decline", "exclude this node from a unit")
    .option("--reason <text>", "reason, shown on the board")
    .option("--remove", "undo it", false);
  addUnitStatement(node, run, "claim", "confirm by hand that the current version is in place")
    .option("--note <text>", "what was done, shown on the board")
    .option("--remove", "undo it", false);

  node
    .command("leftover")
    .description("answer what happens to resources that a role no longer declares")
    .argument("<selector>", "nodes, such as web-01,web-02, class:web or all")
    .argument("<role>")
    .argument("[id]", "one resource, such as file:/etc/motd (default: all that the role has stopped declaring)")
    .option("--keep", "leave it on the nodes, and stop managing it", false)
    .option("--remove", "delete or stop it", false)
    .option(...GENERATION_OPTION)
    .action(
      run(
        async (
          fleet,
          selector: string,
          role: string,
          id: string | undefined,
          options: Guard & { keep: boolean; remove: boolean },
        ) => {
          const { runNodeLeftover } = await import("../features/roster/nodes/node-leftover.ts");
          return runNodeLeftover(fleet, { selector, role, id, ...options, generation: options.generation ?? null });
        },
      ),
    );

  node
    .command("down")
    .description("mark a node down: runs skip it until node up, a passing recheck or 30 days")
    .argument("<name>")
    .option(...GENERATION_OPTION)
    .requiredOption("--reason <text>", "why")
    .option(
      "--recheck <probe>",
      "how audits test whether it is back: reachable, tcp:PORT, a URL, or never",
      "reachable",
    )
    .option("--by <who>", "name of the operator (default: you)")
    .action(
      run(async (fleet, name: string, options: Guard & { reason: string; recheck: string; by?: string }) => {
        const { runNodeDown } = await import("../features/roster/nodes/node-statements.ts");
        const { generation = null } = options;
        const { by } = await currentAuthorAndTime(fleet, options.by);
        return runNodeDown(fleet.editor, { name, ...options, generation, by, now: fleet.clock.now() });
      }),
    );

  node
    .command("up")
    .description("mark a node up: runs include it again")
    .argument("<name>")
    .option(...GENERATION_OPTION)
    .action(
      run(async ({ editor }, name: string, { generation = null }: Guard) => {
        const { runNodeUp } = await import("../features/roster/nodes/node-statements.ts");
        return runNodeUp(editor, { name, generation });
      }),
    );
}

function addAdopt(node: Command, run: ActionWrapper): void {
  node
    .command("adopt")
    .description("take over a node from another fleet")
    .argument("<name>")
    .option(...GENERATION_OPTION)
    .option("--reason <text>", "reason, shown on the board")
    .option("--remove", "remove the request", false)
    .option("--by <who>", "name of the operator (default: you)")
    .action(
      run(async (fleet, name: string, options: Guard & { reason?: string; remove: boolean; by?: string }) => {
        const { runNodeAdopt } = await import("../features/roster/nodes/node-statements.ts");
        const { generation = null, reason = "", remove } = options;
        const author = await currentAuthorAndTime(fleet, options.by);
        return runNodeAdopt(fleet.editor, { name, reason, remove, generation, ...author });
      }),
    );
}

type UnitFlags = Omit<UnitStatementFlags, "generation"> & Guard & { readonly by?: string };

function addUnitStatement(node: Command, run: ActionWrapper, verb: "decline" | "claim", description: string): Command {
  return node
    .command(verb)
    .description(description)
    .argument("<name>")
    .argument("<unit>", "such as role:edge")
    .option(...GENERATION_OPTION)
    .option("--by <who>", "name of the operator (default: you)")
    .action(
      run(async (fleet, name: string, unit: string, options: UnitFlags) => {
        const { runUnitStatement } = await import("../features/roster/nodes/node-statements.ts");
        const { generation = null } = options;
        const statement = { name, unit, ...options, generation, ...(await currentAuthorAndTime(fleet, options.by)) };
        return runUnitStatement(fleet, verb, statement);
      }),
    );
}

/** Returns the author and timestamp to record with an operator's statement. */
export async function currentAuthorAndTime(
  { clock, caller }: FleetContext,
  by: string | undefined,
): Promise<{ by: string; at: string }> {
  // Milliseconds are dropped because the timestamp goes into a file that people read.
  const at = clock
    .now()
    .toISOString()
    .replace(/\.\d+Z$/, "Z");
  return { by: by ?? (await caller()).actor, at };
}
