import { isDeep } from "../../tiers.ts";
import { type Case, lookAt, prepared, removal } from "../resources/catalogue-contract.ts";
import type { RoleFleet } from "../role-fleet.ts";
import { type Change, installCounter, PowerCuts, SETTINGS } from "./power-cuts.ts";

/** Prepares a node for cases of the contract test. Returns the cycle that creates, changes and removes them all in one role. */
export async function prepareResourceCuts(host: RoleFleet, written: readonly Case[]) {
  host.fleet.repository.write({ "roster/fleet.yaml": SETTINGS });
  const cases: Case[] = [];
  for (const one of written) cases.push(await prepared(host, one));
  const look = () => lookAt(host, cases);
  const initial = await look();
  await installCounter(host.node);
  const change = (name: string, resources: (one: Case) => readonly object[], state: readonly string[]): Change => ({
    name,
    merge: async () => {
      host.merge(cases.flatMap(resources));
      return { unit: "role:host", state };
    },
  });
  const expected = (key: "created" | "changed") => cases.map((one) => `${one.type}: ${one[key]}`);
  const undone = (key: "rolledBack" | "returnRolledBack", before: "created" | "changed") =>
    cases.map((one) => `${one.type}: ${one[key] ?? one[before]}`);
  // The value of a removed sysctl stays until the next boot, so it would depend on the time of the cut.
  const stays = (one: Case) => one.type === "sysctl";
  const removed = cases.map((one, at) => {
    const state = stays(one) ? one.created : one.removed;
    return state === undefined ? initial[at] : `${one.type}: ${state}`;
  });
  // A case says what its removal leaves after `create`, or after `change` if it has no rollback.
  const cycle = [
    change("create", (one) => one.create, expected("created")),
    { ...change("change", (one) => one.change, expected("changed")), withdrawn: undone("rolledBack", "created") },
    ...(cases.some(({ isFinal }) => isFinal)
      ? []
      : [
          {
            ...change("change back", (one) => one.changeBack ?? one.create, expected("created")),
            withdrawn: undone("returnRolledBack", "changed"),
          },
        ]),
    change("remove", (one) => (stays(one) ? one.create : removal(one)), removed),
  ];
  return { cuts: new PowerCuts(host.fleet, look), cycle: isDeep ? cycle : cycle.slice(0, 2) };
}
