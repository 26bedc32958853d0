// The tests depend on their order.

import { expect, it } from "vitest";
import { AdoptedServer, loadEdited, SECRETS } from "../adopted-server.ts";

const server = new AdoptedServer("lib-postgresql", ["postgresql"]);
server.roles = ["postgresql"];
const SETTINGS = "/etc/postgresql/17/main/conf.d/rollcall.conf";
const RULES = "/etc/postgresql/17/main/pg_hba.conf";
const RELOAD = "systemctl reload postgresql@17-main; sleep 1";
const RESTART = "systemctl restart postgresql@17-main";
const ADD_ADDRESS = "ip address add 10.98.0.1/32 dev lo";
const LOG_IN = `PGPASSWORD=$(cat /root/password) psql -h 10.98.0.1 -U 'my "user"' -Atc 'select 1' 'my shop'`;
const settings = {
  listen_addresses: "localhost,10.98.0.1",
  work_mem: "8MB",
  max_connections: 50,
  "app.text": "it's \\1 \\n\n#",
};
const sql = (query: string): string => `runuser -u postgres -- psql -Atc "${query}"`;
const STARTED = sql("select pg_postmaster_start_time()");
const user = (name: string, secret: string) => ({ name, password: { secret_ref: `env:${secret}` } });

it("a first apply that is rolled back leaves the server on its port", async () => {
  const { text } = await server.apply({
    postgresql_settings: { listen_addresses: "*", port: 5440 },
    postgresql_databases: [{ name: "new", owner: "nobody" }],
  });
  expect(text, text).toContain("rolled-back");
  expect((await server.fleet.startTraffic().stop()).down).toEqual([]);
  server.vars = {};
});

it("another version, a missing address, ALTER SYSTEM and another password are each refused", async () => {
  await server.followsRefusal("cluster is not 16/main", { postgresql_version: 16 });
  await server.followsRefusal("10.98.0.1, which is no address", { postgresql_settings: settings });
  await server.sh(ADD_ADDRESS);
  await server.followsRefusal("ALTER SYSTEM has set work_mem");
  await server.followsRefusal("crm has another password", { postgresql_users: [user("crm", "WRONG")] });
});

it("names, passwords and settings reach the server as text", async () => {
  await server.applies({
    postgresql_users: [user("crm", "RIGHT"), user('my "user"', "ODD")],
    postgresql_databases: [{ name: "my shop", owner: 'my "user"' }],
    postgresql_access: [{ database: "my shop", user: 'my "user"', from: ["10.98.0.1", "app.internal"] }],
  });
  await server.node.exec("cat >/root/password", { stdin: SECRETS.ODD });
  expect(await server.sh(LOG_IN)).toBe("1");
  expect(await server.sh(sql("show app.text"))).toBe(settings["app.text"]);
});

it.each([
  ["a stopped cluster", "pg_ctlcluster 17 main stop", "postgresql@17-main", LOG_IN],
  [
    "a reloaded setting",
    loadEdited(SETTINGS, "s/8MB/9MB/", RELOAD),
    "has not read",
    sql("select current_setting('work_mem'), pg_postmaster_start_time()"),
  ],
  [
    "a setting from the start",
    `${loadEdited(SETTINGS, "s/50/40/", RESTART)}; ${RELOAD}`,
    "another max_connections",
    sql("show max_connections"),
  ],
  ["a rule that is not loaded", loadEdited(RULES, "/my shop/d", RELOAD), "has not read", LOG_IN],
  [
    "a late address",
    `${ADD_ADDRESS.replace("add ", "del ")}; ${RESTART}; ${ADD_ADDRESS}`,
    "does not listen on 10.98.0.1",
    LOG_IN,
  ],
])("%s is reported and repaired", (_what, script, message, query) => server.repairs(script, message, query));

it("an override, an earlier rule and a misspelled setting are named without a restart", async () => {
  const started = await server.sh(STARTED);
  await server.namesCause(
    `${sql("alter system set work_mem = '1MB'")}; ${RELOAD}`,
    "ALTER SYSTEM RESET work_mem",
    sql("alter system reset work_mem"),
  );
  expect(await server.sh(sql("show work_mem"))).toBe("8MB");
  await server.namesCause(
    `sed -i '1i host all all 10.0.0.0/8 reject' ${RULES}; ${RELOAD}`,
    "pg_hba.conf:1 (reject)",
    `sed -i 1d ${RULES}`,
  );
  const { text } = await server.apply({ postgresql_settings: { ...settings, wrok_mem: "1MB" } });
  expect(text, text).toContain('unrecognized configuration parameter "wrok_mem"');
  expect(await server.sh(STARTED)).toBe(started);
});

it("only a setting that needs it restarts the server, also when it is deleted", async () => {
  const started = await server.sh(STARTED);
  await server.applies({ postgresql_settings: { ...settings, work_mem: "9MB" } });
  expect(await server.sh(`${sql("show work_mem")}; ${STARTED}`)).toBe(`9MB\n${started}`);
  await server.applies({ postgresql_settings: { ...settings, max_connections: undefined, max_wal_senders: 5 } });
  expect(await server.sh(sql("show max_connections; show max_wal_senders"))).toBe("60\n5");
  await server.applies({ postgresql_settings: { ...settings, max_connections: undefined } });
  expect(await server.sh(sql("show max_wal_senders"))).toBe("10");
  await server.applies({ postgresql_settings: settings });
});

it.each([
  ["a later step fails", { max_connections: 70 }, "nobody", 'role "nobody" does not exist'],
  ["the server does not start", { shared_preload_libraries: "none-such" }, 'my "user"', "none-such"],
])("if %s after a restart, the rollback brings the earlier settings into force", async (_what, more, owner, cause) => {
  const before = server.vars;
  const { text } = await server.apply({
    postgresql_settings: { ...settings, ...more },
    postgresql_databases: [{ name: "my shop", owner }],
  });
  server.vars = before;
  expect(text, text).toContain("n1 rolled-back");
  expect(text, text).toContain(cause);
  expect(await server.sh(`${sql("show max_connections")}; ${LOG_IN}`)).toBe("50\n1");
});

it("after a boot, the server listens on an address that the network adds late", async () => {
  await server.sh(`cat >/etc/systemd/system/late.service <<'END'
[Unit]
Before=network-online.target
[Service]
Type=oneshot
ExecStart=sh -c 'sleep 6; ${ADD_ADDRESS}'
[Install]
WantedBy=multi-user.target
END
systemctl -q enable late`);
  await server.node.kill();
  await server.node.start();
  await expect.poll(() => server.sh(LOG_IN), { timeout: 60_000, interval: 1000 }).toBe("1");
});

it("another data_directory is refused until the server is stopped, and so is a return to the outdated copy", async () => {
  const moved = { postgresql_settings: { ...settings, data_directory: "/srv/moved" } };
  await server.followsRefusal("stop PostgreSQL and copy it to /srv/moved", moved);
  await server.sh("systemctl stop postgresql@17-main; cp -a /var/lib/postgresql/17/main /srv/moved");
  await server.applies(moved);
  expect(await server.sh(`${sql("show data_directory")}; ${sql("table customers")} crm`)).toBe("/srv/moved\nfirst");
  await server.followsRefusal("data is in /srv/moved", { postgresql_settings: settings });
});

it("a standby gets a new password and database from its primary, and warns until then", async () => {
  await server.sh(`pg_createcluster 17 standby -p 5433; rm -r /var/lib/postgresql/17/standby
runuser -u postgres -- pg_basebackup -c fast -R -D /var/lib/postgresql/17/standby; systemctl start postgresql@17-standby`);
  await server.forget();
  const standby = { postgresql_cluster: "standby", postgresql_settings: { port: 5433 } };
  expect(await server.applies({ ...standby, postgresql_users: [user("crm", "RIGHT")] })).not.toContain("its primary");
  expect(await server.applies({ postgresql_databases: [{ name: "reports" }] })).toContain(
    "The database reports is not as declared on this standby",
  );
  expect(await server.applies({ postgresql_users: [user("crm", "WRONG")] })).toContain(
    "warn noop assert:a standby has got the user crm from its primary",
  );
  await server.sh(`${sql(`alter role crm password '${SECRETS.WRONG}'`)}; ${sql("create database reports")}
until ${sql("select 1")} -p 5433 reports; do sleep 0.2; done`);
  expect(await server.rollcall("check")).toEqual({ code: 0, text: expect.not.stringContaining("its primary") });
});
