import type { Forge } from "../../../../src/ports/forge.ts";
import type { World } from "../world.ts";
import type { Edits } from "./memory-git.ts";
import { Team } from "./team.ts";

export const ROLES = ["api", "cart", "mail"] as const;
export const STAGING = "stg-01";
export const PRODUCTION = ["web-01", "web-02"] as const;

interface RoleSettings {
  readonly db?: string;
  readonly limit?: string;
  /** Further keys of the role, as YAML lines. */
  readonly more?: string;
}

/** A role with one file of two settings. Each is on a line of its own, so that changes of both can be merged. */
export const role = (name: string, { db = "db1", limit = "1", more = "" }: RoleSettings = {}): Edits => ({
  [`host-roles/${name}.yaml`]: `role: ${name}
description: Test.
resources:
  - type: file
    path: /etc/${name}
    content: |
      db=${db}
      limit=${limit}
${more}`,
});

export const node = (name: string, roles: readonly string[] = ROLES): Edits => ({
  [`roster/nodes/${name}.yaml`]: `name: ${name}
class: server
address: ${name}.example.org
roles: [${roles.join(", ")}]
labels: { env: ${name === STAGING ? "staging" : "production"} }
`,
});

export const settings = (more: object = {}): Edits => {
  const stages = [
    { name: "staging", match: ["label:env=staging"] },
    { name: "production", approval: "manual" },
  ];
  const keys = Object.entries({ counters: "derived", stages, ...more });
  return {
    "roster/fleet.yaml": `version: 3\ngeneration: 1\n${keys.map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`).join("")}`,
  };
};

export const all = (...edits: readonly Edits[]): Edits => Object.assign({}, ...edits);

interface ShopOptions {
  readonly fleet?: object;
  readonly files?: Edits;
  readonly secrets?: Readonly<Record<string, string>>;
  readonly world?: World;
  readonly forge?: Forge;
}

/** Returns a team whose three roles are applied on one staging node and two production nodes. */
export async function shop({ fleet = {}, files = {}, secrets = {}, world, forge }: ShopOptions = {}): Promise<Team> {
  const nodes = [STAGING, ...PRODUCTION].map((name) => node(name));
  const first = all(settings({ ...fleet, stages: [] }), ...ROLES.map((name) => role(name)), ...nodes, files);
  const team = new Team(first, world, forge);
  Object.assign(team.secrets, secrets);
  const installed = await team.reconcile({ accept: "the first run" });
  if (installed.exitCode !== 0) throw new Error(installed.text);
  team.push(settings(fleet));
  await team.reconcile({ accept: "the test adds stages" });
  return team;
}

/** Returns one setting of each role on a node. */
export const valuesOn = (team: Team, name: string, key: "db" | "limit"): readonly (string | undefined)[] =>
  ROLES.map((one) => new RegExp(`${key}=(.*)`).exec(team.read(name, `/etc/${one}`) ?? "")?.[1]);

export const failsOn = (name: string) =>
  ({
    node: name,
    fault: "effect-fails",
    step: 0,
    operation: 0,
    code: "command-failed",
    detail: "no room",
    done: false,
  }) as const;

/** Returns the comments that the `next:` lines of a text advise. */
export const nextCommands = (text: string): readonly string[] => {
  const lines = text.split("\n").filter((line) => /next:|continues/.test(line));
  return [
    ...new Set(lines.flatMap((line) => [...line.matchAll(/`(\/rollcall [^`]*)`/g)].map(([, comment = ""]) => comment))),
  ];
};
