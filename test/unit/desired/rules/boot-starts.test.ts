import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { FLEET, node, role, textFiles } from "../../../support/desired/text-files.ts";

const file = (name, content = "[Service]\\nExecStart=/bin/app\\n[Install]\\nWantedBy=multi-user.target\\n") =>
  `{ type: file, path: /etc/systemd/system/${name}, content: "${content}" }`;
const unit = (name, more = "") => `{ type: systemd_unit, name: ${name}, state: started${more} }`;
const enabled = (name) => unit(name, ", enabled: true");
const APP = [file("app.service"), unit("app.service")];
const WANTS_APP = "[Unit]\\nWants=db.service app.service\\n[Install]\\nWantedBy=multi-user.target\\n";

function warnedUnits(resources, { other = [], facts = "{}", otherOn = "one" } = {}) {
  const list = (all) => (all.length === 0 ? " []" : all.map((one) => `\n  - ${one}`).join(""));
  const rolesOf = (name) => [...(name === "one" ? ["app"] : []), ...(name === otherOn ? ["other"] : [])];
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": FLEET,
      "roster/nodes/one.yaml": node("one", `roles: [${rolesOf("one")}]\nfacts: ${facts}\n`),
      "roster/nodes/two.yaml": node("two", `roles: [${rolesOf("two")}]\n`),
      "host-roles/app.yaml": role("app", "", list(resources)),
      "host-roles/other.yaml": role("other", "", list(other)),
    }),
  );
  expect(state, JSON.stringify(diagnostics)).not.toBeNull();
  return diagnostics.filter(({ code }) => code === "not-enabled").map(({ message }) => message.split(" ")[0]);
}

it.each([
  ["a role's own service", APP, {}, ["app.service"]],
  ["an instance of a template", [file("app@.service"), unit("app@a.service")], {}, ["app@a.service"]],
  [
    "a package's service outside Debian",
    [unit("nginx.service")],
    { facts: "{ os_family: redhat }" },
    ["nginx.service"],
  ],
  [
    "a service whose timer is not enabled",
    [...APP, file("app.timer"), unit("app.timer")],
    {},
    ["app.service", "app.timer"],
  ],
  [
    "a service that only a role of other nodes wants",
    APP,
    { other: [file("x.service", WANTS_APP), enabled("x.service")], otherOn: "two" },
    ["app.service"],
  ],
  ["a service that a disabled one wants", [...APP, file("x.service", WANTS_APP)], {}, ["app.service"]],
])("validate warns of %s that is started and not enabled", (_what, resources, options, expected) => {
  expect(warnedUnits(resources, options)).toEqual(expected);
});

it.each([
  ["it is enabled", [file("app.service"), enabled("app.service")], {}],
  ["a Debian package ships it", [unit("nginx.service")], {}],
  ["its socket is enabled", [...APP, file("app.socket"), enabled("app.socket")], {}],
  [
    "an enabled timer names it",
    [...APP, file("t.timer", "[Timer]\\nUnit=app.service\\n[Install]\\nWantedBy=timers.target\\n"), enabled("t.timer")],
    {},
  ],
  ["a drop-in of a system unit wants it", [...APP, file("nginx.service.d/app.conf", WANTS_APP)], {}],
  ["a Jinja role of the node wants it", APP, { other: [file("x.service", WANTS_APP), enabled("x.service")] }],
  [
    "a link enables it",
    [...APP, "{ type: link, path: /etc/systemd/system/multi-user.target.wants/app.service, target: ../app.service }"],
    {},
  ],
  [
    "a command enables it",
    [...APP, "{ type: command, id: on, run: systemctl enable app, unless: systemctl is-enabled app }"],
    {},
  ],
])("validate does not warn of a started service if %s", (_why, resources, options) => {
  expect(warnedUnits(resources, options)).toEqual([]);
});

it.each([
  ["multiuser.target", [], ["app.service"]],
  ["multi-user", [], ["app.service"]],
  ["apps.target", [file("apps.target"), enabled("apps.target")], []],
  ["typo.target default.target", [], []],
  ["postgresql.service", [], []],
])(
  "an enabled unit with WantedBy=%s gets a warning only if nothing is known to start that",
  (target, other, expected) => {
    const content = `[Service]\\nExecStart=/bin/app\\n[Install]\\nWantedBy=${target}\\n`;
    expect(warnedUnits([file("app.service", content), enabled("app.service")], { other })).toEqual(expected);
  },
);
