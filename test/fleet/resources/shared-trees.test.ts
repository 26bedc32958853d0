import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { FAILING, RoleFleet } from "../role-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

let host: RoleFleet;

/** Two versions of an application, as archives and as tags. */
const SETUP = String.raw`set -e; umask 022; mkdir -p /srv/in/app; cd /srv/in/app; mkdir bin conf examples logs
git config --system safe.directory '*'; git config --system user.name t; git config --system user.email t@example.org; git init -q
for v in 1 2; do
  for file in bin/run bin/only-$v 'conf/a "b"' conf/edited examples/demo LICENSE; do echo $v >"$file"; done
  chmod +x bin/run; tar -czf ../v$v *; git add -A; git commit -qm $v; git tag -am $v v$v
done
cd ..; echo text | gzip >plain.gz
python3 -c '
import zipfile
entry = zipfile.ZipInfo("dir\\file"); entry.create_system = 0
with zipfile.ZipFile("windows.zip", "w") as z: z.writestr(entry, "x"); z.writestr("LICENSE", "other")'`;

beforeAll(async () => {
  host = await RoleFleet.start("trees", CONTRACT_PACKAGES);
  await host.sh(SETUP);
}, 600_000);

afterAll(() => host?.fleet.stop());

async function archive(name: string, path: string, keys: object = {}): Promise<object> {
  const sha256 = await host.sh(`sha256sum </srv/in/${name} | cut -c-64`);
  return { type: "download", url: `file:///srv/in/${name}`, sha256, path, unpack: "true", ...keys };
}

async function checkout(tag: string, path: string): Promise<object> {
  return { type: "git", repo: "/srv/in/app", path, commit: await host.sh(`git -C /srv/in/app rev-parse '${tag}^{}'`) };
}

describe.each([
  ["archive", archive],
  ["checkout", checkout],
])("a deployed %s with other resources declared inside it", (name, filler) => {
  const path = `/opt/${name}`;
  const role = async (version: string): Promise<object[]> => [
    { type: "directory", path, owner: "deploy", mode: "0750" },
    await filler(version, path),
    { type: "file", path: `${path}/conf/a "b"`, content: "private\n", owner: "root", mode: "0600" },
    { type: "line", path: `${path}/conf/edited`, line: "added" },
    { type: "link", path: `${path}/logs`, target: "/var/log" },
    { type: "directory", path: `${path}/examples`, state: "absent", purge: "true" },
  ];
  const state = (): Promise<string> =>
    host.sh(`cd ${path}; { ls -F; stat -c '%U %a' . conf/a*; cat bin/run conf/*; } | xargs`);
  const expected = (version: number): string =>
    `LICENSE bin/ conf/ logs@ deploy 750 root 600 ${version} private ${version} added`;

  it("leaves nothing after a failed first attempt, and is then created", async () => {
    await host.fails([...(await role("v1")), FAILING], /was rolled back: file:\/srv\/failing/);
    expect(await host.sh(`find ${path} || true`)).toBe("");
    await host.applies(await role("v1"));
    expect(await state()).toBe(expected(1));
  });

  it("is rolled back after a failed upgrade, and then upgraded with those resources reapplied", async () => {
    host.merge(await role("v2"));
    const { text } = await host.rollcall("plan");
    expect(text).toContain("on 1 of 1 node · 1 to change based on");
    expect(text).toContain(`reapplies what this overwrites of line:${path}/conf/edited added`);
    await host.fails([...(await role("v2")), FAILING], /was rolled back: file:\/srv\/failing/);
    expect(await state()).toBe(expected(1));
    await host.applies(await role("v2"));
    expect(await state()).toBe(expected(2));
  });

  it("gets a lost execute bit back, unless another resource declares that mode", async () => {
    await host.sh(`chmod -x ${path}/bin/run`);
    expect((await host.rollcall("check")).text).toContain(`modified, ${path}/bin/run`);
    expect(await host.rollcall("apply")).toMatchObject({ code: 0 });
    expect(await host.sh(`stat -c %a ${path}/bin/run`)).toBe("755");
    for (const declared of [
      { type: "file", path: `${path}/bin/run`, mode: "0640" },
      { type: "directory", path: `${path}/bin`, recurse: "true", file_mode: "0640" },
    ]) {
      await host.applies([...(await role("v2")), declared]);
      expect(await host.sh(`stat -c %a ${path}/bin/run`)).toBe("640");
    }
  });

  it("check names the file that was modified", async () => {
    await host.sh(`echo x >${path}/bin/run`);
    expect((await host.rollcall("check")).text).toContain(`modified, ${path}/bin/run`);
  });
});

it("a file declared inside a git checkout never enters the checkout's git objects", async () => {
  expect(await host.sh("git -C /opt/checkout cat-file --batch-all-objects --batch")).not.toContain("private");
});

it("a git resource explains a tag id given as commit, and an untracked file in the way", async () => {
  const [tag, commit] = (await host.sh("git -C /srv/in/app rev-parse v1 'v1^{}'")).split("\n");
  await host.fails([{ ...(await checkout("v1", "/opt/git")), commit: tag }], `declare its commit, ${commit}`);
  await host.applies([await checkout("v1", "/opt/git")]);
  await host.sh("echo mine >/opt/git/bin/only-2");
  await host.fails([await checkout("v2", "/opt/git")], /untracked.*bin\/only-2/);
  expect(await host.sh("cat /opt/git/bin/only-2")).toBe("mine");
});

it("an archive upgrade is refused when its owner cannot write the tree, and recurse: true fixes that", async () => {
  await host.sh("mkdir /opt/old; tar -xf /srv/in/v1 -C /opt/old");
  const upgrade = await archive("v2", "/opt/old", { owner: "deploy" });
  await host.fails([upgrade], /n1, and was rolled back.*recurse: true/);
  expect(await host.sh("cat /opt/old/LICENSE")).toBe("1");
  await host.applies([{ type: "directory", path: "/opt/old", owner: "deploy", recurse: "true" }, upgrade]);
  expect(await host.sh("cat /opt/old/LICENSE")).toBe("2");
});

it("two archives, one made on Windows, can share a directory by using exclude", async () => {
  await host.applies([
    await archive("v1", "/opt/both", { id: "app" }),
    await archive("windows.zip", "/opt/both", { id: "plugin", exclude: ["LIC*"] }),
  ]);
  expect(await host.sh("cat /opt/both/LICENSE /opt/both/dir/file")).toBe("1\nx");
});

it("unpacking a plain gzip file fails because it is not a tar or zip archive", async () => {
  await host.fails([await archive("plain.gz", "/opt/plain")], "not a tar or zip archive");
});

it("a recursive directory owner skips only the entries declared with another owner", async () => {
  await host.sh("mkdir -p /srv/r/a /srv/r/b; cd /srv/r; touch a/f b/f c");
  await host.applies([
    { type: "directory", path: "/srv/r", recurse: "true", owner: "deploy" },
    { type: "directory", path: "/srv/r/a", mode: "0700", owner: "deploy" },
    { type: "directory", path: "/srv/r/b" },
    { type: "file", path: "/srv/r/c", mode: "0600" },
    await archive("v1", "/srv/r/d", { unpack: "false" }),
  ]);
  expect(await host.sh("cd /srv/r; stat -c %U a/f b/f c d | xargs")).toBe("deploy root deploy root");
});

it("a new file that preserves its owner gets that of the recursive directory declared after it", async () => {
  await host.sh("install -d -o deploy /srv/filled");
  await host.applies([
    { type: "file", path: "/srv/filled/new", content: "x", preserve: ["owner", "group", "mode"] },
    { type: "directory", path: "/srv/filled", recurse: "true", owner: "deploy" },
  ]);
  expect(await host.sh("stat -c %U /srv/filled/new")).toBe("deploy");
});

it("an excluded file of a source tree can have its own mode, and purge refuses non-UTF-8 names", async () => {
  host.fleet.repository.write({ "host-roles/host/files/tree/bin/run": ":", "host-roles/host/files/tree/data": "" });
  await host.applies([
    { type: "directory", path: "/srv/tree", source: "tree", purge: "true", exclude: ["bin/run"] },
    { type: "file", path: "/srv/tree/bin/run", source: "tree/bin/run", mode: "0755" },
  ]);
  expect(await host.sh("stat -c %a /srv/tree/bin/run /srv/tree/data")).toBe("755\n644");
  await host.sh(String.raw`touch "/srv/tree/$(printf 'caf\351')"`);
  expect((await host.rollcall("apply")).text).toContain("is not UTF-8");
});
