import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import type { Operation } from "./operations.ts";
import type { Declared } from "./world/declared.ts";
import { BEFORE_CLOCKS_GO_BACK, NIGHTLY, NIGHTLY_APPLY, WINDOW_HOURS } from "./world/recurring-parcel.ts";
import type { World } from "./world/world.ts";

/** What the test knows about the rounds of the recurring parcel, without asking rollcall. */
export interface Rounds {
  /** How many rounds operators have asked for. */
  readonly requests: number;
  /** The nodes on which the command failed since an operator last decided. */
  readonly failedOn: readonly string[];
  readonly breaches: readonly string[];
}

export const NO_ROUNDS: Rounds = { requests: 0, failedOn: [], breaches: [] };

const [MINUTE_MS, HOUR_MS, DAY_MS] = [60_000, 3_600_000, 86_400_000];

/** The first 02:30 in Berlin. It is 00:30 UTC in that night, and 01:30 UTC in all later ones of that winter. */
const FIRST_TIME = BEFORE_CLOCKS_GO_BACK + 14.5 * HOUR_MS;

/** Returns how many times of the schedule have passed at a moment. */
function nightOf(nowMs: number): number {
  return nowMs < FIRST_TIME ? 0 : 1 + Math.max(0, Math.floor((nowMs - FIRST_TIME - HOUR_MS) / DAY_MS));
}

export function roundOperations({ nodes }: Declared): Operation[] {
  const moveClock = (name: string, to: (nowMs: number) => number): Operation => ({
    kind: "clock",
    name,
    run: (world) => Object.assign(world, { nowMs: to(world.nowMs) }) === world,
  });
  const signals = ["start", "pause", "resume", "cancel", "retry"] as const;
  return [
    // Each command takes an hour, so the next two runs see the first and the second 02:40.
    moveClock(
      "a night passes",
      (nowMs) => FIRST_TIME + nightOf(nowMs) * DAY_MS + Math.sign(nightOf(nowMs)) * HOUR_MS - 50 * MINUTE_MS,
    ),
    moveClock("a week passes", (nowMs) => nowMs + 7 * DAY_MS),
    moveClock("the clock is set back", (nowMs) => nowMs - 3 * HOUR_MS),
    {
      kind: "rounds",
      name: "break the round's command",
      run: (world) => {
        world.onMachines(Object.keys(nodes), ({ commands }) =>
          commands.set(NIGHTLY_APPLY, { exitCode: 1, output: "" }),
        );
        return true;
      },
    },
    ...signals.map(
      (say): Operation => ({
        kind: "rounds",
        name: `${say} the rounds`,
        run: async (world) => (await world.signal(say, NIGHTLY)).exitCode === 0,
      }),
    ),
  ];
}

export function roundsAfterSignal(rounds: Rounds, say: string, name: string): Rounds {
  if (name !== NIGHTLY || (say !== "start" && say !== "retry")) return rounds;
  return { ...rounds, requests: rounds.requests + Number(say === "start"), failedOn: [] };
}

/** Returns the start, in seconds, of each round whose command succeeded on a machine. */
function finishedOn({ passing }: MemoryNode): number[] {
  return [...passing].flatMap((key) => (key.startsWith(`procedure:${NIGHTLY} `) ? Number(key.split(" ")[1]) : []));
}

export function finishedRounds({ nodes }: World): Record<string, number[]> {
  return Object.fromEntries([...nodes].map(([name, node]) => [name, finishedOn(node)]));
}

function sentRounds({ told }: World) {
  return told.changes.flatMap(({ node, steps }) =>
    steps
      .flatMap(({ operations }) => operations)
      .flatMap((one) => (one.do === "run-step" && one.purpose === "apply" ? { node, start: one.step.roundStart } : [])),
  );
}

/** Moves the clock so that the next command, which starts an hour later, is within the parcel's window. */
export function waitForWindow(world: World): void {
  if (world.declared.options.includes("windowed"))
    world.nowMs = Math.ceil((world.nowMs + HOUR_MS) / DAY_MS) * DAY_MS + 40 * MINUTE_MS;
}

/** Checks that the last run kept to the parcel's window. */
export function startsOutsideWindow(world: World): string[] {
  if (!world.declared.options.includes("windowed") || WINDOW_HOURS.includes(new Date(world.nowMs).getUTCHours()))
    return [];
  return sentRounds(world).map(({ node }) => `a round started on ${node} outside its window`);
}

/** Checks that no round runs twice, and that a command which fails everywhere stops at one node, over all rounds. */
export function roundsAfterCommand(world: World, before: ReturnType<typeof finishedRounds>): Rounds {
  const { declared, rounds, nodes, told } = world;
  if (!declared.options.includes("recurring")) return rounds;
  const sent = sentRounds(world);
  const finished = finishedRounds(world);
  const isRepeated = ({ node, start }) => before[node]?.includes(start);
  const failing = sent.filter(({ node }) => nodes.get(node).commands.has(NIGHTLY_APPLY) && told.result !== null);
  const failedOn = [...new Set([...rounds.failedOn, ...failing.map(({ node }) => node)])];
  const starts = new Set(Object.values(finished).flat());
  const nights = new Set([...starts].map((start) => nightOf(start * 1000)).filter((night) => night > 0));
  const breaches = [
    ...sent.filter(isRepeated).map(({ node }) => `a round ran twice on ${node}`),
    // A request on a clock that was set back also moves the schedule back, which is the operator's doing.
    ...(starts.size > nights.size + 2 * rounds.requests ? ["two rounds ran for one time of the schedule"] : []),
    ...(failedOn.length > 1 ? [`a round failed on ${failedOn.join(", ")}, and nobody had decided`] : []),
  ];
  return { ...rounds, failedOn, breaches: [...rounds.breaches, ...breaches] };
}

/** Checks that the nodes which the board shows as applied have finished the round that it names. */
export function roundLies({ board, nodes, changed }: World): string[] {
  return board.units.flatMap(({ schedule, applied }) => {
    const start = Math.floor(Date.parse(schedule?.started_at) / 1000);
    const isUnread = (node: string) => changed.has(`${node} a`);
    const lacking = applied.filter((node) => !isUnread(node) && !finishedOn(nodes.get(node)).includes(start));
    return schedule === undefined ? [] : lacking.map((node) => `applied, and the round never ran on ${node}`);
  });
}

/** Returns what tells the states of a fleet with rounds apart. */
export function roundsKey({ rounds, board, nowMs, nodes }: World): unknown {
  const { schedule, standing } = board.units.find((unit) => unit.schedule !== undefined);
  const hoursToNext = Math.round((Date.parse(schedule.next_at) - nowMs) / HOUR_MS);
  return [
    [rounds.failedOn, rounds.breaches, standing, schedule.round, Math.max(-1, Math.min(hoursToNext, 24))],
    [...nodes.values()].map((node) => [node.commands.has(NIGHTLY_APPLY), finishedOn(node).length]),
  ];
}
