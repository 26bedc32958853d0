import { clearTimeout, setTimeout } from "node:timers";
import type { DesiredState, Node } from "../../desired/desired-state.ts";
import { loadDesired } from "../../desired/load-desired.ts";
import { nodeTarget } from "../../engine/node/node-work.ts";
import { inParallel } from "../../kit/in-parallel.ts";
import { OutputTail } from "../../kit/output-tail.ts";
import { formatCommand, type Hint, recommendCommand } from "../../model/next-step.ts";
import { describeFreeze, type Freeze } from "../../observed/freeze.ts";
import { type CommandResult, EXIT, type Refusal, refused } from "../../output/result.ts";
import { escapeUnprintable } from "../../output/text/printable.ts";
import type { NodeFailure } from "../../ports/transport.ts";
import { type SessionRequest, sessionLine } from "../../shell/session.ts";
import { loadState } from "../../workspace/load-state.ts";
import type { Selection } from "../../workspace/selectors.ts";
import { loadRoster } from "./load-roster.ts";
import { withoutLoginOutput } from "./login-output.ts";
import { type ExecResult, ExecResultGroups, renderExecSummary } from "./render-exec-results.ts";
import { readInputFrames, shareInput } from "./session-input.ts";
import { type SessionPorts, selectSessionNodes } from "./session-nodes.ts";
import { execJson } from "./sessions-json.ts";

/** How much of each stream of a node is kept. */
const MAX_OUTPUT_BYTES = 256 * 1024;
/** The input is kept in memory for the nodes that start later. */
const MAX_INPUT_MIB = 256;
/** How long a result waits for equal ones before it is printed. */
const GROUPING_MS = 1000;
/** A longer timer would fire at once. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export interface ExecPorts extends SessionPorts {
  /** Returns the freeze that this clone knows of, without asking the remote. */
  knownFreeze(observedBranch: string): Promise<Freeze | null>;
}

export interface ExecRequest extends Omit<SessionRequest, "input"> {
  readonly readsInput: boolean;
  readonly selection: Selection;
  readonly isAll: boolean;
  /** The number of nodes at a time, or null for the fleet's `rollout.parallel`. */
  readonly parallel: number | null;
  readonly timeoutMs: number | null;
}

/** Runs `exec`, which runs one command once on each selected node. */
export async function runExec(ports: ExecPorts, request: ExecRequest): Promise<CommandResult> {
  const { repository, clock, io, paint } = ports;
  const { selection } = request;
  const mistake = usageMistake(request);
  if (mistake !== null) return refused(mistake, EXIT.usage);
  const needsRoles = selection.roles.length > 0 || selection.unit !== null;
  const state = loadState(await repository.workingTree(), needsRoles ? loadDesired : loadRoster);
  if ("exitCode" in state) return { ...state, exitCode: EXIT.refused };
  const selected = selectSessionNodes(state, selection, clock.now());
  if ("code" in selected) return refused(selected, EXIT.usage);
  const freeze = await ports.knownFreeze(state.fleet.observedBranch);
  if (freeze !== null && paint !== null)
    await io.err(`note: ${escapeUnprintable(describeFreeze(freeze))}; exec runs anyway\n`);

  const overflow = new AbortController();
  const onOverflow = (): void => overflow.abort();
  const hasInput = request.readsInput && io.hasPipedInput;
  const input = hasInput ? shareInput(readInputFrames(io), MAX_INPUT_MIB * 2 ** 20, onOverflow) : null;
  const groups = new ExecResultGroups();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const print = (): void | Promise<void> => {
    clearTimeout(timer);
    timer = undefined;
    return paint === null ? undefined : io.out(groups.takeText(paint));
  };
  const ran = await inParallel(selected.nodes, request.parallel ?? state.fleet.rollout.parallel, async (node) => {
    const result = await runOnNode(ports, state, node, request, { input, overflow: overflow.signal });
    groups.add(result);
    timer ??= setTimeout(print, GROUPING_MS);
    return result;
  });
  const skipped = selected.skipped.map(({ node, reason }) => withoutOutput(node, "skipped", reason));
  for (const result of skipped) groups.add(result);
  await print();
  if (paint !== null) await io.out(renderExecSummary(ran, request.command));
  if (overflow.signal.aborted)
    await io.err(`the input exceeds ${MAX_INPUT_MIB} MiB; send it to each node with ${formatCommand("ssh", "NODE")}\n`);
  const isOk = ran.length > 0 && ran.every(({ outcome }) => outcome === "succeeded");
  return {
    exitCode: isOk ? EXIT.ok : EXIT.failed,
    document: execJson(isOk, [...ran, ...skipped], freeze),
    text: () => "",
  };
}

function usageMistake({ command, selection, isAll }: ExecRequest): Refusal | null {
  const usage = (message: string, hint: Hint): Refusal => ({ code: "usage", message, hint });
  if (command.length === 0)
    return usage("no command is given", [
      { ...recommendCommand("exec", "--all", "--", "uptime"), before: "write it after --, as in " },
    ]);

  const { unit, ...lists } = selection;
  const isSelected = unit !== null || Object.values(lists).some((list) => list.length > 0);
  if (isSelected !== isAll) return null;

  return isAll
    ? usage("--all cannot be combined with a selection", "leave one of them out")
    : usage("no node is selected, so nothing was run", "name nodes, or pass --role ROLE or --all");
}

async function runOnNode(
  { terminal, io }: ExecPorts,
  state: DesiredState,
  node: Node,
  request: ExecRequest,
  { input, overflow }: { readonly input: AsyncIterable<Uint8Array> | null; readonly overflow: AbortSignal },
): Promise<ExecResult> {
  const target = nodeTarget(state, node);
  const stdout = new OutputTail(MAX_OUTPUT_BYTES);
  const stderr = new OutputTail(MAX_OUTPUT_BYTES);
  const stop = new AbortController();
  const abort = (): void => stop.abort();
  const timer = request.timeoutMs === null ? undefined : setTimeout(abort, Math.min(request.timeoutMs, MAX_TIMER_MS));

  const signal = AbortSignal.any([stop.signal, io.signal, overflow]);
  const ended = await terminal.run(
    target,
    sessionLine(target, { ...request, input: input === null ? "none" : "framed" }),
    {
      ...withoutLoginOutput({ out: (piece) => stdout.add(piece), err: (piece) => stderr.add(piece) }),
      ...(input !== null && { input }),
      signal,
    },
  );
  clearTimeout(timer);

  const result =
    typeof ended === "number"
      ? { ...withoutOutput(node.name, ended === 0 ? "succeeded" : "failed", ""), exitCode: ended }
      : unfinishedResult(node.name, ended, signal.aborted && (stop.signal.aborted ? "timed-out" : "interrupted"));

  return {
    ...result,
    stdout: stdout.text(),
    stderr: stderr.text(),
    isTruncated: stdout.isTruncated || stderr.isTruncated,
  };
}

function unfinishedResult(node: string, failure: NodeFailure, stop: "interrupted" | "timed-out" | false): ExecResult {
  if (stop === false) return withoutOutput(node, failure.outcome, failure.message);
  return withoutOutput(
    node,
    stop,
    failure.outcome === "unknown" ? "the connection was closed, which tells the command to stop" : failure.message,
  );
}

function withoutOutput(node: string, outcome: ExecResult["outcome"], message: string): ExecResult {
  return { node, outcome, message, exitCode: null, stdout: "", stderr: "", isTruncated: false };
}
