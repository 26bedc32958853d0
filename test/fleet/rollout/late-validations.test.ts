import { afterAll, beforeAll, expect, it } from "vitest";
import { AUTHORITY, startAuthority } from "../authority.ts";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";

let fleet: ParcelFleet;
const SETTINGS = "defaults: { user: ops }\nrollout: { health_wait: 300ms }\n";

beforeAll(async () => {
  fleet = await ParcelFleet.start("late-validations", 2);
  fleet.repository.write({
    "roster/fleet.yaml": `version: 3\ncounters: written\ngeneration: 1\nsignatures: off\n${SETTINGS}`,
  });
  for (const { name, address, port } of fleet.nodes) {
    const node = { name, class: "test", address, port, roles: ["app", "edge"] };
    fleet.repository.write({ [`roster/nodes/${name}.yaml`]: JSON.stringify(node) });
  }
  // A proxy is recognized by the name of its program.
  await fleet.everywhere("cp /bin/sleep /usr/local/bin/nginx");
  mergeApp("first");
  merge("edge", proxy("test -e /etc/passwd"));
  const ran = await fleet.run("reconcile");
  expect(ran.code, ran.text).toBe(0);
});
afterAll(() => fleet?.stop());

function merge(role: string, resources: readonly object[], health: readonly string[] = []): void {
  // The proxy requires the app's service, which later versions no longer declare.
  const manifest = { role, version: String(fleet.generation), on_release: "keep", resources, health };
  fleet.change({ [`host-roles/${role}.yaml`]: JSON.stringify(manifest) });
}

function service(name: string, content: string, keys: object = {}): readonly object[] {
  return [
    { type: "file", path: `/etc/systemd/system/${name}`, content },
    { type: "systemd_unit", name, state: "started", ...keys },
  ];
}

function mergeApp(version: string): void {
  merge("app", service("app.service", `[Service]\nEnvironment=VERSION=${version}\nExecStart=/bin/sleep infinity\n`));
}

/** systemd restarts this proxy together with the app, so a change of the app runs its `validate`. */
function proxy(validate: string): readonly object[] {
  const content = "[Unit]\nRequires=app.service\n[Service]\nExecStart=/usr/local/bin/nginx infinity\n";
  return service("proxy.service", content, { validate });
}

/** Fails while a node has both the change and /run/late. On a node with /run/held, it waits until that is removed. */
const HEALTH = `if [ -e /etc/routes ]; then
  for try in $(seq 200); do [ -e /run/held ] || break; sleep 0.1; done
  test ! -e /run/late
fi`;

it("a late rollback restores the earlier kept validate, and a good change of another role then passes", async () => {
  const [canary, second] = fleet.nodes;
  const kept = async () => (await canary.exec("cat /var/lib/rollcall/validate/+proxy.service,edge")).stdout.trim();
  await second.exec("touch /run/held");
  merge("edge", [{ type: "file", path: "/etc/routes", content: "new\n" }, ...proxy("test -e /etc/routes")], [HEALTH]);
  const running = fleet.run("reconcile");
  await second.exec("for try in $(seq 200); do [ -e /etc/routes ] && break; sleep 0.1; done");
  const keptBeforeFailure = await kept();
  await canary.exec("touch /run/late");
  await second.exec("rm /run/held");
  expect(await running).toMatchObject({ code: 1, text: expect.stringContaining("n1 (rolled-back)") });
  expect(keptBeforeFailure).toBe("test -e /etc/routes");
  expect.soft(await kept()).toBe("test -e /etc/passwd");

  mergeApp("second");
  const ran = await fleet.run("reconcile");
  const versions = await fleet.everywhere("systemctl show -P Environment app.service; systemctl is-active proxy");
  expect(versions, ran.text).toEqual(["VERSION=second\nactive\n", "VERSION=second\nactive\n"]);
});

it("another role that restarts the proxy meets its kept validate, while main is ahead", async () => {
  const [canary] = fleet.nodes;
  const instance = async () => (await canary.exec("systemctl show -P InvocationID proxy")).stdout;
  await fleet.everywhere("rm -f /run/late; touch /run/good");
  merge("edge", proxy("test -e /run/good"));
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  merge("edge", [{ type: "command", id: "fail", run: "false", unless: "test -e /run/never" }, ...proxy(undefined)]);
  expect(await fleet.run("reconcile")).toMatchObject({ code: 1 });
  await fleet.everywhere("rm /run/good");
  const before = await instance();
  merge("app", [{ type: "file", path: "/etc/site", content: "new", restarts: ["proxy.service"] }]);
  const ran = await fleet.run("reconcile");
  expect([ran.text, await instance()]).toEqual([expect.stringContaining("config-refused"), before]);
});

it("two roles that declare the proxy move the script of their validate together", async () => {
  await fleet.everywhere("touch /run/good");
  for (const script of ["/opt/check", "/opt/moved"]) {
    const restarting = (path: string) => ({ type: "file", path, content: script, restarts: ["proxy.service"] });
    const [file, unit] = proxy(`sh ${script}`);
    const old = script === "/opt/moved" ? [{ type: "file", path: "/opt/check", state: "absent" }] : [];
    merge("edge", [...old, { type: "file", path: script, content: "exit 0" }, restarting("/etc/routes"), file, unit]);
    fleet.change({
      "host-roles/app.yaml": JSON.stringify({
        role: "app",
        version: String(fleet.generation),
        on_release: "keep",
        requires: ["edge"],
        resources: [restarting("/etc/site"), unit],
      }),
    });
    const ran = await fleet.run("reconcile");
    expect(ran.code, ran.text).toBe(0);
  }
});

it("a role that also declares the proxy, without a validate, meets that of the other", async () => {
  const instances = () => fleet.everywhere("systemctl show -P InvocationID proxy");
  const site = (content: string) => [
    { type: "file", path: "/etc/site", content, restarts: ["proxy.service"] },
    proxy(undefined)[1],
  ];
  merge("edge", proxy("test -e /run/good"));
  merge("app", site("good"));
  expect(await fleet.run("reconcile")).toMatchObject({ code: 0 });
  await fleet.everywhere("rm /run/good");
  const before = await instances();
  const restart = await fleet.run("restart", "role:app", "--reason", "a leak");
  merge("app", site("bad"));
  const ran = await fleet.run("reconcile");
  expect([restart.code, ran.text, await instances()]).toEqual([1, expect.stringContaining("config-refused"), before]);
  await fleet.everywhere("touch /run/good");
});

it("neither a certificate's change nor its rollback restarts a proxy whose first validate refuses", async () => {
  const certificate = (...domains: string[]) => ({
    type: "certificate",
    name: "shop",
    domains,
    server: AUTHORITY,
    webroot: "/var/www/acme",
    restarts: ["proxy.service"],
  });
  for (const node of fleet.nodes) await startAuthority(node, { validates: false });
  mergeApp("third");
  merge("edge", [certificate("shop.test"), ...proxy(undefined)]);
  const first = await fleet.run("reconcile");
  expect(first.code, first.text).toBe(0);
  const instances = () => fleet.everywhere("systemctl show -P InvocationID proxy");
  const before = await instances();
  merge("edge", [certificate("shop.test", "www.shop.test"), ...proxy("test -e /run/never")]);
  const ran = await fleet.run("reconcile");
  expect([ran.text, await instances()]).toEqual([expect.stringContaining("config-refused"), before]);

  await fleet.everywhere("echo damaged >>/etc/ssl/rollcall/shop/chain.pem");
  merge("edge", [certificate("shop.test", "m.shop.test"), ...proxy("test -e /run/never")]);
  const damaged = await fleet.run("reconcile");
  expect([damaged.text, await instances()]).toEqual([expect.stringContaining("config-refused"), before]);

  const chain = "/etc/ssl/rollcall/shop/chain.pem";
  merge("edge", [certificate("shop.test"), ...proxy(`! grep -H damaged ${chain}`)]);
  const repaired = await fleet.run("reconcile");
  expect(repaired.code, repaired.text).toBe(0);
});
