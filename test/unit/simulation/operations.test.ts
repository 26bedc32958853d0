import { describe, expect, it } from "vitest";
import type { NodeOperation } from "../../../src/model/node/node-operation.ts";
import { textContent } from "../../../src/model/text-content.ts";
import { defineOperation } from "../../../src/shell/operations/contract.ts";
import { SHARED_OPERATIONS, simulateOperation } from "../../../src/shell/operations/index.ts";
import { answerQueries } from "../../../src/simulation/adapters/answers.ts";
import type { MemoryNode } from "../../../src/simulation/memory-node.ts";
import { asking, node, path, portrait, unit } from "../../support/simulation/fixture.ts";

const root = { owner: "root", group: "root" } as const;
const install = (name: string, version: string | null = null, repair = false): NodeOperation => {
  return { do: "install-package", name, version, repair };
};
const write = (at: string, text = "hello\n"): NodeOperation & { do: "write-file" } => {
  return { do: "write-file", path: at, content: textContent(text), mode: "0640", ...root };
};
const writeOwnFile = defineOperation("write-own-file", { simulate: (on, { at }) => simulateOperation(on, write(at)) });
const prober = unit("gyrum-prober.service");
const all = (of: MemoryNode, ...operations: NodeOperation[]): void => {
  for (const operation of operations) expect(simulateOperation(of, operation)).toBeNull();
};

const PROGRAM = [{ architecture: "any", url: "https://releases.example.org/v2", sha256: "2".repeat(64) }] as const;

/** Returns the operations of an upgrade, up to its health check. */
const upgrade = (direction: string): readonly NodeOperation[] => {
  const [path, config] = ["/usr/local/bin/prober", "/etc/gyrum/prober.yaml"];
  const backup = `v2/${direction}`;
  return [
    { do: "keep-backup", backup, paths: [path, config], profile: "prober", keep: 3 },
    { do: "fetch-program", path, artifacts: PROGRAM },
    { do: "stage-file", path: config, content: textContent("new\n") },
    { do: "patch-packages", receipt: "patches/one", updates: "all", exclude: [] },
    { do: "check-program", path, artifacts: PROGRAM, query: null, version: "v2" },
    { do: "stop-service", unit: prober, backup },
    { do: "place-staged", paths: [config] },
    { do: "start-unit", unit: prober },
    {
      do: "watch-service",
      unit: prober,
      backup,
      waitMs: 1000,
      restarts: 3,
      application: null,
      sync: null,
      check: "version:prober",
      version: "v2",
    },
  ];
};

const API = { container: "api", backup: "v3/forward" } as const;

/** The operations that replace a container and roll it back. */
const REPLACED: readonly NodeOperation[] = [
  { do: "keep-container", ...API, from: null, configs: [] },
  { do: "fetch-image", artifacts: PROGRAM, from: null },
  { do: "make-container", ...API, artifacts: PROGRAM, from: null },
  { do: "drop-container", ...API, from: null },
  { do: "make-container", ...API, artifacts: PROGRAM, from: null },
  { do: "stop-container", ...API },
  { do: "swap-container", ...API },
  { do: "start-container", ...API },
  {
    do: "watch-container",
    ...API,
    waitMs: 1000,
    restarts: 3,
    application: null,
    sync: null,
    says: "",
    check: "version:api",
    version: "v3",
  },
  { do: "undo-container-start", ...API },
  { do: "undo-container-swap", ...API },
  { do: "undo-container-stop", ...API, waitMs: 0 },
];

/** One operation of every kind, ordered so that each has something to do. */
const EVERY_OPERATION: readonly NodeOperation[] = [
  install("gyrum-prober"),
  { do: "make-directory", path: "/etc/gyrum", mode: "0750", owner: "root", group: "gyrum" },
  { do: "note-pending", unit: prober, how: "restart", because: ["file:/etc/gyrum/prober.yaml"] },
  write("/etc/gyrum/prober.yaml"),
  { do: "reload-daemon", user: null },
  { do: "enable-unit", unit: prober },
  { do: "start-unit", unit: prober },
  { do: "restart-unit", unit: prober },
  { do: "reload-unit", unit: prober },
  { do: "clear-pending", unit: prober },
  { do: "check-config", program: "sshd", path: "/etc/ssh/sshd_config" },
  { do: "load-config", service: "ssh", reverts: false },
  { do: "validate-unit", run: "true" },
  writeOwnFile({ at: "/etc/own" }),
  { do: "run-command", run: "build the index", creates: "/var/lib/index/done" },
  {
    do: "run-step",
    backup: [],
    check: "procedure:tz",
    purpose: "apply",
    ships: false,
    step: {
      run: "timedatectl set-timezone UTC",
      shell: "sh",
      runAs: null,
      parcel: "tz",
      node: "web-01",
      payload: null,
    },
  },
  {
    do: "set-account",
    name: "shop",
    system: true,
    home: "/srv/shop",
    shell: null,
    groups: ["adm"],
    needsHome: false,
  },
  { do: "remove-account", name: "shop" },
  { do: "reboot", digest: "abc" },
  ...upgrade("forward"),
  { do: "undo-start", unit: prober, backup: "v2/forward" },
  { do: "undo-files", backup: "v2/forward", paths: ["/etc/gyrum/prober.yaml"] },
  { do: "undo-stop", unit: prober, backup: "v2/forward", waitMs: 0 },
  { do: "stage-backup", backup: "v2/forward", paths: ["/etc/gyrum/prober.yaml"] },
  { do: "drop-staged", paths: ["/etc/gyrum/prober.yaml"] },
  ...REPLACED,
  { do: "stop-unit", unit: prober },
  { do: "disable-unit", unit: prober },
  { do: "remove-file", path: "/etc/gyrum/prober.yaml" },
  { do: "remove-directory", path: "/etc/gyrum" },
  { do: "remove-package", name: "gyrum-prober" },
  { do: "change-packages", changes: [install("gyrum-prober")], reverts: false },
];

describe("operations on a simulated node", () => {
  it("the test's examples cover every kind of operation", () => {
    const kinds = [...Object.keys(SHARED_OPERATIONS), "own"];
    expect([...new Set(EVERY_OPERATION.map((operation) => operation.do))].sort()).toEqual(kinds.sort());
  });

  // host-state/5.verb-idempotent
  it.each(EVERY_OPERATION.map((operation, index) => [index, operation] as const))(
    "operation %i is idempotent: %j",
    (index, operation) => {
      const once = node();
      const twice = node();
      for (const earlier of EVERY_OPERATION.slice(0, index)) all(twice, earlier);
      for (const earlier of EVERY_OPERATION.slice(0, index)) all(once, earlier);
      const before = portrait(once);
      all(once, operation);
      all(twice, operation, operation);
      expect(portrait(twice)).toEqual(portrait(once));
      const repeats = [
        "check-config",
        "load-config",
        "validate-unit",
        "reboot",
        "reload-daemon",
        "restart-unit",
        "reload-unit",
        "check-program",
        "fetch-image",
      ].includes(operation.do);
      if (!repeats) expect(portrait(once)).not.toEqual(before);
    },
  );

  it("the facts reflect each package, file and service operation", () => {
    const web = node();
    const facts = () => {
      const at = [path("/etc/gyrum/prober.yaml"), path("/etc/gyrum")];
      return answerQueries(web, asking({ packages: ["gyrum-prober"], paths: at, units: [prober] }));
    };
    const file = () => facts().paths.get("/etc/gyrum/prober.yaml")?.found;
    const service = () => facts().units.get("gyrum-prober.service");
    expect(facts().packages.get("gyrum-prober")?.instances).toEqual([]);
    expect(service()).toMatchObject({ reachable: true, loadState: "not-found", activeState: "inactive" });

    const does = (kind: NodeOperation["do"]): void =>
      all(web, EVERY_OPERATION.find((operation) => operation.do === kind) as NodeOperation);
    does("install-package");
    expect(facts().packages.get("gyrum-prober")?.instances).toEqual([
      { architecture: "all", native: true, want: "install", flag: "ok", status: "installed", version: "1.0" },
    ]);
    expect(service()).toMatchObject({ loadState: "loaded", unitFileState: "disabled", type: "simple", hasRun: false });
    does("make-directory");
    expect(facts().paths.get("/etc/gyrum")?.found).toMatchObject({ type: "directory", group: "gyrum", empty: true });
    does("note-pending");
    expect(facts().pending.get("gyrum-prober.service")).toEqual({
      how: "restart",
      because: ["file:/etc/gyrum/prober.yaml"],
    });
    expect(file()).toBeNull();
    does("write-file");
    expect(file()).toMatchObject({
      type: "file",
      mode: "0640",
      group: "root",
      size: 6,
      sha256: textContent("hello\n").sha256,
    });
    does("enable-unit");
    expect(service()).toMatchObject({ unitFileState: "enabled", activeState: "inactive", referenced: true });
    does("start-unit");
    expect(service()).toMatchObject({ activeState: "active", subState: "running", hasRun: true, activeForMs: 0 });
    does("stop-unit");
    expect(service()).toMatchObject({ activeState: "inactive", subState: "dead", activeForMs: null });
    does("clear-pending");
    expect(facts().pending.size).toBe(0);
    does("remove-file");
    does("remove-directory");
    expect(facts().paths.get("/etc/gyrum")?.found).toBeNull();
    does("remove-package");
    expect(facts().packages.get("gyrum-prober")?.instances).toEqual([]);
  });
});
