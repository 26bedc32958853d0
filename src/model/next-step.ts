import { quote } from "../kit/quote.ts";
import { parseUnit } from "./unit.ts";

/** The commands below `rollcall rollout` that act on a rollout. */
export type RolloutAction =
  "retry" | "resume" | "start" | "pause" | "cancel" | "skip" | "force" | "approve-canary" | "rollback" | "promote";

/** The flags with which `reconcile` passes a refusal. Each needs a reason. */
export type ReconcileOverride = "take-over-lock" | "main-rewritten" | "state-lost";

export interface RolloutCommand<Name extends RolloutAction = Exclude<RolloutAction, "rollback">> {
  readonly do: Name;
  readonly unit: string;
  readonly nodes?: readonly string[];
  readonly acceptsAlreadyTrue?: true;
  readonly allowsIrreversible?: true;
  readonly needsReason?: true;
}

export interface RollBackRoleCommand {
  readonly do: "roll-back-role";
  readonly unit: string;
  readonly to?: string;
  readonly stage?: string;
  readonly without?: readonly string[];
  readonly allowsIrreversible?: true;
  readonly withData?: true;
  readonly dryRun?: true;
}

export interface VisitCommand {
  readonly do: "apply" | "check" | "audit";
  readonly unit?: string;
  readonly nodes?: readonly string[];
}

/** Replaces the freeze with one that has these terms. */
export interface FreezeCommand {
  readonly do: "freeze";
  readonly until: string | null;
  readonly except: readonly string[];
}

/** A command that edits a node's file. It fails if `generation` is no longer the current one. */
export type NodeEditCommand = { readonly node: string; readonly generation?: number } & (
  | { readonly do: "mark-down" | "mark-up" | "enable" | "adopt" }
  | { readonly do: "decline" | "claim"; readonly unit: string }
  | { readonly do: "set-machine-id"; readonly machineId: string }
);

/** The commands whose purpose is to take something back. */
type UndoingAction =
  | RolloutCommand<"rollback">
  | RollBackRoleCommand
  | { readonly do: "revert-commit" }
  | { readonly do: "revert" | "withdraw"; readonly unit: string };

const UNDOING: ReadonlySet<string> = new Set<UndoingAction["do"]>([
  "rollback",
  "roll-back-role",
  "revert-commit",
  "revert",
  "withdraw",
]);

type Action = UndoingAction | OtherAction;

type OtherAction =
  | RolloutCommand
  | VisitCommand
  | NodeEditCommand
  | { readonly do: "reconcile"; readonly override?: ReconcileOverride }
  | { readonly do: "unfreeze" | "show-board" | "create-parcel" | "accept" }
  | { readonly do: "show-status" | "list-nodes"; readonly unit: string }
  | FreezeCommand
  | { readonly do: "show-node"; readonly node: string }
  | { readonly do: "show-history"; readonly unit?: string }
  | { readonly do: "list-roster" }
  | { readonly do: "bump"; readonly command: string }
  /** A command that is the same for every reader, such as one of git's. */
  | { readonly do: "run"; readonly command: string }
  /** An instruction in words. */
  | { readonly do: "follow"; readonly text: string };

interface StepWords {
  /** The node that must be repaired by hand first. */
  readonly repair?: string;
  readonly before?: string;
  readonly after?: string;
  /** Ends the step with what it does, such as `undoes #5`. It has no text from users. */
  readonly effect?: string;
}

/** Marks a step that loses something on this occasion, such as an `apply` over a manual edit, and says what. */
export interface Discarding {
  readonly discards: true;
  readonly effect: string;
}

/**
 * Something that a person can do next, with the words that come before and after its command. A step that undoes or
 * discards something must say what, and {@link adviceOf} puts it after those that do not.
 */
export type NextStep = StepWords &
  ((UndoingAction & { readonly effect: string }) | (OtherAction & (Discarding | { readonly discards?: never })));

/** Alternative next steps, best first. It is empty if no step is needed or would help. */
export type Advice = readonly NextStep[];

/** The next step of a refusal or an error. Most have only an instruction in words. */
export type Hint = Advice | string;

export const RECONCILE: NextStep = { do: "reconcile" };

/** The effect of `rollback --with-data`. */
export const DISCARDS_WRITES = "also restores the data, which discards what was written since the release";

export const REASON_FLAG = '--reason "…"';

/** Returns the step for a command that has no variant above, because a comment on GitHub cannot replace it. */
export function recommendCommand(name: string, ...words: readonly (string | number)[]): NextStep {
  return { do: "run", command: formatCommand(name, ...words) };
}

/**
 * Formats a command for a message that is only text, such as a diagnostic. Each word is one argument, and `…` stands for
 * the reader's own text. The architecture test parses each call with the real command line.
 */
export function formatCommand(name: string, ...words: readonly (string | number)[]): string {
  return command(name, ...words.map(String).map(quoteArgument));
}

export function quoteArgument(word: string): string {
  if (word === "…") return '"…"';
  // Inside an argument, = and # mean nothing to the shell.
  if (/^\w[\w./:@%+,=#-]*$/.test(word)) return word;
  // The word may come from an invalid file, and a NUL cannot be quoted.
  return quote(word.replaceAll("\0", "\\0"));
}

/** Returns the steps in the order in which every output has them: those that lose nothing come first. */
export function adviceOf(hint: Hint): Advice {
  if (typeof hint === "string") return hint === "" ? [] : [{ do: "follow", text: hint }];
  return hint.length < 2 ? hint : hint.toSorted((a, b) => Number(losesSomething(a)) - Number(losesSomething(b)));
}

function losesSomething(step: NextStep): boolean {
  // An early promotion gives up the proof of the earlier stage.
  if (step.do === "promote" && step.needsReason) return true;
  return UNDOING.has(step.do) || ("discards" in step && step.discards === true);
}

export function discarding(effect: string): Discarding {
  return { discards: true, effect };
}

export function withdrawStep(unit: string): NextStep {
  return { do: "withdraw", unit, effect: "gives up the parcel; what it has done stays" };
}

export function rollBackParcelStep(unit: string): NextStep {
  return { do: "rollback", unit, effect: "undoes the parcel" };
}

/** Formats advice for a terminal. The `hint` fields of JSON documents have the same text. */
export function formatAdvice(hint: Hint): string {
  return adviceOf(hint).map(formatStep).join(", or ");
}

export function formatStep(step: NextStep): string {
  return `${leadOf(step)}${formatAction(step)}${step.after ?? ""}${effectOf(step)}`;
}

export function effectOf({ effect }: NextStep): string {
  return effect === undefined ? "" : ` (${effect})`;
}

/** Returns the words that come before a step's command. */
export function leadOf({ before = "", repair }: NextStep): string {
  return repair === undefined ? before : `${before}repair ${repair}, then `;
}

export function formatAction(action: Action): string {
  switch (action.do) {
    case "follow":
      return action.text;
    case "run":
      return action.command;
    case "bump":
      return `Run: ${action.command}`;
    case "accept":
      return "/rollcall accept";
    case "reconcile":
      return action.override === undefined
        ? command("reconcile")
        : command(`reconcile --${action.override}`, REASON_FLAG);
    case "freeze":
      return command(...freezeWords(action));
    case "unfreeze":
      return command("unfreeze");
    case "show-board":
      return command("board");
    case "revert-commit":
      return command("revert COMMIT");
    case "create-parcel":
      return command("parcel new ID");
    case "revert":
      return command("revert", action.unit);
    case "roll-back-role":
      return command(...rollbackWords(action));
    case "rollback":
      return command(...rolloutWords(action));
    case "withdraw":
      return command("parcel withdraw", parseUnit(action.unit)?.name ?? action.unit, REASON_FLAG);
    case "show-status":
      return command("rollout status", action.unit);
    case "list-nodes":
      return command("rollout nodes", action.unit);
    case "show-history":
      return command("history", ...(action.unit === undefined ? [] : [action.unit]));
    case "list-roster":
      return command("node list");
    case "show-node":
      return command("node show", action.node);
    case "apply":
    case "check":
    case "audit":
      return command(action.do, ...(action.unit === undefined ? [] : ["--unit", action.unit]), ...(action.nodes ?? []));
    default:
      return "node" in action ? formatNodeEdit(action) : command("rollout", ...rolloutWords(action));
  }
}

export function freezeWords({ until, except }: FreezeCommand): readonly string[] {
  const end = until === null ? [] : ["--until", until.replace(/\.\d+Z$/, "Z")];
  return ["freeze", REASON_FLAG, ...end, "--except", ...except];
}

/** Returns the action and its arguments, which are the same on the command line and in a comment. */
export function rolloutWords(action: RolloutCommand<RolloutAction>): readonly string[] {
  return [
    action.do,
    action.unit,
    ...(action.nodes ?? []),
    ...(action.acceptsAlreadyTrue ? ["--accept-already-true"] : []),
    ...(action.allowsIrreversible ? ["--allow-irreversible"] : []),
    ...(action.needsReason ? [REASON_FLAG] : []),
  ];
}

export function rollbackWords(action: RollBackRoleCommand): readonly string[] {
  const { unit, to, stage, without = [], allowsIrreversible, withData, dryRun } = action;
  return [
    "rollback",
    unit,
    ...(to === undefined ? [] : ["--to", to]),
    ...(stage === undefined ? [] : ["--stage", stage]),
    ...(without.length === 0 ? [] : ["--without", ...without]),
    ...(allowsIrreversible ? ["--allow-irreversible"] : []),
    ...(withData ? ["--with-data"] : []),
    dryRun ? "--dry-run" : REASON_FLAG,
  ];
}

function formatNodeEdit(edit: NodeEditCommand): string {
  const generation = edit.generation === undefined ? [] : [`--generation ${edit.generation}`];
  switch (edit.do) {
    case "mark-down":
      return command("node down", edit.node, ...generation, REASON_FLAG);
    case "mark-up":
      return command("node up", edit.node, ...generation);
    case "enable":
      return command("node set", edit.node, "enabled=", ...generation);
    case "adopt":
      return command("node adopt", edit.node, ...generation, REASON_FLAG);
    case "decline":
      return command("node decline", edit.node, edit.unit, ...generation, REASON_FLAG);
    case "claim":
      return command("node claim", edit.node, edit.unit, ...generation, '--note "…"');
    case "set-machine-id":
      return command("node set", edit.node, "--machine-id", edit.machineId, ...generation);
  }
}

function command(...words: readonly string[]): string {
  return ["rollcall", ...words].join(" ");
}
