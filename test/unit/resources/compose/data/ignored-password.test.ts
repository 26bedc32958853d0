import { expect, it } from "vitest";
import { MigratingFleet } from "../../../../invariants/data-days/migrating-fleet.ts";

const GETS_SECRET = { environment: ["TOKEN"] };

it.each([
  ["alone", {}, {}, true],
  ["beside a new image, whose job does not get the secret", {}, { tag: "2" }, true],
  ["in a closed release", {}, { tag: "2", stack: { rollback_data: "true" } }, true],
  ["with a job that gets the secret", { migrate: GETS_SECRET }, {}, false],
])("the result of a database's rotation %s says whether it keeps its password", async (_, services, change, warns) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: change.stack ?? {}, services: { db: GETS_SECRET, ...services } });
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });

  fleet.desk.secrets = { ...fleet.desk.secrets, "env:TOKEN": "second-token" };
  fleet.merge(change);
  const { exit, text } = await fleet.desk.reconcile();
  expect([exit, text.replace(/\s+/g, " ").includes("db keeps its old password")], text).toEqual([0, warns]);
});

it.each([
  ["TOKEN", false],
  ["KEY", true],
])("a command below the stack that gets %s decides whether the result warns", async (name, warns) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: {}, services: { db: GETS_SECRET } });
  const command = {
    type: "command",
    run: "alter-user",
    creates: "/etc/set",
    env: { PW: { secret_ref: `env:${name}` } },
  };
  const role = fleet.desk.files["host-roles/shop.yaml"].replace(
    /^(resources: .*)\]$/m,
    `$1,${JSON.stringify(command)}]`,
  );
  fleet.desk.merge({ "host-roles/shop.yaml": role });
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });

  fleet.desk.secrets = { ...fleet.desk.secrets, "env:TOKEN": "second-token" };
  const { exit, text } = await fleet.desk.reconcile();
  expect([exit, text.replace(/\s+/g, " ").includes("db keeps its old password")], text).toEqual([0, warns]);
});
