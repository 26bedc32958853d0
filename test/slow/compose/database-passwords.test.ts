// Real databases that, like their official images, read their password only into empty storage, and trust local logins.
import { afterAll, beforeAll, expect, it } from "vitest";
import { REGISTRY } from "./support/registry.ts";
import { StackNode, service } from "./support/stack-node.ts";

const SECRET = { secret_ref: "env:KEY" };
const ENV = { DB_PASSWORD: SECRET };
const WARNING = "db keeps its old password";
let node: StackNode;
let rotations = 0;

/** Gives the secret a value that needs quoting, and returns it. */
function rotate(): string {
  node.secrets.KEY = `pass word's "$no-${++rotations}`;
  return node.secrets.KEY;
}

const SET_PASSWORD = `echo "alter user postgres password :'new'" | psql -U postgres -v ON_ERROR_STOP=1 -c '\\getenv new DB_PASSWORD' -f -`;
const postgres = (more: object = {}) => ({
  "shop/compose.yaml": {
    services: {
      db: service({
        image: `${REGISTRY}/postgres:17`,
        environment: { POSTGRES_PASSWORD: "$DB_PASSWORD" },
        volumes: ["data:/var/lib/postgresql/data", "socket:/var/run/postgresql"],
        healthcheck: { test: "pg_isready -h 127.0.0.1", interval: "500ms", start_period: "60s" },
      }),
      ...more,
    },
    volumes: { data: {}, socket: {} },
  },
});
const APP = { app: service({ environment: { DB_HOST: "db", DB_PASSWORD: "$DB_PASSWORD" } }) };

const declare = (keys: object = {}, below: object[] = []) =>
  node.writeRole("shop", [{ type: "compose", name: "shop", source: "/stacks/shop", env: ENV, ...keys }, ...below]);
const askApp = () => node.sh("docker exec shop-app-1 wget -qO- http://127.0.0.1:8000/cgi-bin/index.cgi");
const readState = () => node.sh("docker ps -q --no-trunc; cat /srv/*/.env /srv/*/compose.yaml | sha256sum");

beforeAll(async () => {
  node = await StackNode.start("database-passwords");
  await Promise.all([node.fleet.registry.pushPostgres("17"), node.fleet.registry.pushStores("1")]);
  declare();
  await node.merge(0, postgres(APP));
  await node.sh(`docker exec shop-db-1 sh -c "sed -i '/127.0.0.1/s/scram-sha-256/trust/' \\$PGDATA/pg_hba.conf"
docker exec shop-db-1 psql -U postgres -c 'select pg_reload_conf()'
mv /usr/bin/docker /usr/bin/real-docker
printf '#!/bin/sh\\necho "$*" >>/root/arguments\\nexec /usr/bin/real-docker "$@"\\n' >/usr/bin/docker; chmod +x /usr/bin/docker`);
});
afterAll(() => node?.stop());

it("a rotation that would lock the application out changes nothing, until the password is set by hand", async () => {
  const before = await readState();
  const password = rotate();
  const refusal = await node.run(1, "reconcile");
  expect(refusal).toContain("password-ignored: db rejects the new value of env:KEY, which would lock out shop/app");
  expect(await readState()).toBe(before);
  expect(await askApp()).toContain("rows=0");
  expect(refusal + (await node.sh("cat /root/arguments; docker logs shop-db-1 2>&1"))).not.toContain("$no-");
  expect(await node.sh("grep -rlF '$no-' /var/lib/rollcall || :")).toBe("");

  const sql = `alter user postgres password $q$${password}$q$`;
  await node.sh(`echo ${btoa(sql)} | base64 -d | docker exec -i shop-db-1 psql -U postgres`);
  await node.run(0, "rollout", "retry", "role:shop");
  await node.run(0, "reconcile");
  expect(await readState()).not.toBe(before);
  expect(await askApp()).toContain("rows=0");
});

it("a refused rotation is applied once the manual's job is merged", async () => {
  rotate();
  expect(await node.run(1, "reconcile")).toContain("password-ignored");

  const password = service({
    image: `${REGISTRY}/postgres:17`,
    restart: "no",
    environment: ["DB_PASSWORD"],
    depends_on: { db: { condition: "service_healthy" } },
    volumes: ["socket:/var/run/postgresql"],
    command: ["sh", "-c", SET_PASSWORD],
  });
  declare({ jobs: ["password"] });
  expect(await node.merge(0, postgres({ ...APP, password }))).not.toContain(WARNING);
  expect(await askApp()).toContain("rows=0");
});

it("a command below the stack that sets the password is not refused", async () => {
  const command = {
    type: "command",
    id: "set-password",
    run_on: ["compose:shop"],
    env: ENV,
    run: `docker exec -e DB_PASSWORD shop-db-1 sh -c "$(echo ${btoa(SET_PASSWORD.replace("$$", "$"))} | base64 -d)"`,
  };
  declare({}, [command]);
  rotate();
  expect(await node.merge(0, postgres(APP))).not.toContain(WARNING);
  expect(await askApp()).toContain("rows=0");
});

it("a password that only another role uses is refused, and so is the rotation of one that nothing uses", async () => {
  declare();
  node.writeRole("worker", [{ type: "env", path: "/etc/worker.env", vars: ENV }], {
    rollout: { after: ["role:shop"] },
  });
  await node.merge(0, postgres());
  const before = await node.sh("cat /etc/worker.env");
  rotate();
  expect(await node.run(1, "reconcile")).toContain("which would lock out role:worker");
  expect(await node.sh("cat /etc/worker.env")).toBe(before);

  node.deleteRole("worker");
  await node.merge(1);
  await node.run(0, "rollout", "retry", "role:shop");
  expect(await node.run(1, "reconcile")).toContain("so the old one would still work");
});

it("MariaDB is asked too", async () => {
  const start = `set -- --no-defaults --datadir=/var/lib/mysql --innodb-log-file-size=4M --innodb-use-native-aio=0
if [ ! -e /var/lib/mysql/mysql ]; then
  mariadb-install-db "$$@" --basedir=/usr --skip-name-resolve --skip-test-db --force
  printf '%s\\n' 'flush privileges;' "create user shop identified by '$$MARIADB_PASSWORD';" | mariadbd "$$@" --user=root --bootstrap
fi
mkdir -p /run/mysqld; exec mariadbd "$$@" --user=root --skip-name-resolve`;
  await node.sh(
    `docker pull -q ${REGISTRY}/stores:1; docker commit -c 'ENTRYPOINT ["sh", "-c"]' $(docker create ${REGISTRY}/stores:1) mariadb:11`,
  );
  const db = service({
    image: "mariadb:11",
    command: [start],
    environment: { MARIADB_USER: "shop", MARIADB_PASSWORD: "$DB_PASSWORD" },
    volumes: ["./data:/var/lib/mysql"],
    healthcheck: { test: "mariadb -e 'select 1'", interval: "500ms", start_period: "60s" },
  });
  node.deleteRole("shop");
  node.secrets.KEY = "first-of-mariadb";
  node.writeRole("wiki", [{ type: "compose", name: "wiki", source: "/stacks/wiki", env: ENV }]);
  await node.merge(0, { "wiki/compose.yaml": { services: { db, ...APP } } });

  node.secrets.KEY = "second-of-mariadb";
  expect(await node.run(1, "reconcile")).toContain("which would lock out wiki/app");
  await node.sh(`docker exec wiki-db-1 mariadb -e "alter user shop identified by '${node.secrets.KEY}'"`);
  await node.run(0, "rollout", "retry", "role:wiki");
  expect(await node.run(0, "reconcile")).not.toContain(WARNING);
});
