import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { PackageFact } from "../../../../src/model/node/node-facts.ts";
import { NO_QUERIES } from "../../../../src/model/node/node-query.ts";
import { parseQueries, renderQueries } from "../../../../src/shell/queries/index.ts";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";
import { fakeTools } from "../fake-tools.ts";

/** A package database in dpkg 1.21's format, with the virtual names that each package provides. */
const DATABASE = `
dpkg|install ok installed|amd64|1.21.23|
curl|install ok installed|amd64|7.88.1-10+deb12u15|
libc6|install ok installed|amd64|2.36-9|
libc6|hold ok installed|i386|2.36-9|
old|deinstall ok config-files|all|1:2.0~rc1-1|
half|install reinstreq half-installed|amd64|3|
demo-mta|unknown ok not-installed||
exim|install ok installed|amd64|4.96|mail-transport-agent, demo-mta (= 4.96), default-mta:amd64
gone-mta|deinstall ok config-files|amd64|1|demo-mta
`.trim();

/** A fake dpkg-query over that database. Like the real one, it fails for unknown names. */
function dpkgQuery(directory: string): string {
  const rows = DATABASE.split("\n").map((row) => row.split("|"));
  const cases = rows.map(
    ([name, status, architecture, version]) =>
      `${name}) printf '%s\\n' '${name}|${status}|${architecture}|${version}' ;;`,
  );
  const all = rows.map(([name, status, , , provides]) => `=${status}|${name}|${provides ?? ""}`).join("\n");
  const byName = new Map<string, string[]>();
  for (const [index, [name = ""]] of rows.entries())
    byName.set(name, [...(byName.get(name) ?? []), cases[index] ?? ""]);
  const arms = [...byName].map(
    ([name, lines]) =>
      `${name}) ${lines.map((line) => line.replace(`${name}) `, "").replace(" ;;", "")).join("; ")} ;;`,
  );
  return `shift 2
if [ $# -eq 0 ]; then cat <<'ALL'\n${all}\nALL\nexit 0; fi
status=0
for name; do case $name in\n${arms.join("\n")}\n*) echo "no packages found matching $name" >&2; status=1 ;;\nesac; done
echo "$@" >>${directory}/asked
exit $status`;
}

async function ask(
  shell: readonly string[],
  names: readonly string[],
): Promise<{ facts: ReadonlyMap<string, PackageFact>; calls: string }> {
  return inDirectory(async (directory) => {
    const before = fakeTools(directory, { "dpkg-query": dpkgQuery(directory), grep: null });
    const queries = { ...NO_QUERIES, packages: names };
    const { frame } = await answerOf(shell, before + renderQueries(queries), `${directory}/state`);
    expect(frame.status).toBe(0);
    return {
      facts: parseQueries(frame.sections, queries).packages,
      calls: readFileSync(`${directory}/calls`, "utf8"),
    };
  });
}

const instance = (words: string) => {
  const [want = "", flag = "", status = "", version = "", architecture = "", foreign] = words.split(" ");
  return { want, flag, status, version, architecture, native: foreign === undefined };
};

describe.each(SHELLS)("the package query on a node (%s %s)", (...shell) => {
  it("reads known packages with one process, and lists each architecture separately", async () => {
    const { facts, calls } = await ask(shell, ["curl", "libc6", "libc6:i386", "old", "half"]);
    expect(calls).toBe("dpkg-query\n");
    const libc = [instance("install ok installed 2.36-9 amd64"), instance("hold ok installed 2.36-9 i386 foreign")];
    expect(Object.fromEntries(facts)).toEqual({
      curl: { instances: [instance("install ok installed 7.88.1-10+deb12u15 amd64")], providedBy: [] },
      libc6: { instances: libc, providedBy: [] },
      "libc6:i386": { instances: libc, providedBy: [] },
      old: { instances: [instance("deinstall ok config-files 1:2.0~rc1-1 all")], providedBy: [] },
      half: { instances: [instance("install reinstreq half-installed 3 amd64")], providedBy: [] },
    });
  });

  it("uses two more processes for any number of unknown or virtual names", async () => {
    const unknown = Array.from({ length: 100 }, (_all, index) => `no-such-${index}`);
    for (const names of [["demo-mta"], ["curl", "mail-transport-agent", "default-mta", "demo-mta", ...unknown]]) {
      const { facts, calls } = await ask(shell, names);
      expect(calls.split("\n").slice(0, -1).sort()).toEqual(["dpkg-query", "dpkg-query", "grep"]);
      expect(facts.get("demo-mta")).toEqual({ instances: [], providedBy: ["exim"] });
      if (names.length === 1) continue;
      expect(facts.get("mail-transport-agent")?.providedBy).toEqual(["exim"]);
      expect(facts.get("default-mta")?.providedBy).toEqual(["exim"]);
      expect(facts.get("no-such-7")).toEqual({ instances: [], providedBy: [] });
    }
  });

  it("returns no facts when dpkg-query fails", () =>
    inDirectory(async (directory) => {
      const queries = { ...NO_QUERIES, packages: ["curl"] };
      const before = fakeTools(directory, { "dpkg-query": "exit 2" });
      const { frame } = await answerOf(shell, before + renderQueries(queries), `${directory}/state`);
      expect(parseQueries(frame.sections, queries).packages).toEqual(new Map());
    }));
});

it("parsing the package query's output never throws on random input", async () => {
  const piece = fc.oneof(
    fc.constantFrom("dpkg|install ok installed|amd64|1\n", "curl|", "=", "|", "\n", ",", "("),
    fc.string(),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
      const { packages } = parseQueries(new Map([["packages", pieces.join("")]]), {
        ...NO_QUERIES,
        packages: ["curl"],
      });
      expect(packages.size).toBeLessThanOrEqual(1);
    }),
  );
});
