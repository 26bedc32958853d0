import { runActionCommand } from "../../../src/features/restarts/actions/run-action-command.ts";
import { REBOOT_ACTION } from "../../../src/features/restarts/reboot-action.ts";
import { restartAction } from "../../../src/features/restarts/restart-action.ts";
import { fileTexts } from "./conservation.ts";
import type { Operation } from "./operations.ts";
import type { Death } from "./world/controller.ts";
import type { Declared } from "./world/declared.ts";
import type { World } from "./world/world.ts";

const SERVICE = "app.service";
const HOUR_MS = 3_600_000;

/** The operations of fleets with the option `restarted`, whose role has the service of the option `served`. */
export function restartOperations({ nodes, roles, options }: Declared): Operation[] {
  if (!options.includes("restarted")) return [];
  const [role] = Object.keys(roles);
  const members = Object.keys(nodes).filter((node) => node !== "lb");
  const commands = [
    { name: `restart ${role}`, unit: `role:${role}`, nodes: [] },
    { name: `reboot ${members.join(" ")}`, unit: null, nodes: members },
  ];
  const crash = (world: World): boolean => {
    world.onMachines([members[0]], ({ crashing }) => crashing.set(SERVICE, { afterMs: 2000, says: "" }));
    return true;
  };
  return [
    { kind: "restarts", name: `the service on ${members[0]} will not start again`, run: crash },
    ...commands.flatMap((command) => [
      { kind: "restarts" as const, name: command.name, run: (world: World) => restart(world, command, null) },
      ...deathsOf(Object.keys(nodes)).map(([words, death]) => ({
        kind: "killed-restarts" as const,
        name: `${command.name} ${words}`,
        run: (world: World) => restart(world, command, death),
      })),
    ]),
  ];
}

/** The first changes of a node are its drain, its restart and its return, or those of others on a load balancer. */
function deathsOf(nodes: readonly string[]): (readonly [string, Death])[] {
  const onNodes = nodes.flatMap((node) =>
    [0, 1].flatMap((nth) =>
      (
        [
          ["killed before", { at: "begin", orphan: "dies" }],
          ["killed during", { at: 0, orphan: "finishes" }],
          ["cut off after", { at: "end", orphan: "dies", isCut: true }],
        ] as const
      ).map(([words, moment]) => [`${words} change ${nth + 1} of ${node}`, { node, nth, ...moment }] as const),
    ),
  );
  const atStore = [0, 1, 2, 3].flatMap((nth) =>
    (["before", "after"] as const).map(
      (at) => [`killed ${at} record ${nth + 1}`, { store: "record", nth, at }] as const,
    ),
  );
  return [...onNodes, ...atStore];
}

interface Command {
  readonly unit: string | null;
  readonly nodes: readonly string[];
}

export function runRestart(world: World, command: Command, death: Death | null, dryRun = false) {
  const options = {
    ...command,
    action: command.unit === null ? REBOOT_ACTION : restartAction([]),
    dryRun,
    fromStart: false,
    reason: null,
    comment: null,
    actor: "o",
    holder: "o",
  };
  return world.ask((ports) => runActionCommand({ ...ports, interrupted: () => false }, options), death);
}

/** Returns a value for each machine that changes whenever the command restarts it. */
function instances({ nodes }: World, { unit }: Command): Map<string, unknown> {
  return new Map([...nodes].map(([name, node]) => [name, unit ? node.runtime.get(SERVICE)?.invocation : node.boots]));
}

/** Runs a restart, and checks what the general laws cannot see: what it sends, and what its continuation repeats. */
async function restart(world: World, command: Command, death: Death | null): Promise<boolean> {
  const preview = await runRestart(world.clone(), command, null, true);
  const [texts, before] = [fileTexts(world), instances(world, command)];
  const isPaused = world.board.units.some(({ standing }) => standing === "paused");
  const result = await runRestart(world, command, death);
  const now = instances(world, command);
  const restarted = [...now.keys()].filter((node) => now.get(node) !== before.get(node));
  const shown = preview.document.nodes?.flatMap(({ node, state }) => (state === "done-earlier" ? [] : node)) ?? [];
  const failed = result?.document.nodes?.filter(({ node, state }) => state === "failed" && restarted.includes(node));
  const note = (law: string, whats: readonly string[]): void => {
    world.breaches = [...world.breaches, ...whats.map((what) => ({ law, what }))];
  };
  note("foresight", [
    ...restarted.flatMap((node) =>
      shown.includes(node) ? [] : `${node} was restarted, and the dry run did not say so`,
    ),
    ...(isPaused && world.board.units.every(({ unit }) => unit === command.unit) && restarted.length > 0
      ? ["a paused role was restarted"]
      : []),
  ]);
  note(
    "conservation",
    [...fileTexts(world)].flatMap(([key, text]) => (texts.get(key) === text ? [] : `a restart changed ${key}`)),
  );
  if (failed?.length > 1) note("containment", ["a restart went on after a failure"]);
  if (death === null) return result.exitCode !== 2;
  const isDisturbed = result === null || result.document.nodes?.some(({ outcome }) => outcome === "unknown") === true;
  if (isDisturbed) note("containment", await repeatedRestarts(world, command, restarted));
  return isDisturbed;
}

/** Gives the same command again soon afterwards. Only a node that was recorded as failed may be restarted twice. */
async function repeatedRestarts(world: World, command: Command, restarted: readonly string[]): Promise<string[]> {
  const events = [...world.observedState.rollouts].flatMap(([id, log]) => (/^re(start|boot):/.test(id) ? log : []));
  const own = events.filter(({ run_id }) => run_id === `run-${world.count}`);
  if (own.some(({ event }) => event === "completed")) return [];
  const failed = own.flatMap((one) => (one.event === "node-failed" && one.outcome !== "unknown" ? one.node : []));
  const again = world.clone();
  again.nowMs -= HOUR_MS / 2;
  await runRestart(again, command, null);
  const [first, second] = [instances(world, command), instances(again, command)];
  return restarted.flatMap((node) =>
    first.get(node) === second.get(node) || failed.includes(node) ? [] : `${node} was restarted twice`,
  );
}
