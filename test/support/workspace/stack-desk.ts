import { PLAIN } from "../../../src/output/text/colour.ts";
import { FleetDesk } from "./fleet-desk.ts";

export const BACKUP = '{ type: backup, repository: "sftp:vault:backups", password: { secret_ref: "env:KEY" } }';

interface StackFleet {
  readonly stacks?: readonly string[];
  readonly backup?: string;
  readonly stackKeys?: string;
  readonly version?: number;
}

/** Returns two nodes that have a role for each stack, and a Slack webhook. */
export function stackFleetFiles({ stacks = ["shop"], backup = "", stackKeys = "", version = 1 }: StackFleet = {}) {
  const files = {
    "roster/fleet.yaml": `version: 3\ngeneration: ${version}\nsecrets: { env: [KEY, HOOK] }
notify: { url: { secret_ref: "env:HOOK" }, format: slack, on: [incident] }\n`,
    "host-roles/base.yaml": `role: base\nversion: 1\nresources: [${backup}]\n`,
  };
  for (const name of ["n1", "n2"])
    files[`roster/nodes/${name}.yaml`] =
      `name: ${name}\nclass: server\naddress: ${name}.example.org\nroles: [base, ${stacks}]\n`;

  for (const name of stacks) {
    files[`host-roles/${name}.yaml`] =
      `role: ${name}\nversion: ${version}\nresources: [{ type: compose, name: ${name}, source: stack, holds_data: [db], ${stackKeys} }]\n`;
    files[`host-roles/${name}/files/stack/compose.yaml`] = `services:
  app: { image: "${name}:1.${version}", restart: always }
  db: { image: "postgres:17.2", restart: always, volumes: ["db:/var/lib/postgresql/data"] }
volumes: { db: {} }\n`;
  }
  return files;
}

/** Applies that fleet. Commands then print as in a terminal of 100 columns. */
export async function startStackDesk(fleet: StackFleet = {}): Promise<FleetDesk> {
  const desk = new FleetDesk(["n1", "n2"], stackFleetFiles(fleet));
  desk.paint = { ...PLAIN, isBrief: true, width: 100 };
  desk.secrets = { "env:KEY": "the-backups-key", "env:HOOK": "https://hooks.example.org/1" };
  for (const node of desk.nodes.values()) {
    node.engine.state = "running";
    node.nowMs = desk.nowMs;
  }

  const { exit, text } = await desk.reconcile();
  if (exit !== 0) throw new Error(text);
  return desk;
}
