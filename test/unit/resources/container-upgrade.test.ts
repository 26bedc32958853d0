import { describe, expect, it } from "vitest";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { docker } from "../../../src/resources/upgrade/runtimes/docker.ts";
import { buildUpgradeActions } from "../../../src/resources/upgrade/upgrade.ts";
import { UPGRADE_ACTION_NAMES, type UpgradeSpec } from "../../../src/resources/upgrade/upgrade-spec.ts";

const IMAGE = "2".repeat(64);
const CONFIG = { path: "/srv/api/config", content: textContent("new\n") };
const RECORD: UpgradeSpec = {
  type: "upgrade",
  id: "upgrade:api",
  parcel: "v2",
  profile: "api",
  direction: "forward",
  program: "api",
  runtime: { type: "docker", container: "api" } as UpgradeSpec["runtime"],
  version: "v2.0.0",
  sources: ["v1.4.2"],
  configs: [CONFIG],
  kept: [],
  keepBackups: 3,
  artifacts: [{ architecture: "any", url: `registry.example.org/api@sha256:${IMAGE}`, sha256: IMAGE }],
  versionCommand: null,
  timeouts: {},
  health: { waitMs: 60_000, restarts: 3, application: null, sync: null },
};

/** Builds facts from a report in the format of container-report.ts. */
function facts(report: string, version = "v1.4.2", config = "old\n"): NodeFacts {
  const said = (output: string) => ({ kind: "ran", exit: 0, output: `current\n${output}` });
  return {
    paths: new Map([[CONFIG.path, { found: { sha256: textContent(config).sha256 } }]]),
    checks: new Map([
      ["container:api", said(report)],
      ["version:api", said(version)],
    ]),
  } as unknown as NodeFacts;
}

describe("docker.status", () => {
  it.each([
    // upgrade-rollout/9.is-installed
    [
      "has another image",
      facts("running - null"),
      { obstacle: null, differs: ["program", "config"], version: "v1.4.2" },
    ],
    ["has it", facts(`running ${IMAGE} null`, "v2.0.0", "new\n"), { obstacle: null, differs: [] }],
    // upgrade-rollout/9.is-config-written
    ["has a config that somebody changed", facts(`running ${IMAGE} null`, "v2.0.0"), { differs: ["config"] }],
    ["ended", facts(`exited ${IMAGE} 90`, "v2.0.0", "new\n"), { differs: ["not-running"] }],
    ["keeps crashing", facts(`crashing ${IMAGE} null`, "", "new\n"), { differs: [], isCrashing: true }],
    [
      "is NAME.bak, since a run died",
      facts("swapped - -", ""),
      { obstacle: null, differs: expect.arrayContaining(["program"]) },
    ],
    ["is not there", facts("none - -", ""), { obstacle: "no-service" }],
    ["is unknown, since the daemon is silent", facts("silent - -", ""), { obstacle: "not-observed" }],
    ["is unknown, since the answer broke off", facts("", ""), { obstacle: "not-observed" }],
    ["runs a version that it does not start from", facts("running - null", "v1.0.0"), { obstacle: "other-version" }],
    ["has something to say", facts("running - null\n\nports change"), { notes: ["ports change"] }],
  ])("reports the differences or obstacle for a container that %s", (_name, seen, expected) => {
    expect(docker.status(RECORD, seen)).toMatchObject(expected);
  });

  it.each([
    ["running", null],
    ["crashing", "not-recovered"],
  ])("a restored container that is %s has the obstacle %s", (state, obstacle) => {
    expect(docker.status({ ...RECORD, direction: "back" }, facts(`${state} - null`))).toMatchObject({ obstacle });
  });
});

describe("the upgrade actions for a container", () => {
  it("skip the daemon reload, and allow for the container's own stop timeout", () => {
    const actions = new Map(buildUpgradeActions(docker, RECORD, facts("running - 600")).map((one) => [one.name, one]));
    // upgrade-rollout/2.same-actions
    expect([...actions.keys()]).toEqual([...UPGRADE_ACTION_NAMES, "watch_health"]);
    // upgrade-rollout/9.reload
    expect(actions.get("reload_daemon")?.operations).toEqual([]);
    expect(actions.get("stop_node")?.timeoutMs).toBe(610_000);
  });
});
