import { rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installedVersions, withRepository } from "./apt-repository.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

const UNIT = "parcel:weekly";

let fleet: ParcelFleet;

const publish = (version: number) =>
  Promise.all(fleet.nodes.map((node) => withRepository(node, `release main app ${version}`)));
const versions = () => Promise.all(fleet.nodes.map((node) => installedVersions(node, "app")));

async function succeeds(...words: string[]): Promise<string> {
  const { code, text } = await fleet.run(...words);
  expect(code, text).toBe(0);
  return text;
}

async function throughStaging(version: number): Promise<void> {
  await publish(version);
  await succeeds("rollout", "start", UNIT);
  await succeeds("reconcile");
}

async function throughProduction(): Promise<string> {
  await succeeds("rollout", "promote", UNIT);
  return succeeds("reconcile");
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("rounds", 3);
  await Promise.all(
    fleet.nodes.map((node) =>
      withRepository(node, "use_suites main; release main app 1; apt-get -q update; apt-get -qy install app"),
    ),
  );
});
afterAll(() => fleet?.stop());

it("three rounds of patches pass through staging and production, and a node that joins gets the next one", async () => {
  const [staging, production, newcomer] = fleet.nodes;
  const { repository } = fleet;
  const newcomerFile = `roster/nodes/${newcomer.name}.yaml`;
  const joining = { [newcomerFile]: repository.read(newcomerFile) };
  rmSync(join(repository.directory, newcomerFile));
  const stages = `stages: [{ name: staging, match: [${staging.name}] }, { name: production, approval: manual }]\n`;
  repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml") + stages });
  fleet.merge("weekly", { kind: "patch", repeat: "manual", only_tested: true, reboot: "never", nodes: [staging.name] });
  await succeeds("reconcile");

  await throughStaging(2);
  expect(await versions()).toEqual(["app=2", "app=1", "app=1"]);
  await throughProduction();
  fleet.change(joining);
  await succeeds("reconcile");
  expect(await versions()).toEqual(["app=2", "app=2", "app=1"]);

  await throughStaging(3);
  await publish(4);
  expect(await throughProduction()).toContain("app 4 (not tested; has 3)");
  await succeeds("reconcile");
  await succeeds("audit");
  expect(await versions()).toEqual(["app=3", "app=3", "app=3"]);

  await throughStaging(5);
  expect(await versions()).toEqual(["app=5", "app=3", "app=3"]);
  await throughProduction();
  expect(await versions()).toEqual(["app=5", "app=5", "app=5"]);
  expect(await succeeds("board")).toContain(`${UNIT} round 3`);
  expect(await withRepository(production, "grep -c ' upgrade app:' /var/log/dpkg.log")).toBe("3");
});
