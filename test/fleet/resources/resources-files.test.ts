import { createHash, randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { byteContent } from "../../../src/model/text-content.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { outcomes, ResourcesClient } from "./resources-client.ts";

let fleet: Fleet;
let node: FleetNode;
let client: ResourcesClient;

beforeAll(async () => {
  fleet = await startFleet({ id: "resources-files", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  client = new ResourcesClient(node);
});
afterAll(() => fleet?.stop());

const sh = async (command: string): Promise<string> => (await node.exec(command)).stdout;
const digest = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

function write(path: string, bytes: string | Uint8Array = "new\n", more: object = {}): NodeOperation {
  const content = byteContent(typeof bytes === "string" ? new TextEncoder().encode(bytes) : bytes);
  return { do: "write-file", path, content, mode: "0644", owner: "root", group: "root", ...more };
}

/** Lists rollcall's temporary files, of which none may remain. */
const leftovers = (directory: string): Promise<string> => sh(`find ${directory} -name '.rollcall*'`);

describe("writing files on a real node", () => {
  const CONTENTS: Record<string, string | Uint8Array> = {
    empty: "",
    "no final newline": "a\nb",
    "only newlines": "\n\n\n",
    CRLF: "#!/bin/sh\r\necho\r\n",
    NUL: new Uint8Array([0, 1, 2, 0, 255, 254, 10, 0]),
    "all bytes": Uint8Array.from({ length: 256 }, (_all, byte) => byte),
    "shell words": "$HOME `id` \\n 'x' \"y\" RC_CONTENT\nRC_CONTENT\n",
    "5 MB": new Uint8Array(randomBytes(5_000_000)),
  };
  const NAMES = [
    "with space",
    'it\'s "quoted"',
    "-rf",
    "--help",
    "back\\slash\\n",
    "$(touch pwned)",
    "ü-日本-\u{1f600}",
    "my\\x2dmount.mount",
    "*",
    "a|b;c&d",
    "n".repeat(255),
  ];

  // host-state/2.file-content
  test("preserves empty, binary and large contents, and is idempotent", async () => {
    await sh("mkdir -p /srv/contents");
    const entries = Object.entries(CONTENTS).map(([, bytes], index) => ({ path: `/srv/contents/${index}`, bytes }));
    const operations = entries.map(({ path, bytes }) => write(path, bytes));
    for (let time = 0; time < 2; time++) {
      expect(outcomes(await client.act(...operations))).toEqual(operations.map(() => "done"));
      const { paths } = await client.observe({
        paths: entries.map(({ path }) => ({ path, hash: true, entries: false })),
      });
      for (const { path, bytes } of entries) {
        const expected = typeof bytes === "string" ? new TextEncoder().encode(bytes) : bytes;
        expect(paths.get(path)?.found, path).toMatchObject({
          sha256: digest(expected),
          size: expected.length,
          mode: "0644",
        });
      }
    }
    expect(await leftovers("/srv")).toBe("");
  });

  test("treats shell syntax and special characters in file names literally", async () => {
    await sh("mkdir -p /srv/names");
    const paths = NAMES.map((name) => `/srv/names/${name}`);
    expect(outcomes(await client.act(...paths.map((path) => write(path, path))))).toEqual(paths.map(() => "done"));
    const queries = paths.map((path) => ({ path, hash: true, entries: true }));
    const facts = await client.observe({ paths: [...queries, { path: "/srv/names", hash: false, entries: true }] });
    for (const path of paths) {
      expect(facts.paths.get(path)?.found, path).toMatchObject({ sha256: digest(new TextEncoder().encode(path)) });
    }
    expect(facts.paths.get("/srv/names")?.found).toMatchObject({ type: "directory", empty: false });
    expect((await sh("ls -A /srv/names | wc -l")).trim()).toBe(String(NAMES.length));
    expect(outcomes(await client.act(...paths.map((path) => ({ do: "remove-file", path }) as const)))).toEqual(
      paths.map(() => "done"),
    );
    expect(await sh("ls -A /srv/names; ls /pwned /root/pwned 2>/dev/null")).toBe("");
  });
});

describe("the owner and mode of a written file", () => {
  test("are set as declared, including setuid bits and numeric ids", async () => {
    await sh("mkdir -p /srv/owners");
    await client.act(
      write("/srv/owners/a", "a", { mode: "4750", owner: "ops", group: "deploy" }),
      write("/srv/owners/b", "b", { mode: "0000", owner: "4711", group: "4712" }),
    );
    const queries = ["/srv/owners/a", "/srv/owners/b"].map((path) => ({ path, hash: true, entries: false }));
    const { paths } = await client.observe({ paths: queries });
    expect(paths.get("/srv/owners/a")?.found).toMatchObject({ mode: "4750", owner: "ops", group: "deploy" });
    expect(paths.get("/srv/owners/b")?.found).toMatchObject({ mode: "0000", owner: "4711", uid: 4711, gid: 4712 });
  });

  test("a replaced file keeps its user xattrs but loses capabilities and set-id bits", async () => {
    const names = (file: string) => `python3 -c 'import os; print(*sorted(os.listxattr("${file}")))'`;
    await sh(`mkdir -p /srv/kept; cd /srv/kept; echo old >a; echo old >b; chmod 4755 a b
      python3 -c 'import os, struct
for f in "ab":
    os.setxattr(f, "user.note", b"mine")
    os.setxattr(f, "security.capability", struct.pack("<IIIII", 0x02000001, 1024, 0, 0, 0))'`);
    expect(await sh(names("/srv/kept/a"))).toBe("security.capability user.note\n");
    // The file is written alone first, and then in a batch.
    expect(outcomes(await client.act(write("/srv/kept/a")))).toEqual(["done"]);
    expect(outcomes(await client.act(write("/srv/kept/b"), write("/srv/kept/c")))).toEqual(["done", "done"]);
    for (const name of ["a", "b"]) expect(await sh(names(`/srv/kept/${name}`)), name).toBe("user.note\n");
    expect(await sh("cd /srv/kept; stat -c %a a b c; cat a b c")).toBe("644\n644\n644\nnew\nnew\nnew\n");
  });

  test("an unknown owner or group fails with no-such-owner and keeps the old file", async () => {
    await sh("mkdir -p /srv/owners; echo old >/srv/owners/d");
    const results = await client.act(
      write("/srv/owners/d", "new", { owner: "nobody-here" }),
      write("/srv/owners/d", "new", { group: "nobody-here" }),
      { do: "make-directory", path: "/srv/owners", owner: "root", group: "nobody-here", mode: "0644" },
    );
    expect(outcomes(results)).toEqual(["no-such-owner", "no-such-owner", "no-such-owner"]);
    expect(results[0]?.detail).toBe("there is no user nobody-here");
    expect(await sh("cat /srv/owners/d")).toBe("old\n");
    expect(await leftovers("/srv")).toBe("");
  });
});

describe("a symlink, directory or special file at a file's path", () => {
  test("fails the write with a specific code and is left untouched", async () => {
    await sh(`mkdir -p /srv/way/dir; cd /srv/way; echo precious >target; ln -s target link; ln -s nowhere dangling
      ln -s /dev/null masked; mkfifo pipe; mknod device c 1 3`);
    const names = ["link", "dangling", "masked", "dir", "pipe", "device"];
    const results = await client.act(
      ...names.map((name) => write(`/srv/way/${name}`)),
      write("/srv/way/target/x"),
      write("/srv/no/x"),
    );
    expect(outcomes(results)).toEqual([
      ...["link-in-the-way", "link-in-the-way", "link-in-the-way", "directory-in-the-way"],
      ...["special-in-the-way", "special-in-the-way", "parent-missing", "parent-missing"],
    ]);
    expect(
      await sh("cd /srv/way; cat target; readlink link dangling masked; stat -c %F dir pipe device; ls -A dir"),
    ).toBe("precious\ntarget\nnowhere\n/dev/null\ndirectory\nfifo\ncharacter special file\n");
    expect(await leftovers("/srv")).toBe("");
  });

  test("remove-file deletes a symlink itself, and refuses a directory or FIFO", async () => {
    await sh(
      "mkdir -p /srv/gone/dir; cd /srv/gone; echo precious >target; ln -s target link; ln -s nowhere dangling; mkfifo pipe",
    );
    const remove = (name: string): NodeOperation => ({ do: "remove-file", path: `/srv/gone/${name}` });
    for (let time = 0; time < 2; time++) {
      const results = await client.act(...["link", "dangling", "never", "dir", "pipe"].map(remove));
      expect(outcomes(results)).toEqual(["done", "done", "done", "directory-in-the-way", "special-in-the-way"]);
    }
    expect(await sh("ls -A /srv/gone; cat /srv/gone/target")).toBe("dir\npipe\ntarget\nprecious\n");
  });

  test("is reported as lstat sees it, without being opened, in dash, bash and BusyBox", async () => {
    await sh(
      "mkdir -p /srv/look/empty /srv/look/full/x; cd /srv/look; mkfifo pipe; ln -s /etc/passwd link; ln -s 'a\nb\\ü' odd",
    );
    const names = ["pipe", "link", "odd", "empty", "full", "none"];
    const ask = { paths: names.map((name) => ({ path: `/srv/look/${name}`, hash: true, entries: true })) };
    for (const shell of ["/bin/dash", "/bin/bash", "busybox sh"]) {
      const { paths } = await client.observe(ask, shell);
      const found = Object.fromEntries(names.map((name) => [name, paths.get(`/srv/look/${name}`)?.found ?? null]));
      expect(found, shell).toMatchObject({
        pipe: { type: "other", sha256: null, target: null },
        link: { type: "link", mode: "0777", sha256: null, target: "/etc/passwd" },
        odd: { type: "link", target: "a\nb\\ü" },
        empty: { type: "directory", sha256: null, empty: true },
        full: { type: "directory", empty: false },
        none: null,
      });
    }
  });
});

describe("file writes that fail on the node", () => {
  test("read-only, full and immutable targets get specific codes and keep the old file", async () => {
    await sh(`mkdir -p /mnt/ro /mnt/full /srv/fixed/folder
      mount -t tmpfs tmpfs /mnt/ro && echo old >/mnt/ro/f && mount -o remount,ro /mnt/ro
      mount -t tmpfs -o size=64k tmpfs /mnt/full && echo old >/mnt/full/f
      echo old >/srv/fixed/f; echo old >/srv/fixed/folder/f; chattr +i /srv/fixed/f /srv/fixed/folder`);
    const big = new Uint8Array(200_000).fill(65);
    const results = await client.act(
      write("/mnt/ro/f"),
      { do: "make-directory", path: "/mnt/ro", mode: "0700", owner: "root", group: "root" },
      { do: "remove-file", path: "/mnt/ro/f" },
      write("/mnt/full/f", big),
      write("/srv/fixed/f"),
      { do: "make-directory", path: "/srv/fixed/folder", owner: "ops", group: "ops", mode: "0700" },
      { do: "remove-file", path: "/srv/fixed/f" },
      write("/srv/fixed/folder/f"),
      write("/srv/fixed/folder/g"),
    );
    expect(outcomes(results)).toEqual([
      ...["read-only", "read-only", "read-only", "disk-full"],
      ...["immutable", "immutable", "immutable", "immutable", "immutable"],
    ]);
    expect(await sh("cat /mnt/ro/f /mnt/full/f /srv/fixed/f /srv/fixed/folder/f")).toBe("old\nold\nold\nold\n");
    expect(await leftovers("/mnt /srv")).toBe("");
    await sh("chattr -i /srv/fixed/f /srv/fixed/folder; umount /mnt/ro /mnt/full");
  });

  test("a file system without free inodes is reported as disk-full", async () => {
    await sh(
      "mkdir -p /mnt/inodes; mount -t tmpfs -o nr_inodes=3 tmpfs /mnt/inodes; touch /mnt/inodes/a /mnt/inodes/b",
    );
    expect(outcomes(await client.act(write("/mnt/inodes/c", "")))).toEqual(["disk-full"]);
    await sh("umount /mnt/inodes");
  });

  test("content with the wrong checksum never replaces the file", async () => {
    await sh("mkdir -p /srv/torn; echo old >/srv/torn/f");
    const { content, ...rest } = write("/srv/torn/f", "whole") as Extract<NodeOperation, { do: "write-file" }>;
    const torn = { ...rest, content: { ...content, bytes: () => new TextEncoder().encode("half") } };
    expect(outcomes(await client.act(torn))).toEqual(["content-mismatch"]);
    expect(await sh("cat /srv/torn/f; ls -A /srv/torn")).toBe("old\nf\n");
  });

  test("a kill at any point leaves the old or new file, keeps the pending restart and is cleaned up later", async () => {
    const unit = { name: "killed.service", user: null };
    const steps = (text: string): NodeOperation[][] => [
      [{ do: "note-pending", unit, how: "restart", because: ["file:/srv/killed/f"] }, write("/srv/killed/f", text)],
      [write("/srv/killed/g", text)],
    ];
    const run = (text: string) =>
      client.change(
        steps(text).map((operations, index) => ({ role: "r", resource: `${index}`, needs: ["r"], operations })),
      );
    await sh("mkdir -p /srv/killed /srv/other; chown ops /srv/other");
    // Each program runs at a different point of the batch. A file in another user's directory is written outside the
    // batch.
    const cases = [
      ..."stat mkdir sha256sum chown chmod sync mv rmdir".split(" ").map((tool) => [tool, run] as const),
      ["sync", (text: string) => client.act(write("/srv/other/f", text))] as const,
    ];
    for (const [index, [tool, work]] of cases.entries()) {
      await sh("rm -rf /var/lib/rollcall/pending; echo old >/srv/killed/f");
      const lethal = `#!/bin/sh
case "$*" in
*rollcall.*-*-* | .rollcall.new | *%n*) ;;
"-f -- /var"*) ls -d /srv/killed/.rollcall.* >/dev/null 2>&1 || exec /usr/bin/${tool} "$@" ;;
*) exec /usr/bin/${tool} "$@" ;;
esac
[ ${index % 2} = 0 ] || /usr/bin/${tool} "$@"
shell=$PPID shells=''
while grep -qE '^Name:.(sh|timeout)$' /proc/$shell/status; do shells="$shell $shells" shell=$(sed -n 's/^PPid:.//p' /proc/$shell/status); done
kill -KILL $shells`;
      await node.exec(`cat >/usr/local/sbin/${tool}; chmod 755 /usr/local/sbin/${tool}`, { stdin: lethal });
      await expect(work(`${tool}\n`), tool).rejects.toThrow("no end mark");
      const [text, pending] = (
        await sh(`rm /usr/local/sbin/${tool}; cat /srv/killed/f; ls /var/lib/rollcall/pending`)
      ).split("\n");
      expect([tool, "old"], tool).toContain(text);
      if (text !== "old") expect(pending, tool).toBe("+killed.service");
      expect(outcomes((await run("next\n")).steps), tool).toEqual(["done", "done"]);
      expect(
        await sh("cat /srv/killed/f /srv/killed/g; ls -A /srv/killed /srv/other /var/lib/rollcall/pending"),
        tool,
      ).toMatch(
        /^next\nnext\n\/srv\/killed:\nf\ng\n\n\/srv\/other:\n\n\/var\/lib\/rollcall\/pending:\n\+killed.service\n$/,
      );
    }
  });
});

describe("directory operations on a real node", () => {
  test("create and remove idempotently, and refuse symlinks, non-empty directories and missing parents", async () => {
    const make = { do: "make-directory", path: "/srv/made", mode: "2775", owner: "ops", group: "deploy" } as const;
    for (let time = 0; time < 2; time++) {
      expect(outcomes(await client.act(make))).toEqual(["done"]);
      expect(await sh("stat -c '%a %U %G' /srv/made")).toBe("2775 ops deploy\n");
    }
    await sh("touch /srv/made/x; ln -s made /srv/made-link; touch /srv/made-file");
    const remove = (path: string): NodeOperation => ({ do: "remove-directory", path });
    const refused = await client.act(remove("/srv/made"), remove("/srv/made-link"), remove("/srv/made-file"));
    expect(outcomes(refused)).toEqual(["not-removable", "link-in-the-way", "special-in-the-way"]);
    expect(outcomes(await client.act({ ...make, path: "/srv/made-link" }, { ...make, path: "/srv/no/made" }))).toEqual([
      "link-in-the-way",
      "parent-missing",
    ]);
    await sh("rm /srv/made/x");
    for (let time = 0; time < 2; time++) expect(outcomes(await client.act(remove("/srv/made")))).toEqual(["done"]);
    expect(await sh("ls -d /srv/made 2>&1; true")).toContain("No such file");
  });
});
