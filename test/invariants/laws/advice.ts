import { findLastGoodRelease } from "../../../src/features/revert/history-of.ts";
import type { BoardDocument } from "../../../src/model/document/board.ts";
import { rollbacksByUnit } from "../../../src/plan/rollback/rollback-log.ts";
import { freeze, unfreeze } from "./freezes.ts";
import { rollBack } from "./rollbacks.ts";
import { printedBoard } from "./world/boards.ts";
import { filesOf, SECRET, unitOf } from "./world/declared.ts";
import { nameOf } from "./world/kind.ts";
import { deleteOrRestore, editNode, mergeRole, revertRole } from "./world/merges.ts";
import { checkoutOf, commitOf, historyOf } from "./world/repository.ts";
import type { Runs } from "./world/runs.ts";
import type { World } from "./world/world.ts";

const OMITTED = /^rollcall (check|audit|parcel withdraw|rollout (promote .* --reason|skip|cancel parcel:\S+)) /;

/**
 * Returns the commands that the board suggests, in order. Read-only commands are omitted because they make no progress,
 * and so are the override of a stage and giving up a parcel or its round, because the laws assume that gate and that work.
 */
export function adviceOf(board: BoardDocument): string[] {
  const commands = hintsOf(board)
    .flatMap((hint) => hint.split(", or "))
    .map((hint) => hint.replace(/^if the fault remains, /, ""))
    .filter((hint) => hint.startsWith("rollcall "));
  return [...new Set(commands)].filter((command) => !OMITTED.test(command));
}

function hintsOf({ units }: BoardDocument): string[] {
  return units.flatMap(({ next, pending }) => [next.hint, ...pending.map(({ hint }) => hint)]);
}

const UNDOING_COMMAND = /rollcall (revert|rollback|parcel withdraw|restore .*--(empty|allow-missing)) /;
const OVERRIDE = /rollout promote .*--reason/;
const SAYS_WHAT = /\(.*\b(undo|gives up|discard|remove|revert|overwrite|reset|without|back|ends |what is left)/;

/** A step that undoes or discards something must say what, and must come after every step that does not. */
export function riskyAdvice(hint: string): string[] {
  const steps = hint.split(/, or (?![^(]*\))/);
  const silent = steps.filter((step) => UNDOING_COMMAND.test(step) && !SAYS_WHAT.test(step));
  const firstLoss = steps.findIndex((step) => SAYS_WHAT.test(step));
  const late =
    firstLoss < 0 ? [] : steps.slice(firstLoss).filter((step) => !SAYS_WHAT.test(step) && !OVERRIDE.test(step));
  return [
    ...silent.map((step) => `${step} does not say what it undoes`),
    ...late.map((step) => `${step} comes after ${steps[firstLoss]}`),
  ];
}

/** Every suggested command must keep those rules, and change the status when it is run. Returns a line for each one that does not. */
export async function idleAdvice(world: World, runs: Runs, key: string): Promise<string[]> {
  const board = await printedBoard(world);
  const before = statusOf(board);
  const idle: string[] = hintsOf(board).flatMap(riskyAdvice);
  for (const command of [...adviceOf(board), ...aboutReturned(world)]) {
    const after = command === "rollcall reconcile" ? await runs.after(world, key) : world.clone();
    if (command !== "rollcall reconcile") await follow(after, command);
    if (statusOf(await printedBoard(after)) === before) idle.push(`${command} changes nothing`);
  }
  return idle;
}

/** Returns the check and audit commands suggested for nodes that were unreachable and are reachable again. */
function aboutReturned(world: World): string[] {
  const silent = world.board.silent.filter(
    ({ node, detail }) => !world.off.has(node) && !world.isCutOff(node) && !detail.startsWith("duplicate-machine"),
  );
  const names = new Set(silent.map(({ node }) => node));
  const pending = world.board.units.flatMap((unit) => unit.pending.filter(({ node }) => names.has(node)));
  const hints = [...silent, ...pending].map(({ hint }) => hint).filter((hint) => /^rollcall (check|audit)/.test(hint));
  return [...new Set(hints)];
}

/** Returns the status that an operator reads on the board, without timestamps. */
function statusOf({ units, silent }: BoardDocument): string {
  return JSON.stringify([
    silent.map(({ node, reason }) => [node, reason]),
    ...units.map(({ unit, digest, next, applied, pending }) => [
      ...[unit, digest, next.kind, next.hint, applied],
      pending.map(({ node, reason, hint }) => [node, reason, hint]),
    ]),
  ]);
}

/** Runs a suggested command, and provides the secret if the board's line mentions it. */
export async function follow(world: World, command: string): Promise<void> {
  const lines = world.board.units.flatMap(({ next, pending }) => [next, ...pending]);
  if (lines.some(({ hint, detail }) => hint.includes(command) && detail.includes(SECRET)))
    world.secret = { ...world.secret, isGiven: true };
  const [verb = "", ...words] = command.replace(/ \(.*/, "").split(" ").slice(1);
  const [first = "", unit = "", ...nodes] = words;
  if (verb === "check") return;
  if (command === "rollcall revert COMMIT") return void revertRole(world, "a");
  const role = nameOf(verb === "revert" ? first : unit);
  if (verb === "reconcile") await world.reconcile();
  else if (verb === "apply" && first === "--unit") await world.apply(nodes, null, { unit });
  else if (verb === "apply") await world.apply(words);
  else if (verb === "audit") await world.audit();
  else if (verb === "unfreeze") await unfreeze(world);
  else if (verb === "freeze") await freeze(world, words.slice(words.indexOf("--except") + 1));
  else if (verb === "rollback") await rollBack(world, null, rollbackOrder(words));
  else if (verb === "revert") await mergeRevert(world, role);
  else if (verb === "node" && first === "up") editNode(world, unit, { down: null });
  else if (verb === "node" && first === "down") editNode(world, unit, { down: new Date(world.nowMs).toISOString() });
  else if (verb === "rollout" && isSignal(first)) await sendSignal(world, first, role, nodes);
  else throw new Error(`nobody knows how to play: ${command}`);
}

function sendSignal(world: World, say: Parameters<World["signal"]>[0], role: string, words: readonly string[]) {
  if (!words.includes("--allow-irreversible")) return world.signal(say, role, words);
  return world.signal(say, role, [], { allowIrreversible: true, reason: "agreed" });
}

function rollbackOrder([unit, flag, stage]: readonly string[]) {
  return { units: [unit], stage: flag === "--stage" ? stage : null };
}

function isSignal(word: string): word is "retry" | "resume" | "start" | "promote" {
  return ["retry", "resume", "start", "promote"].includes(word);
}

/** Merges what `rollcall revert role:x` would prepare: the target of its rollback, or else the last good release. */
async function mergeRevert(world: World, role: string): Promise<void> {
  const { declared, history, observedState } = world;
  const [now, unit] = [declared.roles[role], unitOf(declared, role)];
  const held = rollbacksByUnit(observedState).get(unit)?.[0];
  const ports = { repository: checkoutOf(history), history: historyOf(history) };
  const source =
    held?.endedBy === null
      ? held.span.target
      : (await findLastGoodRelease(ports, filesOf(declared), unit, observedState))?.latest.commit;
  if (source === undefined) return void deleteOrRestore(world, role);
  const then = history.find((_, index) => commitOf(index) === source)?.roles[role];
  if (!now || !then) throw new Error(`${role} has nothing to go back to`);
  mergeRole(world, role, { ...then, version: now.version + 1 });
}
