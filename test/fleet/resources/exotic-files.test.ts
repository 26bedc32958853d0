import { createHash, randomBytes } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FleetRepository, type Ran } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { BASE_ROLE } from "../loop-run.ts";

/**
 * These tests deploy unusual contents and file names from the repository, and then files whose paths are already
 * occupied.
 */
let fleet: Fleet;
let node: FleetNode;
let repository: FleetRepository;

const utf8 = new TextEncoder();
const SHIPPED: Readonly<Record<string, Uint8Array>> = {
  "empty.txt": new Uint8Array(),
  "no-final-newline": utf8.encode("a\nb"),
  newlines: utf8.encode("\n\n\n"),
  "crlf.sh": utf8.encode("#!/bin/sh\r\necho\r\n"),
  "nul.bin": new Uint8Array([0, 1, 2, 0, 255, 254, 10, 0]),
  bytes: Uint8Array.from({ length: 256 }, (_all, byte) => byte),
  "five megabytes": new Uint8Array(randomBytes(5_000_000)),
};
const NAMES = [
  "with space",
  'it\'s "quoted"',
  "-rf",
  "--help",
  "back\\slash\\n",
  "my\\x2dmount.mount",
  "$(touch pwned)",
  "`id`;*?[a]",
  "ü-日本-\u{1f600}",
  "a|b&c",
  "~",
  "#hash",
  "n".repeat(255),
];
const OBSTACLES = {
  link: "link-in-the-way",
  dangling: "link-in-the-way",
  directory: "directory-in-the-way",
  pipe: "special-in-the-way",
};

const resources = (written: readonly object[]): string =>
  `resources:\n${written.map((one) => `  - ${JSON.stringify(one)}\n`).join("")}`;
const role = (name: string, written: readonly object[]): string =>
  `role: ${name}\nversion: 1\ndescription: Exotic.\n${resources(written)}`;
const file = (path: string, more: object = {}) => ({ type: "file", path, content: "new\n", ...more });

beforeAll(async () => {
  fleet = await startFleet({ id: "exotic-files", nodes: 1 });
  [node] = fleet.nodes as [FleetNode];
  repository = new FleetRepository(fleet);
  repository.writeFleet({
    host: BASE_ROLE,
    exotic: role("exotic", [
      { type: "directory", path: "/srv/exotic" },
      ...Object.keys(SHIPPED).map((source) => ({ type: "file", path: `/srv/exotic/${source}`, source })),
      ...NAMES.flatMap((name) => [
        { type: "directory", path: `/srv/exotic/${name}`, mode: "0700" },
        file(`/srv/exotic/${name}/${name}`, { content: name, owner: "ops", mode: "4711" }),
      ]),
    ]),
    way: role(
      "way",
      Object.keys(OBSTACLES).map((name) => file(`/srv/way/${name}`)),
    ),
  });
  for (const [name, bytes] of Object.entries(SHIPPED)) repository.write({ [`host-roles/exotic/files/${name}`]: bytes });
  repository.commit();
  await node.exec(`mkdir -p /srv/way/directory; cd /srv/way
    echo precious >target; ln -s target link; ln -s nowhere dangling; mkfifo pipe`);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

const sh = async (command: string): Promise<string> => (await node.exec(command)).stdout;
const leftovers = (): Promise<string> => sh("find /srv -name '.rollcall*'");

describe("apply with unusual files", () => {
  const rollcall = async (...words: string[]): Promise<Ran & { readonly answer: Answer }> => {
    const ran = await repository.rollcall(...words, "--json");
    return { ...ran, answer: JSON.parse(ran.stdout) as Answer };
  };

  // host-state/2.file-source
  test("deploys binary, empty and large files and special-character names unchanged", async () => {
    const { code, answer } = await rollcall("apply");
    expect(code).toBe(1);
    expect(answer.outcomes[0]?.message).toContain("file:/srv/way/link");
    for (const [name, bytes] of Object.entries(SHIPPED)) {
      const [sum] = (await sh(`sha256sum <'/srv/exotic/${name}'`)).split(" ");
      expect(sum, name).toBe(createHash("sha256").update(bytes).digest("hex"));
    }
    // Each name has a directory with a file of the same name, whose content is that name.
    const written = await sh(
      `cd /srv/exotic && find . -mindepth 1 -maxdepth 1 -type d -printf '%P\\0' | xargs -0 -n 1 sh -c 'cd /srv/exotic; set -- "./$1"; set -- "$1" "\${1##*/}"; stat -c "%a %U" "$1/$2"; cat "$1/$2"; echo' sh | LC_ALL=C sort -u`,
    );
    expect(written.trim().split("\n")).toEqual(["4711 ops", ...NAMES].sort(byteOrder));
    expect(await sh("ls -d /pwned /root/pwned /srv/exotic/pwned 2>/dev/null")).toBe("");
    expect(await leftovers()).toBe("");
  });

  test("reports a symlink, directory or FIFO at a file's path, and converges once it is removed", async () => {
    const { code, answer } = await rollcall("apply");
    expect(code).toBe(1);
    const after = answer.reports.find(({ stage }) => stage === "after")?.items ?? [];
    const left = after.map(({ resource, action_to_apply: { verb, params } }) => [resource.id, verb, ...params.reasons]);
    expect(left).toEqual(Object.entries(OBSTACLES).map(([name, reason]) => [`file:/srv/way/${name}`, "noop", reason]));
    expect(await sh("cd /srv/way; cat target; readlink link dangling; stat -c %F directory pipe")).toBe(
      "precious\ntarget\nnowhere\ndirectory\nfifo\n",
    );
    await sh("cd /srv/way; rm link dangling pipe; rmdir directory");
    expect((await rollcall("apply")).code).toBe(0);
    expect((await rollcall("check")).code).toBe(0);
    expect(await leftovers()).toBe("");
  });
});

interface Answer {
  readonly outcomes: readonly { readonly outcome: string; readonly message: string }[];
  readonly reports: readonly {
    readonly stage?: string;
    readonly items: readonly {
      readonly resource: { readonly id: string };
      readonly action_to_apply: { readonly verb: string; readonly params: { readonly reasons: readonly string[] } };
    }[];
  }[];
}

/** Compares like sort(1) in the C locale. */
function byteOrder(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
