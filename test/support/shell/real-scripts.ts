import { readFileSync } from "node:fs";
import { vi } from "vitest";
import { parse } from "yaml";
import { quote } from "../../../src/kit/quote.ts";
import type { ChangeRequest } from "../../../src/model/node/node-operation.ts";
import { RESOURCE_CATALOGUE } from "../../../src/resources/index.ts";
import { bootScript } from "../../../src/shell/boot.ts";
import { changeScript, confirmScript, observeScript } from "../../../src/shell/requests.ts";
import { undoScript } from "../../../src/shell/undo/undo-script.ts";
import { MemoryTransport } from "../../../src/simulation/adapters/memory-transport.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { RecurringDesk } from "../units/recurring-desk.ts";
import { deskWith } from "../units/upgrade-desk.ts";
import { upgradeFiles } from "../units/upgrade-files.ts";
import { FleetDesk } from "../workspace/fleet-desk.ts";

export interface RealScript {
  readonly name: string;
  readonly text: string;
}

/** These create the directories that the contract cases find on real nodes. */
const EXISTING = [
  "/srv/link/one/file",
  "/usr/sbin/cron",
  "/etc/cron.d/file",
  "/opt/file",
  "/etc/sysctl.d/file",
  "/etc/apt/sources.list.d/file",
];
const SETTING = { boundary: "0".repeat(32) };

/** Returns the scripts that nodes get when each resource type is created, changed and removed, and for each kind of parcel. */
export async function realScripts(): Promise<RealScript[]> {
  const runs: Record<string, () => Promise<unknown>> = {
    ...Object.fromEntries(RESOURCE_CATALOGUE.map(({ type }) => [type, () => runContract(type)])),
    command_parcel: () => new RecurringDesk({ names: ["n1"] }).runAt(),
    patch: () => {
      const manifest = {
        kind: "patch",
        restart: "if-needed",
        apply: undefined,
        verify: undefined,
        rollback: undefined,
      };
      return new RecurringDesk({ names: ["n1"], manifest }).runAt();
    },
    confirmed: () => runRole([[{ type: "file", path: "/etc/motd", content: "hello", confirm: true }]]),
    upgrade: () => deskWith().reconcile(),
    container_upgrade: upgradeContainer,
    restart: async () => (await runContract("compose", 1)).restart("role:host"),
  };
  const scripts = [
    { name: "boot", text: bootScript(SETTING) },
    { name: "confirmation", text: confirmScript({ units: ["role:a"], runId: "run", forget: true }, SETTING) },
  ];
  for (const [name, run] of Object.entries(runs)) {
    const requests = (await requestsOf(run)).filter(({ steps }) => steps.length > 0);
    if (requests.length === 0) throw new Error(`the run for ${name} changed no node`);
    scripts.push(...requests.flatMap((request) => scriptsOf(name, request)));
  }
  return scripts;
}

/** A change writes its rollbacks and their guard to the node, where they run as scripts of their own. */
function scriptsOf(name: string, request: ChangeRequest): RealScript[] {
  const rollbacks = (request.rollbacks ?? []).map((rollback) => undoScript(rollback, request));
  const written = rollbacks.map(({ start, rest }) => ({ name: `${name} rollback`, text: `${start}\n${rest}\n` }));

  let change = changeScript(request, SETTING);
  for (const { start } of rollbacks) change = change.replace(quote(start), "''");
  change = change.replace(/(<<'(RC_UNDO|RC_GUARD)'.*\n)([\s\S]*?)^\2$/gm, (_all, start, end, text) => {
    if (end === "RC_GUARD") written.push({ name: `${name} guard`, text });
    return start + end;
  });
  return [
    { name: `${name} check`, text: observeScript(request.queries, SETTING) },
    { name: `${name} change`, text: change },
    ...written,
  ];
}

async function requestsOf(run: () => Promise<unknown>): Promise<ChangeRequest[]> {
  const change = vi.spyOn(MemoryTransport.prototype, "change");
  try {
    await run();
    return change.mock.calls.filter(([target]) => target.name === "n1").map(([, request]) => request);
  } finally {
    change.mockRestore();
  }
}

/** Takes a node in memory through the first versions of a type's contract cases. */
function runContract(type: string, versions = 3): Promise<FleetDesk> {
  const text = readFileSync(`test/fixtures/cases/contract/${type}.yaml`, "utf8");
  const valid = text.replace(
    /(sha256|commit): SETUP(\d)/g,
    (_all, key, digit) => `${key}: ${digit.repeat(key === "commit" ? 40 : 64)}`,
  );
  const cases = parse(valid, { schema: "failsafe" }).filter(({ manager = "apt" }) => manager === "apt");
  const files = cases.flatMap((one) => Object.entries(one.files ?? {}));
  const roles = ["create", "change", "none"].map((key) => cases.flatMap((one) => one[key] ?? []));
  // On real nodes, the cases' setup creates the files that are edited.
  const edited = ["line", "block"].includes(type) ? roles[0].map(({ path }) => path) : [];
  return runRole(roles.slice(0, versions), files, edited);
}

/** Merges each version of a role in turn. A step may fail on a node in memory, since its script has been built by then. */
async function runRole(
  versions: object[][],
  files: [string, string][] = [],
  existing: string[] = [],
): Promise<FleetDesk> {
  const desk = new FleetDesk(["n1"], {
    "roster/nodes/n1.yaml": JSON.stringify({ name: "n1", class: "server", address: "192.0.2.1", roles: ["host"] }),
    ...Object.fromEntries(files.map(([name, content]) => [`host-roles/host/files/${name}`, content])),
  });
  desk.secrets = { "env:T": "a-secret-value" };
  for (const path of [...existing, ...EXISTING]) putFile(desk.nodes.get("n1"), path, "\n");
  for (const [index, resources] of versions.entries()) {
    desk.merge({
      "roster/fleet.yaml": JSON.stringify({ version: 3, generation: index + 1, secrets: { env: ["T"] } }),
      "host-roles/host.yaml": JSON.stringify({
        role: "host",
        version: index + 1,
        description: "Test.",
        on_release: "remove",
        resources,
      }),
    });
    await desk.reconcile();
  }
  return desk;
}

function upgradeContainer(): Promise<unknown> {
  const desk = deskWith();
  const target_url = `registry.example.org/api@sha256:${"a".repeat(64)}`;
  desk.merge({
    ...upgradeFiles({ more: { target_url, target_checksum: undefined } }),
    "roster/profiles/api.yaml": JSON.stringify({ profile: "api", runtime: { type: "docker", container: "api" } }),
  });
  for (const node of desk.nodes.values()) node.containers.set("api", { image: "old", running: true });
  return desk.reconcile();
}
