import { expect, it } from "vitest";
import { MigratingFleet } from "../../../../invariants/data-days/migrating-fleet.ts";
import { PASSWORD, service, servicesOf } from "../stack-fleet.ts";

const GETS_SECRET = { environment: ["TOKEN"] };
const ENV = { TOKEN: { secret_ref: "env:TOKEN" }, KEY: { secret_ref: "env:KEY" } };

it.each([
  ["alone", {}, {}, true],
  ["beside a new image, whose job does not get the secret", {}, { tag: "2" }, true],
  ["with a new image of the database", {}, { databaseTag: "17.1" }, true],
  [
    "with a job that gets only its other secret",
    { db: { environment: ["TOKEN", "KEY"] }, migrate: { environment: ["KEY"] } },
    {},
    true,
  ],
  ["in a closed release", {}, { tag: "2", stack: { rollback_data: "true" } }, true],
  ["with a job that gets the secret", { migrate: GETS_SECRET }, {}, false],
])("the result of a database's rotation %s says whether it keeps its password", async (_, services, change, warns) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: { ...change.stack, env: ENV }, services: { db: GETS_SECRET, ...services } });
  expect(await fleet.desk.reconcile()).toMatchObject({ exit: 0 });

  fleet.desk.secrets = { ...fleet.desk.secrets, "env:TOKEN": "second-token" };
  fleet.merge({ ...change, stack: fleet.options.stack });
  const { exit, text } = await fleet.desk.reconcile();
  expect([exit, text.replace(/\s+/g, " ").includes("db keeps its old password")], text).toEqual([0, warns]);
});

it.each([
  ["TOKEN", { run_on: ["compose:shop"] }, false],
  ["KEY", { run_on: ["compose:shop"] }, true],
  ["TOKEN", { creates: "/etc/set" }, true],
])("a command below the stack that gets %s, with %j, decides whether the result warns", async (name, when, warns) => {
  const fleet = new MigratingFleet();
  fleet.merge({ stack: {}, services: { db: GETS_SECRET } });
  const command = {
    type: "command",
    run: "alter-user",
    ...when,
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

const PG = { POSTGRES_PASSWORD: "$PASSWORD" };

it.each([
  ["postgres:17", { environment: { ...PG, POSTGRES_USER: "shop" } }, ["POSTGRES_PASSWORD postgres shop"]],
  ["postgis/postgis:17", { env_file: "db.env" }, ["POSTGRES_PASSWORD postgres postgres"]],
  [
    "postgres:17",
    { environment: { POSTGRES_PASSWORD_FILE: "/run/secrets/pw" }, secrets: ["pw"] },
    ["POSTGRES_PASSWORD postgres postgres"],
  ],
  [
    "mariadb:11",
    { environment: { MYSQL_USER: "shop", MARIADB_PASSWORD: "$PASSWORD", MYSQL_ROOT_PASSWORD: "$PASSWORD" } },
    ["MARIADB_PASSWORD mysql shop", "MYSQL_ROOT_PASSWORD mysql root"],
  ],
  ["mongo:7", { environment: { MONGO_INITDB_ROOT_PASSWORD: "$PASSWORD" } }, ["MONGO_INITDB_ROOT_PASSWORD"]],
  ["quay.io/sclorg/mysql-80-c9s", { environment: { MYSQL_ROOT_PASSWORD: "$PASSWORD" } }, ["MYSQL_ROOT_PASSWORD"]],
  ["postgres:17", { environment: PG, entrypoint: "/sets-it" }, ["POSTGRES_PASSWORD"]],
])("%s with %j is tried as %j", (image, keys, expected) => {
  const compose = { services: { db: service(image, keys) }, secrets: { pw: { environment: "PASSWORD" } } };
  const files = { "compose.yaml": compose, "db.env": "POSTGRES_PASSWORD=$PASSWORD\n" };
  const { passwords } = servicesOf({ files, stack: { env: { PASSWORD } } }).db;
  expect(passwords.map(({ variable, login }) => [variable, ...Object.values(login ?? {})].join(" "))).toEqual(expected);
});
