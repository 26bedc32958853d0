import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

beforeAll(async () => {
  host = new RoleFleet(await ParcelFleet.startOnDisks({ id: "refusals", nodes: 1, extraPackages: CONTRACT_PACKAGES }));
  await host.sh(`set -e; mkdir -p /srv/in/bin /srv/app /srv/outside; cd /srv/in; seq 9999 >bin/run; echo mine >/srv/app/mine
tar -czf good bin; head -c 5000 good >truncated; echo '<html>' >page
tar -cPf climbing ../in/page; tar -cPf absolute /srv/in/page; zip -q climbing.zip ../in/page
ln -s /srv/outside door; tar -cf through-link door; tar -rf through-link --transform s,^bin,door, bin/run
ln -s /srv/outside /srv/app/data; tar -cf into-link --transform s,^bin,data, bin; mkfifo pipe; tar -cf special pipe`);
}, 600_000);
afterAll(() => host?.fleet.stop());

async function archive(name: string): Promise<object> {
  const sha256 = await host.sh(`sha256sum </srv/in/${name} | cut -c-64`);
  return { type: "download", url: `file:///srv/in/${name}`, sha256, path: "/srv/app", unpack: "true" };
}
const tree = (): Promise<string> => host.sh("find /srv/app /srv/outside ! -type d -printf '%p %i %s %C@\\n' | sort");

describe("apply fails and leaves existing files unchanged", () => {
  it("when a download has the wrong checksum", async () => {
    await host.applies([await archive("good"), { type: "line", path: "/srv/app/bin/run", line: "edited" }]);
    const before = await tree();
    expect(before).toContain("/srv/app/mine");
    await host.fails([{ ...(await archive("good")), sha256: "a".repeat(64) }], /good has sha256 \w+, not aaaa/);
    expect(await tree()).toBe(before);
  });

  it.each([
    ["truncated", "cannot be unpacked"],
    ["page", "cannot be unpacked"],
    ["climbing", "would land outside"],
    ["climbing.zip", "would land outside"],
    ["absolute", "would land outside"],
    ["through-link", "cannot be unpacked"],
    ["into-link", "/srv/app/data is a link"],
    ["special", "special file"],
  ])("when a download is an unsafe or broken archive (%s)", async (name, message) => {
    const before = await tree();
    await host.fails([await archive(name)], message);
    expect(await tree()).toBe(before);
  });

  it.each([
    [{ type: "line", path: "/srv/app/bin/run", match: "^999", line: "x" }, "ambiguous-match, /srv/app/bin/run:999"],
    [{ type: "line", path: "/srv/app/mine", line: "x", validate: "grep -q y %s" }, "config-refused"],
    [{ type: "line", path: "/srv/app/none", line: "x" }, "file-missing"],
    [{ type: "file", path: "/srv/app/none", mode: "0600" }, "file-missing"],
    [{ type: "link", path: "/srv/app/mine", target: "x" }, "file-in-the-way"],
    [{ type: "sysctl", name: "net.ipv4.no_such", value: "1" }, "unknown-parameter"],
    [{ type: "git", path: "/srv/app", repo: "/srv/none", commit: "a".repeat(40) }, /rolled-back.*fetch-failed/],
    [{ type: "command", run: "true", unless: "test -e /srv/none" }, "unless-fails"],
  ])("for the unsatisfiable resource %j", async (resource, message) => {
    const content = (): Promise<string> => host.sh("find /srv/app -type f -exec sha256sum {} + | sort");
    const before = await content();
    await host.fails([resource], message);
    expect(await content()).toBe(before);
  });
});

it("a package's config file can be edited in the apply that installs it, and purge removes it", async () => {
  await host.applies([
    { type: "package", name: "demo-conf" },
    { type: "line", path: "/etc/demo-conf.conf", match: "^level", line: "level = 7" },
  ]);
  expect(await host.sh("cat /etc/demo-conf.conf")).toBe("# demo-conf 2.0\nlevel = 7");
  await host.applies([{ type: "package", name: "demo-conf", state: "absent", purge: "true" }]);
  await host.sh("test ! -e /etc/demo-conf.conf");
});

it("a line in sshd_config that would lock rollcall out is rolled back", async () => {
  await host.fails([{ type: "line", path: "/etc/ssh/sshd_config", line: "AllowUsers ana" }], "n1, and was rolled back");
});

describe("a command with run_on", () => {
  const copy = "cat /srv/input >>/srv/history";
  const input = (content: string): object => ({ type: "file", path: "/srv/input", content });
  const reaction = { type: "command", run: copy, undo: copy, run_on: ["file:/srv/input"] };

  it("runs once per change, is planned as unverified, and on rollback its undo sees the old file", async () => {
    host.merge([input("1"), reaction]);
    expect((await host.rollcall("plan")).text).toContain("unverified");
    await host.applies([input("1"), reaction]);
    await host.applies([input("1"), reaction]);
    await host.fails([input("2"), reaction, FAILING], "n1, and was rolled back");
    expect(await host.sh("cat /srv/history")).toBe("121");
  });

  it("still runs after a power cut between the triggering change and the command", async () => {
    await host.sh("touch /run/first-boot");
    host.merge([
      input("3"),
      { type: "command", run: "touch /srv/reached; [ ! -e /run/first-boot ] || sleep 99", creates: "/srv/reached" },
      reaction,
    ]);
    const running = host.fleet.repository.start("/dev/null", "reconcile");
    await host.sh("until [ -e /srv/reached ]; do sleep 0.05; done");
    running.process.kill("SIGKILL");
    await Promise.all([running.ended, host.node.kill()]);
    await host.node.start();
    expect(await host.rollcall("reconcile")).toMatchObject({ code: 0 });
    expect(await host.sh("cat /srv/history")).toBe("1213");
  });

  const load = "cat /srv/*.new >/srv/loaded || :";
  const loadOne = "cp /srv/site.new /srv/loaded";
  it.each([
    ["loads the files again", { undo: load }, "n1, and was rolled back", ""],
    ["does so, with a check", { undo: load, unless: "grep -q wrong /srv/loaded" }, "n1, and was rolled back", ""],
    ["needs that file", { undo: "[ -e /srv/site.new ] && : >/srv/loaded" }, "n1, and was rolled back", ""],
    ["can load only that file", { run: loadOne, undo: loadOne }, "its rollback failed", "wrong"],
  ])("reports the truth about a new file's rollback if its undo %s", async (_what, keys, result, loaded) => {
    const added = { type: "file", path: "/srv/site.new", content: "wrong" };
    await host.fails([added, { type: "command", run: load, run_on: ["file:/srv/site.new"], ...keys }, FAILING], result);
    expect(await host.sh("cat /srv/loaded")).toBe(loaded);
  });
});

it("several roles can share a user and a service, which each role's change reloads once", async () => {
  const unit = { type: "systemd_unit", name: "web.service", state: "started" };
  const content =
    "[Service]\nExecStart=/bin/sleep 999\nExecReload=/bin/sh -c 'cat /srv/*.site >>/run/reloads; echo >>/run/reloads'\n";
  await host.applies([{ type: "file", path: "/etc/systemd/system/web.service", content }, unit]);
  const site = (name: string, text: string): object => ({ type: "file", path: `/srv/${name}.site`, content: text });
  const member = (name: string): object[] => [
    { type: "group", name },
    { type: "user", name: "web", groups: [name] },
  ];
  const roles = (version: string): Record<string, string> =>
    Object.fromEntries(
      Object.entries({
        blog: [...member("blog"), { ...site("blog", `b${version}`), reloads: ["web.service"] }],
        shop: [...member("shop"), site("shop", `s${version}`), { ...unit, reload_on: ["file:/srv/shop.site"] }],
      }).map(([role, resources]) => [
        `host-roles/${role}.yaml`,
        JSON.stringify({ role, version, description: "A site.", on_release: "remove", resources }),
      ]),
    );
  const file = "roster/nodes/n1.yaml";
  const node = host.fleet.repository.read(file);
  const having = (names: string): object => ({ [file]: node.replace("roles: []", `roles: [${names}]`) });
  for (const files of [{ ...roles("1"), ...having("blog, shop") }, roles("2"), having("shop")]) {
    host.fleet.change(files);
    const { code, text } = await host.rollcall("reconcile");
    expect(code, text).toBe(0);
    expect(await host.sh("id -nG web")).toBe("host-roles/blog.yaml" in files ? "web blog shop" : "web shop");
  }
  expect(await host.sh("xargs </run/reloads")).toBe("b1 b1s1 b2s1 b2s2 s2");
});
