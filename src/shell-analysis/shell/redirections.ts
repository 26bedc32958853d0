import type { HereDoc, Redirect, Redirection } from "unbash";
import { expandParts, expandWithoutSplitting } from "../expansion/words.ts";
import { branchOn, branchOnNodeState, checkWork, continueExecutions, type ShellScope } from "../world/evaluation.ts";
import { constantValue, EMPTY_VALUE, NODE_DEPENDENT_VALUE, type ShellValue } from "../world/value.ts";
import { recordNodeChange, type ShellExecution } from "../world/world.ts";

/**
 * The result of applying a command's redirections. If `opened` is false, one of them failed and the command does not
 * run.
 */
export interface RedirectionResult {
  readonly world: ShellExecution;
  readonly input: ShellValue | undefined;
  readonly opened: boolean;
}

const WRITES = /^(>|>>|>\||&>|&>>|<>)$/;

/** Returns whether standard output is redirected, so that a pipe or `$(…)` receives nothing. */
export const divertsOutput = (redirections: readonly Redirection[]): boolean =>
  redirections.some(
    (redirection) =>
      redirection.type === "Redirect" &&
      WRITES.test(redirection.operator) &&
      (redirection.descriptor === undefined ||
        (redirection.descriptor.type === "FileDescriptor" && redirection.descriptor.value === 1)),
  );

export function applyRedirections(
  redirections: readonly Redirection[],
  world: ShellExecution,
  scope: ShellScope,
): RedirectionResult[] {
  let all: RedirectionResult[] = [{ world, input: scope.input, opened: true }];
  for (const redirection of redirections) {
    all = all.flatMap((before) =>
      before.opened && !before.world.ending ? redirectOne(redirection, before, scope) : [before],
    );
    checkWork(all.length, scope);
  }
  return all;
}

function redirectOne(redirection: Redirection, before: RedirectionResult, scope: ShellScope): RedirectionResult[] {
  if (redirection.type === "HereDoc") return hereDocument(redirection, before, scope);
  if (redirection.target === undefined) return [before];
  if (redirection.type === "HereString")
    return expandWithoutSplitting(redirection.target, before.world, scope).map(({ world, value }) => ({
      ...before,
      world,
      input: value,
    }));
  if (redirection.operator.endsWith("&")) return [before];

  return expandWithoutSplitting(redirection.target, before.world, scope).flatMap(({ world, value }) =>
    open(redirection, value, { ...before, world }, scope),
  );
}

function hereDocument(document: HereDoc, before: RedirectionResult, scope: ShellScope): RedirectionResult[] {
  if (document.delimiter?.quoted || document.body.parts === undefined)
    return [{ ...before, input: constantValue(document.body.text) }];
  return expandParts(document.body.parts, before.world, scope, true).map(({ world, value }) => ({
    ...before,
    world,
    input: value,
  }));
}

function open(
  redirect: Redirect,
  target: ShellValue,
  before: RedirectionResult,
  scope: ShellScope,
): RedirectionResult[] {
  const name = target.text ?? redirect.target?.text ?? "a file";
  const { world } = before;
  // In bash, redirecting to /dev/tcp or /dev/udp opens a network connection.
  if (/^\/dev\/(tcp|udp)\//.test(name))
    return settled(
      branchOnNodeState(world, scope, `connect to ${name}`, { kind: "fact" }),
      before,
      NODE_DEPENDENT_VALUE,
    );

  if (redirect.operator === "<") {
    if (name === "/dev/null") return [{ ...before, input: EMPTY_VALUE }];

    // A missing input file fails the command, but that alone is only a weak check.
    const advice = {
      reason: "the step fails only when the file is missing",
      hint: "test the file's content, for example with `grep -q TEXT`",
    };

    return settled(
      branchOnNodeState(world, scope, `open ${name}`, { kind: "weak", advice }),
      before,
      NODE_DEPENDENT_VALUE,
    );
  }
  if (/^\/dev\/(null|stdout|stderr|tty|fd\/\d+)$/.test(name) || target.temporary) return [before];

  return settled(
    branchOn(recordNodeChange(world, `writes ${name}`), scope, `write ${name}`, { kind: "change" }),
    before,
    before.input,
  );
}

/**
 * Converts the results of opening a file to redirection results. The previous exit status is kept unless the open
 * failed.
 */
const settled = (
  worlds: readonly ShellExecution[],
  before: RedirectionResult,
  input: ShellValue | undefined,
): RedirectionResult[] =>
  worlds.map((world) => {
    const opened = world.status === 0;
    return { world: opened ? { ...world, status: before.world.status } : world, input, opened };
  });

/** Evaluates a compound command, such as `if` or `{ }`, with redirections applied to it. */
export function evaluateWithRedirections(
  redirections: readonly Redirection[],
  world: ShellExecution,
  scope: ShellScope,
  body: (world: ShellExecution, scope: ShellScope) => ShellExecution[],
): ShellExecution[] {
  const after = applyRedirections(redirections, world, scope).flatMap((result) =>
    result.opened
      ? continueExecutions([result.world], scope, (at) => body(at, { ...scope, input: result.input }))
      : [result.world],
  );
  return divertsOutput(redirections) ? after.map((execution) => ({ ...execution, output: world.output })) : after;
}
