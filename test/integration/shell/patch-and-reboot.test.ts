import { mkdirSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import patchFunctions from "../../../src/shell/functions/patch.sh";
import rebootFunctions from "../../../src/shell/functions/reboot.sh";
import { RUNNING_UNIT_FUNCTIONS } from "../../../src/shell/functions/running-units.ts";
import { answerOf, inDirectory } from "../../support/shell/real-shells.ts";
import { fakeTools } from "./fake-tools.ts";
import { perform } from "./perform.ts";

const SHELL = ["sh", "-s"];

/** Runs shell with these fake programs, and returns the lines that it prints. */
function linesOf(script: string, tools: Record<string, string>): Promise<string[]> {
  return inDirectory(async (directory) => {
    const body = `${fakeTools(directory, tools)}${RUNNING_UNIT_FUNCTIONS}\n${rebootFunctions}\nrc_section result\n${script}\n:`;
    const { frame } = await answerOf(SHELL, body, `${directory}/state`);
    return (frame.sections.get("result") ?? "no result").split("\n").filter((line) => line !== "");
  });
}

describe("a patch after an attempt that timed out", () => {
  /** The fake dpkg ends the patch before it can reach this machine's packages. */
  const patchAgain = (isResumed: boolean, hasTimedOut: boolean) =>
    inDirectory(async (directory) => {
      const home = `${directory}/state/patches/fix`;
      mkdirSync(home, { recursive: true });
      if (hasTimedOut) writeFileSync(`${home}/timeout`, "it stopped at: Setting up app\n");
      const attempt = { isResumed };
      const operation = { do: "patch-packages", receipt: "patches/fix", updates: "all", exclude: [], attempt } as const;
      const tools = fakeTools(directory, {
        "dpkg-query": "echo began >&2; exit 2",
        "apt-get": "exit 1",
        dnf: "exit 1",
      });
      return perform(SHELL, directory, operation, tools);
    });
  const began = expect.stringMatching(/^package-failed .*began$/);

  it.each([
    ["reports the timeout that no run has seen", true, true, "step-timeout it stopped at: Setting up app"],
    ["begins again once the timeout was reported", false, true, began],
    ["goes on if it was only killed", true, false, began],
  ])("%s", async (_title, isResumed, hasTimedOut, result) => {
    expect(await patchAgain(isResumed, hasTimedOut)).toEqual(result);
  });
});

describe("a reboot into kernel 6.2", () => {
  const MISSING = [expect.stringMatching(/^kernel 6.2 lacks the DKMS module zfs; install the headers/)];

  it.each([
    ["zfs/2.1, 6.1, x86_64: installed", MISSING],
    ["zfs, 2.1, 6.1, x86_64: installed (original_module exists)", MISSING],
    ["zfs/2.1, 6.1, x86_64: installed\nzfs/2.1, 6.2, x86_64: built", MISSING],
    ["zfs/2.1, 6.1, x86_64: installed\nzfs/2.2, 6.2, x86_64: installed", []],
    ["zfs/2.1, 6.1, x86_64: installed\nzfs/2.1, 6.2, x86_64: installed-weak from 6.1", []],
    ["zfs/2.1, 6.0, x86_64: installed\nother/1: added", []],
  ])("is refused only for a module that it would lose, if DKMS says %j", async (status, expected) => {
    const tools = { dkms: `echo '${status}'`, uname: "echo 6.1", systemctl: "exit 3" };
    const script = `rc_newer_kernel() { echo 6.2; }; rc_boot_obstacles | grep DKMS`;
    expect(await linesOf(script, tools)).toEqual(expected);
  });
});

it.each([
  ["release v=12,o=Debian,a=oldstable-security,n=bookworm-security,l=Debian-Security,c=main", true],
  ["release v=24.04,o=Ubuntu,a=noble-security,n=noble,l=Ubuntu,c=main", true],
  ["release a=security,c=", true],
  ["500 http://mirror.example.org/debian-security stable/main amd64 Packages", true],
  ["500 http://mirror.example.org/security ./ Packages", true],
  ["500 http://mirror.example.org/apt trixie-security/main amd64 Packages", true],
  ["500 https://acmesecurity.example.org/deb generic/main amd64 Packages", false],
  ["500 https://packages.example.org/acme-security/deb stable/main amd64 Packages", false],
  ["release o=Acme Security,a=stable,l=Acme Security,c=main", false],
])("the source %j has the distribution's security updates: %s", async (line, expected) => {
  const script = `${patchFunctions}\nrc_pa_apt_has_security_source && echo true || echo false`;
  expect(await linesOf(script, { "apt-cache": `echo ' ${line}'` })).toEqual([String(expected)]);
});

describe("containers", () => {
  const podman = "exit 0";

  it("are expected to stay unless they are jobs, or something else manages them", async () => {
    const docker = `[ "$1" = ps ] && echo id || printf '%s\\n' '/web false no - {}' '/job true no - {}' \\
'/pod false no - {"io.kubernetes.pod.name":"a"}' '/once false no shop {"com.docker.compose.oneoff":"True"}' \\
'/db false always shop {"com.docker.compose.oneoff":"False"}'`;
    const lines = await linesOf("rc_describe_running_containers", { docker, podman, systemctl: "exit 0" });
    expect(lines).toEqual(["container docker/web no -", "container docker/db always shop"]);
  });

  it.each([
    ["echo running no", []],
    ["echo exited no", ["manual docker/web /run/docker.pid"]],
    ["echo exited unless-stopped", ["failed docker/web"]],
    ["echo restarting on-failure", ["failed docker/web"]],
    ['[ "$1" = ps ]', ["manual docker/web"]],
    ["exit 1", ["failed docker/web"]],
  ])("are judged by the engine's answer: %s", async (docker, expected) => {
    expect(await linesOf("echo docker/web | rc_list_down_units", { docker, systemctl: "exit 0" })).toEqual(expected);
  });

  it("of Podman need its service to start at boot", async () => {
    const script = "rc_engine_is_up() { :; }; echo podman/web | rc_list_down_units; rc_print_unit_log podman/web";
    expect(await linesOf(script, { podman: '[ "$1" = logs ] || echo exited always', systemctl: "exit 1" })).toEqual([
      "failed podman/web",
      expect.stringContaining("until podman-restart.service is enabled"),
    ]);
  });

  it("are down while Docker is, which is not started by asking it", async () => {
    const tools = { docker: "echo running always", systemctl: "exit 3" };
    expect(await linesOf("echo docker/web | rc_list_down_units; rc_print_unit_log docker/web", tools)).toEqual([
      "failed docker/web",
      "docker is not running",
    ]);
  });
});
