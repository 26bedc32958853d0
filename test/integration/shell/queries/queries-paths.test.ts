import { createHash } from "node:crypto";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PathFact } from "../../../../src/model/node/node-facts.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { parseQueries, renderQueries } from "../../../../src/shell/queries/index.ts";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";
import { fakeTools } from "../fake-tools.ts";

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");
const query = (path: string) => ({ path, hash: true, entries: true });

async function ask(
  shell: readonly string[],
  directory: string,
  paths: readonly string[],
  before = "",
): Promise<ReadonlyMap<string, PathFact>> {
  const queries = { ...NO_QUERIES, paths: paths.map(query) };
  const { frame } = await answerOf(shell, before + renderQueries(queries), `${directory}/state`);
  expect(frame.status).toBe(0);
  return parseQueries(frame.sections, queries).paths;
}

describe.each(SHELLS)("the path query on a node (%s %s)", (...shell) => {
  it("treats shell syntax and special characters in names literally", () =>
    inDirectory(async (directory) => {
      const names = [
        "a b",
        "it's",
        '"q"',
        "-rf",
        "back\\slash\\n",
        "$(id)",
        "ü-日本-\u{1f600}",
        "*",
        "a|b;c",
        "my\\x2dmount.mount",
      ];
      const paths = names.map((name) => `${directory}/${name}`);
      for (const path of paths) writeFileSync(path, path);
      const facts = await ask(shell, directory, paths);
      for (const path of paths) {
        expect(facts.get(path)?.found, path).toMatchObject({
          type: "file",
          sha256: sha256(path),
          size: Buffer.byteLength(path),
        });
      }
    }));

  it("reports symlinks, directories, modes and missing paths", () =>
    inDirectory(async (directory) => {
      mkdirSync(`${directory}/empty`);
      mkdirSync(`${directory}/full/x`, { recursive: true });
      symlinkSync("a -> b", `${directory}/link`);
      symlinkSync(`${directory}/full`, `${directory}/to-full`);
      writeFileSync(`${directory}/tool`, "");
      chmodSync(`${directory}/tool`, 0o4711);
      const facts = await ask(
        shell,
        directory,
        ["empty", "full", "link", "to-full", "tool", "none", "none/x"].map((name) => `${directory}/${name}`),
      );
      const found = (name: string) => facts.get(`${directory}/${name}`)?.found;
      expect(found("empty")).toMatchObject({ type: "directory", empty: true, sha256: null });
      expect(found("full")).toMatchObject({ type: "directory", empty: false });
      expect(found("link")).toMatchObject({ type: "link", target: "a -> b", sha256: null });
      expect(found("to-full")).toMatchObject({ type: "link", target: `${directory}/full`, empty: null });
      expect(found("tool")).toMatchObject({ type: "file", mode: "4711", sha256: sha256("") });
      expect([found("none"), found("none/x")]).toEqual([null, null]);
    }));

  it("uses three processes for up to 200 paths, and at most 30 for 3,000", () =>
    inDirectory(async (directory) => {
      const counting = fakeTools(directory, { stat: null, sha256sum: null, find: null });
      const calls = (): string[] => readFileSync(`${directory}/calls`, "utf8").split("\n").slice(0, -1).sort();
      const paths = Array.from({ length: 3000 }, (_all, index) => `${directory}/${index}`);
      for (const path of paths) writeFileSync(path, path);
      await ask(shell, directory, paths.slice(0, 1), counting);
      expect(calls()).toEqual(["find", "sha256sum", "stat"]);
      writeFileSync(`${directory}/calls`, "");
      await ask(shell, directory, paths.slice(0, 200), counting);
      expect(calls()).toEqual(["find", "sha256sum", "stat"]);
      writeFileSync(`${directory}/calls`, "");
      const facts = await ask(shell, directory, paths, counting);
      expect(calls().length).toBeLessThanOrEqual(30);
      expect(paths.filter((path) => facts.get(path)?.found?.sha256 !== sha256(path))).toEqual([]);
    }));

  it("(34) reports unknown instead of an empty hash when a tool fails", () =>
    inDirectory(async (directory) => {
      const path = `${directory}/f`;
      writeFileSync(path, "x");
      const fails = "echo usage; exit 1";
      expect(await ask(shell, directory, [path], fakeTools(directory, { stat: fails }))).toEqual(new Map());
      const found = await ask(
        shell,
        directory,
        [path, directory],
        fakeTools(directory, { stat: null, sha256sum: fails, find: "exit 2" }),
      );
      expect(found.get(path)?.found).toMatchObject({ type: "file", sha256: null });
      expect(found.get(directory)?.found).toMatchObject({ type: "directory", empty: null });
    }));

  it("detects an ACL, and lists its entries if getfacl is installed", () =>
    inDirectory(async (directory) => {
      const paths = [`${directory}/a\\b @ /c`, `${directory}/plain`];
      for (const path of paths) {
        mkdirSync(path.replace(/\/[^/]*$/, ""), { recursive: true });
        writeFileSync(path, "x");
      }
      // These fakes print what the tools would for a file with an ACL, so the file system needs no ACL support.
      const ls = `for a; do :; done; printf '%s\\n' '-rw-r--r--+ 1 1 @ ${paths[0]}' "-rw-r--r-- 1 1 @ $a"`;
      const getfacl = `printf '# file: %s\\n' '${paths[0]?.replaceAll("\\", "\\\\")}'
printf '%s\\n' '# owner: 0' user::rw- 'user:7:rwx #effective:r--' group::r-- mask::r-- other::r-- default:user:8:rwx ''`;
      const acls = async (before: string) =>
        paths.map(async (path) => (await ask(shell, directory, paths, before)).get(path)?.found?.acl);
      const read = fakeTools(directory, { ls, getfacl });
      expect(await Promise.all(await acls(read))).toEqual([["user:7:rwx", "group::r--"], undefined]);
      expect(await Promise.all(await acls(`command() { return 1; }\n${read}`))).toEqual([[], undefined]);
    }));

  it("hashes only regular files, never symlinks or directories", () =>
    inDirectory(async (directory) => {
      writeFileSync(`${directory}/f`, "x");
      symlinkSync("f", `${directory}/link`);
      mkdirSync(`${directory}/d`);
      const noting = fakeTools(directory, {
        sha256sum: `for a; do echo "$a"; done >${directory}/hashed; exec /usr/bin/env -i sha256sum "$@"`,
      });
      await ask(
        shell,
        directory,
        ["f", "link", "d", "none"].map((name) => `${directory}/${name}`),
        noting,
      );
      expect(readFileSync(`${directory}/hashed`, "utf8")).toBe(`${directory}/f\n`);
    }));
});

describe("parsing the path query's output", () => {
  const parse = (section: string, ...paths: string[]) =>
    parseQueries(new Map([["paths", section]]), { ...NO_QUERIES, paths: paths.map(query) }).paths;
  const root = '41ed:4096:0:0:root:root:/\n"/"\n';

  it("uses the numeric id for an owner without a name", () => {
    const facts = parse(
      `stat\n${root}81a4:1:4711:4712:UNKNOWN:UNKNOWN:/f\n"/f"\n81a4:1:0:0:domain user:\xc3\xbc:/g\n"/g"\n`,
      "/f",
      "/g",
    );
    expect(facts.get("/f")?.found).toMatchObject({ owner: "4711", group: "4712", uid: 4711, gid: 4712 });
    expect(facts.get("/g")?.found).toMatchObject({ owner: "domain user", group: "ü" });
  });

  it.each([
    [`'/l' -> "it's"`, "it's"],
    [`"/l" -> 'a"b'`, 'a"b'],
    ["/l -> a", null],
  ])("reads the link %s as %j", (line, target) => {
    expect(parse(`stat\n${root}a1ff:4:0:0:root:root:/l\n${line}\n`, "/l").get("/l")?.found).toMatchObject({ target });
  });

  it("(35) reads the hash whether or not sha256sum escaped the file name", () => {
    const sum = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    const stats = `stat\n${root}81a4:0:0:0:root:root:/a\\b\n"/a\\\\b"\n`;
    for (const line of [`\\${sum}  /a\\\\b`, `${sum}  /a\\b`, `${sum} */a\\b`]) {
      expect(parse(`${stats}sha256\n${line}\n`, "/a\\b").get("/a\\b")?.found).toMatchObject({ sha256: sum });
    }
  });

  it("gives devices, FIFOs and sockets the type other", () => {
    const facts = parse(
      `stat\n${root}21b6:0:0:0:root:root:/c\n"/c"\n11a4:0:0:0:root:root:/p\n"/p"\nc1ed:0:0:0:root:root:/s\n"/s"\n61b0:0:0:0:root:root:/b\n"/b"\n`,
      "/c",
      "/p",
      "/s",
      "/b",
    );
    expect([...facts.values()].map((fact) => fact.found?.type)).toEqual(["other", "other", "other", "other"]);
  });

  it("never throws or returns a malformed hash on random input", async () => {
    const piece = fc.oneof(
      fc.constantFrom(
        "stat\n",
        "sha256\n",
        "empty\n",
        root,
        "find 0\n",
        '81a4:1:0:0:root:root:/f\n"/f"\n',
        "\\",
        "\0",
        "\xff",
      ),
      fc.string(),
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
        for (const { found } of parse(pieces.join(""), "/f").values()) {
          expect(found?.sha256 ?? "").toMatch(/^([0-9a-f]{64})?$/);
        }
      }),
    );
  });
});
