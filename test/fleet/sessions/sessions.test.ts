import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { sessionLine } from "../../../src/shell/session.ts";
import { isDeep, sampled } from "../../tiers.ts";
import { FleetRepository, fleetFile } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { expectToEnd, PATIENT, processesOf, runScript, startInTerminal, startScript } from "./shell-script.ts";

const SECRET = "correct-horse-battery";
const WORDS = ["a b", "it's", '"q"', "$HOME", "`id`", "$(id)", "a\\b\\", "", "*", "--json", "é\n!x", "%s"];
const ROLE = `role: talk
description: Writes to the journal.
version: 1
resources:
  - { type: file, path: /etc/talk, content: { secret_ref: "env:T" }, mode: "0600" }
  - { type: systemd_unit, name: talk.service, state: started }
`;

let fleet: Fleet;
let first: FleetNode;
let second: FleetNode;
let insideAddress: string;

beforeAll(async () => {
  fleet = await startFleet({ id: "sessions", nodes: 2 });
  [first, second] = fleet.nodes;
  insideAddress = (await second.exec("hostname -I")).stdout.trim();
});
afterAll(() => fleet?.stop());

/** With `hasJump`, the second node has an address that only the first one reaches. */
function fleetOf({ transport = "ssh2", hasJump = false, user = "ops", secrets = { T: SECRET } } = {}) {
  const repository = new FleetRepository(fleet, secrets);
  onTestFinished(() => repository.remove());
  const behind = hasJump ? { address: insideAddress, port: 22, jump: first.name } : {};
  repository.writeFleet({ talk: ROLE }, (node) => ({ transport, ...(node === second && { user, ...behind }) }));
  const insideKey = `${insideAddress} ${second.hostKey.type} ${second.hostKey.base64}\n`;
  repository.write({
    "roster/fleet.yaml": fleetFile().replace(" 10s", " 30s"),
    "roster/known_hosts": repository.read("roster/known_hosts") + insideKey,
  });
  return repository;
}

function withChangedHostKey(repository: FleetRepository): void {
  const keys = repository.read("roster/known_hosts").replaceAll(second.hostKey.base64, first.hostKey.base64);
  repository.write({ "roster/known_hosts": keys });
}

/** Logs a line as the role's service. */
async function say(node: FleetNode, text: string): Promise<void> {
  const said = await node.exec(
    `systemd-run -q --wait --unit=talk sh -c 'echo "$0"; sleep 0.2' '${text}'; journalctl --sync`,
  );
  expect(said.stderr).toBe("");
}

const ROUTES = [
  { transport: "ssh2", hasJump: true },
  { transport: "openssh", hasJump: true },
  { transport: "ssh2", hasJump: false },
  { transport: "openssh", hasJump: false },
];

describe.each(sampled(ROUTES, (_, index) => index === 0 || index === 3))("$transport, jump host: $hasJump", (route) => {
  test("arguments arrive unchanged, also through a login shell that is not POSIX", async () => {
    const repository = fleetOf({ ...route, user: "fishy" });
    const command = ["--", "sh", "-c", 'printf "%s\\0" "$@" >/tmp/words', "sh", ...WORDS];
    for (const start of [["ssh"], ["exec", "--sudo"]]) {
      await second.exec("rm -f /tmp/words");
      expect(await repository.start("/dev/null", ...start, second.name, ...command).ended).toMatchObject({ code: 0 });
      expect((await second.exec("cat /tmp/words")).stdout.split("\0").slice(0, -1)).toEqual(WORDS);
    }
  });

  test("ssh passes on binary input and output, errors and the exit code", async () => {
    const repository = fleetOf(route);
    repository.write({ ".git/in": randomBytes(5_000_000) });
    const ran = await runScript(
      repository,
      `rollcall ssh ${second.name} -- sh -c 'cat; echo bad >&2; exit 7' <in >out`,
    );
    expect(ran).toMatchObject({ code: 7, stderr: "bad\n" });
    const [sent, received] = ["in", "out"].map((name) => readFileSync(`${repository.directory}/.git/${name}`));
    expect(received.equals(sent)).toBe(true);
  });

  test("a closed pipe ends the command on the node", async () => {
    const ran = await runScript(fleetOf(route), `rollcall ssh ${second.name} --sudo -- yes closed-pipe | head -n 1`);
    expect(ran).toMatchObject({ stdout: "closed-pipe\n", stderr: "" });
    await expectToEnd(second, "yes closed-pipe");
  });

  test("a closed pipe leaves no follower, although no further line comes", async () => {
    await say(second, "the last line");
    const ran = await runScript(
      fleetOf(route),
      `timeout 60 rollcall logs talk ${second.name} -f --lines 1 | head -n 1; exit $PIPESTATUS`,
    );
    expect(ran).toMatchObject({ code: 0, stdout: expect.stringContaining("talk.service"), stderr: "" });
    await expectToEnd(second, "journalctl --quiet");
  });

  test("a command never takes an interrupted upload for the whole", async () => {
    await second.exec("rm -f /tmp/part /tmp/whole");
    const upload = `rollcall ssh ${second.name} --sudo -- sh -c 'cat >/tmp/part && mv /tmp/part /tmp/whole'`;
    const { child, ended } = startInTerminal(fleetOf(route), `{ echo half; sleep 999; } | ${upload}`);
    await expect.poll(async () => (await second.exec("cat /tmp/part")).stdout, PATIENT).toBe("half\n");
    child.stdin.write("\u0003");
    await ended;
    await expectToEnd(second, "cat >/tmp/part");
    expect((await second.exec("ls /tmp/part /tmp/whole")).stdout).toBe("/tmp/part\n");
  });

  test("ssh opens a shell that follows the terminal's size, passes Ctrl-C on, and restores the terminal", async () => {
    const script = `tty >tty; stty rows 30 cols 90; stty -g >before; rollcall ssh ${second.name}; echo "status $?"; stty -g >after`;
    const repository = fleetOf(route);
    const { child, prints, ended } = startInTerminal(repository, script);
    await prints(/ops@.*\$ /);
    child.stdin.write("stty size\r");
    await prints(/30 90/);
    await runScript(repository, 'stty -F "$(cat tty)" rows 41 cols 133');
    child.stdin.write("until [ \"$(stty size)\" = '41 133' ]; do sleep 0.1; done; echo re''sized; sleep 987\r");
    await prints(/resized/);
    await expect.poll(() => processesOf(second, "sleep 987"), PATIENT).not.toBe("");
    child.stdin.write("\u0003");
    await expectToEnd(second, "sleep 987");
    child.stdin.write("exit 5\r");
    expect((await ended).stdout).toContain("status 5");
    expect(repository.read(".git/after")).toBe(repository.read(".git/before"));
  });

  test("Ctrl-C in a terminal leaves no follower of logs on a node", async () => {
    const repository = fleetOf(route);
    const script = "trap : INT; stty -g >before; rollcall logs talk --follow; stty -g >after";
    const { child, prints, ended } = startInTerminal(repository, script);
    for (const node of fleet.nodes)
      await expect.poll(() => processesOf(node, "journalctl --quiet"), PATIENT).not.toBe("");
    const line = `followed-${randomBytes(4).toString("hex")}`;
    await say(second, line);
    await prints(new RegExp(line));
    child.stdin.write("\u0003");
    await ended;
    for (const node of fleet.nodes) await expectToEnd(node, "journalctl --quiet");
    expect(repository.read(".git/after")).toBe(repository.read(".git/before"));
  });

  test("a changed host key is refused, and the command does not run", async () => {
    const repository = fleetOf(route);
    withChangedHostKey(repository);
    const ran = await runScript(repository, `rollcall ssh ${second.name} -- touch /tmp/intruder`);
    expect(ran).toMatchObject({ code: 255, stdout: "", stderr: expect.stringContaining("host-key-changed") });
    expect((await second.exec("test -e /tmp/intruder")).code).toBe(1);
  });
});

test.each([true, false])(
  "scp reaches a node by name, and refuses a changed host key (jump host: %s)",
  async (hasJump) => {
    const repository = fleetOf({ hasJump });
    const copy = `rollcall ssh-config >config && scp -F config -o BatchMode=yes ${second.name}:/etc/machine-id id && cat id`;
    expect(await runScript(repository, copy)).toMatchObject({
      code: 0,
      stdout: (await second.exec("cat /etc/machine-id")).stdout,
    });
    withChangedHostKey(repository);
    expect(await runScript(repository, copy)).toMatchObject({
      stdout: "",
      stderr: expect.stringContaining("Host key verification failed"),
    });
  },
);

test("logs merges the nodes in order of time, and masks a secret or says that it cannot", async () => {
  await say(second, "order 1");
  await say(first, `order 2 ${SECRET} ${SECRET.replace("horse", "\u001b[1mhorse\u001b[0m")}`);
  await say(second, "order 3");
  const { code, stdout, stderr } = await runScript(fleetOf(), "rollcall logs role:talk --since 1h --service talk");
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const lines = [...stdout.matchAll(/^\d{4}-\S+Z (\S+ \S+ \| order \d)/gm)].map(([, line]) => line);
  expect(lines).toEqual([second, first, second].map(({ name }, index) => `${name} talk.service | order ${index + 1}`));
  expect(stdout).not.toContain(SECRET);
  const newest = await runScript(fleetOf(), `rollcall logs talk ${second.name} --since 1h --lines 3`);
  expect([/order 1/.test(newest.stdout), /order 3/.test(newest.stdout)]).toEqual([false, true]);
  const blind = await runScript(fleetOf({ secrets: {} }), "rollcall logs talk --lines 1");
  expect(blind).toMatchObject({ code: 0, stderr: expect.stringContaining("not masked: env:T") });
});

test("logs reads more services than sshd lets log in at once", async () => {
  const names = Array.from({ length: 16 }, (_, index) => `many${index}.service`);
  await first.exec(`for name in ${names.join(" ")}; do systemd-run -q --unit=$name true; done; journalctl --sync`);
  const repository = fleetOf();
  const resources = names.map((name) => ({ type: "systemd_unit", name, state: "started" }));
  repository.write({
    "host-roles/talk.yaml": JSON.stringify({ role: "talk", description: "Many.", version: 1, resources }),
  });
  const { code, stdout, stderr } = await runScript(repository, `rollcall logs talk ${first.name}`);
  expect({ code, stderr, missing: names.filter((name) => !stdout.includes(` ${name} | `)) }).toEqual({
    code: 0,
    stderr: "",
    missing: [],
  });
});

test("exec groups equal output, fails if one node fails, and leaves a note in the journal", async () => {
  const repository = fleetOf();
  const same = await runScript(repository, "rollcall exec --role talk -- printf 'a\\033[2Jb\\n'");
  expect(same.code).toBe(0);
  expect(same.stdout.match(/^ {2}a.+b$/gm)).toHaveLength(1);
  expect(same.stdout).not.toContain("\u001b");
  await first.exec("echo here >/tmp/only-first");
  const differing = await runScript(repository, "rollcall --json exec --all --parallel 1 -- cat /tmp/only-first");
  expect(differing.code).toBe(1);
  expect(JSON.parse(differing.stdout).nodes).toMatchObject([
    { node: first.name, outcome: "succeeded", exit_code: 0, stdout: "here\n" },
    { node: second.name, outcome: "failed", exit_code: 1, stderr: expect.stringContaining("No such file") },
  ]);
  const journal = (await first.exec("journalctl -t rollcall -o cat")).stdout;
  expect(journal).toMatch(/^\S.* ran cat$/m);
  expect(journal).not.toContain("only-first");
});

test("exec stops endless output at its timeout, keeps only the end, and kills a command that ignores SIGTERM", async () => {
  const command = `sh -c 'trap "" TERM PIPE; head -c 20000000 /dev/zero; while :; do echo endless; sleep 0.1; done'`;
  const ran = await runScript(fleetOf(), `rollcall --json exec ${first.name} --timeout 8s -- ${command}`);
  const [result] = JSON.parse(ran.stdout).nodes;
  expect({ code: ran.code, ...result }).toMatchObject({ code: 1, outcome: "timed-out", truncated: true });
  expect(result.stdout.length).toBeLessThanOrEqual(256 * 1024);
  await expectToEnd(first, "echo endless");
});

test("exec does not repeat a command whose connection is lost", async () => {
  const command = `sh -c 'echo ran >>/tmp/runs; pkill -KILL -f "^sshd: ops@"; sleep 30'`;
  const ran = await runScript(fleetOf(), `rollcall --json exec ${first.name} -- ${command}`);
  expect(JSON.parse(ran.stdout).nodes).toMatchObject([{ outcome: "unknown", exit_code: null }]);
  expect((await first.exec("cat /tmp/runs")).stdout).toBe("ran\n");
});

test("a dead node delays no other node's output", async () => {
  await say(second, "still alive");
  await first.freeze();
  onTestFinished(() => first.thaw());
  const repository = fleetOf();
  repository.write({ "roster/fleet.yaml": fleetFile().replace(" 10s", " 5m") });
  for (const command of ["exec --all -- echo still alive", "logs talk"]) {
    const { child, prints, ended } = startScript(repository, `exec rollcall ${command}`);
    await prints(/still alive/);
    expect(child.exitCode).toBeNull();
    child.kill("SIGINT");
    expect((await ended).signal).toBe("SIGINT");
  }
});

test("what a login shell prints stays out of a command's output", async () => {
  const ran = await runScript(fleetOf({ user: "noisy" }), `rollcall ssh ${second.name} -- printf '\\0dump'`);
  expect(ran).toMatchObject({ code: 0, stdout: "\0dump", stderr: expect.stringContaining("hello from .bashrc") });
});

test("an account that cannot become root is told so", async () => {
  const repository = fleetOf();
  const file = `roster/nodes/${first.name}.yaml`;
  repository.write({ [file]: `${repository.read(file)}become: none\n` });
  for (const command of [`ssh ${first.name} --sudo -- id`, `logs talk ${first.name}`]) {
    const { code, stdout, stderr } = await runScript(repository, `rollcall ${command}`);
    expect([code === 0, stdout, stderr]).toEqual([false, "", expect.stringContaining("needs root")]);
  }
});

test("a command survives if the SSH server's process belongs to root, as Dropbear's does", async () => {
  const request = { command: ["sh", "-c", "sleep 1; echo ok"], asRoot: false, container: null, input: "none" as const };
  const line = sessionLine({ become: "sudo" }, { ...request, operator: null });
  // Dropbear accepts 9,000 bytes, of which half are left for the operator's arguments.
  expect(line.length).toBeLessThan(4500);
  const ran = await first.exec('setsid -w runuser -u ops -- sh -c "$(cat)"', { stdin: line });
  expect(ran).toMatchObject({ code: 0, stdout: "\0ok\n" });
});

test("a lost connection stops only the command if the SSH server shares its session", async () => {
  const request = { command: ["sleep", "765"], asRoot: true, container: null, input: "none" as const, operator: null };
  await first.exec("cat >/tmp/line", { stdin: sessionLine({ become: "none" }, request) });
  // `sleep 654` stands for the server, and the inner shell for its process of one connection.
  const server = "sleep 654 & sh -c 'sh /tmp/line & until test -e /tmp/hang-up; do sleep 0.1; done'";
  await first.exec("cat >/tmp/server; setsid -f sh /tmp/server </dev/null >/dev/null 2>&1", { stdin: server });
  await expect.poll(() => processesOf(first, "sleep 1$"), PATIENT).not.toBe("");
  await first.exec("touch /tmp/hang-up");
  await expectToEnd(first, "sleep 765");
  expect(await processesOf(first, "sleep 654")).not.toBe("");
});

test("a timeout also stops a program that has left the process group", async () => {
  const { ended } = startScript(fleetOf(), `rollcall exec ${first.name} --timeout 8s -- timeout 303 sleep 303`);
  await expect.poll(() => processesOf(first, "timeout 303"), PATIENT).toMatch(/^\d+ timeout/m);
  await ended;
  await expectToEnd(first, "sleep 303");
});

test("a timeout stops a background process that holds the output, and a finished command leaves a detached one", async () => {
  const exec = `rollcall exec ${first.name} --timeout 8s -- sh -c`;
  const { ended } = startScript(fleetOf(), `${exec} 'sleep 405 >/dev/null 2>&1 &' && ${exec} 'sleep 404 & echo begun'`);
  expect(await ended).toMatchObject({ code: 1, stdout: expect.stringMatching(/exit 0[\s\S]*timed-out.*\n {2}begun/) });
  await expectToEnd(first, "sleep 404");
  expect(await processesOf(first, "sleep 405")).toMatch(/^\d+ sleep 405\n$/);
});

test("exec gives piped input to every node, also to one that starts later", async () => {
  const repository = fleetOf();
  repository.write({ ".git/in": randomBytes(300_000) });
  const ran = await runScript(
    repository,
    "cat in | rollcall exec --all --parallel 1 -- dd of=/tmp/piped >&2 && cksum <in",
  );
  for (const node of fleet.nodes)
    expect(ran).toMatchObject({ code: 0, stdout: (await node.exec("cksum </tmp/piped")).stdout });
});

if (isDeep)
  test("exec stops at endless input, and starts no further node", async () => {
    const ran = await runScript(fleetOf(), "yes | rollcall exec --all --parallel 1 -- sh -c 'wc -c >/tmp/counted'");
    expect(ran).toMatchObject({ code: 1, stderr: expect.stringContaining("exceeds 256 MiB") });
    await expectToEnd(first, "wc -c");
    expect(await first.exec("cat /tmp/counted")).toMatchObject({ code: 0, stdout: "" });
    expect((await second.exec("test -e /tmp/counted")).code).toBe(1);
  });

test("-n leaves the input to the next reader, and a shell without a terminal reads a script", async () => {
  const readers = "rollcall ssh n1 -n -- cat; rollcall exec n1 -n -- cat >&2; rollcall ssh n1 --sudo";
  expect(await runScript(fleetOf(), `echo 'pwd; exit 4' | { ${readers}; }`)).toMatchObject({
    code: 4,
    stdout: "/root\n",
  });
});

test("input arrives whole on a node whose dd cannot wait for full blocks", async () => {
  const stdin = '#!/bin/sh\ncase $* in *iflag*) exit 1 ;; esac\nexec /bin/dd "$@"\n';
  await first.exec("cat >/usr/local/bin/dd; chmod 755 /usr/local/bin/dd", { stdin });
  onTestFinished(async () => void (await first.exec("rm /usr/local/bin/dd")));
  expect(await runScript(fleetOf(), "seq 20000 | rollcall ssh n1 -- cat | cmp - <(seq 20000)")).toMatchObject({
    code: 0,
  });
});

test("a script given as one word gets a hint, and its text stays out of the journal", async () => {
  const ran = await runScript(fleetOf(), "rollcall exec n1 -- 'PASSWORD=hunter2 psql'");
  expect(ran).toMatchObject({ code: 1, stdout: expect.stringContaining("-- sh -c 'SCRIPT'") });
  expect((await first.exec("journalctl --sync; journalctl -t rollcall -o cat -n 1")).stdout).toMatch(
    / ran PASSWORD\n$/,
  );
});

test("a timeout beyond the range of a timer does not end the command at once", async () => {
  expect(await runScript(fleetOf(), "rollcall exec n1 --timeout 1000h -- true")).toMatchObject({ code: 0, stderr: "" });
});

test("logs names a node whose connection is lost, and follows the others until its reader leaves", async () => {
  const { child, said, prints, ended } = startScript(fleetOf(), "exec rollcall logs talk --follow");
  for (const node of fleet.nodes)
    await expect.poll(() => processesOf(node, "journalctl --quiet"), PATIENT).not.toBe("");
  await first.exec('pkill -KILL -f "^sshd: ops@"');
  await expect.poll(() => said.stderr, PATIENT).toMatch(/n1: .*connection was lost.*run the command again/);
  await say(second, "after the loss");
  await prints(/after the loss[\s\S]*Deactivated/);
  child.stdout.destroy();
  expect((await ended).code).toBe(1);
  await expectToEnd(second, "journalctl --quiet");
});

test("ssh-config reaches a node by its alias, through the proxy that ROLLCALL_SSH_CONFIG has for its address", async () => {
  const repository = fleetOf({ transport: "openssh", hasJump: true });
  const file = `roster/nodes/${second.name}.yaml`;
  repository.write({ [file]: repository.read(file).replace(/^jump:.*/m, "aliases: [inner]") });
  const script = `export ROLLCALL_SSH_CONFIG=$(mktemp '/tmp/own config.XXXXXX'); trap 'rm "$ROLLCALL_SSH_CONFIG"' EXIT
    printf '%s\\n' 'Host ${insideAddress}' 'User nobody' 'ProxyCommand ssh -F config -W %h:%p n1' >"$ROLLCALL_SSH_CONFIG"
    rollcall ssh-config >config && ssh -F config -o BatchMode=yes -o ConnectTimeout=30 inner 'echo $USER $SSH_CLIENT'`;
  const proxy = (await first.exec("hostname -I")).stdout.trim();
  expect(await runScript(repository, script)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`ops ${proxy} `),
  });
});

test("ssh and exec work while a role is invalid", async () => {
  const repository = fleetOf();
  repository.write({ "host-roles/talk.yaml": "role: [" });
  const ran = await runScript(
    repository,
    `rollcall ssh ${first.name} -- id -un && rollcall exec --all --sudo -- id -un`,
  );
  expect(ran).toMatchObject({ code: 0, stdout: expect.stringMatching(/^ops\n.*\n {2}root\n/) });
});

test.each([
  ["exec -- touch /tmp/unasked", /no node is selected/],
  ["ssh n1 grep -C 3 root /etc/passwd", /after --/],
  ["ssh n1 echo checkout -- file", /after --/],
  ["exec --all", /no command is given/],
  ["exec nowhere -- true", /nowhere[\s\S]*n1/],
  ["ssh nowhere", /nowhere[\s\S]*n1/],
  ["exec --role other -- true", /other[\s\S]*talk/],
  ["logs role:other", /other[\s\S]*role:talk/],
  ["logs talk --service other", /other[\s\S]*talk\.service/],
])("rollcall %s is refused with what exists", async (line, message) => {
  const { code, stdout, stderr } = await fleetOf().rollcall(...line.split(" "));
  expect({ code, text: stdout + stderr }).toEqual({ code: 64, text: expect.stringMatching(message) });
});

test("exec mentions a freeze, and runs anyway", async () => {
  const repository = fleetOf();
  repository.commit();
  expect(await repository.rollcall("freeze", "--reason", "the site is down")).toMatchObject({ code: 0 });
  const ran = await runScript(repository, `rollcall exec ${first.name} -- true`);
  expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining("the site is down") });
});

test("a failed change offers the logs that explain it", async () => {
  const repository = fleetOf();
  const unit =
    "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c 'echo no database; sleep 0.2; exit 1'\n";
  const resources = [
    { type: "file", path: "/etc/systemd/system/crash.service", content: unit },
    { type: "systemd_unit", name: "crash.service", state: "started" },
  ];
  repository.write({
    "host-roles/talk.yaml": JSON.stringify({ role: "talk", description: "Fails.", version: 1, resources }),
  });
  repository.commit();
  const [, offered = ""] = /its logs: (rollcall logs .*)/.exec((await repository.rollcall("reconcile")).stdout) ?? [];
  expect((await runScript(repository, offered)).stdout).toContain("crash.service | no database");
  expect((await repository.rollcall("apply", first.name)).stdout).toContain(
    `its logs: rollcall logs role:talk ${first.name} --failed\n`,
  );
});
