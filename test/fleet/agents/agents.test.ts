import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { gitRepository } from "../../../src/adapters/git/git-repository.ts";
import { runAgentAttach } from "../../../src/features/agents/agent-terminal.ts";
import type { AgentStatus } from "../../../src/units/agents/agent-status.ts";
import { RELEASED_SESSION_SCRIPT, SESSION_PROGRAM } from "../../../src/units/agents/session-script.ts";
import { FleetRepository, type Ran } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { limitMemory } from "./out-of-memory.ts";

const SECRET = "zz-secret-of-the-critic";
const TMUX = "tmux -S /run/rollcall-agents/tmux.sock";

/** The agents only idle. No test touches `witness`, so its PID shows whether unrelated agents were restarted. */
const AGENTS = [
  { name: "witness", user: "critic", launch: { command: "exec sleep infinity" }, env: { T: { secret_ref: "env:T" } } },
  ...["renamed", "edited", "taken"].map(running),
  // This agent keeps running after its terminal closes.
  { ...running("closed"), launch: { command: "trap '' HUP; while :; do sleep 999; done" } },
  { ...running("ended"), launch: { command: "exec cat" } },
  { name: "hungry", launch: { command: "read -r go; exec tail /dev/zero", restart: "never" } },
  { ...running("idle"), desired_state: "stopped" },
  { ...running("off"), enabled: "false" },
];

const NEWER_TMUX = `#!/bin/sh
server=$(systemctl show -p MainPID --value rollcall-agents)
if [ "$server" != 0 ] && ! grep -qz '^NEW=' "/proc/$server/environ" && [ "$1" != -D ]; then
  echo 'protocol version mismatch (client 9, server 8)' >&2
  exit 1
fi
NEW=1 exec /usr/bin/tmux-new "$@"
`;

function running(name: string) {
  return { name, launch: { command: "while :; do sleep 999; done" } };
}

let fleet: Fleet;
let node: FleetNode;
let repository: FleetRepository;

beforeAll(async () => {
  fleet = await startFleet({ id: "agents", nodes: 1, disk: "xfs" });
  [node] = fleet.nodes as [FleetNode];
  repository = new FleetRepository(fleet, { T: SECRET });
  repository.writeFleet({}, () => ({ agents: AGENTS }));
  const fleetText = repository.read("roster/fleet.yaml");
  repository.write({ "roster/fleet.yaml": `${fleetText}fleet: { id: 7c1f0a3b5d7e9f10 }\n` });
  repository.commit();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

const run = async (command: string): Promise<string> => (await node.exec(command)).stdout;
const apply = (): Promise<Ran> => repository.rollcall("apply");
const processOf = (agent: string) => run(`systemctl show -p MainPID --value rollcall-agent@${agent}`);

/** Returns the finding codes of each agent that has drifted. */
async function codes(): Promise<Readonly<Record<string, string>>> {
  const { code, stdout } = await repository.rollcall("--json", "agent", "status");
  const { agents } = JSON.parse(stdout) as { agents: readonly AgentStatus[] };
  expect(code).toBe(0);
  const differing = agents.filter(({ findings }) => findings.length > 0);
  return Object.fromEntries(
    differing.map(({ agent, findings }) => [agent ?? "node", [...new Set(findings.map((one) => one.code))].join(" ")]),
  );
}

async function edit(...words: string[]): Promise<void> {
  const { code, stderr } = await repository.rollcall("node", "agent", ...words);
  expect([code, stderr]).toEqual([0, ""]);
  repository.commit();
}

describe("terminal agents on a real node", () => {
  // fleet-state/3.disabled-wins, fleet-state/1.derived-env, fleet-state/1.derived-session, fleet-state/1.derived-service, fleet-state/4.plan-dry-run
  it("a dry run lists them, and the first apply starts each in a tmux session of its name", async () => {
    const dry = await repository.rollcall("apply", "--dry-run");
    expect([dry.code, dry.stdout]).toEqual([1, expect.stringContaining("session:witness")]);
    expect(await run("ls /etc/rollcall 2>&1")).toContain("No such file");
    const { code, stdout } = await apply();
    expect([code, stdout]).toEqual([0, expect.stringContaining("1 converged")]);
    const up = AGENTS.filter((one) => !["idle", "off"].includes(one.name)).map(({ name }) => name);
    expect((await run(`${TMUX} ls -F '#{session_name}'`)).trim().split("\n").sort()).toEqual(
      [...up, "rollcall-holder"].sort(),
    );
    expect(await run("systemctl cat rollcall-agent@idle.service")).toContain("EnvironmentFile=");
    await run("touch -d 2020-01-01 /run/rollcall-agent/witness/heartbeat");
    // fleet-state/1.heartbeat-apart, fleet-state/3.heartbeat-stale
    expect((await repository.rollcall("agent", "verify")).code).toBe(0);
  });

  it("apply keeps an earlier release's session script, and installs the current one if it is deleted", async () => {
    const witness = await processOf("witness");
    await node.exec(`cat >${SESSION_PROGRAM}`, { stdin: RELEASED_SESSION_SCRIPT });
    expect(await codes()).toEqual({});
    expect(await apply()).toMatchObject({ code: 0 });
    expect(await run(`cat ${SESSION_PROGRAM}; rm ${SESSION_PROGRAM}`)).toBe(RELEASED_SESSION_SCRIPT);
    expect(await apply()).toMatchObject({ code: 0 });
    expect(await run(`cat ${SESSION_PROGRAM}`)).toContain(" -NS ");
    expect(await processOf("witness")).toBe(witness);
  });

  it("agent attach connects a terminal to the agent's tmux session until it is detached", async () => {
    let line = "";
    const attach = async (_target: unknown, words: string) => {
      line = words;
      return 0;
    };
    const ports = { repository: gitRepository(repository.directory), io: { isInteractive: true } };
    await runAgentAttach({ ...ports, terminal: { attach, run: () => expect.fail() } }, `${node.name}/witness`, false);
    await node.exec("cat >/run/attach; chmod 644 /run/attach", { stdin: line });
    const { stdout } = await node.exec(`mkfifo /run/keys
runuser -u ops -- env TERM=xterm script -qec "sh /run/attach" /dev/null </run/keys &
exec 7>/run/keys
for turn in $(seq 50); do ${TMUX} list-clients | grep witness && break; sleep 0.1; done
${TMUX} detach-client -s witness
wait`);
    expect(stdout).toContain("witness [80x24 xterm] (attached");
    expect(stdout).toContain("detached (from session witness)");
  });

  // fleet-state/5.no-secrets
  it("their secrets are hidden from other users, from doctor's output and from observed state", async () => {
    const others = ["agents", "rollcall-tmux", "deploy"].map(
      (user) =>
        `setpriv --reuid=${user} --regid=nogroup --clear-groups sh -c 'grep -rsl ${SECRET.slice(0, 9)} /etc /run /tmp /var/log /proc/[0-9]*/environ /proc/[0-9]*/cmdline; systemctl show "rollcall-agent@*"; ${TMUX} show-environment -g'`,
    );
    const seen = await run(`(${others.join("; ")}) 2>&1; ${TMUX} show-environment -g; journalctl; ps axww`);
    expect(seen).toContain("rollcall-agent@witness");
    expect(seen).not.toContain(SECRET);
    const doctor = await repository.rollcall("agent", "doctor");
    expect(doctor.stdout + doctor.stderr + repository.git("grep", "-h", "", "observed")).not.toContain(SECRET);
  });

  // fleet-state/1.one-authority, fleet-state/1.write-identity, fleet-state/1.observe-systemd, fleet-state/1.observe-tmux
  // fleet-state/1.observe-unmanaged, fleet-state/3.drift-file-differs, fleet-state/3.drift-file-missing, fleet-state/3.missing-session
  // fleet-state/3.unexpected-session, fleet-state/3.disabled-running, fleet-state/3.unmanaged, fleet-state/4.status, fleet-state/4.doctor
  it("status reports a code for each fault, and one apply fixes all without restarting healthy agents", async () => {
    const witness = await processOf("witness");
    const files = await run("sha256sum /etc/rollcall/agents/*");
    await run(`${TMUX} kill-session -t =closed; ${TMUX} rename-session -t =renamed mine; ${TMUX} send-keys -t =ended: C-d
${TMUX} new-session -d -s scribe 'sleep 9999'; tmux -L other new-session -d -s idle 'sleep 9999'
systemctl start rollcall-agent@idle rollcall-agent@off; systemctl disable rollcall-agent@taken
echo X=zz-value >>/etc/rollcall/agents/edited.env.generated; rm /etc/rollcall/agents/hungry.env.generated
while systemctl -q is-active rollcall-agent@ended; do sleep 0.1; done`);
    const found = {
      node: "unmanaged",
      closed: "missing-session",
      renamed: "missing-session",
      ended: "missing-session",
      idle: "unexpected-session",
      off: "disabled-running",
      taken: "boot-drift",
      edited: "projection-drift",
      hungry: "projection-drift",
    };
    expect(await codes()).toEqual(found);
    const doctor = await repository.rollcall("agent", "doctor");
    expect([doctor.code, doctor.stdout]).toEqual([0, expect.stringContaining("declares it stopped")]);
    // fleet-state/5.bounded-diagnostics
    expect([doctor.stdout.includes("vars, X"), doctor.stdout.includes("zz-value")]).toEqual([true, false]);
    // fleet-state/4.verify-read-only, fleet-state/1.observation-read-only
    expect([
      (await repository.rollcall("agent", "verify")).code,
      await codes(),
      repository.git("status", "--porcelain"),
    ]).toEqual([1, found, ""]);
    const { code, stdout } = await apply();
    expect([code, stdout]).toEqual([0, expect.stringContaining("1 converged")]);
    expect(await codes()).toEqual({ node: "unmanaged" });
    // fleet-state/1.derived-env-reproducible, fleet-state/3.drift-file-response
    expect(await run("sha256sum /etc/rollcall/agents/*")).toBe(files);
    expect(await processOf("witness")).toBe(witness);
    // fleet-state/2.limit-socket, fleet-state/2.limit-roster-names
    expect(await run(`${TMUX} has-session -t =scribe && tmux -L other has-session -t =idle && echo untouched`)).toBe(
      "untouched\n",
    );
    // fleet-state/4.verify-unmanaged
    expect((await repository.rollcall("agent", "verify")).code).toBe(1);
    await run(`${TMUX} kill-session -t =scribe`);
    expect((await repository.rollcall("agent", "verify")).code).toBe(0);
  });

  // fleet-state/5.partial-projection
  it("an environment file that could not be written fails the apply and is written by the next one", async () => {
    const file = "/etc/rollcall/agents/edited.env.generated";
    await run(`echo X=1 >>${file}; rm /etc/rollcall/agents/hungry.env.generated; mount --bind ${file} ${file}`);
    expect([(await apply()).code, repository.git("status", "--porcelain")]).toEqual([1, ""]);
    expect(await codes()).toEqual({ edited: "projection-drift" });
    await run(`umount ${file}`);
    expect([(await apply()).code, await codes()]).toEqual([0, {}]);
  });

  it("a crashed agent restarts automatically while the others keep running", async () => {
    const [witness, before] = [await processOf("witness"), await processOf("taken")];
    await run(`kill -9 $(pgrep -P ${before.trim()}); while [ "$(systemctl show -p MainPID --value rollcall-agent@taken)" = ${before.trim()} ]; do sleep 0.1; done
until systemctl -q is-active rollcall-agent@taken; do sleep 0.1; done`);
    expect([await codes(), await processOf("witness")]).toEqual([{}, witness]);
    expect(await processOf("taken")).not.toBe(before);
  });

  it("an agent that keeps exiting is a finding with its exit status, and leaves no failed unit when it is removed", async () => {
    await edit("add", node.name, "flaky", "launch.command=trap '' TERM; read -r code; exit $code");
    expect((await apply()).code).toBe(0);
    for (let restarts = 1; restarts <= 2; restarts++)
      await run(`${TMUX} send-keys -t =flaky: 7 Enter
until [ "$(systemctl show -p NRestarts -p ActiveState --value rollcall-agent@flaky | sort | xargs)" = '${restarts} active' ]; do sleep 0.1; done`);
    expect((await repository.rollcall("agent", "status")).stdout).toMatch(/crash-loop.*exit status 7/);
    await edit("remove", node.name, "flaky");
    expect((await apply()).code).toBe(0);
    expect(await run("systemctl --failed --no-legend | grep flaky")).toBe("");
  });

  it("an agent that has failed for good leaves no failed unit when it is removed", async () => {
    await edit("add", node.name, "once", "launch.command=read -r code; exit $code", "launch.restart=never");
    expect((await apply()).code).toBe(0);
    await run(`${TMUX} send-keys -t =once: 7 Enter
until systemctl is-failed -q rollcall-agent@once; do sleep 0.1; done`);
    await edit("remove", node.name, "once");
    expect((await apply()).code).toBe(0);
    expect(await run("systemctl --failed --no-legend | grep once")).toBe("");
  });

  it("an agent killed for lack of memory is reported as missing-session, and apply restarts only it", async () => {
    const others = () =>
      run(`for name in $(ls /etc/rollcall/agents | cut -d. -f1 | grep -v hungry); do
systemctl show -p MainPID --value rollcall-agent@$name; done; pgrep -x tmux`);
    const before = await others();
    const unlimited = limitMemory(node, "rollcall-agent@hungry.service");
    await run(
      `${TMUX} send-keys -t =hungry: Enter; while systemctl -q is-active rollcall-agent@hungry; do sleep 0.1; done`,
    );
    unlimited();
    expect([await codes(), await processOf("hungry")]).toEqual([{ hungry: "missing-session" }, "0\n"]);
    expect([(await apply()).code, await codes(), await others()]).toEqual([0, {}, before]);
  });

  // fleet-state/2.closed-ownership, fleet-state/2.closed-path, fleet-state/2.limit-holder, fleet-state/1.observe-holder
  // fleet-state/3.unexpected-session-response, fleet-state/4.preconditions-first, fleet-state/4.verify-ownership
  it("apply fails and changes nothing when a session has the wrong owner or the directory is unsafe", async () => {
    const edited = "echo Y=2 >>/etc/rollcall/agents/taken.env.generated";
    await run(`${edited}; systemctl stop rollcall-agent@taken; ${TMUX} new-session -d -s taken 'sleep 9999'
d=/run/systemd/system/rollcall-agent@edited.service.d; mkdir $d; printf '[Service]\\nExecStart=\\nExecStart=/bin/id\\n' >$d/x.conf; systemctl daemon-reload`);
    expect(await codes()).toMatchObject({
      taken: expect.stringContaining("ownership-mismatch"),
      edited: "ownership-mismatch",
    });
    expect((await apply()).code).toBe(1);
    expect(
      await run(
        `grep -c Y=2 /etc/rollcall/agents/taken.env.generated; ${TMUX} list-panes -t =taken -F '#{pane_start_command}'`,
      ),
    ).toMatch(/^1\n.*sleep 9999/);
    await run(`${TMUX} kill-session -t =taken; chmod 0777 /etc/rollcall/agents
rm -r /run/systemd/system/rollcall-agent@edited.service.d; systemctl daemon-reload`);
    const all = await codes();
    expect(Object.keys(all)).toHaveLength(AGENTS.length + 1);
    expect(Object.values(all).every((words) => words.includes("unsafe-path"))).toBe(true);
    expect((await apply()).code).toBe(1);
    expect(await run("grep -c Y=2 /etc/rollcall/agents/taken.env.generated; stat -c %a /etc/rollcall/agents")).toBe(
      "1\n777\n",
    );
    await run(
      `chmod 0700 /etc/rollcall/agents; ${TMUX} kill-session -t =rollcall-holder; ${TMUX} new-session -d -s rollcall-holder 'sleep 9999'`,
    );
    expect(await codes()).toMatchObject({ node: "ownership-mismatch", witness: "ownership-mismatch" });
    await run(`${TMUX} kill-session -t =rollcall-holder`);
    expect((await apply()).code).toBe(0);
    expect(await codes()).toEqual({});
  });

  // fleet-state/5.lifecycle-failure, fleet-state/4.verify-drift
  // fleet-state/2.limit-holder
  it("apply leaves another tmux server alone that has taken the socket while the agents' server was stopped", async () => {
    await run(`systemctl stop rollcall-agents; install -d -o rollcall-tmux /run/rollcall-agents
systemd-run -q -u other-tmux -p User=rollcall-tmux -p Type=forking -E SHELL=/bin/sh ${TMUX} new -d -s mine 'sleep 9999'`);
    expect(await codes()).toMatchObject({ node: expect.stringContaining("ownership-mismatch") });
    expect([(await apply()).code, await run(`${TMUX} ls -F '#S'`)]).toEqual([1, "mine\n"]);
    await run("systemctl stop other-tmux");
    expect([(await apply()).code, await codes()]).toEqual([0, {}]);
  });

  it("an agent that cannot start fails the apply with the reason, and its files are kept", async () => {
    await edit("set", "n1", "taken", "launch.command=/bin/not-there --now");
    const { code, stdout } = await apply();
    expect([code, stdout]).toEqual([1, expect.stringContaining("missing-session")]);
    expect(await run("grep -c not-there /etc/rollcall/agents/taken.env.generated")).toBe("1\n");
    expect((await repository.rollcall("agent", "verify")).code).toBe(1);
    expect((await repository.rollcall("agent", "logs", "n1/taken")).stdout).toContain("not found");
    const [, back = ""] = /as root on the node: (sh \S+)/.exec(stdout.replace(/\s+/g, " ")) ?? [];
    await run(back);
    expect(await processOf("taken")).not.toBe("0\n");
    // This command ignores SIGTERM.
    await edit("set", "n1", "taken", "launch.command=trap '' TERM; while :; do sleep 1; done");
    expect((await apply()).code).toBe(0);
    await edit("stop", "n1", "taken");
    expect((await apply()).code).toBe(0);
    expect(await processOf("taken")).toBe("0\n");
  });

  // fleet-state/1.boot-running, fleet-state/1.boot-stopped, fleet-state/1.boot-disabled, fleet-state/1.write-intent
  it("they return to their declared state after a reboot or power cut, without a rollcall run", async () => {
    await node.reboot();
    expect(await codes()).toEqual({});
    await node.kill();
    await node.start();
    expect(await codes()).toEqual({});
    expect(await run("systemctl is-enabled rollcall-agent@witness rollcall-agent@idle rollcall-agent@off")).toBe(
      "enabled\ndisabled\ndisabled\n",
    );
  });

  // fleet-state/2.limit-paths
  it("they survive a tmux upgrade and a lost socket, and a removed agent leaves nothing behind", async () => {
    const witness = await processOf("witness");
    // The wrapper behaves like a newer tmux client that rejects the running server.
    await node.exec("mv /usr/bin/tmux /usr/bin/tmux-new; cat >/usr/bin/tmux; chmod 755 /usr/bin/tmux", {
      stdin: NEWER_TMUX,
    });
    expect(await run(`${TMUX} ls 2>&1`)).toContain("protocol version mismatch");
    await run("rm /run/rollcall-agents/tmux.sock");
    expect(await codes()).toMatchObject({ node: "missing-session" });
    expect((await apply()).code).toBe(0);
    expect([await codes(), await processOf("witness")]).toEqual([{}, witness]);
    await edit("remove", "n1", "renamed");
    expect((await apply()).code).toBe(0);
    expect(await run("ls /etc/rollcall/agents /etc/systemd/system /etc/systemd/system/*.wants | grep -c renamed")).toBe(
      "0\n",
    );
    expect([
      await run(`${TMUX.replace("tmux", "tmux-new")} has-session -t =renamed 2>&1`),
      await processOf("witness"),
    ]).toEqual([expect.stringContaining("can't find"), witness]);
  });
});
