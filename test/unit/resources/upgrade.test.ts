import { describe, expect, it } from "vitest";
import * as z from "zod";
import type { NodeFacts } from "../../../src/model/node/node-facts.ts";
import { UNKNOWN_UNIT } from "../../../src/model/node/node-facts.ts";
import { NO_QUERIES } from "../../../src/model/node/node-query.ts";
import type { ServiceRuntime } from "../../../src/resources/upgrade/runtimes/contract.ts";
import { systemd } from "../../../src/resources/upgrade/runtimes/systemd.ts";
import { buildUpgradeActions, upgrade } from "../../../src/resources/upgrade/upgrade.ts";
import type { UpgradeSpec } from "../../../src/resources/upgrade/upgrade-spec.ts";
import { extractVersion, outputHasVersion } from "../../../src/resources/upgrade/version-text.ts";

const RECORD: UpgradeSpec = {
  type: "upgrade",
  id: "upgrade:api",
  parcel: "v2",
  profile: "api",
  direction: "forward",
  runtime: { type: "systemd", service: "api.service" } as UpgradeSpec["runtime"],
  program: "/usr/local/bin/api",
  version: "v2.0.0",
  sources: ["v1.4.2"],
  configs: [],
  kept: [],
  keepBackups: 3,
  artifacts: [{ architecture: "any", url: "https://releases.example.org/v2", sha256: "2".repeat(64) }],
  versionCommand: "/usr/local/bin/api --version",
  timeouts: { acquire_artifact: 1_800_000, stop_node: 1000 },
  health: { waitMs: 60_000, restarts: 3, application: null, sync: null },
};

const STEP = { run: "true", shell: "sh", runAs: null, parcel: "api", node: "", payload: null } as const;

const NAMES = [
  ...["backup_state", "acquire_artifact", "verify_artifact", "stop_node"],
  ...["install_artifact", "write_configs", "reload_daemon", "start_node"],
];

function facts(said: string, { sha256 = "1".repeat(64), stopTimeoutMs = 90_000 } = {}): NodeFacts {
  const found = {
    type: "file",
    mode: "0755",
    owner: "root",
    group: "root",
    size: 1,
    sha256,
    target: null,
    empty: null,
  };
  const unit = { ...UNKNOWN_UNIT, reachable: true, loadState: "loaded", activeState: "active", stopTimeoutMs };
  return {
    paths: new Map([["/usr/local/bin/api", { found }]]),
    texts: new Map(),
    units: new Map([["api.service", unit]]),
    checks: new Map([["version:api", { kind: "ran", exit: 0, output: said }]]),
  } as unknown as NodeFacts;
}

describe("the actions of a service upgrade", () => {
  // upgrade-rollout/2.same-actions upgrade-rollout/5.sequence upgrade-rollout/5.timeout-per-action
  // upgrade-rollout/4.stop-does upgrade-rollout/4.backup-does upgrade-rollout/6.preparing upgrade-rollout/6.stopped
  // upgrade-rollout/6.mutating upgrade-rollout/6.starting upgrade-rollout/6.verifying
  it("run in a fixed order of phases, each with its own timeout", () => {
    const actions = buildUpgradeActions(systemd, RECORD, facts("current \nv1.4.2", { stopTimeoutMs: 600_000 }));
    expect(actions.map(({ name }) => name)).toEqual([...NAMES, "watch_health"]);
    const limits = Object.fromEntries(actions.map(({ name, timeoutMs }) => [name, timeoutMs]));
    expect(limits).toMatchObject({ backup_state: 60_000, acquire_artifact: 1_800_000, stop_node: 610_000 });
    expect(actions.map(({ phase }) => phase).join(" ")).toBe(
      "PREPARING PREPARING PREPARING STOPPED MUTATING MUTATING MUTATING STARTING VERIFYING",
    );
  });

  // upgrade-rollout/5.total-budget
  it("have timeouts of at most ten minutes in total from the stop on, plus the service's own", () => {
    const actions = buildUpgradeActions(systemd, RECORD, facts("current \nv1.4.2", { stopTimeoutMs: 0 }));
    const after = actions.slice(NAMES.indexOf("stop_node")).map(({ timeoutMs }) => timeoutMs ?? Number.NaN);
    expect(after.reduce((sum, one) => sum + one, 0)).toBeLessThanOrEqual(600_000);
  });

  // upgrade-rollout/15.one-wait upgrade-rollout/12.previous-address
  it("download nothing and wait only three seconds for health during a rollback", () => {
    const back = upgrade.parcel?.forVisit?.(RECORD, { undoes: true, isCanary: false }) as UpgradeSpec;
    const operations = buildUpgradeActions(systemd, back, facts("current \nv2.0.0")).flatMap(
      (action) => action.operations,
    );
    expect(operations.map((operation) => operation.do)).not.toContain("fetch-program");
    expect(operations.at(-1)).toMatchObject({ do: "watch-service", waitMs: 3000, version: null });
    const undone = buildUpgradeActions(systemd, RECORD, facts("current \nv1.4.2")).flatMap(({ undo }) => undo ?? []);
    expect(undone.filter((operation) => "waitMs" in operation)).toMatchObject([{ do: "undo-stop", waitMs: 3000 }]);
  });

  // upgrade-rollout/5.reverse upgrade-rollout/4.start-undo upgrade-rollout/4.verify-undo upgrade-rollout/17.configs-first
  // upgrade-rollout/17.reload-second upgrade-rollout/17.start-last upgrade-rollout/4.reload-undo
  it("are undone in reverse: stop the new version, restore the files, start the old one", () => {
    const actions = buildUpgradeActions(systemd, RECORD, facts("current \nv1.4.2"));
    const back = actions.toReversed().flatMap(({ undo }) => (undo ?? []).map((operation) => operation.do));
    expect(back).toEqual(["undo-start", "undo-files", "undo-files", "undo-stop", "drop-staged"]);
  });

  // upgrade-rollout/2.runtime-port upgrade-rollout/2.new-runtime upgrade-rollout/2.by-profile
  it("work with any runtime that implements the Runtime interface", () => {
    const one = (path: string) => () => [{ do: "remove-file", path }] as const;
    const jail: ServiceRuntime = {
      type: "jail",
      schema: z.strictObject({ type: z.literal("jail") }),
      programOf: () => null,
      draft: () => "",
      addressProblem: () => null,
      versionCheck: () => ({ key: "version:api", step: STEP }),
      queries: () => NO_QUERIES,
      status: () => ({ obstacle: null, differs: [], version: null }),
      presupposes: () => ({ units: [], files: [] }),
      claims: () => [],
      startMs: () => 0,
      stopMs: () => 0,
      backUp: one("/backup"),
      acquire: one("/acquire"),
      discard: one("/discard"),
      verify: one("/verify"),
      stop: one("/stop"),
      install: one("/install"),
      writeConfigs: one("/configs"),
      reload: one("/reload"),
      start: one("/start"),
      watch: one("/watch"),
      undoInstall: one("/undo-install"),
      undoConfigs: one("/undo-configs"),
      undoStart: one("/undo-start"),
      undoStop: one("/undo-stop"),
    };
    const done = buildUpgradeActions(jail, RECORD, facts("")).flatMap(({ operations }) => operations);
    expect(done.map((operation) => ("path" in operation ? operation.path : ""))).toEqual([
      ...["/backup", "/acquire", "/verify", "/stop", "/install", "/configs", "/reload", "/start", "/watch"],
    ]);
  });
});

describe("systemd.status for an upgrade", () => {
  const target = { sha256: "2".repeat(64) };

  // upgrade-rollout/8.is-installed upgrade-rollout/15.version upgrade-rollout/12.running-version
  it.each([
    ["runs the version before", facts("current \nv1.4.2"), { obstacle: null, differs: ["program"], version: "v1.4.2" }],
    ["runs a version that it does not start from", facts("current \nv1.3.0"), { obstacle: "other-version" }],
    ["says no version at all", facts("current \nusage: api"), { obstacle: null, differs: ["program"] }],
    ["has it", facts("current \napi, version 2.0.0 (branch: HEAD)", target), { obstacle: null, differs: [] }],
    ["still runs the old file", facts("old \nv1.4.2", target), { differs: ["old-process"] }],
    ["has the bytes and says another version", facts("current \nv1.9.9", target), { differs: ["version"] }],
  ])("reports the differences or obstacle for a service that %s", (_name, seen, expected) => {
    expect(systemd.status(RECORD, seen)).toMatchObject(expected);
  });
});

describe("finding a version in a program's output", () => {
  it.each([
    ["api, version 1.5.0 (branch: HEAD)", "v1.5.0", true],
    ["v1.5.0", "1.5.0", true],
    ["11.5.0", "1.5.0", false],
    ["1.5.0-rc1", "1.5.0", false],
    ["1.5.0.1", "1.5.0", false],
    ["It is 1.5.0.", "1.5.0", true],
  ])("the output '%s' contains the version %s: %s", (printed, version, expected) => {
    expect(outputHasVersion(printed, version)).toBe(expected);
  });

  it("returns null unless the output contains a plausible version", () => {
    expect(extractVersion("usage: api [options]")).toBeNull();
    expect(extractVersion(`api 1.${"0".repeat(390)}`)).toBeNull();
    expect(extractVersion("go version go1.22 api/v2.0.1-beta.3")).toBe("v2.0.1-beta.3");
  });
});

describe("a binary that was replaced by hand after an upgrade", () => {
  const back = { ...RECORD, direction: "back" } as const;
  const manifest = new TextEncoder().encode(JSON.stringify({ [RECORD.program]: "1".repeat(64) }));
  const withProgram = (digit: string): NodeFacts => ({
    ...facts("current \nv9.0.0", { sha256: digit.repeat(64) }),
    texts: new Map([["/var/lib/rollcall/upgrade-backup/v2/forward/manifest.json", manifest]]),
    probes: new Map([[`owningpackage ${RECORD.program}`, ["other-api"]]]),
  });

  it("does not count as rolled back, unlike the binary from the backup", () => {
    expect(systemd.status(back, withProgram("9")).differs).toEqual(["upgraded"]);
    expect(systemd.status(back, withProgram("1")).differs).toEqual([]);
  });

  it("is compared with the upgrade's artifacts before a rollback replaces it", () => {
    expect(systemd.acquire(back)).toMatchObject([
      { unedited: [{ path: RECORD.program, installed: RECORD.artifacts }] },
    ]);
  });

  it("is reported with its version and its package", () => {
    expect(systemd.status(RECORD, withProgram("9"))).toMatchObject({
      version: "v9.0.0",
      notes: ["/usr/local/bin/api belongs to the package other-api"],
    });
  });
});
