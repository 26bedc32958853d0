import { withFacts } from "../../desired/edit/node-facts.ts";
import { overlayWrites } from "../../desired/edit/overlay.ts";
import { nodeFile, roleManifestPath } from "../../desired/layout.ts";
import { type NodeWork, nodeWork } from "../../engine/node/node-work.ts";
import { observeNode } from "../../engine/node/observe-node.ts";
import { type MachineSurveyResult, surveyMachine } from "../../engine/node/read-machine.ts";
import type { RunContext } from "../../engine/node/run-context.ts";
import { secretValues } from "../../engine/node/secret-values.ts";
import { importedNodeYaml, toValidName } from "../../importers/machine/node-text.ts";
import {
  type OmittedMachineItem,
  type ProposedResource,
  type ProposedRole,
  proposedRole,
  roleWrites,
} from "../../importers/machine/proposed-role.ts";
import { authorityStatus } from "../../plan/status/authority.ts";
import type { FileWrite } from "../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../ports/desired-files.ts";
import { renderImportedNode } from "../../render/repository/imported-node.ts";
import { machineFacts } from "../../shell/machine-facts.ts";
import { pickJsonFields } from "../json/fields.ts";
import { loadState } from "../load-state.ts";
import type { Ports } from "../ports.ts";
import { validationResult } from "../repository/validate.ts";
import { type CommandResult, EXIT, refused } from "../result.ts";
import { runEdit } from "./edit-result.ts";

export interface ImportedMachine {
  readonly address: string;
  /** The name for the node, or null to use the machine's host name. */
  readonly name: string | null;
  readonly class: string | null;
  /** The role to create, or to compare with if it exists. If null, the role is named after the node. */
  readonly role: string | null;
  readonly port: string | null;
  readonly user: string | null;
  readonly become: string | null;
  readonly jump: string | null;
  readonly generation: number | null;
}

/**
 * Runs `node import ADDRESS`, which reads a machine and writes a node and an observe-only role. The role is checked
 * against the machine first, so that it shows no drift. An existing role is only compared.
 */
export async function runImportNode(
  { repository, editor, open }: Pick<Ports, "repository" | "editor" | "open">,
  wanted: ImportedMachine,
): Promise<CommandResult> {
  const files = await repository.workingTree();
  const run = open(1);
  // A placeholder name is used until the machine has reported its host name.
  const unnamed = wanted.name ?? UNNAMED;
  const first = await workOf(files, [nodeWrite(wanted, unnamed, null)], { name: unnamed, role: unnamed }, run);
  if ("exitCode" in first) return first;
  run.progress.event({ kind: "begin", task: "ask", nodes: [wanted.address] });
  const machine = await surveyMachine(first.target, run.transport);
  if (machine.kind === "failure") return unread(machine.outcome, machine.message);
  const name = wanted.name ?? toValidName(machine.survey.hostname.split(".")[0] ?? "");
  const role = wanted.role ?? name;
  const isShared = wanted.role !== null && files.read(roleManifestPath(role)) !== undefined;
  const taken = [nodeFile(name), ...(isShared ? [] : [roleManifestPath(role)])].find(
    (path) => files.read(path) !== undefined,
  );
  if (taken !== undefined) {
    const message = `${taken} exists already`;
    return refused({ code: "node-exists", message, hint: "choose another name with --name" }, EXIT.failed);
  }
  const proposal = isShared ? NOTHING : proposedRole(machine.survey, machine.facts);
  const writesOf = (resources: readonly ProposedResource[]) => [
    nodeWrite(wanted, name, machine),
    ...(isShared ? [] : roleWrites(role, machine.survey.hostname, resources)),
  ];
  const differing = await stillDiffering(files, writesOf(proposal.resources), { name, role }, run);
  if ("exitCode" in differing) return differing;
  const resources = proposal.resources.filter(({ id }) => !differing.some(({ what }) => what === id));
  const missed = [...proposal.missed, ...differing];
  const { authority } = machine.facts;
  const isForeign = authorityStatus({ adopt: null }, first.fleet, authority) === "foreign";
  const guard = { generation: wanted.generation };
  return runEdit(
    editor,
    guard,
    () => ({ writes: writesOf(resources) }),
    ({ ok, generation, writes, diagnostics }) => {
      if (!ok) return validationResult(generation, diagnostics);
      const changed = writes.map(({ path }) => path);
      return {
        exitCode: EXIT.ok,
        document: {
          ok,
          generation,
          changed,
          node: name,
          resources: resources.map(({ id }) => id),
          left_out: missed.map((entry) => pickJsonFields(entry, "what", "reason", "detail")),
        },
        text: (paint) =>
          renderImportedNode({ name, role, isShared, isForeign, generation, changed, resources, missed }, paint),
      };
    },
  );
}

const NOTHING: ProposedRole = { resources: [], missed: [] };
const UNNAMED = "new-node";
const NO_GROUP = "server";

function nodeWrite(wanted: ImportedMachine, name: string, machine: MachineSurveyResult | null): FileWrite {
  const { address, port, user, jump } = wanted;
  const { id = "", version = "" } = machine?.survey.release ?? {};
  const text = importedNodeYaml({
    name,
    address,
    port,
    user,
    jump,
    os: null,
    class: wanted.class ?? NO_GROUP,
    become: wanted.become ?? (user === "root" ? "none" : null),
    roles: machine === null ? [] : [wanted.role ?? name],
    labels: new Map(id === "" || version === "" ? [] : [[id, version]]),
    vars: new Map(),
  });
  return { path: nodeFile(name), text: machine === null ? text : withFacts(text, machineFacts(machine.facts)) };
}

interface NodeAndRole {
  readonly name: string;
  readonly role: string;
}

/** Loads the node as a run would see it after `writes` are applied. */
async function workOf(
  files: DesiredFiles,
  writes: readonly FileWrite[],
  { name, role }: NodeAndRole,
  run: RunContext,
): Promise<NodeWork | CommandResult> {
  const state = loadState(overlayWrites(files, writes));
  if ("exitCode" in state) return state;
  const node = state.nodes.find((one) => one.name === name);
  if (node === undefined) throw new Error(`the node ${name} was written and is not there`);
  const secrets = await secretValues(state, run.secrets);
  return "kind" in secrets ? refused(secrets, EXIT.failed) : nodeWork(state, node, new Set([role]), secrets);
}

/** Returns the resources that a check would report as different if the role were written. */
async function stillDiffering(
  files: DesiredFiles,
  writes: readonly FileWrite[],
  names: NodeAndRole,
  run: RunContext,
): Promise<readonly OmittedMachineItem[] | CommandResult> {
  const work = await workOf(files, writes, names, run);
  if ("exitCode" in work) return work;
  // Pretend to adopt the node, because another fleet may manage it and reading it is harmless.
  const adopt = { reason: "", by: "", at: run.clock.now().toISOString() };
  const observation = await observeNode({ ...work, node: { ...work.node, adopt } }, run);
  if (observation.kind === "left") return unread(observation.outcome.outcome, observation.outcome.message);
  return observation.observed.entries.map(({ resource, finding }) => ({
    what: resource.spec.id,
    reason: "differs",
    detail: finding.reasons.join(", "),
  }));
}

function unread(code: string, message: string): CommandResult {
  return refused({ code, message, hint: "nothing was written" }, EXIT.notObserved);
}
