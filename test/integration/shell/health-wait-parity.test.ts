// Nodes in memory have their own copy of the health wait. Here the real script watches the same services, on their clock.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import { runningInvocations } from "../../../src/model/node/watched-processes.ts";
import { parseChecks, renderChecks } from "../../../src/shell/queries/checks.ts";
import { renderHealthWait } from "../../../src/shell/services/health-wait.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import { debianNode } from "../../../src/simulation/adapters/debian-node.ts";
import { factsAfterWait } from "../../../src/simulation/adapters/health-wait.ts";
import { putFile } from "../../../src/simulation/files/file-operations.ts";
import { advanceTime } from "../../../src/simulation/passing-time.ts";
import { reloadDaemon, startUnit } from "../../../src/simulation/units/unit-operations.ts";
import { sampled } from "../../tiers.ts";

const [OWN, OTHER] = ["app.service", "other.service"].map((name) => ({ name, user: null }));
const QUERIES = { ...NO_QUERIES, units: [OWN, OTHER] };
const [WAIT_MS, TIMEOUT_MS, TICK_MS] = [6000, 12_000, 50];

/** For how many milliseconds a service lasts, and its `Restart=`. The times keep clear of the whole seconds of the polls. */
const LIVES = {
  lasts: [undefined, "always"],
  dies: [1350, "no"],
  "hits its start limit": [350, "always"],
  loops: [2130, "always"],
  "crashes late": [4370, "always"],
} as const;

const CASES = Object.keys(LIVES).flatMap((own) =>
  (["lasts", "dies", "loops"] as const).flatMap((other) =>
    [false, true].flatMap((isPatient) =>
      ["none", "passes", "fails"].map((check) => ({ own, other, isPatient, check })),
    ),
  ),
);

/** Returns a node on which the other service ran before the change, and the change has just started the own one. */
function changedNode({ own, other, check }) {
  const node = debianNode({ name: "web" });
  node.commands.set("probe", { exitCode: Number(check === "fails"), output: "" });
  const start = (unit, [afterMs, restart]): void => {
    putFile(node, `/etc/systemd/system/${unit.name}`, `[Service]\nExecStart=/bin/app\nRestart=${restart}\n`);
    if (afterMs !== undefined) node.crashing.set(unit.name, { afterMs, says: "" });
    reloadDaemon(node, null);
    startUnit(node, unit);
  };
  start(OTHER, LIVES[other]);
  const known = runningInvocations(answerQueries(node, QUERIES));
  start(OWN, LIVES[own]);
  return { node, known };
}

function requestOf({ isPatient, check }, known) {
  const keys = check === "none" ? [] : ["probe"];
  const step = { run: "probe", shell: "/bin/sh", parcel: "", node: "web", payload: null };
  const services = [OWN, OTHER].map(({ name }) => ({ name, isOwn: name === OWN.name, restarts: 0 }));
  const watch = { services, isPatient, startMs: check === "none" ? WAIT_MS : 0 };
  const checks = { onSuccess: keys, onFailure: [], timeoutMs: TIMEOUT_MS, alwaysWaits: true };
  return {
    steps: [{ operations: [{ do: "restart-unit", unit: OWN }] }],
    queries: { ...QUERIES, checks: keys.map((key) => ({ key, step })) },
    healthWait: { ms: WAIT_MS, known, watch, ...(keys.length > 0 && { checks }) },
  };
}

/** Returns a `systemctl` that shows at each time what the node's services do then. */
function replayedSystemctl(node): string {
  const changes = new Map<string, number>();
  for (let ms = 0; ms <= 3 * TIMEOUT_MS; ms += TICK_MS) {
    const blocks = [...answerQueries(node, QUERIES).units.values()].map(({ id, subState, invocation, restarts }) => {
      // systemd counts a restart when it happens, and the simulation at the crash.
      const count = restarts - Number(subState === "auto-restart");
      return `Id=${id}\nType=simple\nSubState=${subState}\nInvocationID=${invocation}\nNRestarts=${count}\n`;
    });
    if (!changes.has(blocks.join("\n"))) changes.set(blocks.join("\n"), ms / 10);
    advanceTime(node, TICK_MS);
  }
  const answers = [...changes].map(
    ([text, at]) => `if [ "$rc_last_woken" -ge ${at} ]; then echo '${text}'; return; fi`,
  );
  return `systemctl() {\n${answers.toReversed().join("\n")}\n}`;
}

function runWait(given, timeout: string, rest: string): string {
  const { node, known } = changedNode(given);
  // Without /proc/uptime, the script's clock is the sum of its pauses.
  const script = `rc_last_woken=0
${replayedSystemctl(node)}
sleep() { :; }
date() { echo $((rc_last_woken / 100)); }
timeout() { ${timeout}; }
rc_section() { :; }
{ ${renderHealthWait(requestOf(given, known)).replace("/proc/uptime", "/dev/null/uptime")}
} >/dev/null
${rest}`;
  return execFileSync("sh", ["-s"], { input: script, encoding: "utf8" });
}

function waitInShell(given) {
  const printed = runWait(given, given.check === "fails" ? "false" : ":", 'echo "$rc_culprit,$rc_last_woken"');
  const [culprit, centiseconds] = printed.trim().split(",");
  return { culprit, seconds: Number(centiseconds) / 100 };
}

function waitInMemory(given) {
  const { node, known } = changedNode(given);
  const beganMs = node.nowMs;
  const { endedWait = "" } = factsAfterWait(node, requestOf(given, known), { steps: [], undo: null });
  return { culprit: endedWait, seconds: (node.nowMs - beganMs) / 1000 };
}

it.each(sampled(CASES, (_, index) => index % 7 === 0))(
  "both end alike if the own service $own, the other $other, patience is $isPatient and the check $check",
  (given) => expect(waitInMemory(given)).toEqual(waitInShell(given)),
);

it("a service that loops fails within a quarter of a second of its third crash", () => {
  const { culprit, seconds } = waitInShell({ own: "loops", other: "lasts", isPatient: false, check: "fails" });
  const thirdCrash = (3 * LIVES.loops[0]) / 1000;
  expect(culprit).toBe(OWN.name);
  expect(seconds).toBeGreaterThanOrEqual(thirdCrash);
  // systemd pauses for 100 ms before each of the two restarts.
  expect(seconds).toBeLessThan(thirdCrash + 0.2 + 0.25);
});

it.each([
  ["loops", "during the wait"],
  ["lasts", "afterwards"],
])("if the own service %s, a failing check is reported with its attempt %s", (own, attempt) => {
  const given = { own, other: "lasts", isPatient: false, check: "fails" };
  const checks = requestOf(given, []).queries.checks.map((check) => ({ ...check, isHealth: true }));
  const afterwards = `when=afterwards rc_state=/dev/null\n${renderChecks(checks, [], true)}`;
  const printed = runWait(given, `echo "\${when:-during the wait}"; return 7`, afterwards);
  expect(parseChecks(printed, checks).get("probe")).toEqual({ kind: "ran", exit: 7, output: attempt });
});
