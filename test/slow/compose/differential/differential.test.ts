import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { stableJson } from "../../../../src/kit/stable-json.ts";
import { containerFacts } from "../../../../src/plan/trust/container-facts.ts";
import type { ComposeSpec } from "../../../../src/resources/compose/compose-spec.ts";
import { grantLines } from "../../../../src/shell/compose/stack-script.ts";
import { isDeep } from "../../../tiers.ts";
import { servicesOf, stackFiles } from "../../../unit/resources/compose/stack-fleet.ts";
import { installCondaPackages } from "../../conda-packages.ts";
import { emptyStack, filesOf, generateEdits, type Stack, VARIABLES } from "./generated-stacks.ts";

const FIRST_SEED = Number(process.env.COMPOSE_SEED ?? 1);
const SEEDS = Number(process.env.COMPOSE_SEEDS ?? (isDeep ? 300 : 6));
const EDITS = 8;

const directory = mkdtempSync(join(tmpdir(), "rollcall-compose-"));
let compose: string;

async function installCompose(version: string): Promise<string> {
  const prefix = await installCondaPackages([`docker-compose=${version}`]);
  if (prefix === null)
    throw new Error(`could not install Compose ${version} from conda-forge with micromamba or conda`);
  return `${prefix}/bin/docker-compose`;
}

beforeAll(async () => {
  compose = await installCompose("5.5.1");
  mkdirSync(`${directory}/more`);
  writeFileSync(
    `${directory}/.env`,
    Object.entries(VARIABLES)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(""),
  );
});
afterAll(() => rmSync(directory, { recursive: true }));

function askCompose(program: string, stack: Stack): string | null {
  for (const [name, text] of Object.entries(filesOf(stack))) writeFileSync(join(directory, name), text);
  const options = { cwd: directory, env: { HOME: "/root" }, encoding: "utf8" } as const;
  const { status, stdout } = spawnSync(program, ["-p", "shop", "config", "--format", "json"], options);
  return status === 0 ? stdout : null;
}

const load = (stack: Stack) =>
  loadDesired(stackFiles({ files: filesOf(stack), stack: { path: directory, env: VARIABLES } }));
const isAmbiguous = ({ diagnostics }) =>
  diagnostics.some(({ code, isErrorIfNew }) => code === "compose-ambiguous" && isErrorIfNew);

/** Returns what Compose and rollcall read of the service `app`, or null if one of them refuses the files. */
function read(stack: Stack) {
  const json = askCompose(compose, stack);
  if (json === null) return null;
  const { state, diagnostics } = load(stack);
  if (isAmbiguous({ diagnostics })) return null;
  expect(
    diagnostics.filter(({ severity, isErrorIfNew }) => severity === "error" || isErrorIfNew),
    stableJson(stack),
  ).toEqual([]);
  if (state === null) return null;
  const spec = state.roles.get("shop")?.resources.at(-1)?.spec as ComposeSpec;
  const [model] = spec.derived?.services.filter(({ name }) => name === "app") ?? [];
  return { json, real: JSON.parse(json).services.app, model, shown: containerFacts(state).map(({ value }) => value) };
}

/** Returns the words that the plan's trust changes must have for a service, as Compose prints it. */
function expectedTrust(real): string[] {
  const mounts = (real.volumes ?? []).map((one) => (one.source === "bound" ? { ...one, source: "/etc" } : one));
  return [
    ...([real, ...(real.post_start ?? [])].some(({ privileged }) => privileged) ? ["privileged"] : []),
    ...(real.cap_add ?? []).map((one) => `cap_add ${one}`),
    ...["pid", "ipc"].flatMap((key) => (/^(host|container)/.test(real[key]) ? `${key} ${real[key]}` : [])),
    ...(real.security_opt ?? []).flatMap((one) => (one.startsWith("no-new") ? [] : `security_opt ${one}`)),
    ...(real.devices ?? []).map(({ source }) => `devices ${source}`),
    ...(real.deploy?.resources?.reservations?.devices ?? []).map(() => "gpu"),
    ...(real.ports ?? []).flatMap(({ host_ip, target }) =>
      host_ip ? [] : target === 8001 ? "8000-8002" : `${target}`,
    ),
    ...mounts.flatMap(({ source, read_only }) =>
      /^\/(etc|root)/.test(source) ? `mounts ${join(source, ".")}${read_only ? "" : "\n"}` : [],
    ),
    ...(real.secrets ?? []).map(() => "mounts /etc/shadow"),
    ...("lan" in (real.networks ?? {}) ? ["macvlan"] : []),
  ];
}

/** Runs the node's comparison on Compose's answer, and returns its complaint. */
function checkOnNode(json: string, grants: readonly string[]): string {
  const script = `${readFileSync("src/shell/compose/project/check-grants.sh", "utf8")}
rc_st_ask_compose() { cat; }
rc_fail() { echo "$2"; }
rc_st_check_grants real "$1"`;
  const lines = grantLines([{ name: "app", grants }]);
  const { stdout, stderr } = spawnSync("sh", ["-c", script, "sh", lines], { input: json, encoding: "utf8" });
  return stdout + stderr;
}

/** Compose runs the same containers, however their number is written. */
function settingsOf({ scale, deploy, ...rest }): string {
  return stableJson([rest, deploy && { ...deploy, replicas: undefined }, scale ?? deploy?.replicas ?? 1]);
}

/** Compares each stack with the one before, and returns how many edits have changed the service. */
function compareEdits(stacks: readonly Stack[]): number {
  let [before, changes] = [null as ReturnType<typeof read>, 0];
  for (const [index, stack] of stacks.entries()) {
    const now = read(stack);
    if (now === null) continue;
    const context = `step ${index} of\n${stacks
      .slice(0, index + 1)
      .map(stableJson)
      .join("\n")}\n${stableJson(now.real)}`;
    for (const words of expectedTrust(now.real)) expect(`${now.shown.join("\n")}\n`, context).toContain(words);
    expect(checkOnNode(now.json, now.model.grants), context).toBe("");
    expect(checkOnNode(now.json, ["image app:1"]) !== "", context).toBe(
      expectedTrust(now.real).length > 0 || (now.real.volumes ?? []).some(({ type }) => type === "bind"),
    );
    if (before !== null && settingsOf(before.real) !== settingsOf(now.real)) {
      const planned = ({ model }) => `${model.digest} ${model.replicas}`;
      expect(planned(now), `${context}\nwas ${stableJson(before.real)}`).not.toBe(planned(before));
      changes++;
    }
    before = now;
  }
  return changes;
}

it.each<[string, Partial<Stack>, Partial<Stack>]>([
  [
    "a privilege under an empty value",
    { main: { privileged: "false" }, override: { privileged: "" } },
    { main: { privileged: "true" } },
  ],
  ["an empty command in the override file", { main: { command: "[one]" } }, { override: { command: "null" } }],
  ["an empty entrypoint beside extends", { sibling: { entrypoint: "[one]" } }, { main: { entrypoint: "null" } }],
  ["!override in an anchor", { main: { ports: "[80]" } }, { anchor: { ports: "!override []" } }],
  ["quotes around a date", { main: { labels: "{ a: 2024-06-20 }" } }, { main: { labels: '{ a: "2024-06-20" }' } }],
  ["a leading zero", { main: { labels: "{ a: 1777 }" } }, { main: { labels: "{ a: 01777 }" } }],
  [
    "the last digit of a long number",
    { main: { labels: "{ a: 1234567890123456789 }" } },
    { main: { labels: "{ a: 1234567890123456788 }" } },
  ],
  ["the first of two strings", { main: { tmpfs: "/a" }, override: { tmpfs: "/b" } }, { main: { tmpfs: "/c" } }],
  ["rw after ro", { main: { volumes: '["/etc:/a:ro"]' } }, { main: { volumes: '["/etc:/a:ro,rw"]' } }],
  [
    "a mount between two whose target is spelled otherwise",
    { extended: { volumes: '["/srv:/a"]' }, sibling: { volumes: '["data:/a/"]' }, main: { volumes: '["./x:/a"]' } },
    { sibling: { volumes: '["/etc:/a/"]' } },
  ],
  [
    "a variable that !reset cannot reach in a list",
    { main: { environment: "[A=1]" }, override: { environment: "{ A: !reset null }" } },
    { main: { environment: "[A=2]" } },
  ],
])("%s changes the service for Compose and for the plan", (_what, first, edit) => {
  const before = { ...emptyStack(), ...first };
  expect(compareEdits([before, { ...before, ...edit }])).toBe(1);
});

const SET_BACK = { extended: "{ A: one }", sibling: "{ A: two }", main: "{ A: one }" };

it.each([
  ["environment", true, SET_BACK],
  ["environment", false, { extended: "[A=one]", sibling: "[A=two, A=one]", main: "!override [A=one]" }],
  ["labels", true, { extended: "[a=1]", sibling: "[a=2]", main: "[a=1]" }],
  ["sysctls", true, { main: "[kernel.sem=1]", override: "[kernel.sem=2, kernel.sem=1]" }],
  ["volumes", true, { sibling: '["/srv:/a"]', main: '["/etc:/a", "/srv:/a"]' }],
  ["environment", false, { sibling: "{ A: one }", main: "{ A: two }", override: "{ A: one }" }],
  ["volumes", false, { extended: '["/srv:/a"]', sibling: '["/etc:/a/"]', main: '["/opt:/a"]' }],
  ["environment", false, { ...SET_BACK, override: "{ A: one }" }],
  ["environment", false, { ...SET_BACK, override: "!override { B: one }" }],
  ["environment", true, { ...SET_BACK, override: "{ B: one }" }],
  ["environment", true, { ...SET_BACK, override: "[A=three, A=two]" }],
  ["environment", false, { ...SET_BACK, main: "!override { A: one }" }],
  ["labels", false, { ...SET_BACK, main: "!override { A: one }" }],
  ["volumes", false, { sibling: '["/srv:/a", "/etc:/a"]', main: '!override ["/srv:/a"]' }],
  ["volumes", false, { sibling: '["/srv:/a", "/etc:/a"]', main: '["/srv:/a"]', override: '["/opt:/a"]' }],
  ["volumes", true, { sibling: '["/srv:/a", "/srv:/a/"]', main: '["/srv:/a"]', override: '["/opt:/a"]' }],
])("Compose 2 and 5 differ about %s, and the stack is refused: %s", async (key, differ, places) => {
  const written = Object.entries(places).map(([place, value]) => [place, { [key]: value }]);
  const stack = { ...emptyStack(), ...Object.fromEntries(written) };
  const [older, newer] = [await installCompose("2.26.1"), compose].map((program) => {
    const value = JSON.parse(askCompose(program, stack) ?? "").services.app[key];
    return stableJson(value[0]?.source ?? value);
  });
  expect([older !== newer, isAmbiguous(load(stack))], `${older} ${newer}`).toEqual([differ, differ]);
});

it("the plan shows every privilege and every change that Compose reads in generated files", {
  timeout: 3_600_000,
}, () => {
  const seeds = Array.from({ length: SEEDS }, (_, index) => FIRST_SEED + index);
  const changes = seeds.reduce((sum, seed) => sum + compareEdits(generateEdits(seed, EDITS)), 0);
  // Most edits are overridden or refused, but a search in which none counts would prove nothing.
  expect(changes).toBeGreaterThan(SEEDS);
});

it.each(["a.env", "[a.env, b.env]", "[]", ".env"])("an include with env_file: %s gets Compose's values", (envFile) => {
  const files = {
    "compose.yaml": `include: [{ path: db/compose.yaml, env_file: ${envFile} }]\n`,
    "db/compose.yaml": 'services: { app: { image: "app:$ONE-$TWO-$THREE", restart: always } }'.replace(
      /\$(\w+)/g,
      "$${$1:-x}",
    ),
    "db/.env": "ONE=beside\nTWO=beside\n",
    "a.env": "ONE=a\nTWO=a\nTHREE=a",
    "b.env": "TWO=$TWO$THREE\n",
  };
  const cwd = mkdtempSync(join(directory, "include-"));
  mkdirSync(`${cwd}/db`);
  for (const [name, text] of Object.entries({ ...files, ".env": "THREE=own\n" })) writeFileSync(join(cwd, name), text);

  const { stdout } = spawnSync(compose, ["config", "--images"], { cwd, env: { HOME: "/root" }, encoding: "utf8" });
  expect(servicesOf({ files, stack: { env: { THREE: "own" } } }).app.image).toBe(stdout.trim());
});
