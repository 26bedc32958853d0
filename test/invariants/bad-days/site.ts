import { sha256Hex } from "../../../src/kit/digest.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import type { Edits } from "../../support/github/team/memory-git.ts";
import { all, node, PRODUCTION, role, STAGING, settings } from "../../support/github/team/shop.ts";
import { Team } from "../../support/github/team/team.ts";

export const MANIFEST = "host-roles/web.yaml";
export const CONF = "host-roles/web/files/web.conf";
const COMPOSE = "host-roles/web/files/shop/compose.yaml";
const REFERENCED_COMPOSE = "stacks/shop/compose.yaml";
export const ACCOUNTS = ["ana", "bob", "eve"];

/** The file that holds each setting. Its value follows its name, and is a word that no other setting ever has. */
export const SETTINGS = {
  release: CONF,
  timeout: CONF,
  backends: CONF,
  app: COMPOSE,
  proxy: COMPOSE,
  mode: MANIFEST,
  cache: MANIFEST,
  pool: "roster/fleet.yaml",
  tier: "roster/groups/live.yaml",
  disk: `roster/nodes/${PRODUCTION[0]}.yaml`,
};

export const STAGES = {
  none: [],
  approval: [
    { name: "staging", match: ["label:env=staging"] },
    { name: "production", approval: "manual" },
  ],
  soak: [{ name: "staging", match: ["label:env=staging"], soak: "30m" }, { name: "production" }],
};

const WEB = `role: web
description: The site.
on_release: remove
vars:
  cache: w0
  tier: default
  disk: default
  password: { secret_ref: "age:password" }
resources:
  - { type: file, path: /etc/web.conf, source: web.conf, template: true }
  - { type: compose, name: shop, source: shop, path: /opt/shop }
  - { type: file, path: /etc/web.login, template: true, content: "mode=w0 password={{ password }}" }
${ACCOUNTS.map((name) => `  - { type: user, name: ${name} }\n`).join("")}`;

const TEMPLATE = `release=w0
timeout=w0
guard=on
backends=w0 {{ nodes("role:web") | map(attribute="name") | join(",") }}
{{ cache }} {{ pool }} {{ tier }} {{ disk }}
`;

const STACK = `services:
  app:
    image: app:w0
    restart: always
  proxy:
    image: proxy:w0
    restart: always
`;

export const nodePath = (name: string): string => `roster/nodes/${name}.yaml`;

export function placedNode(name: string, roles: readonly string[], stage: string): Edits {
  return { [nodePath(name)]: node(name, roles)[nodePath(name)].replace(/env: \w+/, `env: ${stage}`) };
}

export const webNode = (name: string, stage = "production"): Edits => placedNode(name, ["api", "web"], stage);

/** Returns the nodes of main that have a role. */
export function nodesOf(team: Team, role: string): string[] {
  return Object.entries(team.git.files()).flatMap(([path, text]) =>
    new RegExp(`^roles: .*\\b${role}\\b`, "m").test(text) ? (/^roster\/nodes\/(.*)\.yaml$/.exec(path)?.[1] ?? []) : [],
  );
}

export const stageOf = (team: Team, name: string): string => /env: (\w+)/.exec(team.git.files()[nodePath(name)])[1];

export function movedNode(team: Team, name: string): Edits {
  return replaced(
    team,
    nodePath(name),
    /env: \w+/,
    `env: ${stageOf(team, name) === "staging" ? "production" : "staging"}`,
  );
}

/** Returns the edits that give a node another name. Its machine is then known by that name. */
export function renamedNode(team: Team, from: string, to: string): { edits: Edits; merged: () => void } {
  const text = team.git.files()[nodePath(from)].replace(`name: ${from}`, `name: ${to}`);
  const renamed = text.includes("aliases: [")
    ? text.replace("aliases: [", `aliases: [${from}, `)
    : `${text}aliases: [${from}]\n`;
  return {
    edits: { [nodePath(from)]: null, [nodePath(to)]: renamed },
    merged: () => {
      team.nodes.set(to, team.nodes.get(from));
      team.nodes.delete(from);
    },
  };
}

/** Replaces a machine with an empty one. */
export function rebuild(team: Team, name: string): void {
  team.nodes.set(name, debianNode({ name: `${name}-${team.world.now}` }));
}

export function encrypted(team: Team, value: string, name = "password"): Edits {
  const text = `-----BEGIN AGE ENCRYPTED FILE-----\n${btoa(`age-encryption.org/v1\n${value}`)}\n-----END AGE ENCRYPTED FILE-----\n`;
  team.secrets[`age:${name}@${sha256Hex(text).slice(0, 12)}`] = value;
  return { [`roster/secrets/${name}.age`]: text };
}

function fleetFile(stages: readonly object[], allowed: readonly string[]): Edits {
  const { "roster/fleet.yaml": text } = settings({ stages, github: { allow_comments: [...allowed, "restart"] } });
  return { "roster/fleet.yaml": `${text}vars:\n  pool: w0\n` };
}

export interface Site {
  readonly stages: keyof typeof STAGES;
  readonly allowed: readonly string[];
  /** The stage of the third node. */
  readonly third: string;
}

/** Returns a team whose site runs on three nodes. A further one has only the role `mail`. */
export async function runningSite({ stages, allowed, third }: Site, isReferenced = false): Promise<Team> {
  const nodes = all(
    webNode(STAGING, "staging"),
    webNode(PRODUCTION[0]),
    webNode(PRODUCTION[1], third),
    placedNode("mail-01", ["mail"], "production"),
  );
  const team = new Team(fleetFile([], allowed));
  team.push({
    ...nodes,
    ...role("api"),
    ...role("mail"),
    ...encrypted(team, "first-password"),
    [SETTINGS.disk]: `${nodes[SETTINGS.disk]}vars:\n  disk: w0\n`,
    [SETTINGS.tier]: 'match: ["label:env=production"]\nvars:\n  tier: w0\n',
    [MANIFEST]: isReferenced ? WEB.replace("source: shop", "source: /stacks/shop") : WEB,
    [CONF]: TEMPLATE,
    [isReferenced ? REFERENCED_COMPOSE : COMPOSE]: STACK,
  });
  const installed = await team.reconcile({ accept: "the first run" });
  if (installed.exitCode !== 0) throw new Error(installed.text);
  if (stages === "none") return team;
  team.push(fleetFile(STAGES[stages], allowed));
  await team.reconcile({ accept: "the test adds stages" });
  return team;
}

/** Returns the edit of a file on main, which changes nothing if the file or the text is gone. */
export function replaced(team: Team, path: string, from: string | RegExp, to: string): Edits {
  const text = team.git.files()[path];
  return text === undefined ? {} : { [path]: text.replace(from, to) };
}

export function withSetting(team: Team, name: string, value: string): Edits {
  const isReferenced = SETTINGS[name] === COMPOSE && REFERENCED_COMPOSE in team.git.files();
  return replaced(
    team,
    isReferenced ? REFERENCED_COMPOSE : SETTINGS[name],
    new RegExp(`\\b(${name}(?:=|: ?))w\\d+`),
    `$1${value}`,
  );
}
