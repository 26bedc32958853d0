// Backs each database up with the manual's dump, and restores it.
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { quote } from "../../../src/shell/text.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";
import { useCheapKey } from "./support/cheap-key.ts";
import { backupRole, DataFleet, PASSWORD } from "./support/data-fleet.ts";
import { RECIPES } from "./support/recipes.ts";

const SECRET = "two words: #1";
const PSQL = "psql -XAt -U Shop-user -v ON_ERROR_STOP=1";
const MONGO = `mongo --quiet -u admin -p '${SECRET}' --authenticationDatabase admin shop --eval`;

function describeSqlServer(client: string) {
  const asRoot = `${client} -u root -p'${SECRET}' -e`;
  return {
    target: "/var/lib/mysql",
    port: 3306,
    fill: `${asRoot} "create database shop; create table shop.orders as select 'first' as name; create role readers;
grant select on shop.orders to readers; create user clerk@localhost identified by 'clerk'; grant readers to clerk@localhost"`,
    spoil: `${asRoot} 'drop database shop'`,
    read: `${client} -u clerk -pclerk -Ne 'set role readers; select name from shop.orders'`,
  };
}

/** `read` uses an account that `fill` creates. */
const SERVERS = {
  pgdata: {
    command: "postgres -F -c jit=off",
    environment: { PGDATA: "/data", POSTGRES_USER_FILE: "/login/user", POSTGRES_PASSWORD_FILE: "/login/word" },
    target: "/data",
    port: 5432,
    fill: `${PSQL} postgres -c 'create user clerk' -c 'create database shop owner clerk'
psql -U clerk shop -c "create table orders as select 'first'::text"`,
    spoil: `${PSQL} postgres -c 'drop database shop'`,
    read: "psql -XAt -U clerk shop -c 'table orders'",
  },
  mariadb: {
    command: "mariadbd --datadir=/var/lib/mysql --innodb-use-native-aio=0",
    environment: { MYSQL_ROOT_PASSWORD: SECRET },
    ...describeSqlServer("mariadb"),
  },
  mysql: {
    command: "mysqld --basedir=/opt/mysql --datadir=/var/lib/mysql --innodb-use-native-aio=0",
    environment: { MYSQL_ROOT_PASSWORD_FILE: "/login/word" },
    ...describeSqlServer("mysql"),
  },
  mongodb: {
    command: "mongod",
    environment: { MONGO_INITDB_ROOT_USERNAME: "admin", MONGO_INITDB_ROOT_PASSWORD_FILE: "/login/word" },
    target: "/data/db",
    port: 27017,
    fill: `${MONGO} 'db.orders.insertOne({ name: "first" }); db.orders.createIndex({ name: 1 })
db.createUser({ user: "clerk", pwd: "clerk", roles: ["read"] })'`,
    spoil: `${MONGO} 'db.orders.drop()'`,
    read: "mongo --quiet -u clerk -p clerk shop --eval 'db.orders.find().hint({ name: 1 })[0].name'",
  },
  redis: {
    command: "redis-server --requirepass clerk",
    environment: { REDISCLI_AUTH: "clerk" },
    target: "/data",
    port: 6379,
    fill: "redis-cli -e set order first",
    spoil: "redis-cli -e flushall",
    read: "redis-cli get order",
  },
};

let data: DataFleet;

const onNode = (script: string) => sh(data.nodes[0], script, 600_000);

/** Copies programs of conda-forge into the image's files, with their libraries. */
async function addPrograms(name: string, packages: string[], programs: string, more = ""): Promise<void> {
  const prefix = await installCondaPackages(packages);
  if (prefix === null) throw new Error(`could not install ${packages} from conda-forge`);
  const target = `${data.nodes[0].root}/opt/image/opt/${name}`;
  mkdirSync(`${target}/lib`, { recursive: true });
  const libraries = `$(ldd ${programs} | grep -o "$PWD/[^ ]*" | xargs realpath -s | sort -u)`;
  const script = `cp -rL --parents ${programs} ${more} ${target}; cp -L ${libraries} ${target}/lib`;
  execFileSync("bash", ["-ec", script], { cwd: prefix });
}

beforeAll(async () => {
  data = await DataFleet.start("data-recipes", 1);
  await addPrograms("mysql", ["mysql-server", "mysql-client"], "bin/mysql{,d,dump,admin}", "share/mysql");
  await addPrograms("mongodb", ["mongodb", "mongo-tools"], "bin/mongo{d,dump,restore}");
  // Later versions have no shell.
  await addPrograms("mongo-shell", ["mongodb=5"], "bin/mongo");

  const { root } = data.nodes[0];
  copyFileSync(new URL("support/database-entrypoint.sh", import.meta.url), `${root}/opt/image/entrypoint`);
  copyFileSync(new URL("support/database-image.sh", import.meta.url), `${root}/opt/build`);
  await onNode(`sh /opt/build ${REGISTRY}/stores:1 databases:1`);

  data.commit({ "host-roles/backup.yaml": backupRole("repository: /var/backups/restic") });
  await data.run(0, "reconcile");
  await useCheapKey(data.nodes[0], "/var/backups/restic/n1", PASSWORD);
});
afterAll(() => data?.stop());

it.each(Object.keys(RECIPES))(
  "the dump for %s brings back the records and the accounts",
  async (name) => {
    const { command, environment, target, port, fill, spoil, read } = SERVERS[name];
    const db = {
      image: "databases:1",
      pull_policy: "never",
      restart: "always",
      command,
      environment,
      working_dir: target,
      volumes: [`data:${target}`, "./login:/login:ro"],
      healthcheck: { test: `netstat -ltn | grep -E '(0|::):${port} '`, start_period: "5m", start_interval: "2s" },
    };
    const stack = {
      type: "compose",
      name,
      source: name,
      timeout: "6m",
      data: { data: { ...RECIPES[name], service: "db" } },
    };
    const source = `host-roles/${name}/files/${name}`;
    const files = {
      [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, description: "A database.", resources: [stack] }),
      [`${source}/compose.yaml`]: JSON.stringify({ services: { db }, volumes: { data: {} } }),
      [`${source}/login/user`]: "Shop-user\n",
      [`${source}/login/word`]: `${SECRET}\n`,
    };
    const inDatabase = (script: string) => onNode(`docker exec ${name}-db-1 sh -ec ${quote(script)}`);
    data.commit(files, { n1: ["backup", name] });
    await data.run(0, "reconcile");

    await inDatabase(fill);
    await runWithLogs("backup", `role:${name}`);
    await runWithLogs("backup", `role:${name}`, "--drill");
    await inDatabase(spoil);
    await runWithLogs("restore", `role:${name}`, "n1", "--snapshot", "latest", "--reason", "a test");
    expect(await inDatabase(read)).toBe("first");

    // Beside this data, the next stack would look like a renamed one.
    await onNode(`docker compose -p ${name} down --volumes`);
  },
  900_000,
);

async function runWithLogs(...words: string[]): Promise<void> {
  const { code } = await data.repository.rollcall(...words);
  expect(code, await onNode("tail -n 15 /var/lib/rollcall/backup/*-output || true")).toBe(0);
}
