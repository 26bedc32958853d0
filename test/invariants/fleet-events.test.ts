import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { commandLine } from "../../src/cli/program.ts";
import { operationsOf as realOperationsOf } from "../fleet/random/real-days.ts";
import { NOISE } from "./bad-days/edits.ts";
import { UNRELATED } from "./bad-days/unrelated.ts";
import { FLEET_EVENTS, UNRELATED_EVENTS } from "./fleet-events.ts";
import { operationsOf } from "./laws/operations.ts";
import { DAYS, SEARCHES } from "./laws/stage.ts";
import { fleetOf } from "./laws/world/declared.ts";

/** These change neither the fleet's files nor a rollout. */
const READING = `node list, node show, vendor list, doctor, validate, render, vars, secret list, plan, rehearse shell, rehearse clean,
  rollout list, rollout get, rollout status, rollout nodes, generation show, board, ps, check, ask, history, metrics, logs, ssh, exec,
  ssh-config, parcel proof, agent status, agent doctor, agent verify, agent attach, agent logs, schemas, docs,
  completion, manual, explain, help`;
/** These set a fleet up, or change how it is reached. */
const SETTING_UP = `init, import ansible, bootstrap, workflows, github setup, github bootstrap, key rotate, fleet identity, secret keygen,
  secret rekey`;
/** These run other commands in a workflow. */
const WRAPPING = "ci pull-request, ci rehearse, ci reconcile, ci audit, ci comment";
/** These write a node's file, and so give it a new version of a role or an agent. */
const EDITING_A_NODE = `node facts, node agent add, node agent set, node agent remove, node agent start, node agent stop,
  node agent enable, node agent disable`;

const commandsOf = (command, path = []) =>
  command.commands.length === 0
    ? [path.join(" ")]
    : command.commands.flatMap((one) => commandsOf(one, [...path, one.name()]));

it("every command that edits the fleet or signals a rollout is in the table of events", () => {
  const others = [READING, SETTING_UP, WRAPPING, EDITING_A_NODE].flatMap((list) => list.split(/,\s+/));
  const listed = Object.values(FLEET_EVENTS).flatMap((event) => event.commands ?? []);
  expect([...listed, ...others].sort()).toEqual(commandsOf(commandLine("0", () => async () => {})).sort());
});

it("the generators play every event of the table, and no other", () => {
  const fleets = [...SEARCHES.map(({ fleet }) => fleet), ...DAYS.map(({ fleet, kind }) => fleetOf(fleet, kind))];
  const apart = Object.entries(FLEET_EVENTS).filter(([, { playedIn }]) =>
    playedIn?.every((path) => existsSync(new URL(path, import.meta.url))),
  );
  const played = new Set([
    ...fleets.flatMap((fleet) => operationsOf(fleet).map(({ kind }) => kind)),
    ...realOperationsOf({ declared: fleets[0] }).map(([kind]) => kind),
    ...Object.values(NOISE),
    ...Object.keys(UNRELATED),
    ...apart.map(([name]) => name),
  ]);
  expect([...played].sort()).toEqual(Object.keys(FLEET_EVENTS).sort());
  expect(Object.keys(UNRELATED).sort()).toEqual([...UNRELATED_EVENTS].sort());
});
