import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { installedVersions, withRepository } from "./apt-repository.ts";
import { ParcelFleet } from "./parcel-fleet.ts";

let fleet: ParcelFleet;

const ask = (command: string): Promise<string> => withRepository(fleet.canary, command);
const everywhere = (command: string): Promise<string[]> =>
  Promise.all(fleet.nodes.map((node) => withRepository(node, command)));

const LIBRARY = "/usr/lib/libdemo.so";
const releaseLibrary = (version: number): string =>
  `release main demo ${version} '' 'mkdir -p usr/lib; cp /usr/lib/*/libz.so.1 .${LIBRARY}'`;

const unitFile = (name: string, more = ""): string =>
  `[Service]\nEnvironment=LD_PRELOAD=${LIBRARY}\nExecStartPre=test ! -e /run/no-${name}\nExecStart=sleep infinity\n${more}[Install]\nWantedBy=multi-user.target\n`;

const service = (name: string, content: string, keys: object = {}): object[] => [
  { type: "file", path: `/etc/systemd/system/${name}.service`, content },
  { type: "systemd_unit", name: `${name}.service`, state: "started", enabled: true, ...keys },
];

/** Asks the kernel which services have a deleted copy of the library loaded. */
const STALE = `for name in app db@main excluded other; do
if grep -qs 'libdemo.*(deleted)' /proc/$(systemctl show --value -p MainPID $name)/maps; then echo $name; fi; done`;
const INSTANCES = "systemctl show -p InvocationID app db@main excluded other; cat /proc/sys/kernel/random/boot_id";

function patch(id: string, keys: object = {}): ReturnType<ParcelFleet["run"]> {
  fleet.merge(id, { kind: "patch", restart: "if-needed", nodes: [fleet.canary.name], ...keys });
  return fleet.run("reconcile");
}

function retry(id: string): ReturnType<ParcelFleet["run"]> {
  return fleet.run("apply", "--unit", `parcel:${id}`, fleet.canary.name);
}

beforeAll(async () => {
  fleet = await ParcelFleet.start("old-code", 2);
  await everywhere(`${releaseLibrary(1)}; use_suites main; apt-get -q update; apt-get -qy install demo
cd /etc/systemd/system
echo '${unitFile("other")}' >other.service
echo '${unitFile("db", "[Unit]\nPartOf=db.service\n")}' >db@.service
systemctl enable --now other db@main
mkdir /etc/needrestart
echo '$nrconf{override_rc} = { qr(^exclu) => 0, qr(^app) => 1 };' >/etc/needrestart/needrestart.conf`);
  const resources = [
    ...service("app", unitFile("app"), { validate: "! ls /run/bad-config" }),
    ...service(
      "front",
      "[Unit]\nPartOf=app.service\n[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n",
      {
        validate: "! ls /run/bad-front",
      },
    ),
    ...service("excluded", unitFile("excluded")),
    ...service(
      "db",
      "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=true\n[Install]\nWantedBy=multi-user.target\n",
    ),
  ];
  const role = { role: "host", version: 1, description: "Base.", resources };
  const settings = `${fleet.repository.read("roster/fleet.yaml")}rollout: { health_wait: 100ms }\n`;
  fleet.repository.write({ "roster/fleet.yaml": settings });
  fleet.change({ "host-roles/host.yaml": JSON.stringify(role) });
  const run = await fleet.run("reconcile");
  expect(run.code, run.text).toBe(0);
});
afterAll(() => fleet?.stop());

describe("replaced libraries", () => {
  it("a patch without `restart` restarts nothing, and the services are named", async () => {
    await ask(releaseLibrary(2));
    const run = await patch("report", { restart: undefined });
    expect([run.code, await ask(STALE)], run.text).toEqual([0, "app db@main excluded other"]);
    expect(run.text).toContain("installed: demo=2;");
    const named = "replaced files in use by app.service, db@main.service, excluded.service, other.service";
    expect(run.text).toContain(`${named}; a patch with \`restart: if-needed\``);
    expect((await fleet.run("ask", "updates")).text).toContain(`1 node: no update; ${named};`);
    expect((await fleet.run("audit")).text).toContain(named);
  });

  it("a failing validator leaves every service running, and the failure quotes it", async () => {
    const before = await ask(`touch /run/bad-config; ${INSTANCES}`);
    const run = await patch("validated");
    expect([run.code, await ask(INSTANCES)]).toEqual([1, before]);
    expect(run.text).toContain(
      "app.service still runs replaced files, because its validate command failed: /run/bad-config",
    );
  });

  it("so does the validator of a service that systemd would restart with them", async () => {
    const before = await ask(`mv /run/bad-config /run/bad-front; ${INSTANCES}`);
    const run = await retry("validated");
    expect([run.code, await ask(INSTANCES)]).toEqual([1, before]);
    expect(run.text).toContain("front.service keeps a service that it requires from being restarted");
  });

  it("a patch restarts declared services and their parts, except those that needrestart excludes", async () => {
    await ask("rm /run/bad-front");
    const run = await retry("validated");
    expect([run.code, await ask(STALE)], run.text).toEqual([0, "excluded other"]);
    expect(run.text).toContain("restarted: app.service db@main.service");
  });

  it("a patch with nothing to update restarts and reboots nothing", async () => {
    const before = await ask(INSTANCES);
    const run = await patch("idle");
    expect([run.code, await ask(INSTANCES)], run.text).toEqual([0, before]);
  });

  it("a failed restart stops at the canary, and a retry has to start the service", async () => {
    await everywhere(`${releaseLibrary(3)}; touch /run/no-app`);
    const run = await patch("failing", { nodes: undefined, waves: { canary: fleet.canary.name } });
    expect(run).toMatchObject({
      code: 1,
      text: expect.stringContaining("app.service did not start with the updated files"),
    });
    expect((await retry("failing")).code).toBe(1);
    expect(await Promise.all(fleet.nodes.map((node) => installedVersions(node, "demo")))).toEqual(["demo=3", "demo=1"]);
    await everywhere("rm /run/no-app");
    await retry("failing");
    const again = await fleet.run("reconcile");
    expect([again.code, await everywhere(`systemctl is-active app; ${STALE}`)], again.text).toEqual([
      0,
      ["active excluded other", "active excluded other"],
    ]);
    expect(again.text).toContain(
      "restarted: app.service db@main.service; no source of security updates was found; replaced files in use by excluded.service",
    );
  });
});

it("a patch restarts declared services whose script or module was replaced, and names another one", async () => {
  const releaseScript = (version: number): string =>
    `release main script ${version} '' 'mkdir -p usr/bin; echo "echo ${version} >/run/version; sleep infinity" >usr/bin/script.sh
mkdir -p usr/lib/python3/dist-packages; echo "print(${version}, flush=True); import signal; signal.pause()" >usr/lib/python3/dist-packages/demo.py'`;
  await ask(`${releaseScript(1)}; apt-get -q update; apt-get -qy install script
mkdir /etc/systemd/system/app.service.d; printf '[Service]\\nExecStart=\\nExecStart=sh /usr/bin/script.sh\\n' >/etc/systemd/system/app.service.d/a.conf
mkdir /etc/systemd/system/db@.service.d; systemd-run -u importer python3 -Bm demo
printf '[Service]\\nExecStart=\\nExecStart=python3 -Bm demo\\nStandardOutput=truncate:/run/module\\n' >/etc/systemd/system/db@.service.d/a.conf
systemctl daemon-reload; systemctl restart db@main; systemctl restart app; ${releaseScript(2)}
until [ "$(ps -o etimes= "$(systemctl show --value -p MainPID app)")" -ge 2 ]; do sleep 0.1; done`);
  const run = await patch("script");
  expect([run.code, await ask("cat /run/version /run/module")], run.text).toEqual([0, "2 2"]);
  const named = "replaced modules may be in use by importer.service";
  expect(run.text).toContain(named);
  expect((await fleet.run("audit")).text).toContain(named);
  await ask("systemctl stop importer");
});

it("an update by hand makes the users of its modules and archives stale, unlike a new package or a chmod", async () => {
  const releaseShop = (version: number): string => `release main shop ${version} '' 'mkdir -p opt/shop/lib opt/search
echo "import signal; signal.pause()" >opt/shop/lib/shop.py; echo ${version} >opt/search/search-${version}.jar'
dpkg -i /srv/main/shop_${version}.deb`;
  await ask(`${releaseShop(1)}; cp /bin/sleep /usr/local/bin/java
systemd-run -u try-directory -p WorkingDirectory=/opt/shop/lib python3 -Bm shop
systemd-run -u try-variable -E PYTHONPATH=/opt/shop/lib python3 -Bm shop
systemd-run -u try-archive -p StandardInput=file:/opt/search/search-1.jar java infinity
systemd-run -u try-unrelated python3 -Bm demo
until [ "$(ps -o etimes= "$(systemctl show --value -p MainPID try-unrelated)")" -ge 2 ]; do sleep 0.1; done
release main fresh 1 '' 'mkdir -p usr/lib/python3/dist-packages; touch usr/lib/python3/dist-packages/fresh.py'
dpkg -i /srv/main/fresh_1.deb; chmod 755 /usr/bin/script.sh; ${releaseShop(2)}`);
  const { answers } = JSON.parse(
    (await fleet.repository.rollcall("ask", "updates", fleet.canary.name, "--json")).stdout,
  );
  expect(answers[0]).toMatchObject({
    stale: ["excluded.service", "other.service", "try-archive.service"],
    possibly_stale: ["try-directory.service", "try-variable.service"],
  });
  await ask("systemctl stop 'try-*'");
});

it("a service whose old child survives its restart is restarted only once", async () => {
  await ask(`printf '[Service]\\nKillMode=process\\n' >/etc/systemd/system/app.service.d/b.conf; systemctl daemon-reload
${releaseLibrary(4)}`);
  expect((await patch("survivor")).text).toMatch(/restarted: app.service.*in use by app.service/);
  const before = await ask(INSTANCES);
  const run = await patch("survivor-again");
  expect([run.code, await ask(INSTANCES)], run.text).toEqual([0, before]);
});

describe("broken packages", () => {
  it("a failure names the package and quotes its script, and the node is not rebooted", async () => {
    const { bootId } = fleet.canary;
    await ask(`release main tool 1; apt-get -q update; apt-get -qy install tool
release main tool 2 '' 'echo "echo preparing; cp /etc/hostname /dev/full" >>DEBIAN/postinst'`);
    const run = await patch("broken");
    expect(run.text).toMatch(
      /tool failed: cp: error writing '\/dev\/full': No space left on device \| installed tool package post-inst/,
    );
    const reboot = await fleet.run("reboot", fleet.canary.name);
    expect(reboot.text).toContain("dpkg is unfinished: half-configured tool");
    expect([run.code, reboot.code, fleet.canary.bootId]).toEqual([1, 1, bootId]);
  });

  it("a retry installs the fixed version, and the missing dependency of an unpacked package", async () => {
    await ask(`release main tool 3; release main needed 1; release main needy 1 'Depends: needed'
dpkg --unpack /srv/main/needy_1.deb`);
    const run = await retry("broken");
    expect([run.code, await installedVersions(fleet.canary, "needed needy tool")], run.text).toEqual([
      0,
      "needed=1 needy=1 tool=3",
    ]);
  });
});

it("an update that stops a declared service fails, and `apply` repairs the node and finishes the patch", async () => {
  await ask(`release main tool 4 '' 'echo systemctl stop app >>DEBIAN/postinst'`);
  const run = await patch("stopping");
  expect(run).toMatchObject({ code: 1, text: expect.stringContaining("systemd_unit:app.service (inactive)") });
  expect(run.text).toContain(`next: rollcall apply ${fleet.canary.name}`);
  expect((await fleet.run("board", "--json")).text).toContain(`"hint": "rollcall apply ${fleet.canary.name}"`);
  expect((await retry("stopping")).text).toContain("systemd_unit:app.service (inactive)");
  await fleet.run("apply", fleet.canary.name);
  expect([(await fleet.run("board")).code, await ask("systemctl is-active app")]).toEqual([0, "active"]);
});

it("an update that crashes a declared service gets the advice that starts it again", async () => {
  await ask(`release main tool 5 '' 'echo "touch /run/no-app; systemctl restart app || true" >>DEBIAN/postinst'`);
  const run = await patch("crashing");
  expect(run).toMatchObject({ code: 1, text: expect.stringContaining("app.service of role:host crashed") });
  expect(run.text + (await fleet.run("board", "--json")).text).not.toContain("rollout retry");
  expect(run.text).toContain(`next: rollcall apply ${fleet.canary.name}`);
  await ask("rm /run/no-app");
  await fleet.run("apply", fleet.canary.name);
  expect([(await fleet.run("board")).code, await ask("systemctl is-active app")]).toEqual([0, "active"]);
});

it("an update that leaves a declared service in a crash loop is quoted with the service's log", async () => {
  await ask(`mkdir -p /run/systemd/system/app.service.d
printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nRestart=always\\nExecStartPre=sh -c "echo cannot open the queue; sleep 0.2"\\n' >/run/systemd/system/app.service.d/loop.conf
printf 'for turn in 1 2 3; do systemctl kill -s KILL app; sleep 1; until systemctl -q is-active app; do sleep 0.1; done; done\\n' >/run/crash
echo 'systemd-run -q --unit killer sh -c "while sleep 8; do systemctl kill -s KILL app; done"' >>/run/crash
systemctl daemon-reload; release main tool 6 '' 'echo sh /run/crash >>DEBIAN/postinst'`);
  const run = await patch("looping");
  await ask(
    "systemctl stop killer; rm -r /run/systemd/system/app.service.d; systemctl daemon-reload; systemctl reset-failed app; systemctl restart app",
  );
  expect(run).toMatchObject({
    code: 1,
    text: expect.stringContaining("app.service of role:host crashed: cannot open the queue"),
  });
  expect((await retry("looping")).code).toBe(0);
});

it("a service that fails on the canary during a later wave fails the patch there", async () => {
  const [canary, later] = fleet.nodes;
  await everywhere("release main slow 1; apt-get -q update; apt-get -qy install slow; release main slow 2");
  await withRepository(later, "touch /run/slow");
  const running = patch("late", { nodes: [canary.name, later.name] });
  await withRepository(later, "until [ -e /run/waiting ]; do sleep 0.1; done");
  await ask("systemctl kill -s KILL app; until systemctl -q is-failed app; do sleep 0.1; done");
  await withRepository(later, "rm /run/slow /run/waiting");
  const run = await running;
  expect(run).toMatchObject({
    code: 1,
    text: expect.stringMatching(/failed soon after: \S*app.service of role:host crashed/),
  });
  expect(run.text).toContain(`next: rollcall apply ${canary.name}`);
  await fleet.run("apply", canary.name);
  expect([(await fleet.run("board")).code, await ask("systemctl is-active app")]).toEqual([0, "active"]);
});

it("`apply` starts the failed part of a declared service", async () => {
  await ask("touch /run/no-db; ! systemctl restart db@main; rm /run/no-db");
  const { code, text } = await fleet.run("apply", fleet.canary.name);
  expect([code, await ask("systemctl is-active db@main")], text).toEqual([0, "active"]);
});

describe("kernels", () => {
  const releaseKernel = (name: string, release: string): string =>
    `release main ${name} 1 '' "mkdir boot; touch boot/vmlinuz-${release}"; apt-get -q update; apt-get -qy install ${name}`;
  const NEWER = "99.$(uname -r | cut -d . -f 2-)";

  it("neither another flavor nor a file without a package causes a reboot", async () => {
    const { bootId } = fleet.canary;
    await ask(`${releaseKernel("kernel-rt", `${NEWER}-rt`)}; touch /boot/vmlinuz-1${NEWER}`);
    const run = await patch("flavor");
    expect([run.code, fleet.canary.bootId], run.text).toEqual([0, bootId]);
    expect((await fleet.run("ask", "updates")).text).not.toContain("reboot required");
  });

  it("a newer kernel causes one reboot, and is named if it does not boot", async () => {
    await ask(releaseKernel("kernel-next", NEWER));
    expect((await fleet.run("ask", "updates")).text).toContain("reboot required");
    const [run] = await Promise.all([patch("kernel"), fleet.canary.awaitReboot(fleet.canary.bootId, 90_000)]);
    const named = await ask(`echo "kernel ${NEWER} did not boot, and $(uname -r) still runs"`);
    expect(run).toMatchObject({ code: 1, text: expect.stringContaining(named) });
    expect((await fleet.run("ask", "updates")).text).toContain(`no update; ${named}`);
    const { bootId } = fleet.canary;
    await retry("kernel");
    const later = await patch("later");
    expect([later.code, fleet.canary.bootId], later.text).toEqual([0, bootId]);
  });
});
