import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import type { DriftItem } from "../../../src/model/node/drift-item.ts";
import { itemName } from "../../../src/model/node/resource-name.ts";
import { RESOURCE_CATALOGUE } from "../../../src/resources/index.ts";
import { FAILING, type RoleFleet } from "../role-fleet.ts";

type Resources = readonly Readonly<Record<string, unknown>>[];

/** One entry of `test/fixtures/cases/contract/<type>.yaml`. Expected texts are what `look` prints, with whitespace collapsed. */
interface ContractCase {
  /** Restricts the case to nodes with this package manager. */
  readonly manager?: "apt" | "dnf";
  /** Restricts the case to nodes on which `startAuthority` has run. */
  readonly needsAuthority?: "true";
  /** The case needs a container engine, and runs only in `test/slow/compose`. */
  readonly needsEngine?: "true";
  /** The case uses the secret `env:T`. */
  readonly needsSecret?: "true";
  /** Shell that prepares the node. Line N of its output replaces `SETUPN` in the case. */
  readonly setup?: string;
  /** Files below the role's `files/`. */
  readonly files?: Readonly<Record<string, string>>;
  /** Shell that prints the actual state. */
  readonly look: string;
  readonly create: Resources;
  readonly created: string;
  /** What `look` prints after the rollback of `change`, if withdrawn access makes that differ from `created`. */
  readonly rolledBack?: string;
  /** The same for the return from `change` to `create`. */
  readonly returnRolledBack?: string;
  readonly change: Resources;
  /** What leads from `change` back to `created`, if the rollback of `create` would not restore `changed`. */
  readonly changeBack?: Resources;
  readonly changed: string;
  /** Shell that makes the node differ from `change`. */
  readonly tamper: string;
  /** Defaults to `create` with `state: absent`. */
  readonly remove?: Resources;
  /** Defaults to what `look` printed before anything was applied. */
  readonly removed?: string;
  /** The plan says that the removal is not rolled back. */
  readonly removalIsFinal?: "true";
  /** rollcall does not own the result, so `on_release: remove` leaves it. */
  readonly adopts?: "true";
  /** No change can be rolled back, so the case would keep the others from being rolled back. It runs apart from them. */
  readonly isFinal?: "true";
}

/** What the cases with a rollback need besides the base image. */
export const TOOL_PACKAGES = ["git", "cron", "unzip", "zip"];

/** What all cases need. Most tests use this list, so that they share one image. */
export const CONTRACT_PACKAGES = [...TOOL_PACKAGES, "ansible-core", "python3-apt"];

export type Case = ContractCase & { readonly type: string };

/** Loads the cases of every type, and fails for a type without a case file. `CONTRACT_TYPE=link` selects one type. */
export function contractCases(manager: string): Case[] {
  const types = RESOURCE_CATALOGUE.filter(({ type }) => (process.env.CONTRACT_TYPE ?? type) === type);
  return types.flatMap(({ type }) => {
    const text = readFileSync(`test/fixtures/cases/contract/${type}.yaml`, "utf8");
    const cases = (parse(text, { schema: "failsafe" }) as Case[]).filter(
      (one) => manager === "engine" || (one.manager ?? manager) === manager,
    );
    expect(cases.flatMap(({ create }) => create.map((resource) => resource.type))).toContain(type);
    return cases.flatMap((one) => ((one.needsEngine === "true") === (manager === "engine") ? { ...one, type } : []));
  });
}

/** Tests the whole lifecycle of every resource type on one node, all in one role. The tests depend on their order. */
export function catalogueContract(
  host: () => RoleFleet,
  manager: "apt" | "dnf" | "engine" = "apt",
  hasAuthority = false,
): void {
  const cases: Case[] = [];
  let initial: readonly string[] = [];
  const all = (key: "create" | "change"): Resources => cases.flatMap((one) => one[key]);
  const expected = (key: "created" | "changed"): string[] => cases.map((one) => `${one.type}: ${one[key]}`);
  const removed = (): unknown[] =>
    cases.map((one, at) => (one.removed === undefined ? initial[at] : `${one.type}: ${one.removed}`));
  const look = (): Promise<string[]> => lookAt(host(), cases);
  const step = (name: string, test: () => Promise<void>): void => it(name, test, 300_000);

  step("a failed first apply leaves nothing behind for any resource type", async () => {
    for (const one of contractCases(manager))
      if (!one.isFinal && (hasAuthority || !one.needsAuthority)) cases.push(await prepared(host(), one));
    const { repository } = host().fleet;
    repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}drift: { heal: true }\n` });
    initial = await look();
    await host().applies([]);
    await rollsBack(host(), all("create"));
    expect(await look()).toEqual(initial);
  });

  step("every resource type is created as planned, and a second run changes nothing", async () => {
    host().merge(all("create"));
    await runsAsPlanned(host());
    expect(await look()).toEqual(expected("created"));
    host().merge(all("create"));
    expect(await runsAsPlanned(host())).toEqual([]);
  });

  step("a failed change is rolled back for every resource type", async () => {
    await rollsBack(host(), all("change"));
    expect(await look()).toEqual(cases.map(({ type, rolledBack, created }) => `${type}: ${rolledBack ?? created}`));
  });

  step("every resource type is changed as planned", async () => {
    host().merge(all("change"));
    await runsAsPlanned(host());
    expect(await look()).toEqual(expected("changed"));
  });

  step("drift is detected and repaired for every resource type", async () => {
    await host().sh(`set -e\n${cases.map(({ tamper }) => tamper).join("\n")}`);
    expect((await look()).filter((seen, at) => seen === expected("changed")[at])).toEqual([]);
    expect(await host().rollcall("audit")).toMatchObject({ code: 1 });
    await runsAsPlanned(host());
    expect(await look()).toEqual(expected("changed"));
  });

  step("every resource type can be changed back to its first declaration", async () => {
    host().merge(all("create"));
    await runsAsPlanned(host());
    expect(await look()).toEqual(expected("created"));
  });

  step("every resource type is restored after a failed removal, and can then be removed", async () => {
    await rollsBack(
      host(),
      cases.flatMap((one) => (one.removalIsFinal ? one.create : removal(one))),
    );
    expect(await look()).toEqual(expected("created"));
    host().merge(cases.flatMap(removal));
    await runsAsPlanned(host());
    expect(await look()).toEqual(removed());
  });

  step("on_release: remove deletes undeclared resources of every type", async () => {
    await host().applies(
      cases.flatMap((one) => (one.adopts ? [] : one.create)),
      { on_release: "remove" },
    );
    host().merge([], { on_release: "remove" });
    await runsAsPlanned(host());
    expect(await look()).toEqual(removed());
  });

  step("state: absent removes resources of every type that were released earlier", async () => {
    await host().applies(all("create"));
    await host().applies([]);
    host().merge(cases.flatMap(removal));
    // Its records went with the release, which an offline plan cannot know.
    const alreadyGone = cases.flatMap(({ type }) => (type === "self_check" ? type : []));
    await runsAsPlanned(host(), alreadyGone);
    expect(await look()).toEqual(removed());
  });
}

/** Tests the lifecycle of the cases without a rollback. The plan must say so, and a failed change must stay. */
export function finalCasesContract(host: () => RoleFleet): void {
  it.each(contractCases("apt").filter(({ isFinal }) => isFinal))(
    "$type is created, changed, repaired and released as planned, and is never rolled back",
    async (written) => {
      const one = await prepared(host(), written);
      const { repository } = host().fleet;
      const settings = repository.read("roster/fleet.yaml");
      if (!settings.includes("heal:")) repository.write({ "roster/fleet.yaml": `${settings}drift: { heal: true }\n` });
      const look = async (): Promise<string> => (await host().sh(one.look)).replace(/\s+/g, " ");
      host().merge([...one.create, FAILING]);
      expect((await plan(host())).units[0]?.rollback).toMatchObject({ automatic: false });
      expect(await host().rollcall("reconcile")).toMatchObject({ code: 1 });
      expect(await look()).toBe(one.created);
      host().merge(one.change);
      await runsAsPlanned(host());
      expect(await look()).toBe(one.changed);
      await host().sh(one.tamper);
      expect(await host().rollcall("audit")).toMatchObject({ code: 1 });
      await runsAsPlanned(host());
      expect(await look()).toBe(one.changed);
      await host().applies(removal(one));
      expect(await look()).toBe(one.removed);
    },
    900_000,
  );
}

export function removal({ remove, create }: Case): Resources {
  return (
    remove ?? create.toReversed().map(({ validate: _validate, ...resource }) => ({ ...resource, state: "absent" }))
  );
}

/** Asks the machine for the state of each case. */
export async function lookAt(host: RoleFleet, cases: readonly Case[]): Promise<string[]> {
  const printed = await host.sh(cases.map((one) => `(${one.look}\n) 2>/dev/null; echo ====`).join("\n"));
  return cases.map(({ type }, at) => `${type}: ${printed.split("====")[at]?.replace(/\s+/g, " ").trim()}`);
}

export async function prepared(host: RoleFleet, one: Case): Promise<Case> {
  if (one.needsSecret) {
    const { repository, environment } = host.fleet;
    environment.T = "a-secret-value";
    repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}secrets: { env: [T] }\n` });
  }
  const lines = (await host.sh(`set -e; umask 022\n${one.setup ?? ""}`)).split("\n");
  for (const [name, text] of Object.entries(one.files ?? {}))
    host.fleet.repository.write({ [`host-roles/host/files/${name}`]: text });
  return JSON.parse(JSON.stringify(one).replace(/SETUP(\d)/g, (_all, number) => lines[number - 1] ?? ""));
}

async function plan(host: RoleFleet): Promise<PlanDocument> {
  const { stdout } = await host.fleet.repository.rollcall("plan", "--json");
  const document: PlanDocument = JSON.parse(stdout);
  expect(document.blocks, stdout.slice(0, 1000)).toEqual([]);
  return document;
}

async function rollsBack(host: RoleFleet, resources: Resources): Promise<void> {
  host.merge([...resources, FAILING]);
  expect((await plan(host)).units[0]?.rollback).toMatchObject({ automatic: true });
  const { text } = await host.rollcall("reconcile");
  expect(text, text).toMatch(/was rolled back: file:\/srv\/failing/);
}

/** Compares the offline plan with the differences that the node really has, and with the steps that then run. */
async function runsAsPlanned(host: RoleFleet, alreadyGone: readonly string[] = []): Promise<readonly string[]> {
  const items = (await plan(host)).units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  const checked = JSON.parse((await host.fleet.repository.rollcall("check", "--json")).stdout);
  const found = (checked.reports[0].items as DriftItem[]).filter(({ severity }) => severity !== "warn");
  const { code, text } = await host.rollcall("reconcile");
  expect(code, text).toBe(0);
  for (const resource of alreadyGone)
    expect(items).toContainEqual(expect.objectContaining({ resource, verb: "remove" }));
  const planned = items.filter(({ severity, resource }) => severity !== "warn" && !alreadyGone.includes(resource));
  const verbOf = (resource: string, verb: string): string =>
    // The plan cannot know whether a newly declared resource already exists.
    planned.some((one) => one.resource === resource && one.why.startsWith("newly declared"))
      ? resource
      : `${resource} ${verb}`;
  const expected = planned.map(({ resource, verb }) => verbOf(resource, verb)).sort();
  expect.soft(found.map((item) => verbOf(itemName(item), item.action_to_apply.verb)).sort()).toEqual(expected);
  const steps = [...text.matchAll(/ step \d+ of \d+(?: in part \d+)?:? (.{1,200}?)(?= \[\d|$)/g)].map(
    ([, name = ""]) => name,
  );
  expect(steps.length > 0, text).toBe(found.length > 0);
  expect.soft(steps.filter((name) => !found.some(({ resource }) => name.startsWith(resource.id)))).toEqual([]);
  return expected;
}
