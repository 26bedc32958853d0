import { afterAll, beforeAll, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";

const REMOVES = { on_release: "remove" };

let host: RoleFleet;
beforeAll(async () => {
  host = await RoleFleet.start("failures");
  await host.sh("printf 'port 1\\nport 2\\n' >/srv/conf");
}, 600_000);
afterAll(() => host?.fleet.stop());

async function planned(...flags) {
  const { units } = JSON.parse((await host.fleet.repository.rollcall("plan", "--json", ...flags)).stdout);
  const items = units.flatMap(({ groups }) => groups.flatMap((group) => group.items));
  return items.map(({ kind, resource }) => `${kind} ${resource}`);
}

it("plan shows no removals for resources that a rolled-back first apply never left behind", async () => {
  const resources = [
    { type: "link", path: "/srv/link", target: "conf" },
    { type: "line", path: "/srv/conf", line: "extra" },
    { type: "group", name: "extra" },
  ];
  await host.fails([...resources, FAILING], "rolled-back", REMOVES);
  host.merge([{ type: "directory", path: "/srv/other" }], REMOVES);
  expect(await planned()).toEqual(["create directory:/srv/other"]);
  expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
});

it("an ambiguous line match stops a role before any step, unless an earlier step may resolve it", async () => {
  const resources = [
    { type: "directory", path: "/srv/before" },
    { type: "line", path: "/srv/conf", match: "^port", line: "port 3" },
    { type: "command", run: "touch /srv/ran", creates: "/srv/ran" },
  ];
  await host.fails(resources, "ambiguous-match", REMOVES);
  expect(await host.sh("ls /srv | grep -E 'before|ran|other'")).toBe("other");
  await host.applies([{ type: "command", run: "sed -i.old 1d /srv/conf", creates: "/srv/conf.old" }, ...resources]);
  expect(await host.sh("cat /srv/conf /srv/ran")).toBe("port 3");
});

it("rolling back a changed line resource also restores the old line that was removed", async () => {
  const line = (text) => ({ type: "line", path: "/srv/conf", line: text });
  await host.applies([]);
  await host.applies([line("old")], REMOVES);
  await host.fails([line("new"), FAILING], "n1, and was rolled back", REMOVES);
  expect(await host.sh("cat /srv/conf")).toBe("port 3\nold");
  await host.applies([line("new")], REMOVES);
  expect(await host.sh("cat /srv/conf")).toBe("port 3\nnew");
});

it("plan --live omits a command whose unless check already passes", async () => {
  const command = { type: "command", run: "touch /srv/checked", unless: "test -e /srv/checked" };
  await host.applies([command]);
  host.merge([command, { type: "directory", path: "/srv/more" }]);
  expect(await planned("--live")).toEqual(["create directory:/srv/more"]);
});

it("plan shows the restart of a service that belongs to another role", async () => {
  const service = [
    { type: "file", path: "/etc/systemd/system/w.service", content: "[Service]\nExecStart=/bin/sleep 999\n" },
    { type: "systemd_unit", name: "w.service", state: "started" },
  ];
  const role = (version) => {
    const resources = [{ type: "link", path: "/srv/current", target: version, restarts: ["w.service"] }];
    return { "host-roles/app.yaml": JSON.stringify({ role: "app", version, description: "App.", resources }) };
  };
  const file = "roster/nodes/n1.yaml";
  await host.applies(service);
  host.fleet.change({ ...role("1"), [file]: host.fleet.repository.read(file).replace("roles: []", "roles: [app]") });
  expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
  host.fleet.change(role("2"));
  const expected = ["change link:/srv/current", "restart systemd_unit:w.service"];
  expect(await planned("--live")).toEqual(expected);
  expect(await planned()).toEqual(expected);

  await host.sh("systemctl stop w; rm /etc/systemd/system/w.service");
  expect(await host.rollcall("apply", "n1")).toMatchObject({ code: 0 });
  expect(await host.sh("readlink /srv/current; systemctl is-active w; ls /var/lib/rollcall/pending")).toBe("2\nactive");
});
