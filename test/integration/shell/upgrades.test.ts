import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { installed, needs, ROOT } from "../../support/needs.ts";
import { fakeTools } from "./fake-tools.ts";
import { perform } from "./perform.ts";

const SHELL = ["sh", "-s"];
const BACKUP = "v2/forward";
const PROGRAM = "#!/bin/sh\necho api 2.0.0\n";
/** An ELF header for a different architecture than this machine's. */
const ELF_FOR_ARM = `\x7fELF\x02\x01\x01${"\0".repeat(9)}\x02\0${process.arch === "arm64" ? "\x3e" : "\xb7"}\0${"\0".repeat(40)}`;
const hash = (text: string) => createHash("sha256").update(text, "latin1").digest("hex");
const artifacts = (url: string, text = PROGRAM) => [{ architecture: "any", url, sha256: hash(text) }] as const;

const isRoot = process.getuid?.() === 0;
let directory: string;
let api: string;
let config: string;
let server: Server;
let base: string;
let requests: string[] = [];

/** The server's responses, by path. */
const ANSWERS: Readonly<Record<string, readonly [status: number, type: string, text: string, to?: string]>> = {
  "/api": [200, "application/octet-stream", PROGRAM],
  "/moved": [302, "text/html", "<p>elsewhere</p>", "/api"],
  "/login": [200, "text/html", "<!DOCTYPE html><p>Log in</p>"],
  "/gone": [404, "text/html", "<p>Not found</p>"],
  "/busy": [429, "text/plain", "slow down"],
  "/api.tar": [200, "application/gzip", "\x1f\x8b\x08 and more"],
  "/arm": [200, "application/octet-stream", ELF_FOR_ARM],
  "/broken": [200, "application/octet-stream", "#!/no/such/interpreter\n"],
  "/old": [200, "application/octet-stream", "#!/bin/sh\necho api 1.9.0\n"],
  "/other": [200, "application/octet-stream", "#!/bin/sh\necho api 2.0.0, built again\n"],
};

beforeAll(async () => {
  server = createServer((request, response) => {
    const [status, type, text, to] = ANSWERS[request.url ?? ""] ?? [404, "text/plain", ""];
    requests.push(`${request.url}`);
    response.writeHead(status, {
      "content-type": type,
      "retry-after": "1",
      ...(to === undefined ? {} : { location: to }),
    });
    response.end(Buffer.from(text, "latin1"));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

beforeEach(() => {
  if (directory !== undefined) rmSync(directory, { recursive: true, force: true });
  // An upgrade refuses paths under /tmp, which any user can write.
  directory = mkdtempSync(isRoot ? "/root/rollcall-upgrade-" : join(tmpdir(), "rollcall-upgrade-"));
  api = join(directory, "bin/api");
  config = join(directory, "etc/api.conf");
  for (const path of ["bin", "etc"]) mkdirSync(join(directory, path));
  writeFileSync(api, "#!/bin/sh\necho api 1.0.0\n");
  chmodSync(api, 0o750);
  writeFileSync(config, "old\n");
  chmodSync(config, 0o640);
  requests = [];
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const run = (operations: NodeOperation | readonly NodeOperation[], before = "") =>
  perform(SHELL, directory, operations, before);
const keep = (): NodeOperation => ({
  do: "keep-backup",
  backup: BACKUP,
  paths: [api, config],
  profile: "api",
  keep: 3,
});
const fetch = (path: string, text?: string): NodeOperation => ({
  do: "fetch-program",
  path: api,
  artifacts: artifacts(`${base}${path}`, text),
});
const check = (text?: string): NodeOperation => ({
  do: "check-program",
  path: api,
  artifacts: artifacts(base, text),
  query: { run: `${api} --version`, program: api },
  version: "2.0.0",
});
const place = (...paths: string[]): NodeOperation => ({ do: "place-staged", paths });
const saved = (...parts: string[]) => join(directory, "state/upgrade-backup", BACKUP, ...parts);
/** Lists the files in the program's directory, except the program itself. */
const beside = () => readdirSync(join(directory, "bin")).filter((name) => name !== "api");
const inode = (path: string) => statSync(path).ino;

// The path safety checks need directories that root owns.
describe("a service upgrade on a node", () => {
  needs(ROOT);

  // upgrade-rollout/4.backup-does upgrade-rollout/17.backup-program upgrade-rollout/17.backup-configs
  // upgrade-rollout/17.backup-place upgrade-rollout/12.previous-checksum upgrade-rollout/4.backup-done
  it("backs up the binary and configs with their checksums, and only once", async () => {
    expect(await run(keep())).toBe("done");
    expect(readFileSync(saved("files", api), "utf8")).toContain("1.0.0");
    expect(statSync(saved("files", config)).mode & 0o777).toBe(0o640);
    expect(JSON.parse(readFileSync(saved("manifest.json"), "utf8"))).toEqual({
      [api]: hash(readFileSync(api, "utf8")),
      [config]: hash("old\n"),
    });
    const before = [inode(saved("manifest.json")), inode(saved("files", api))];
    expect(await run(keep())).toBe("done");
    expect([inode(saved("manifest.json")), inode(saved("files", api))]).toEqual(before);
  });

  // upgrade-rollout/17.backup-list upgrade-rollout/8.is-backed-up
  it("writes the backup's manifest last, and repeats a backup that has none", async () => {
    const tools = fakeTools(directory, {
      cp: `case "$*" in *api.conf*) exit 1 ;; esac\nPATH=\${PATH#*:}; exec cp "$@"`,
    });
    expect(await run(keep(), tools)).toMatch(/^write-failed/);
    expect([existsSync(saved("files", api)), existsSync(saved("manifest.json"))]).toEqual([true, false]);
    writeFileSync(saved("files", api), "half");
    expect(await run(keep())).toBe("done");
    expect(readFileSync(saved("files", api), "utf8")).toContain("1.0.0");
  });

  // upgrade-rollout/17.checksums
  it("restores nothing from a backup in which any file was modified", async () => {
    expect(await run(keep())).toBe("done");
    writeFileSync(saved("stopped"), "");
    writeFileSync(api, "new");
    writeFileSync(config, "new");
    writeFileSync(saved("files", config), "changed");
    const undo: NodeOperation = { do: "undo-files", backup: BACKUP, paths: [api, config] };
    expect(await run(undo)).toMatch(/^backup-damaged .*api\.conf is not what was saved; nothing was put back/);
    expect([readFileSync(api, "utf8"), readFileSync(config, "utf8"), beside()]).toEqual(["new", "new", []]);
  });

  // upgrade-rollout/4.acquire-done upgrade-rollout/4.install-done
  it("downloads and installs the binary only once, with the previous binary's mode", async () => {
    // Field case 114: with this umask, a new file would not be executable by other users.
    expect(await run([fetch("/moved"), fetch("/moved"), check(), place(api)], "umask 077\n")).toBe("done");
    expect([readFileSync(api, "utf8"), statSync(api).mode & 0o777, beside()]).toEqual([PROGRAM, 0o750, []]);
    const before = inode(api);
    expect(await run([fetch("/moved"), check(), place(api)])).toBe("done");
    expect([inode(api), requests]).toEqual([before, ["/moved", "/api"]]);
  });

  // upgrade-rollout/8.is-acquired upgrade-rollout/7.step
  it("downloads again when the staged file is partial or from another parcel", async () => {
    for (const left of [PROGRAM.slice(0, 9), "#!/bin/sh\necho api 3.0.0, which is longer than this one\n"]) {
      writeFileSync(join(directory, "bin/.download-api"), left);
      expect(await run(fetch("/api"))).toBe("done");
      expect(readFileSync(join(directory, "bin/.download-api"), "utf8")).toBe(PROGRAM);
    }
  });

  // upgrade-rollout/4.verify-does upgrade-rollout/4.verify-done
  it("verifies the staged binary's checksum again on every check", async () => {
    expect(await run([fetch("/api"), check()])).toBe("done");
    writeFileSync(join(directory, "bin/.download-api"), "#!/bin/sh\necho api 2.0.0, changed since\n");
    expect(await run(check())).toMatch(/^content-mismatch its sha256 is/);
  });

  const NO_CURL = `command() { [ "$*" != "-v curl" ] && type "$2" >/dev/null 2>&1; }\n`;
  // upgrade-rollout/3.target-checksum upgrade-rollout/8.verify
  describe.each([
    ["curl", "curl", () => ""],
    ["wget", "wget", () => NO_CURL],
    ["busybox's wget", "busybox", () => fakeTools(directory, { wget: 'exec busybox wget "$@"' }) + NO_CURL],
  ])("downloading with %s", (_name, program, setup) => {
    needs(installed(program));

    it.each([
      ["/login", "content-mismatch", /got a web page.* its sha256 is [0-9a-f]{64}, not [0-9a-f]{64}/],
      ["/gone", "fetch-failed", /404/],
      ["/busy", "fetch-later", /429/],
      ["/api.tar", "content-mismatch", /got a gzip archive/],
      ["/other", "content-mismatch", /gives another file than the one that was registered/],
    ])("fails for %s with %s and leaves no download behind", async (path, code, words) => {
      const said = await run(fetch(path), setup());
      expect(said).toMatch(new RegExp(`^${code} `));
      expect(said).toMatch(words);
      expect(beside().filter((name) => statSync(join(directory, "bin", name)).size > 20)).toEqual([]);
    });

    it("follows a redirect", async () => {
      expect(await run([fetch("/moved"), check()], setup())).toBe("done");
    });
  });

  it.each([
    // Field cases 105, 107 and 158.
    [
      "an archive, though its checksum is right",
      "\x1f\x8b\x08 and more",
      "/api.tar",
      /^wrong-program it is a gzip archive/,
    ],
    ["built for another architecture", ELF_FOR_ARM, "/arm", /^wrong-program it is made for (arm64|amd64)/],
    ["a library that is missing", "#!/no/such/interpreter\n", "/broken", /^wrong-program it cannot be started/],
    [
      "another version than the declared one",
      "#!/bin/sh\necho api 1.9.0\n",
      "/old",
      /^wrong-program it says: api 1\.9\.0/,
    ],
  ])("refuses a download before stopping the service: %s", async (_name, text, path, expected) => {
    expect(await run([fetch(path, text), check(text)])).toMatch(expected);
  });

  it("refuses to replace a binary that belongs to a system package", async () => {
    const tools = fakeTools(directory, { "dpkg-query": `echo "api-server: ${api}"` });
    expect(await run([fetch("/api"), check()], tools)).toMatch(/^package-owned .* belongs to the package api-server,/);
  });

  it("replaces a symlink's target and keeps the symlink", async () => {
    mkdirSync(join(directory, "opt"));
    writeFileSync(join(directory, "opt/real"), "old");
    rmSync(api);
    symlinkSync("../opt/real", api);
    expect(await run([keep(), fetch("/api"), place(api)])).toBe("done");
    expect([readFileSync(join(directory, "opt/real"), "utf8"), beside()]).toEqual([PROGRAM, []]);
    expect(readFileSync(saved("files", api), "utf8")).toBe("old");
  });

  // upgrade-rollout/8.write-config upgrade-rollout/4.configs-done
  it("keeps a config's mode, creates a new one with 0644, and skips an unchanged one", async () => {
    const fresh = join(directory, "etc/new.conf");
    const stage = (path: string): NodeOperation => ({ do: "stage-file", path, content: textContent("new\n") });
    const all = [stage(config), stage(fresh), place(config, fresh)];
    expect(await run(all, "umask 077\n")).toBe("done");
    expect([config, fresh].map((path) => [readFileSync(path, "utf8"), statSync(path).mode & 0o777])).toEqual([
      ["new\n", 0o640],
      ["new\n", 0o644],
    ]);
    const before = inode(config);
    expect(await run(all)).toBe("done");
    expect(inode(config)).toBe(before);
  });
});

describe("the health check after a service upgrade", () => {
  const unit = { name: "api.service", user: null };
  const watch = (application: string | null, sync: string | null = null): NodeOperation => ({
    do: "watch-service",
    unit,
    backup: BACKUP,
    waitMs: 30,
    restarts: 3,
    application,
    sync,
    check: "version:api",
    version: "2.0.0",
  });
  const systemctl = (state: string, pid = "7", restarts = "0") =>
    `printf 'ActiveState=%s\\nMainPID=%s\\nNRestarts=%s\\nExecMainStatus=1\\n' ${state} ${pid} ${restarts}`;
  const on = (script: string) => fakeTools(directory, { systemctl: script, journalctl: "echo no config" });

  it.each([
    // upgrade-rollout/18.degraded-ok
    ["degraded", null, /^done$/],
    // upgrade-rollout/18.syncing-ok upgrade-rollout/15.syncing
    ["ok", "syncing", /^done$/],
    // upgrade-rollout/18.application
    ["critical", "synced", /^unhealthy .*its application health is critical/],
    // upgrade-rollout/18.sync
    ["ok", "stalled", /^unhealthy .*its synchronisation has stalled/],
    ["", null, /^no-health-data health\.application says nothing/],
    ["ok", "starting", /^no-health-data health\.sync says starting/],
    ["what", "stalled", /^unhealthy /],
  ])("gives the expected verdict for application status %s and sync status %s", async (application, sync, expected) => {
    const line = (word: string | null) => (word === null ? null : `echo noise; echo ${word}`);
    const operation = watch(application === "" ? "true" : line(application), line(sync));
    expect(await run(operation, on(systemctl("active")))).toMatch(expected);
  });

  it.each([
    ["has failed", systemctl("failed"), /it ended \(exit status 1\); its log ends with: no config/],
    ["never finishes starting", systemctl("activating", "0", "2"), /it is still activating/],
    ["has a new PID at every check", `${systemctl("active", "$$")}`, /its process does not last/],
    ["was restarted too often", systemctl("active", "7", "3"), /it was restarted 3 times/],
  ])("fails when the service %s", async (_name, script, expected) => {
    expect(await run(watch(null), on(script))).toMatch(expected);
  });

  it.each([
    [
      "starting\\nWARNING overcommit\\nready\\nnew RDB format\\nWARNING huge pages\\nexiting",
      "ready | new RDB format | exiting",
    ],
    ["WARNING overcommit\\nWARNING no config", "WARNING no config"],
  ])("quotes no warning of the log %s, unless it has nothing else", async (log, quoted) => {
    const tools = fakeTools(directory, { systemctl: systemctl("failed"), journalctl: `printf '${log}\\n'` });
    expect((await run(watch(null), tools)).split("its log ends with: ")[1]).toBe(quoted);
  });
});
