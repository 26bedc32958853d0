import { PLAIN } from "../../../src/output/text/colour.ts";
import { currentPlan } from "../../../src/plan/fleet/unit-status.ts";
import { BY_HAND } from "../laws/honesty.ts";
import { operationsOf } from "../laws/operations.ts";
import { type Kind, nameOf } from "../laws/world/kind.ts";
import { earlierVersion } from "../laws/world/merges.ts";
import type { World } from "../laws/world/world.ts";
import type { Answers } from "./answers.ts";
import { furtherOperation } from "./further-operations.ts";

/** A scenario of engine behaviour that applies to every kind of unit. README.md describes the keys. */
export interface Story {
  readonly name: string;
  /** The fleet in the syntax of `fleetOf`. It starts with everything applied, unless `new` is set. */
  readonly fleet: string;
  readonly new?: boolean;
  readonly steps: readonly Step[];
}

/** Operations to run in order, and the state that is expected afterwards. */
export interface Step extends Readonly<Partial<Seen>> {
  readonly do: string | readonly string[];
  /** Operations that happen just before the last command changes a node, keyed by the node's name. */
  readonly meanwhile?: Readonly<Record<string, string | readonly string[]>>;
  /** What all commands must report for the only unit, which is named `a`. */
  readonly answers?: Answers;
  /** Replaces `next` for an agent, which has no data to protect. */
  readonly agentNext?: string;
  /** Text that the last command's output must contain. */
  readonly says?: readonly string[];
}

const OF_KIND: Readonly<Record<string, string>> = { bad: "runs", picky: "runs", dying: "dies" };

const doneIn = ({ steps }: Story): readonly string[] =>
  steps.flatMap((step) => [...[step.do].flat(), ...Object.values(step.meanwhile ?? {}).flat()]);

/** Whether the unit kind supports everything that the story needs. */
export function canPlay({ says }: Kind, story: Story): boolean {
  const options = story.fleet.split("|")[2]?.split(" ") ?? [];
  const needed = doneIn(story).flatMap((name) => OF_KIND[name.split(" ")[0] ?? ""] ?? []);
  return [...options, ...needed].every((word) => word === "" || word === "heal" || word in says);
}

export async function run(world: World, name: string): Promise<void> {
  const operations = operationsOf(world.declared);
  const known = operations.find((one) => one.name === name) ?? furtherOperation(name);
  if (known === undefined) {
    const names = operations.map((one) => one.name);
    throw new Error(`no operation ${name}; there are those of further-operations.ts, and: ${names.join(", ")}`);
  }
  if (!(await known.run(world))) throw new Error(`${name}: makes no sense now`);
}

type Seen = ReturnType<typeof seen>;

/** Returns everything that a story can assert. Units are keyed by name, without their kind. */
export function seen(world: World) {
  const { told, declared } = world;
  const units = Object.keys(declared.roles);
  const result = told?.result ?? null;
  const { error, outcomes = [], decisions = [] } = (result?.document ?? {}) as Answer;
  const waves = (told?.waves ?? []).map(({ unit, nodes }) => [
    ...(units.length > 1 ? [`${nameOf(unit.replace(/@.*/, ""))}:`] : []),
    ...nodes,
  ]);
  return {
    exit: result?.exitCode ?? null,
    error: error?.code ?? null,
    /** For example, `n1 failed`. */
    outcomes: outcomes.map(({ node, outcome }) => `${node} ${outcome}`).join(", "),
    /** The decisions that a plan leaves to its reader. */
    decisions: decisions.map(({ code }) => code).join(" "),
    /** The nodes of each wave, in order. */
    waves: waves.map((words) => words.join(" ")).join(" | "),
    asked: [...(told?.asked ?? [])].sort().join(" "),
    atOnce: told?.mostAtWork ?? 0,
    /** How often each node was read, in fleet order. */
    looks: [...world.nodes.keys()].map((node) => told?.looks.get(node) ?? 0).join(" "),
    changed: [...(told?.changed ?? [])].sort().join(" "),
    commits: told?.commits ?? 0,
    /** The grades of the applied nodes, such as `2 transition, 1 already-true`. */
    grades: Object.fromEntries(world.board.units.map(({ unit, grades }) => [nameOf(unit), gradesOf(grades)])),
    /** The nodes whose own state file lists a managed resource. */
    owned: [...world.nodes].flatMap(([name, { owned }]) => (owned.length > 0 ? [name] : [])).join(" "),
    /** The nodes that appear in the observed state. */
    recorded: [...world.observedState.states.keys()].join(" "),
    next: nextIn(textOf(world)),
    /** Why each unit is not applied, such as `n1 failed`. */
    board: Object.fromEntries(
      world.board.units.map(({ unit, pending, claimed }) => {
        const waiting = pending.map(({ node, reason }) => `${node} ${reason}`);
        return [nameOf(unit), [...waiting, ...claimed.map((node) => `${node} claimed`)].join(", ") || "applied"];
      }),
    ),
    /** The waves of each unit in the next run, or the reason that there are none. */
    due: Object.fromEntries(
      currentPlan(world.state, world.observedState, new Date(world.nowMs)).units.map(({ unit, next }) => [
        nameOf(unit.id),
        next.kind === "start" ? next.waves.map((wave) => wave.join(" ")).join(" | ") : next.kind,
      ]),
    ),
    /** The version of each unit on each node. */
    has: Object.fromEntries(
      units.map((unit) => [unit, [...world.nodes.keys()].map((node) => versionOn(world, node, unit)).join(" ")]),
    ),
  };
}

interface Answer {
  readonly error?: { readonly code: string };
  readonly decisions?: readonly { readonly code: string }[];
  readonly outcomes?: readonly { readonly node: string; readonly outcome: string }[];
}

/** Returns the last command's text output, with units named without their kind. */
export function textOf(world: World): string {
  return withoutKind(world, world.told?.result?.text(PLAIN) ?? "");
}

export function withoutKind({ declared }: World, text: string): string {
  return text.replaceAll(declared.kind.unit.replace("NAME", ""), "");
}

export function isAgent({ declared }: World): boolean {
  return declared.kind.unit.startsWith("agent:");
}

export function stepsFor(world: World, { steps }: Story): readonly Step[] {
  return steps.map(({ agentNext, ...step }) => (agentNext && isAgent(world) ? { ...step, next: agentNext } : step));
}

function gradesOf(grades: Readonly<Record<string, number>>): string {
  return Object.entries(grades)
    .flatMap(([grade, count]) => (count > 0 ? [`${count} ${grade}`] : []))
    .join(", ");
}

export function nextIn(text: string): string {
  const lines = [...text.matchAll(/next: ((?:rollcall|merge a corrected|once it answers:) .*?)(?= {2,}|$)/gm)].map(
    ([, command = ""]) => command,
  );
  return [...new Set(lines)].join(" · ");
}

function versionOn(world: World, node: string, unit: string): string {
  const text = world.text(node, unit);
  if (text === null) return "none";
  if (text === BY_HAND) return "hand";
  return text === world.declared.roles[unit]?.text
    ? "new"
    : text === earlierVersion(world, unit)?.text
      ? "old"
      : "other";
}
