import { expect, it } from "vitest";
import { triggerOf } from "../../../src/resources/systemd-unit/unit-triggers.ts";
import { declare } from "../../support/resources/resource-case.ts";

const file = (path, more = {}) => ({ type: "file", path, content: "x", ...more });
const link = (path, target) => ({ type: "link", path, target });
const unitFile = (name, text) => file(`/etc/systemd/system/${name}`, { content: text });
const starts = (line, more = "") => unitFile("app.service", `[Service]\n${more}ExecStart=${line}\n`);
const cron = (run) => ({ type: "cron", name: "job", schedule: "@daily", run });
const user = (name, more = {}) => ({ type: "user", name, ...more });
const fstab = (line) => ({ type: "line", path: "/etc/fstab", line });
const RELOADS = "ExecReload=/bin/kill -HUP $MAINPID\n";
const PART = unitFile("w@.service", "[Unit]\nPartOf=app.target\n[Service]\nExecStart=/opt/w %i\n");

it.each([
  ["its program", [starts("-/opt/app/serve --port 80")], file("/opt/app/serve"), "restart"],
  ["its program, named without a directory", [starts("serve")], file("/usr/local/bin/serve"), "restart"],
  ["its program, named through /bin", [starts("/bin/serve")], file("/usr/bin/serve"), "restart"],
  ["the script of its interpreter", [starts("/usr/bin/python3 /opt/a.py")], file("/opt/a.py"), "restart"],
  ["a script in its directory", [starts("node ./a.js", "WorkingDirectory=/opt\n")], file("/opt/a.js"), "restart"],
  ["a program in sh -c", [starts("/bin/sh -c 'exec /opt/serve;'")], file("/opt/serve"), "restart"],
  ["a file in an option", [starts("/opt/serve --config=/opt/a.yml")], file("/opt/a.yml"), "restart"],
  ["a link above its program", [starts("/opt/now/bin/serve")], link("/opt/now", "r2"), "restart"],
  ["the target of such a link", [starts("/opt/now/serve"), link("/opt/now", "r2")], file("/opt/r2/serve"), "restart"],
  ["a file beside links in a circle", [starts("/a/x"), link("/a", "/a/b")], file("/opt/x"), undefined],
  ["its configuration", [], file("/etc/app/app.ini"), "reload"],
  [
    "a file in a directory of /etc that it names",
    [starts("/opt/a -d /etc/x.d", RELOADS)],
    file("/etc/x.d/a"),
    "reload",
  ],
  ["a file in its .d directory", [], file("/etc/app.d/a.conf"), "reload"],
  ["the configuration of a unit that cannot reload", [starts("/opt/a")], file("/etc/app/a"), "restart"],
  [
    "the configuration of a unit that reloads by signal",
    [starts("/a", "Type=notify-reload\n")],
    file("/etc/app/a"),
    "reload",
  ],
  [
    "a cron job's file in its directory of /etc",
    [cron("dump --defaults-file=/etc/app/b")],
    file("/etc/app/b"),
    undefined,
  ],
  [
    "the file of a timer's service in its directory of /etc",
    [unitFile("dump.service", "[Service]\nType=oneshot\nEnvironmentFile=/etc/app/b\n")],
    file("/etc/app/b"),
    undefined,
  ],
  ["a script in its directory of /etc", [cron("/etc/app/b")], file("/etc/app/b", { mode: "0755" }), undefined],
  [
    "its main configuration, which a cron job reads too",
    [cron("appctl -c /etc/app/app.ini")],
    file("/etc/app/app.ini"),
    "reload",
  ],
  ["its account", [starts("/opt/a", "User=app\n")], user("app", { groups: ["adm"] }), "restart"],
  ["its account, which is removed", [starts("/opt/a", "User=app\n")], user("app", { state: "absent" }), undefined],
  ["another account", [starts("/opt/a", "User=app\n")], user("pat"), undefined],
  [
    "its account, which also logs in",
    [starts("/opt/a", "User=app\n")],
    user("app", { authorized_keys: [] }),
    "restart",
  ],
  [
    "the file of another service in its directory of /etc",
    [
      unitFile("b.service", "[Service]\nEnvironmentFile=/etc/app/b\n"),
      { type: "systemd_unit", name: "b.service", state: "started" },
    ],
    file("/etc/app/b"),
    undefined,
  ],
  ["a setting beside its program", [starts("/opt/app/serve")], file("/opt/app/config.yml"), "restart"],
  ["a setting beside its bin", [starts("/opt/app/bin/serve", RELOADS)], file("/opt/app/etc/a.yml"), "restart"],
  ["a module in its directory", [starts("node a.js", "WorkingDirectory=/srv/a\n")], file("/srv/a/lib/b.js"), "restart"],
  ["a module of its release", [starts("/opt/a/now/x"), link("/opt/a/now", "r2")], file("/opt/a/r2/y"), "restart"],
  ["a module of another release", [starts("/opt/a/now/x"), link("/opt/a/now", "r2")], file("/opt/a/r3/y"), undefined],
  ["a neighbor in /opt", [starts("/opt/serve", "WorkingDirectory=/opt\n")], file("/opt/other/a"), undefined],
  ["a module in a directory that it names", [starts("wsgi --chdir /opt/a/")], file("/opt/a/app.py"), "restart"],
  [
    "a neighbor of that directory",
    [starts("wsgi --chdir /opt/x/a"), file("/opt/x/a/b")],
    file("/opt/x/c/d"),
    undefined,
  ],
  [
    "a file that its environment names",
    [starts("/a", 'Environment=B=1 "C=/srv/a.yml"\n')],
    file("/srv/a.yml"),
    "restart",
  ],
  ["a tool in its PATH", [starts("/a", "Environment=PATH=/opt/tools/bin\n")], file("/opt/tools/bin/b"), undefined],
  ["its credential", [starts("/a", "LoadCredential=token:/etc/keys/%N\n")], file("/etc/keys/app"), "restart"],
  [
    "a neighbor in /usr/local/bin, where it works",
    [starts("/usr/local/bin/serve", "WorkingDirectory=/usr/local/bin\n")],
    file("/usr/local/bin/other"),
    undefined,
  ],
  ["a neighbor in /usr/local/bin", [starts("/usr/local/bin/serve")], file("/usr/local/bin/other"), undefined],
  ["a job beside its program", [starts("/opt/app/serve"), cron("/opt/app/dump")], file("/opt/app/dump"), undefined],
  [
    "its main configuration, which another service names",
    [unitFile("b.service", "[Service]\nExecStart=/opt/b -c /etc/app/app.ini\n")],
    file("/etc/app/app.ini"),
    "reload",
  ],
  ["the account with the name of its package's unit", [], user("app", { groups: ["docker"] }), "restart"],
  ["an account with its name, if it runs as root", [starts("/opt/a")], user("app"), undefined],
  ["a page that it serves", [starts("/opt/serve /srv/www")], file("/srv/www/index.html"), undefined],
  ["the directory of its program", [starts("/opt/app/serve")], { type: "directory", path: "/opt/app" }, undefined],
  ["its program with restarts: []", [starts("/opt/serve")], file("/opt/serve", { restarts: [] }), undefined],
  ["configuration that names another service", [], file("/etc/app/a", { reloads: ["b.service"] }), undefined],
  [
    "configuration that runs a command",
    [{ type: "command", run: "appctl load", run_on: ["file:/etc/app/a"] }],
    file("/etc/app/a"),
    undefined,
  ],
])("a change of %s restarts, reloads or spares a service", (_name, others, changed, how) => {
  expect(triggerFor("app.service", others, changed)).toBe(how);
});

it.each([
  ["app.socket", "the program of its service", [starts("/opt/serve")], file("/opt/serve"), "restart"],
  ["cron.service", "a job", [], file("/etc/cron.d/a"), undefined],
  ["mnt-a.mount", "its line of fstab", [], fstab("tmpfs /mnt/a tmpfs size=1m 0 0"), "reload"],
  ["mnt-a.mount", "another line of fstab", [], fstab("tmpfs /mnt/b tmpfs size=1m 0 0"), undefined],
  ["app.timer", "the program of its job", [starts("/opt/serve")], file("/opt/serve"), undefined],
  ["app.target", "the template of its parts", [], PART, "restart"],
  ["app.target", "the program of its parts", [PART], file("/opt/w"), "restart"],
  [
    "app.target",
    "the program of parts that are declared",
    [PART, { type: "systemd_unit", name: "w@1.service", state: "started" }],
    file("/opt/w"),
    undefined,
  ],
])("%s reacts to %s only if that would otherwise keep running", (unit, _name, others, changed, how) => {
  expect(triggerFor(unit, others, changed)).toBe(how);
});

it.each([
  ["its program", file("/opt/serve"), undefined],
  ["its configuration", file("/etc/app/a"), undefined],
  ["its account", user("app"), undefined],
  ["a file that names it", file("/etc/app/a", { restarts: ["app.service"] }), "restart"],
])("a service whose turn is over is left with no implied restart for %s below it", (_name, below, how) => {
  const service = { type: "systemd_unit", name: "app.service", state: "started" };
  const siblings = [starts("/opt/serve", "User=app\n"), service, below].map((one) => declare(one));
  expect(triggerOf(siblings[1].spec, siblings[1].role, siblings[2], undefined, siblings)?.how).toBe(how);
});

it.each([
  ["/lib/systemd/system/app.service", "restart"],
  ["/etc/systemd/system/app.service", undefined],
])(
  "an account with the name of a service from %s, which the role does not declare, implies: %s",
  (fragmentPath, how) => {
    const siblings = [user("app"), { type: "systemd_unit", name: "app.service", state: "started" }].map((one) =>
      declare(one),
    );
    const [account, unit] = siblings;
    expect(triggerOf(unit.spec, unit.role, account, { fragmentPath }, siblings)?.how).toBe(how);
  },
);

function triggerFor(name, others, changed) {
  const siblings = [changed, ...others, { type: "systemd_unit", name, state: "started" }].map((one) => declare(one));
  const unit = siblings.at(-1);
  return triggerOf(unit.spec, unit.role, siblings[0], undefined, siblings)?.how;
}
