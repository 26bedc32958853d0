import { expect, it } from "vitest";
import { triggerOf } from "../../../src/resources/systemd-unit/unit-triggers.ts";
import { declare } from "../../support/resources/resource-case.ts";

const file = (path, more = {}) => ({ type: "file", path, content: "x", ...more });
const link = (path, target) => ({ type: "link", path, target });
const unitFile = (name, text) => file(`/etc/systemd/system/${name}`, { content: text });
const starts = (line, more = "") => unitFile("app.service", `[Service]\n${more}ExecStart=${line}\n`);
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
  ["a file in a directory of /etc that it names", [starts("/opt/a -d /etc/x.d")], file("/etc/x.d/a"), "reload"],
  [
    "the file of another service in its directory of /etc",
    [
      unitFile("b.service", "[Service]\nEnvironmentFile=/etc/app/b\n"),
      { type: "systemd_unit", name: "b.service", state: "started" },
    ],
    file("/etc/app/b"),
    undefined,
  ],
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

function triggerFor(name, others, changed) {
  const siblings = [changed, ...others, { type: "systemd_unit", name, state: "started" }].map((one) => declare(one));
  const unit = siblings.at(-1);
  return triggerOf(unit.spec, unit.role, siblings[0], undefined, siblings)?.how;
}
