import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";

const parent = mkdtempSync(join(tmpdir(), "rollcall-ssh-config-"));
afterAll(() => rmSync(parent, { recursive: true, force: true }));

/** Runs `ssh-config` for a fleet in a directory of this name. */
function configIn(name: string, node: object = {}, key = "") {
  const directory = join(parent, name);
  mkdirSync(join(directory, "roster/nodes"), { recursive: true });
  execFileSync("git", ["init", "-q", directory]);
  const files = {
    "fleet.yaml": { version: 3, counters: "written", generation: 1, defaults: { user: "ops" } },
    "nodes/gate.yaml": { name: "gate", class: "gate", address: "192.0.2.1" },
    "nodes/web.yaml": { name: "web", class: "web", address: "192.0.2.2", jump: "gate", ...node },
  };
  for (const [path, value] of Object.entries(files))
    writeFileSync(join(directory, "roster", path), JSON.stringify(value));
  const words = [resolve("dist/main.js"), "-C", directory, "ssh-config"];
  return {
    directory,
    ...spawnSync(process.execPath, words, { encoding: "utf8", env: { ...process.env, ROLLCALL_SSH_KEY_FILE: key } }),
  };
}

/** Returns the settings that OpenSSH would use. With -G it connects to nothing. */
function settingsOf(config: string, host: string): readonly string[] {
  const file = join(parent, "config");
  writeFileSync(file, config);
  return execFileSync("ssh", ["-T", "-G", "-F", file, host], { encoding: "utf8" }).split("\n");
}

it("OpenSSH reads the roster's values and the path of its host keys unchanged", () => {
  const { directory, stdout } = configIn(`a "b" %h \\ 'c' #d $e`, { address: "fe80::1%h0", port: 2222, user: "web$" });
  expect(settingsOf(stdout, "web")).toEqual(
    expect.arrayContaining([
      "hostname fe80::1%h0",
      "port 2222",
      "user web$",
      "proxyjump gate",
      "stricthostkeychecking true",
      `userknownhostsfile ${directory}/roster/known_hosts`,
    ]),
  );
});

it("with a key file, OpenSSH does not use up its attempts on the agent's other keys", () => {
  expect(settingsOf(configIn("key", {}, join(parent, "id")).stdout, "web")).toContain("identitiesonly yes");
  expect(settingsOf(configIn("agent").stdout, "web")).toContain("identitiesonly no");
});

it.each([
  ["a path with a line break", "a\nProxyCommand id", {}],
  ["an address with a second line", "address", { address: "web\n  ProxyCommand id" }],
  ["a user with an option", "user", { user: "ops -oProxyCommand=id" }],
])("%s is refused, and no configuration is printed", (_, name, node) => {
  const { status, stdout, stderr } = configIn(name, node);
  expect({ isRefused: status !== 0, stdout }).toEqual({ isRefused: true, stdout: "" });
  expect(stderr).toMatch(/would misread|must be a/);
});
