import { readFileSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { UnitFact } from "../../../../src/model/node/node-facts.ts";
import { NO_QUERIES, type UnitName } from "../../../../src/model/node/node-query.ts";
import { parseQueries, renderQueries } from "../../../../src/shell/queries/index.ts";
import { EXIT_FUNCTIONS } from "../../../../src/shell/services/judge-exits.ts";
import listServices from "../../../../src/shell/services/list-services.sh";
import { answerOf, inDirectory, SHELLS } from "../../../support/shell/real-shells.ts";
import { fakeTools } from "../fake-tools.ts";

/** The output of `systemctl show` as in systemd 252, with its own property order and repeated keys. */
const block = (id: string, more: readonly string[]): string =>
  [
    "Type=simple",
    "Result=success",
    "NRestarts=0",
    `Id=${id}`,
    "LoadState=loaded",
    "ActiveState=active",
    "SubState=running",
    ...more,
    ...(more.some((line) => line.startsWith("NeedDaemonReload=")) ? [] : ["NeedDaemonReload=no"]),
  ].join("\n");

const BLOCKS: Readonly<Record<string, string>> = {
  "a.service": block("a.service", [
    "FragmentPath=/bin/sh",
    "UnitFileState=enabled",
    "ActiveEnterTimestampMonotonic=2000000",
    "ExecMainStartTimestampMonotonic=1999000",
    "EnvironmentFiles=/etc/default/a (ignore_errors=yes)",
    "EnvironmentFiles=/etc/a b/*.env (ignore_errors=no)",
    "WantedBy=multi-user.target",
    "NeedDaemonReload=yes",
  ]),
  "alias.service": block("real.service", ["FragmentPath=/bin/sh", "UnitFileState=disabled"]),
  "gone.service":
    "Id=gone.service\nLoadState=not-found\nActiveState=inactive\nSubState=dead\nFragmentPath=\nUnitFileState=\nNeedDaemonReload=no",
  "b.service": block("b.service", ["FragmentPath=/bin/sh", "UnitFileState=enabled"]),
  "made.service": block("made.service", [
    "FragmentPath=/run/systemd/generator.late/made.service",
    "UnitFileState=generated",
  ]),
};
const ENABLED: Readonly<Record<string, string>> = {
  "a.service": "enabled",
  "alias.service": "alias",
  "b.service": "disabled",
};

/**
 * A fake systemctl that prints blocks in the requested order. As before systemd 253, is-enabled stops at the first unit
 * without a file.
 */
const SYSTEMCTL = `verb=; for a; do shift; case $a in show | is-enabled) verb=$a ;; --) break ;; esac; done
first=yes
for u; do case $verb/$u in
${Object.entries(BLOCKS)
  .map(([name, text]) => `show/${name}) [ -n "$first" ] || echo; printf '%s\\n' '${text}' ;;`)
  .join("\n")}
${Object.entries(ENABLED)
  .map(([name, word]) => `is-enabled/${name}) echo ${word} ;;`)
  .join("\n")}
*) echo "Failed for $u" >&2; exit 1 ;;
esac; first=; done`;

async function ask(
  shell: readonly string[],
  units: readonly UnitName[],
  tools: Readonly<Record<string, string | null>> = { systemctl: SYSTEMCTL },
): Promise<{ facts: ReadonlyMap<string, UnitFact>; calls: string[] }> {
  return inDirectory(async (directory) => {
    const queries = { ...NO_QUERIES, units };
    const { frame } = await answerOf(shell, fakeTools(directory, tools) + renderQueries(queries), `${directory}/state`);
    expect(frame.status).toBe(0);
    const calls = readFileSync(`${directory}/calls`, "utf8").split("\n").slice(0, -1);
    return { facts: parseQueries(frame.sections, queries).units, calls };
  });
}

const system = (...names: string[]): UnitName[] => names.map((name) => ({ name, user: null }));

describe.each(SHELLS)("the systemd unit query on a node (%s %s)", (...shell) => {
  it("matches each result to its unit, with two systemctl calls in total", async () => {
    const names = ["a.service", "gone.service", "alias.service", "made.service", "b.service"];
    const { facts, calls } = await ask(shell, system(...names));
    expect(calls).toEqual(["systemctl", "systemctl"]);
    expect(names.map((name) => facts.get(name)?.unitFileState)).toEqual([
      "enabled",
      "",
      "disabled",
      "generated",
      "disabled",
    ]);
    expect(facts.get("a.service")).toMatchObject({
      reachable: true,
      hasRun: true,
      referenced: true,
      needDaemonReload: true,
      environmentFiles: ["/etc/default/a", "/etc/a b/*.env"],
    });
    expect(facts.get("a.service")?.activeForMs).toBeGreaterThan(0);
    expect(facts.get("alias.service")).toMatchObject({
      id: "real.service",
      hasRun: false,
      referenced: false,
      activeForMs: null,
    });
    expect(facts.get("gone.service")).toMatchObject({ reachable: true, id: "gone.service", loadState: "not-found" });
  });

  it("(15) uses two systemctl calls for one unit or for many", async () => {
    expect((await ask(shell, system("a.service"))).calls).toEqual(["systemctl", "systemctl"]);
    const many = Array.from({ length: 60 }, () => ["a.service", "b.service"]).flat();
    const { facts, calls } = await ask(shell, system(...many));
    expect(calls).toEqual(["systemctl", "systemctl"]);
    expect([...facts.keys()]).toEqual(["a.service", "b.service"]);
  });

  it("reads the journal only for units that failed or are in a restart loop", async () => {
    const unit = (name: string, state: string, restarts: number, up: string, digit: string) =>
      `echo "Result=exit-code\nNRestarts=${restarts}\nId=${name}\n${state}\nFragmentPath=\nActiveEnterTimestampMonotonic=${up}\nInvocationID=${digit.repeat(32)}\n"`;
    const running = "ActiveState=active\nSubState=running";
    const systemctl = [
      "read -r now rest </proc/uptime",
      unit("dead.service", "ActiveState=failed\nSubState=failed", 0, "0", "a"),
      unit("loops.service", running, 3, `\${now%.*}000000`, "b"),
      unit("recovered.service", running, 3, "1000000", "c"),
      unit("young.service", running, 0, `\${now%.*}000000`, "d"),
    ].join("\n");
    const journalctl = `case "$*" in *_SYSTEMD_UNIT=*) echo "last words for $*" ;; esac`;
    const names = ["dead.service", "loops.service", "recovered.service", "young.service"];
    const { facts } = await ask(shell, system(...names), { systemctl, journalctl });
    expect(
      names.map((name) =>
        facts
          .get(name)
          ?.said.join(" ")
          .replace(/^.* _SYSTEMD_USER_UNIT=/, ""),
      ),
    ).toEqual(["dead.service", "loops.service", "", ""]);
  });

  it("gives the same results for any order of systemctl's properties", async () => {
    const properties = (id: string, state: string, digit: string, ...more: string[]): string[] => [
      `Id=${id}`,
      `ActiveState=${state === "failed" ? state : "active"}`,
      `SubState=${state}`,
      `InvocationID=${digit.repeat(32)}`,
      `ActiveEnterTimestampMonotonic=\${now%.*}000000`,
      "NeedDaemonReload=no",
      "UnitFileState=disabled",
      ...more,
    ];
    const shown = {
      "loops.service": properties("loops.service", "running", "a", "NRestarts=3", "FragmentPath=/bin/sh"),
      "plain.socket": properties("plain.socket", "running", "b", "FragmentPath=/no/such/file"),
      "dead.service": properties("dead.service", "failed", "c", "NRestarts=0", "FragmentPath=/bin/sh"),
      "young.service": properties("young.service", "running", "d", "NRestarts=0", "FragmentPath=/bin/sh"),
    };
    const orders = Object.values(shown).map((lines) => fc.shuffledSubarray(lines, { minLength: lines.length }));
    for (const blocks of await fc.sample(fc.tuple(...orders), { seed: 1, numRuns: 12 })) {
      const systemctl = `read -r now rest </proc/uptime; echo "${blocks.map((lines) => lines.join("\n")).join("\n\n")}"`;
      const { facts } = await ask(shell, system(...Object.keys(shown)), { systemctl, journalctl: "echo logged" });
      expect([...facts.values()].map(({ id, said, unitFileState }) => [id, said, unitFileState])).toEqual([
        ["loops.service", ["logged"], "disabled"],
        ["plain.socket", [], ""],
        ["dead.service", ["logged"], "disabled"],
        ["young.service", [], "disabled"],
      ]);
      const watch = `${listServices}\n${EXIT_FUNCTIONS}\nshow() { ${systemctl}; }; rc_manager=show; rc_section ran; rc_list=; rc_list_units 0; printf %s "$rc_list"`;
      const { frame } = await inDirectory((directory) => answerOf(shell, watch, directory));
      expect(frame.sections.get("ran")).toBe(
        `loops.service loops.service up ${"a".repeat(32)} 3 loops.service
dead.service dead.service failed ${"c".repeat(32)} 0 dead.service
young.service young.service up ${"d".repeat(32)} 0 young.service
`,
      );
    }
  });

  it("(16) marks a unit unreachable when systemd does not respond or its user does not exist", async () => {
    const refused = "echo 'Failed to connect to bus' >&2; exit 1";
    const units = [...system("a.service"), { name: "a.service", user: "no-such-user" }];
    const { facts } = await ask(shell, units, { systemctl: refused });
    expect([...facts].map(([key, { reachable, activeState }]) => [key, reachable, activeState])).toEqual([
      ["a.service", false, ""],
      ["no-such-user//a.service", false, ""],
    ]);
  });

  it("(16) queries a user's systemd instance as that user", async () => {
    const units = [
      ...system("b.service"),
      { name: "a.service", user: "scribe" },
      { name: "gone.service", user: "scribe" },
    ];
    const { facts, calls } = await ask(shell, units, {
      systemctl: SYSTEMCTL,
      id: "echo 'uid=1234(scribe) gid=1235(scribe) groups=1235(scribe),27(sudo)'",
      setpriv: `case "$*" in *"--reuid=1234 --regid=1235 --init-groups env XDG_RUNTIME_DIR=/run/user/1234 systemctl --user"*) ;; *) exit 9 ;; esac
while [ "$1" != env ]; do shift; done; exec "$@"`,
    });
    expect(calls).toEqual(["systemctl", "systemctl", "id", "setpriv", "systemctl", "setpriv", "systemctl"]);
    expect(facts.get("scribe//a.service")).toMatchObject({
      reachable: true,
      activeState: "active",
      unitFileState: "enabled",
    });
    expect(facts.get("scribe//gone.service")).toMatchObject({ reachable: true, loadState: "not-found" });
    expect(facts.get("b.service")).toMatchObject({ unitFileState: "disabled" });
  });

  it("(11, 14) passes unit names with a leading dash or a backslash literally", () =>
    inDirectory(async (directory) => {
      const systemctl = `for a; do printf '%s\\n' "$a"; done >>${directory}/words`;
      const queries = { ...NO_QUERIES, units: system("-.mount", "my\\x2dunit.service", "--help.service") };
      await answerOf(shell, fakeTools(directory, { systemctl }) + renderQueries(queries), `${directory}/state`);
      const words = readFileSync(`${directory}/words`, "utf8").split("\n");
      expect(words.slice(words.indexOf("--"))).toEqual(["--", "-.mount", "my\\x2dunit.service", "--help.service", ""]);
      writeFileSync(`${directory}/words`, "");
    }));
});

it("units after the one at which is-enabled stopped keep the state from systemctl show", () => {
  const shown = `${BLOCKS["a.service"]}\n\n${BLOCKS["b.service"]}\n\n${BLOCKS["alias.service"]}\n`;
  const section = `manager 0 10.5 3\n${shown}shown 3\nenabled 1 2\ndisabled\n`;
  const { units } = parseQueries(new Map([["units", section]]), {
    ...NO_QUERIES,
    units: system("a.service", "b.service", "alias.service"),
  });
  expect([...units.values()].map(({ unitFileState }) => unitFileState)).toEqual(["disabled", "enabled", "disabled"]);
});

it("parsing the unit query's output never throws or invents a unit on random input", async () => {
  const piece = fc.oneof(
    fc.constantFrom("manager 0 1 1\n", "Id=a.service\n", "=", "\n\n", "shown\n", "enabled 1\n", "enabled 9 x\n"),
    fc.string(),
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
      const section = pieces.join("");
      const { units } = parseQueries(new Map([["units", section]]), { ...NO_QUERIES, units: system("a.service") });
      if (!section.includes("Id=")) expect(units.get("a.service")?.reachable).toBe(false);
    }),
  );
});
