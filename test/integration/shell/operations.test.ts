import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { userInfo } from "node:os";
import { describe, expect, it } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { operationFunctions, renderOperation } from "../../../src/shell/operations/index.ts";
import { inDirectory, SHELLS } from "../../support/shell/real-shells.ts";
import { fakeTools } from "./fake-tools.ts";
import { perform } from "./perform.ts";

const { username, gid } = userInfo();

const write = (path: string, text: string, more: object = {}): NodeOperation => ({
  do: "write-file",
  path,
  content: textContent(text),
  mode: "0640",
  owner: username,
  group: String(gid),
  ...more,
});

describe.each(SHELLS)("file operations on a node (%s %s)", (...shell) => {
  it("write the whole content with its mode, and leave no temporary file", () =>
    inDirectory(async (directory) => {
      for (const text of ["", "a\n\n\n", "no newline", "\0\r\n$HOME`id`'\"\\", "x".repeat(300_000)]) {
        expect(await perform(shell, directory, write(`${directory}/-a 'b' ü`, text))).toBe("done");
        expect(readFileSync(`${directory}/-a 'b' ü`, "utf8")).toBe(text);
        expect(statSync(`${directory}/-a 'b' ü`).mode & 0o7777).toBe(0o640);
      }
      expect(readdirSync(directory).filter((name) => name !== "state")).toEqual(["-a 'b' ü"]);
    }));

  it("keep a new file or directory private until it has its owner and mode", () =>
    inDirectory(async (directory) => {
      // Each tool logs the modes before the file or directory is in its final state. A private directory also protects
      // its contents.
      const look = `stat -c %a "${directory}"/.rollcall.* "${directory}/made" 2>/dev/null >>"${directory}/modes"`;
      const real = (name: string): string => `${look}; PATH=\${PATH#*:}; exec ${name} "$@"`;
      const tools = fakeTools(
        directory,
        Object.fromEntries(["sha256sum", "chown", "mv"].map((name) => [name, real(name)])),
      );
      const file = write(`${directory}/secret`, "x", { mode: "0644" });
      expect(await perform(shell, directory, file, tools)).toBe("done");
      const made = { path: `${directory}/made`, mode: "0755", owner: username, group: String(gid) };
      expect(await perform(shell, directory, { do: "make-directory", ...made }, tools)).toBe("done");
      expect(readFileSync(`${directory}/modes`, "utf8")).toBe("700\n700\n700\n700\n");
    }));

  it("refuse to stage or back up an upgrade in a directory that other users can write", () =>
    inDirectory(async (directory) => {
      mkdirSync(`${directory}/open`);
      chmodSync(`${directory}/open`, 0o777);
      writeFileSync(`${directory}/open/f`, "old");
      const path = `${directory}/open/f`;
      const stage: NodeOperation = { do: "stage-file", path, content: textContent("new") };
      expect(await perform(shell, directory, stage)).toMatch(/^unsafe-path /);
      const backup: NodeOperation = { do: "keep-backup", backup: "a/forward", paths: [path], profile: "a", keep: 1 };
      expect(await perform(shell, directory, backup)).toMatch(/^unsafe-path /);
      expect(readdirSync(`${directory}/open`)).toEqual(["f"]);
    }));

  it("fail with a specific code, keep the old file and leave no temporary file", () =>
    inDirectory(async (directory) => {
      writeFileSync(`${directory}/f`, "old");
      symlinkSync("f", `${directory}/link`);
      mkdirSync(`${directory}/d`);
      expect(await perform(shell, directory, write(`${directory}/link`, "new"))).toMatch(/^link-in-the-way /);
      expect(await perform(shell, directory, write(`${directory}/d`, "new"))).toMatch(/^directory-in-the-way /);
      expect(await perform(shell, directory, write(`${directory}/none/f`, "new"))).toMatch(/^parent-missing /);
      expect(await perform(shell, directory, write(`${directory}/f`, "new", { owner: "no-such-user" }))).toMatch(
        /^no-such-owner /,
      );
      const torn = { ...textContent("new"), bytes: () => new TextEncoder().encode("ne") };
      expect(await perform(shell, directory, write(`${directory}/f`, "", { content: torn }))).toBe("content-mismatch");
      expect(readFileSync(`${directory}/f`, "utf8")).toBe("old");
      expect(readdirSync(directory).filter((name) => name.startsWith(".rollcall"))).toEqual([]);
    }));

  it("record and clear a pending restart idempotently", () =>
    inDirectory(async (directory) => {
      const unit = { name: "my\\x2dunit@a.service", user: null };
      const note = { do: "note-pending", unit, how: "restart", because: ["file:/etc/ü 'x'"] } as const;
      for (let time = 0; time < 2; time++) expect(await perform(shell, directory, note)).toBe("done");
      const [file = ""] = readdirSync(`${directory}/state/pending`);
      expect(JSON.parse(readFileSync(`${directory}/state/pending/${file}`, "utf8"))).toEqual({
        unit: unit.name,
        user: null,
        how: "restart",
        because: ["file:/etc/ü 'x'"],
      });
      for (let time = 0; time < 2; time++)
        expect(await perform(shell, directory, { do: "clear-pending", unit })).toBe("done");
      expect(existsSync(`${directory}/state/pending/${file}`)).toBe(false);
    }));
});

describe.each(SHELLS)("package operations on a node (%s %s)", (...shell) => {
  const said = (directory: string): string =>
    existsSync(`${directory}/said`) ? readFileSync(`${directory}/said`, "utf8") : "";
  const tools = (directory: string, more: Readonly<Record<string, string>> = {}) =>
    fakeTools(directory, {
      // These hide the apt locks and sources of the machine that runs the test.
      stat: "exit 1",
      find: "exit 1",
      dpkg: "echo amd64",
      "dpkg-query": "exit 1",
      "apt-cache": "exit 100",
      "apt-mark": "exit 0",
      "apt-get": `{ env | grep -E '^(DEBIAN_FRONTEND|NEEDRESTART_MODE|UCF_FORCE_CONFFOLD|APT_LISTCHANGES_FRONTEND)=' | sort; echo "$*"; } >>${directory}/said; exit 0`,
      ...more,
    });

  it("run apt non-interactively, keep edited conffiles, wait for the lock and remove nothing", () =>
    inDirectory(async (directory) => {
      const operation = { do: "install-package", name: "libc6:i386", version: "2:0.9~rc1", repair: false } as const;
      expect(await perform(shell, directory, operation, tools(directory))).toBe("done");
      expect(said(directory)).toBe(`APT_LISTCHANGES_FRONTEND=none
DEBIAN_FRONTEND=noninteractive
NEEDRESTART_MODE=l
UCF_FORCE_CONFFOLD=1
-q -y -o DPkg::Lock::Timeout=3 -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold -o Dpkg::Use-Pty=0 -o APT::Get::AutomaticRemove=false install --no-remove --allow-downgrades libc6:i386=2:0.9~rc1
`);
    }));

  it("do not call apt for a package that is already installed", () =>
    inDirectory(async (directory) => {
      const known = tools(directory, { "dpkg-query": "echo 'hold ok installed|1.10|all'" });
      for (const version of [null, "1.10"]) {
        const operation = { do: "install-package", name: "demo-tool", version, repair: true } as const;
        expect(await perform(shell, directory, operation, known)).toBe("done");
      }
      expect(said(directory)).toBe("");
    }));

  it("refresh the package lists once before reporting package-unknown", () =>
    inDirectory(async (directory) => {
      const missing = tools(directory, {
        "apt-get": `for a; do [ "$a" != -s ] || exit 100; done; echo "$a" >>${directory}/said; [ "$a" = update ]`,
      });
      const operation = { do: "install-package", name: "nothing", version: "1", repair: false } as const;
      expect(await perform(shell, directory, operation, missing)).toBe(
        "package-unknown no source of the node offers nothing in version 1; declare a version that is offered, with hold: true if upgrades must not replace it",
      );
      expect(said(directory)).toBe("nothing=1\nupdate\nnothing=1\n");
    }));

  it("refuse a removal that would also change other packages", () =>
    inDirectory(async (directory) => {
      const operation = { do: "remove-package", name: "demo-tool" } as const;
      const needed = tools(directory, {
        "dpkg-query": "echo 'install ok installed|1.10|all'",
        "apt-get": `echo "$*" >>${directory}/said; echo 'Remv demo-depends [1.0]'; echo 'Remv demo-tool [1.10]'; echo 'Inst demo-other (1 x)'`,
      });
      expect(await perform(shell, directory, operation, needed)).toBe(
        "would-remove-others removing demo-tool would also change: demo-depends +demo-other",
      );
      expect(said(directory)).toContain(" -s install demo-tool-\n");
      expect(said(directory).split("\n").length).toBe(2);
    }));
});

describe.each(SHELLS)("systemd operations on a node (%s %s)", (...shell) => {
  const user = { name: "agent.service", user: "no-such-user" };

  it("fail with manager-unreachable when the systemd instance is not running", () =>
    inDirectory(async (directory) => {
      const unit = { name: "a.service", user: null };
      const tools = fakeTools(directory, { systemctl: "exit 0" });
      const expected = existsSync("/run/systemd/system") ? "done" : /^manager-unreachable /;
      expect(await perform(shell, directory, { do: "start-unit", unit }, tools)).toEqual(
        expect.stringMatching(expected),
      );
      expect(await perform(shell, directory, { do: "start-unit", unit: user }, tools)).toMatch(/^manager-unreachable /);
      expect(await perform(shell, directory, { do: "reload-daemon", user: user.user }, tools)).toMatch(
        /^manager-unreachable /,
      );
    }));
});

describe("the shell code generated for operations", () => {
  const operations: NodeOperation[] = [
    ...["a.service", "b.service"].map((name) => ({ do: "start-unit", unit: { name, user: null } }) as const),
    { do: "stop-unit", unit: { name: "-.mount", user: "it's" } },
    { do: "remove-file", path: "/a 'b'" },
  ];

  it("defines each function once, and only those that are called", () => {
    const functions = operationFunctions(operations);
    expect(functions.match(/^rc_my_run\(\)/gm)).toHaveLength(1);
    expect(functions.match(/^rc_my_write\(\)/gm)).toHaveLength(1);
    expect(functions).not.toContain("apt-get");
    expect(operationFunctions([{ do: "clear-pending", unit: { name: "a.service", user: null } }])).toBe("");
  });

  it("has no clashing function names when different operations are combined", () => {
    const unit = { name: "a.service", user: null };
    const functions = operationFunctions([
      ...operations,
      { do: "remove-package", name: "x" },
      { do: "run-command", run: "x", creates: null },
      { do: "enable-unit", unit },
    ]);
    const names: readonly string[] = functions.match(/(?<=^ *)rc_\w+(?=\(\))/gm) ?? [];
    // This function is redefined for each systemd instance on purpose.
    expect(names.filter((name, at) => names.indexOf(name) !== at)).toEqual(["rc_my_manage"]);
  });

  it("quotes names that look like options or shell syntax", () => {
    expect(operations.slice(0, 3).map(renderOperation)).toEqual([
      "rc_my_run '' start a.service",
      "rc_my_run '' start b.service",
      "rc_my_stop 'it'\\''s' -.mount && rc_my_reset_failed 'it'\\''s' -.mount",
    ]);
  });

  it.each(SHELLS.map(([program]) => program as string))("passes the syntax check of %s", (program) => {
    const all = operationFunctions([...operations, { do: "remove-package", name: "x" }]);
    const { status, stderr } = spawnSync(program, program === "busybox" ? ["sh", "-n"] : ["-n"], { input: all });
    expect([status, stderr.toString()]).toEqual([0, ""]);
  });
});
