// Runs `npm run first-day` against the simulated GitHub. act.test.ts runs it in a network namespace.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { tryFirstDay } from "../../first-day/try-first-day.ts";
import { startFleet } from "../../fleet/fleet.ts";
import { OWNER_TOKEN } from "../../support/github/admin-routes.ts";
import { RELEASE_PERMISSIONS } from "../../support/github/release-routes.ts";
import { Hub } from "./hub.ts";

assert.equal(execFileSync("ip", ["route"], { encoding: "utf8" }), "", "this must run without a route");

const isFreePlan = process.argv[3] === "free";
const home = mkdtempSync(join(tmpdir(), "rollcall-act-"));
const fleet = await startFleet({ id: "act-first-day", nodes: 1 });
const [runner] = fleet.nodes;

/** Each job that starts its node gets a machine with a new disk, as on GitHub. */
class HubWithRunners extends Hub {
  override async runWorkflow(run) {
    if (run.text.includes("runner-node.sh")) {
      await runner.wipe();
      await runner.start();
    }
    const played = await super.runWorkflow(run);
    assert.equal(played.code, 0, played.log);
    return played;
  }
}

const hub = new HubWithRunners(home);
const { world } = hub;
world.isFreePlan = isFreePlan;
await hub.start(fleet);

// act runs its steps on this machine, so what a runner does as root goes to the test's node.
const asRoot = `exec '${resolve("test/fleet/fleet.sh")}' exec ${fleet.id} ${runner.name} "$@"`;
writeFileSync(join(home, "as-root"), `#!/bin/sh\n${asRoot}\n`, { mode: 0o755 });

const permissions = [...OWNER_TOKEN.permissions, ...RELEASE_PERMISSIONS, "issues:write"];
const token = world.token("owner-token", { ...OWNER_TOKEN, permissions });
const target = {
  name: "acme/fleet",
  token,
  gitUrl: `${hub.serverUrl}/acme/fleet.git`,
  apiUrl: hub.apiUrl,
  pollMs: 3000,
};
const node = { address: runner.address, listen: "0.0.0.0", asRoot: join(home, "as-root") };
const answered = new Set<string>();

/** Plays the runs that new pull requests, comments, merges and dispatches have started. */
async function playDueRuns(): Promise<void> {
  hub.renewRequestLimit();
  for (const { number, pull, state } of world.issues.values()) {
    if (pull === null || state !== "open" || world.checksOf(pull.headSha).length > 0) continue;
    hub.synchronize(number);
    await hub.check(number);
  }
  for (const { issue, body } of [...world.comments.values()]) {
    if (!body.startsWith("/rollcall") || answered.has(body)) continue;
    answered.add(body);
    await hub.command(issue, body);
  }
  await hub.playStarted();
}

async function attempt(): Promise<{ code: number; text: string }> {
  let text = "";
  const running = tryFirstDay(target, { isFreePlan, node }, (line) => {
    text += `${line}\n`;
    process.stdout.write(`${line}\n`);
  });
  while ((await Promise.race([running, setTimeout(500, null)])) === null) await playDueRuns();
  return { code: await running, text };
}

async function wholeDay(): Promise<void> {
  const { code, text } = await attempt();
  assert.equal(code, 0);
  assert.equal(text.match(/^✓ /gm).length, 6);
  assert.match(text, isFreePlan ? /approval\? not tried.*free plan\? yes/s : /approval\? yes.*free plan\? not tried/s);
  assert.match(text, /branch\? 3 of 3 times.*as an action\? yes/s);
  assert.ok(!text.includes(token));
  assert.equal((await runner.exec("cat /etc/edition")).stdout, "first");
}

async function refusal(): Promise<void> {
  const refs = hub.git("for-each-ref");
  const { code, text } = await attempt();
  assert.deepEqual([code, hub.git("for-each-ref")], [2, refs]);
  assert.match(text, /is not empty: it has refs\//);
}

try {
  for (const step of [wholeDay, refusal]) {
    await step();
    process.stdout.write(`passed: ${step.name}\n`);
  }
} finally {
  await fleet.stop();
  rmSync(home, { recursive: true, force: true });
  await hub.stop();
}
