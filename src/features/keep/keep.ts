import { fileDiagnostic } from "../../desired/problem-at.ts";
import { type ObservedNode, observeNode } from "../../engine/node/observe-node.ts";
import { abbreviateList } from "../../kit/text.ts";
import { withLead } from "../../model/combine-advice.ts";
import { type Advice, discarding, formatCommand, recommendCommand } from "../../model/next-step.ts";
import type { DriftItem } from "../../model/node/drift-item.ts";
import { itemName } from "../../model/node/resource-name.ts";
import { parseUnit } from "../../model/unit.ts";
import { readObservedState } from "../../observed/read-observed-state.ts";
import { unitOfItem } from "../../observed/recorded-items.ts";
import { type CommandResult, didYouMeanHint, EXIT, type Refusal, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { DriftEntry } from "../../plan/drift/drift.ts";
import { unifiedDiff } from "../../plan/drift/unified-diff.ts";
import type { KeepRefusal } from "../../plan/keep/keep-refusals.ts";
import { type KeepRequest, keptWrites } from "../../plan/keep/kept-writes.ts";
import { type ManualChange, manualChangeOf } from "../../plan/keep/manual-change.ts";
import type { DesiredEditor, FileWrite } from "../../ports/desired-editor.ts";
import { type DesiredFiles, realPathOf } from "../../ports/desired-files.ts";
import { secretRefsOf } from "../../resources/marked-secrets.ts";
import { declaredPath } from "../../resources/paths/declared-path.ts";
import { editCommandResult, runEdit } from "../../workspace/edit-result.ts";
import type { Ports } from "../../workspace/ports.ts";
import { loadSelectedFleet, type NodePorts, type SelectedFleet } from "../../workspace/selected-fleet.ts";
import { WHOLE_FLEET } from "../../workspace/selectors.ts";
import { type EditedFile, readEditedFile } from "./read-manual-change.ts";
import { waitingChangeFinder } from "./waiting-change.ts";

export type KeepPorts = NodePorts & Pick<Ports, "store">;

export interface KeepTarget {
  readonly node: string;
  /** The item as checks and audits name it, such as `/etc/motd` or `package:curl`. */
  readonly item: string;
  /** The hash of the content that a person has read. */
  readonly sha256?: string | undefined;
  /** Checks that a person has chosen what the node has, before any content is read. It takes the place of `sha256`. */
  readonly admit?: (item: DriftItem, change: ManualChange) => Promise<Refusal | null>;
}

/** An edit of the fleet's files that adopts a manual change. */
export interface KeptEdit {
  readonly node: string;
  readonly item: string;
  readonly properties: readonly string[];
  /** The other nodes that will get the change. */
  readonly others: readonly string[];
  readonly writes: readonly FileWrite[];
  /** The files from which the writes were computed. */
  readonly files: DesiredFiles;
}

/**
 * Runs `keep`, which edits the working tree so that it declares what a node has. It exits with 2 if that is refused, and
 * 4 if the node could not be read.
 */
export async function runKeep(
  ports: KeepPorts & Pick<Ports, "editor">,
  { generation, ...target }: KeepTarget & { readonly generation: number | null },
): Promise<CommandResult> {
  const kept = await findKeptEdit(ports, target);
  return "exitCode" in kept ? kept : writeKeptEdit(ports.editor, kept, generation);
}

/** Reads the node and computes the edit, without writing anything. */
export async function findKeptEdit(ports: KeepPorts, target: KeepTarget): Promise<KeptEdit | CommandResult> {
  const selection = { ...WHOLE_FLEET, nodes: [target.node] };
  const fleet = await loadSelectedFleet(await ports.repository.workingTree(), ports, selection, EXIT.failed);
  if ("exitCode" in fleet) return fleet;

  const [work, ...more] = fleet.works;
  if (work === undefined || more.length > 0)
    return refused(
      { code: "usage", message: "keep takes exactly one node", hint: "name it without a pattern" },
      EXIT.usage,
    );

  const observation = await observeNode(work, fleet.run);
  if (observation.kind === "left") {
    const { node, outcome, message } = observation.outcome;
    return refused(
      { code: outcome, message: `${node}: ${message}`, hint: [{ do: "check", nodes: [node] }] },
      EXIT.notObserved,
    );
  }

  const { observed } = observation;
  const entries = observed.entries.filter(({ item, release }) => item.severity !== "warn" && release === undefined);
  const entry =
    entries.find(({ item }) => itemName(item) === target.item) ??
    entries.find(({ item }) => item.resource.id === target.item) ??
    entries.find(({ item }) => item.declared.path === target.item);
  if (entry === undefined) return refused(notDiffering(work.node.name, target.item, entries), EXIT.refused);

  const { item } = entry;
  const change = parseUnit(unitOfItem(item))?.kind === "role" ? manualChangeOf(item) : null;
  if (change === null) return refuseKeep(item, unsupported(entry));

  const stored = await ports.store(fleet.state.fleet.observedBranch).read();
  const observedState = readObservedState(stored.observed, stored.live);
  const waiting = await waitingChangeFinder(ports.repository, fleet.state, observedState)(item.host, item);
  if (waiting !== null) return refuseKeep(item, { code: "keep-waiting", why: waiting });

  const notAdmitted = (await target.admit?.(item, change)) ?? null;
  if (notAdmitted !== null) return refused(notAdmitted, EXIT.refused);

  const kept = await editFor(fleet, observed, entry, change, target);
  const converted = "exitCode" in kept ? null : await findConvertedFile(kept, ports.repository);
  if (converted === null) return kept;

  const why = `it has CRLF line endings, which git would convert in ${converted}; mark that file -text in .gitattributes`;
  return refuseKeep(item, { code: "keep-unsupported", why });
}

/** Returns a written file that a commit would alter, so that the next run would overwrite the node's file after all. */
async function findConvertedFile(
  { writes, files }: KeptEdit,
  repository: KeepPorts["repository"],
): Promise<string | null> {
  for (const { path, text } of writes) {
    // YAML reads both line endings alike.
    if (typeof text !== "string" || !text.includes("\r\n") || !path.includes("/files/")) continue;
    const real = realPathOf(files, path);
    if (await repository.convertsLineEndings?.(real)) return real;
  }
  return null;
}

async function editFor(
  { files, state, run }: SelectedFleet,
  observed: ObservedNode,
  entry: DriftEntry,
  change: ManualChange,
  target: KeepTarget,
): Promise<KeptEdit | CommandResult> {
  const { item, resource } = entry;
  const read: EditedFile | KeepRefusal =
    declaredPath(resource) !== null ? await readEditedFile(observed, entry, change, run) : { text: null };
  if ("code" in read) return refuseKeep(item, read);

  const rendered = new TextDecoder("utf-8", { ignoreBOM: true }).decode(resource.content?.bytes());
  const texts = read.text === null ? null : { rendered, onNode: read.text };
  const kept = keptWrites({ files, state, node: observed.work.node, item, change, texts });
  if (kept.kind === "refused")
    return withDiff(refuseKeep(item, { code: "keep-unsupported", why: kept.why }), item, texts);

  const unconfirmed = refuseUnconfirmed(item, target, change.get("content"), read);
  if (unconfirmed !== null) return withDiff(refused(unconfirmed, EXIT.refused), item, texts);

  const { others, writes } = kept;
  return { node: item.host, item: itemName(item), properties: [...change.keys()], others, writes, files };
}

function refuseUnconfirmed(
  item: DriftItem,
  { sha256, admit, item: named }: KeepTarget,
  found: string | undefined,
  { otherWriter }: EditedFile,
): Refusal | null {
  if (found === undefined || found === sha256 || admit !== undefined) return null;

  const why = sha256 === undefined ? otherWriter : "its content does not have the given hash";
  if (!why) return null;
  return {
    code: "keep-untrusted",
    message: `${itemName(item)} on ${item.host} needs a confirmation, because ${why}`,
    hint: withLead("if you want the edit above: ", [recommendCommand("keep", item.host, named, "--sha256", found)]),
  };
}

function withDiff(result: CommandResult, item: DriftItem, texts: KeepRequest["texts"]): CommandResult {
  const diff =
    texts &&
    unifiedDiff(
      String(item.declared.path),
      { text: texts.rendered, label: "declared" },
      { text: texts.onNode, label: "on the node" },
    );
  if (diff === null) return result;

  // The bar keeps a line from the node from imitating rollcall's output or a workflow command.
  const lines = diff
    .trimEnd()
    .split("\n")
    .map((line) => `| ${line.split("\t").map(escapeUnprintable).join("\t")}\n`);

  return {
    ...result,
    document: { ...(result.document as object), diff },
    text: (paint) => lines.join("") + result.text(paint),
  };
}

export function writeKeptEdit(
  editor: DesiredEditor,
  kept: KeptEdit,
  generation: number | null,
): Promise<CommandResult> {
  const { node, item, properties, others, writes, files } = kept;
  const problem = { code: "changed-meanwhile", message: "it changed while the node was read", hint: "Run it again." };
  return runEdit(
    editor,
    { generation },
    (tree) => {
      const moved = writes.filter(({ path }) => tree.read(path)?.sha256 !== files.read(path)?.sha256);
      return moved.length === 0
        ? { writes }
        : { diagnostics: moved.map(({ path }) => fileDiagnostic(realPathOf(files, path), problem)) };
    },
    (outcome) => {
      const result = editCommandResult(outcome, [
        "git diff   # the change comes from a node, so review it",
        formatCommand("plan"),
      ]);
      if (!outcome.ok) return result;

      const reach =
        others.length === 0 ? "no other node gets it" : `other nodes will get it too: ${abbreviateList(others, 20)}`;
      const summary = escapeUnprintable(`${node}: kept the ${properties.join(", ")} of ${item}; ${reach}`);
      return {
        exitCode: result.exitCode,
        document: { ...(result.document as object), node, item, kept: properties, other_nodes: others },
        text: (paint) => `${summary}\n${result.text(paint)}`,
      };
    },
  );
}

function notDiffering(node: string, named: string, entries: readonly DriftEntry[]): Refusal {
  const names = entries.map(({ item }) => itemName(item));
  const listed = names.length === 0 ? `${node} is as declared` : `these differ: ${abbreviateList(names)}`;
  const hint = didYouMeanHint(named, names, listed);
  return { code: "keep-nothing", message: `${named} is not a declared item that differs on ${node}`, hint };
}

function unsupported({ item, finding, resource }: DriftEntry): KeepRefusal {
  if (item.observed?.type === "link") return { code: "keep-untrusted", why: "it is a link on the node" };
  if (secretRefsOf(resource).length > 0) return { code: "keep-secret", why: "it holds a secret" };
  const why = `it differs by ${finding.reasons.join(", ")}, and keep takes only a file's content, mode, owner and group, or a package's version, in a role`;
  return { code: "keep-unsupported", why };
}

function refuseKeep(item: DriftItem, { code, why }: KeepRefusal): CommandResult {
  const hint: Advice =
    code === "keep-waiting"
      ? withLead("finish or revert that change first: ", [{ do: "show-status", unit: unitOfItem(item) }])
      : withLead(`change ${unitOfItem(item)} in git yourself, or undo the edit: `, [
          { do: "apply", nodes: [item.host], ...discarding("overwrites it") },
        ]);
  return refused({ code, message: `${itemName(item)} on ${item.host} cannot be kept: ${why}`, hint }, EXIT.refused);
}
