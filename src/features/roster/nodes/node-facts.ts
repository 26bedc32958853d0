import type { DesiredState, Node } from "../../../desired/desired-state.ts";
import { withFacts } from "../../../desired/edit/node-facts.ts";
import { nodeFile } from "../../../desired/layout.ts";
import { nodeWork } from "../../../engine/node/node-work.ts";
import { validateObservation } from "../../../engine/node/observe-node.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { inParallel } from "../../../kit/in-parallel.ts";
import { abbreviateList } from "../../../kit/text.ts";
import { formatCommand } from "../../../model/next-step.ts";
import type { FactName, Facts } from "../../../model/node/declared-facts.ts";
import { pickJsonFields } from "../../../output/json/fields.ts";
import type { CommandResult } from "../../../output/result.ts";
import { EXIT } from "../../../output/result.ts";
import { escapeUnprintable } from "../../../output/text/printable.ts";
import type { FileWrite } from "../../../ports/desired-editor.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";
import { MACHINE_FACTS, machineFacts } from "../../../shell/machine-facts.ts";
import { runEdit } from "../../../workspace/edit-result.ts";
import { loadState } from "../../../workspace/load-state.ts";
import type { Ports } from "../../../workspace/ports.ts";
import { validationResult } from "../../../workspace/validate.ts";
import { refuseUnknownNode } from "./render-node.ts";

export interface FactsOptions {
  /** Node names or aliases. If empty, every active Linux node that is not marked down is selected. */
  readonly nodes: readonly string[];
  readonly write: boolean;
  readonly generation: number | null;
}

interface FactsReading {
  readonly node: string;
  readonly facts: Facts;
  /** The facts that are missing from the roster or have a different value there. */
  readonly changed: Facts;
  readonly error: string | null;
}

/** Runs `node facts`, which reads facts from machines and can store them in the roster. */
export async function runNodeFacts(
  { repository, editor, open }: Pick<Ports, "repository" | "editor" | "open">,
  { nodes: names, write, generation }: FactsOptions,
): Promise<CommandResult> {
  const state = loadState(await repository.workingTree());
  if ("exitCode" in state) return state;

  const isNamed = (node: Node, name: string): boolean => node.name === name || node.aliases.includes(name);
  const unknown = names.find((name) => !state.nodes.some((node) => isNamed(node, name)));
  if (unknown !== undefined)
    return refuseUnknownNode(
      unknown,
      state.nodes.map(({ name }) => name),
    );

  const chosen = state.nodes.filter((node) =>
    names.length === 0
      ? node.os === "linux" && node.down === null && !node.inactive
      : names.some((name) => isNamed(node, name)),
  );
  const run = open(state.fleet.rollout.parallel);
  run.progress.event({ kind: "begin", task: "ask", nodes: chosen.map(({ name }) => name) });

  const nodes = await inParallel(chosen, run.parallel, (node) => readFacts(state, node, run));
  const exitCode = nodes.some(({ error }) => error !== null) ? EXIT.notObserved : EXIT.ok;
  const readings = nodes.map((reading) => pickJsonFields(reading, "node", "facts", "changed", "error"));

  const lines = nodes.map(textOfReading).join("");
  const outdated = nodes.filter(({ changed }) => Object.keys(changed).length > 0);
  if (!write || outdated.length === 0) {
    const next = outdated.length === 0 ? "" : `next: ${formatCommand("node facts", ...names, "--write")}\n`;
    return { exitCode, document: { nodes: readings, changed: [] }, text: () => lines + next };
  }

  const edit = (files: DesiredFiles): { writes: FileWrite[] } => ({
    writes: outdated.map(({ node, changed }) => ({
      path: nodeFile(node),
      text: withFacts(new TextDecoder().decode(files.read(nodeFile(node))?.bytes()), changed),
    })),
  });

  return runEdit(editor, { generation }, edit, ({ ok, generation: next, writes, diagnostics }) => {
    if (!ok) return validationResult(next, diagnostics);
    const changed = writes.map(({ path }) => path);
    return {
      exitCode,
      document: { nodes: readings, generation: next, changed },
      text: () => `${lines}wrote ${abbreviateList(changed)}; review and commit them\n`,
    };
  });
}

async function readFacts(state: DesiredState, node: Node, { transport }: RunContext): Promise<FactsReading> {
  const work = nodeWork(state, node, null, { valueOf: () => null, hash: () => "" });
  const answer = validateObservation(work, await transport.observe(work.target, MACHINE_FACTS));
  if (answer.kind === "failure")
    return { node: node.name, facts: {}, changed: {}, error: `${answer.outcome}: ${answer.message}` };
  const facts = machineFacts(answer.facts);
  const changed = Object.fromEntries(
    Object.entries(facts).filter(([name, value]) => node.facts[name as FactName] !== value),
  );
  return { node: node.name, facts, changed, error: null };
}

function textOfReading({ node, facts, changed, error }: FactsReading): string {
  if (error !== null) return `${node}: ${escapeUnprintable(error)}\n`;
  const lines = Object.entries(facts).map(
    ([name, value]) => `  ${name}: ${value}${name in changed ? "  (new)" : ""}\n`,
  );
  return `${node}\n${lines.join("")}`;
}
