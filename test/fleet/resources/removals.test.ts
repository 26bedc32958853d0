import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

const SETUP = `set -e; umask 022; mkdir -p /srv/in; cd /srv/in
mkdir -p v1/bin v1/include v1/own/deep v1/docs/old v2/bin v2/include v2/own other/own
touch v1/bin/tool v1/include/tool.h v1/own/deep/a v1/docs/old/a v1/LICENSE v2/bin/tool v2/own/b v2/docs other/LICENSE
for name in v1 v2 other; do tar -czf $name.tgz -C $name .; done
cd v1; git init -q; git add -A; git -c user.name=t -c user.email=t@example.org commit -qm 1`;

beforeAll(async () => {
  host = await RoleFleet.start("removals", CONTRACT_PACKAGES);
  await host.sh(SETUP);
}, 600_000);

afterAll(() => host?.fleet.stop());

async function archive(name: string, path: string, keys: object = {}): Promise<object> {
  const sha256 = await host.sh(`sha256sum </srv/in/${name}.tgz | cut -c-64`);
  return { type: "download", url: `file:///srv/in/${name}.tgz`, sha256, path, unpack: "true", ...keys };
}

const absentArchive = (path: string) => ({ type: "download", path, unpack: "true", state: "absent" });
const tree = (path: string) => host.sh(`cd ${path}; find . -mindepth 1 -printf '%P\\n' | LC_ALL=C sort | xargs`);

describe("a directory resource with purge", () => {
  const needing = [
    { type: "user", name: "shop", home: "/srv/sites/shop" },
    { type: "user", name: "blog" },
    { type: "link", path: "/srv/current", target: "sites/release" },
  ];

  it("keeps declared home directories and the target of a declared link", async () => {
    await host.sh(`mkdir -p /srv/sites; cd /srv/sites; mkdir shop blog release stray
      touch shop/data blog/data release/data; useradd -d /srv/sites/blog blog`);
    await host.applies([{ type: "directory", path: "/srv/sites", purge: "true" }, ...needing]);
    expect(await tree("/srv/sites")).toBe("blog blog/data release release/data shop shop/data");
  });

  it("is not removed while it contains a declared home", async () => {
    const absent = { type: "directory", path: "/srv/sites", purge: "true", state: "absent" };
    await host.fails([absent, ...needing], "in-use, user:shop of host");
    expect(await tree("/srv/sites")).toBe("blog blog/data release release/data shop shop/data");
  });
});

describe("an unpacked archive", () => {
  it("keeps pre-existing directories through a rollback, an upgrade and its removal", async () => {
    await host.sh("mkdir -p /opt/a/bin /opt/a/include; chmod 2775 /opt/a/bin");
    await host.fails([await archive("v1", "/opt/a"), FAILING], "rolled-back");
    expect(await tree("/opt/a")).toBe("bin include");
    await host.applies([await archive("v1", "/opt/a")]);
    await host.applies([await archive("v2", "/opt/a")]);
    expect(await tree("/opt/a")).toBe("bin bin/tool docs include own own/b");
    await host.applies([absentArchive("/opt/a")]);
    expect(await tree("/opt/a")).toBe("bin include");
    expect(await host.sh("stat -c %a /opt/a/bin")).toBe("2775");
  });

  it("keeps directories of unknown origin if an earlier release unpacked it", async () => {
    await host.applies([await archive("v1", "/opt/a")]);
    await host.sh("rm /var/lib/rollcall/downloads/*/made");
    await host.applies([await archive("v2", "/opt/a")]);
    await host.applies([absentArchive("/opt/a")]);
    expect(await tree("/opt/a")).toBe("bin include own own/deep");
  });

  it("when released, leaves the files that other resources or archives still declare", async () => {
    const others = [
      await archive("other", "/opt/b", { id: "other" }),
      { type: "file", path: "/opt/b/bin/tool", content: "mine\n" },
      { type: "directory", path: "/opt/b/docs" },
      { type: "link", path: "/srv/header", target: "/opt/b/include/tool.h" },
    ];
    await host.applies([await archive("v1", "/opt/b"), ...others], { on_release: "remove" });
    await host.sh("touch -d 2001-01-01 /opt/b/LICENSE; ln /opt/b/bin/tool /opt/tool");
    await host.applies(others, { on_release: "remove" });
    expect(await tree("/opt/b")).toBe("LICENSE bin bin/tool docs include include/tool.h own");
    // These files were never removed, as opposed to being written again afterwards.
    expect(await host.sh("date -r /opt/b/LICENSE +%Y; stat -c %h /opt/tool")).toBe("2001\n2");
    await host.applies(others);
  });
});

it("a released git checkout is removed only when it no longer contains a declared directory", async () => {
  const commit = await host.sh("git -C /srv/in/v1 rev-parse HEAD");
  const inside = { type: "directory", path: "/opt/checkout/own" };
  const keys = { on_release: "remove" };
  await host.applies([]);
  await host.applies([{ type: "git", repo: "/srv/in/v1", path: "/opt/checkout", commit }, inside], keys);
  await host.applies([inside], keys);
  expect(await tree("/opt/checkout/own")).toBe("deep deep/a");
  expect((await host.rollcall("check")).text).toContain("released, in-use");
  await host.applies([{ type: "directory", path: "/srv/in" }], keys);
  expect(await host.sh("ls /opt")).not.toContain("checkout");
});

describe("a user declared absent", () => {
  const absent = { type: "user", name: "ann", state: "absent" };

  it("is not removed while a declared file belongs to it", async () => {
    await host.sh("useradd -m ann; chmod 755 /home/ann");
    await host.fails([{ type: "file", path: "/srv/anns", content: "x", owner: "ann" }, absent], "in-use");
    expect(await host.sh("id -un ann")).toBe("ann");
  });

  it("leaves its group and home directory behind when other resources need them", async () => {
    const gid = await host.sh("id -g ann");
    await host.applies([{ type: "file", path: "/home/ann/page", content: "page", group: "ann" }, absent]);
    expect(await host.sh("getent passwd ann; getent group ann | cut -d: -f3")).toBe(gid);
    expect(await host.sh("runuser -u nobody cat /home/ann/page")).toBe("page");
  });
});
