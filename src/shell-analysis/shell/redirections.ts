import type { HereDoc, Redirect, Redirection } from "unbash";
import { expandParts, expandWhole } from "../expansion/words.ts";
import { askNode, branchOn, checkWork, onward, type ShellScope } from "../world/evaluation.ts";
import { constant, NODE_TEXT, NOTHING, type ShellValue } from "../world/value.ts";
import { changing, type World } from "../world/world.ts";

/**
 * The result of applying a command's redirections. If `opened` is false, one of them failed and the command does not
 * run.
 */
export interface Redirected {
  readonly world: World;
  readonly input: ShellValue | undefined;
  readonly opened: boolean;
}

const WRITES = /^(>|>>|>\||&>|&>>|<>)$/;

/** Returns whether standard output is redirected, so that a pipe or `$(…)` receives nothing. */
export const divertsOutput = (redirections: readonly Redirection[]): boolean =>
  redirections.some(
    (one) =>
      one.type === "Redirect" &&
      WRITES.test(one.operator) &&
      (one.descriptor === undefined || (one.descriptor.type === "FileDescriptor" && one.descriptor.value === 1)),
  );

export function redirect(redirections: readonly Redirection[], world: World, scope: ShellScope): Redirected[] {
  let all: Redirected[] = [{ world, input: scope.input, opened: true }];
  for (const one of redirections) {
    all = all.flatMap((before) => (before.opened && !before.world.ending ? redirectOne(one, before, scope) : [before]));
    checkWork(all.length, scope);
  }
  return all;
}

function redirectOne(one: Redirection, before: Redirected, scope: ShellScope): Redirected[] {
  if (one.type === "HereDoc") return hereDocument(one, before, scope);
  if (one.target === undefined) return [before];
  if (one.type === "HereString")
    return expandWhole(one.target, before.world, scope).map(({ world, value }) => ({ ...before, world, input: value }));
  if (one.operator.endsWith("&")) return [before];
  return expandWhole(one.target, before.world, scope).flatMap(({ world, value }) =>
    open(one, value, { ...before, world }, scope),
  );
}

function hereDocument(one: HereDoc, before: Redirected, scope: ShellScope): Redirected[] {
  if (one.delimiter?.quoted || one.body.parts === undefined) return [{ ...before, input: constant(one.body.text) }];
  return expandParts(one.body.parts, before.world, scope, true).map(({ world, value }) => ({
    ...before,
    world,
    input: value,
  }));
}

function open(one: Redirect, target: ShellValue, before: Redirected, scope: ShellScope): Redirected[] {
  const name = target.text ?? one.target?.text ?? "a file";
  const { world } = before;
  // In bash, redirecting to /dev/tcp or /dev/udp opens a network connection.
  if (/^\/dev\/(tcp|udp)\//.test(name))
    return settled(askNode(world, scope, `connect to ${name}`, { kind: "fact" }), before, NODE_TEXT);
  if (one.operator === "<") {
    if (name === "/dev/null") return [{ ...before, input: NOTHING }];
    // A missing input file fails the command, but that alone is only a weak check.
    const advice = {
      reason: "it fails only when the file is missing",
      hint: "ask for something in the file, such as with grep -q",
    };
    return settled(askNode(world, scope, `open ${name}`, { kind: "weak", advice }), before, NODE_TEXT);
  }
  if (/^\/dev\/(null|stdout|stderr|tty|fd\/\d+)$/.test(name) || target.temporary) return [before];
  return settled(
    branchOn(changing(world, `writes ${name}`), scope, `write ${name}`, { kind: "change" }),
    before,
    before.input,
  );
}

/**
 * Converts the results of opening a file to redirection results. The previous exit status is kept unless the open
 * failed.
 */
const settled = (worlds: readonly World[], before: Redirected, input: ShellValue | undefined): Redirected[] =>
  worlds.map((world) => {
    const opened = world.status === 0;
    return { world: opened ? { ...world, status: before.world.status } : world, input, opened };
  });

/** Evaluates a compound command, such as `if` or `{ }`, with redirections applied to it. */
export function redirectAround(
  redirections: readonly Redirection[],
  world: World,
  scope: ShellScope,
  body: (world: World, scope: ShellScope) => World[],
): World[] {
  const after = redirect(redirections, world, scope).flatMap((one) =>
    one.opened ? onward([one.world], scope, (at) => body(at, { ...scope, input: one.input })) : [one.world],
  );
  return divertsOutput(redirections) ? after.map((one) => ({ ...one, output: world.output })) : after;
}
