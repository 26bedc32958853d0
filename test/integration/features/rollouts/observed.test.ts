import { describe, expect, it } from "vitest";
import { gitRepository } from "../../../../src/adapters/git/git-repository.ts";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { runCompact } from "../../../../src/features/rollouts/history/observed.ts";
import { runRolloutSignal } from "../../../../src/features/rollouts/signals/rollout-signal.ts";
import { nodeReportPath, nodeStatePath, rolloutDirectory } from "../../../../src/model/observed/observed-layout.ts";
import type { RolloutEventBody } from "../../../../src/model/observed/rollout-event.ts";
import { appendEvents } from "../../../../src/observed/append-events.ts";
import { nodeStateText } from "../../../../src/observed/stored-files.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import type { ObservedFiles, ObservedWrites } from "../../../../src/ports/observed-store.ts";
import { textFiles } from "../../../support/desired/text-files.ts";
import { bareRemote, clone, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { digestOf } from "../../../support/plan/recorded.ts";
import { begin, created, fail, succeed, unplaced, wave } from "../../../support/plan/rollout/rollout-log.ts";
import { held, movedClock, put, record, storeIn } from "../../adapters/observed/stores.ts";

const FLEET: Readonly<Record<string, string>> = {
  "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 11\n",
  "roster/nodes/a.yaml": "name: a\nclass: web\nos: linux\naddress: 192.0.2.1\nroles: [edge]\n",
  "host-roles/edge.yaml":
    "role: edge\nversion: 1\ndescription: d\nresources:\n  - { type: directory, path: /srv/edge }\n",
};
const CURRENT = loadDesired(textFiles(FLEET)).state?.roles.get("edge")?.digest ?? "";
const NOW = "2026-11-30T12:00:00Z";
const DAY = 86_400_000;
const OPTIONS = { keepMs: 90 * DAY, holder: "octocat", runId: "compact-1", takeOver: null };
const DONE: readonly RolloutEventBody[] = [wave(1), begin("a"), succeed("a"), { event: "completed" }];
const OLD = "2026-08-01T00:00:00.000Z";

interface Logged {
  readonly digest: string;
  readonly generation: number;
  readonly at?: string;
  readonly bodies?: readonly RolloutEventBody[];
}

/** Adds a rollout's log to the existing files. */
const logged = ({ digest, generation, at = OLD, bodies = DONE }: Logged, files: ObservedFiles): ObservedWrites => {
  const begun = created([["a"]], { digest, generation });
  const events = [begun, ...bodies].map((body) => ({ ...unplaced(body), at }));
  return appendEvents(files, "role:edge", digest, `run-${digest[0]}`, events);
};

const state = (node: string) => nodeStateText({ v: 8, node, machine_id: null, markers: [] });
const directoryOf = (digest: string) => rolloutDirectory("role:edge", digest);

/**
 * Creates a fleet with these rollouts in observed state, and a controller's ports for it. `remote` is null for local
 * state.
 */
async function fleet(where: "remote" | "local", rollouts: readonly Logged[]) {
  const remote = where === "remote" ? bareRemote() : null;
  const directory = fleetCheckout(remote, FLEET);
  const clock = movedClock(NOW);
  await record(storeIn(directory, clock), (files) => new Map(rollouts.flatMap((each) => [...logged(each, files)])));
  const ports = { repository: gitRepository(directory), store: () => storeIn(directory, clock), clock };
  const at = remote?.path ?? directory;
  const git = (...words: string[]) => gitIn(at, ...words);
  /** Lists the path and blob of each file of observed state. */
  const listed = () => git("ls-tree", "-r", "refs/heads/observed").split("\n").filter(Boolean);
  return { remote, directory, clock, doors: ports, git, listed };
}

/** A compaction keeps a role's last ten releases, so only the first of these can expire. */
const oldOnes = [..."123456789ab"].map((figure, index) => ({ digest: digestOf(figure), generation: index + 1 }));

describe.each(["remote", "local"] as const)("observed compact (%s)", (where) => {
  it("lists the dropped files, and keeps the others unchanged in a single new root commit", async () => {
    const { doors, directory, clock, git, listed } = await fleet(where, oldOnes);
    const odd = "not UTF-16 \u{1f600}, not JSON {\r\n";
    const nodes = { [nodeStatePath("a")]: state("a"), [nodeStatePath("b")]: state("b"), [nodeReportPath("gone")]: odd };
    await record(storeIn(directory, clock), put({ ...nodes, "board.md": odd, "incidents/1.json": odd }));
    const before = listed();

    const result = await runCompact(doors, OPTIONS);
    const rollouts = [`role:edge@${digestOf("1").slice(0, 12)}`];
    const paths = [nodeStatePath("b"), nodeReportPath("gone"), `${directoryOf(digestOf("1"))}/run-1.jsonl`].sort();
    expect(result).toMatchObject({ exitCode: 0, document: { ok: true, compacted: true, rollouts, paths } });
    const text = result.text(PLAIN);
    for (const said of [...rollouts, nodeStatePath("b"), nodeReportPath("gone")]) expect(text).toContain(said);
    expect(listed()).toEqual(before.filter((line) => !paths.some((path) => line.endsWith(`\t${path}`))));
    expect(before).toHaveLength(listed().length + 3);
    expect(git("rev-list", "--count", "refs/heads/observed")).toBe("1");

    // A second compaction has nothing to do and writes nothing.
    const tip = git("rev-parse", "refs/heads/observed");
    const again = await runCompact(doors, { ...OPTIONS, runId: "compact-2" });
    expect(again).toMatchObject({ exitCode: 0, document: { compacted: false, rollouts: [], paths: [] } });
    expect(git("rev-parse", "refs/heads/observed")).toBe(tip);
  });

  it("does nothing when there is no observed state yet", async () => {
    const { doors, git } = await fleet(where, []);
    const result = await runCompact(doors, OPTIONS);
    expect(result).toMatchObject({ exitCode: 0, document: { compacted: false, commit: null } });
    expect(git("for-each-ref", "--format=%(refname)", "refs/heads/observed", "refs/heads/observed-live")).toBe("");
  });

  it("is refused while another run holds the lock, and releases its own lock", async () => {
    const { doors, directory, clock, git } = await fleet(where, oldOnes);
    const lock = await held(storeIn(directory, clock), "reconcile-1");
    const tip = git("rev-parse", "refs/heads/observed");
    expect(await runCompact(doors, OPTIONS)).toMatchObject({ exitCode: 2, document: { error: { code: "locked" } } });
    expect(git("rev-parse", "refs/heads/observed")).toBe(tip);
    await lock.release();
    expect((await runCompact(doors, OPTIONS)).exitCode).toBe(0);
    await held(storeIn(directory, clock), "reconcile-2");
    const byHand = await runCompact(doors, { ...OPTIONS, takeOver: "it hangs" });
    expect(byHand.document).toMatchObject({ ok: true, took_over: expect.stringMatching(/reconcile-2.*it hangs/) });
  });

  it("writes nothing after another run takes over its lock", async () => {
    const { doors, directory, clock, git } = await fleet(where, oldOnes);
    const tip = git("rev-parse", "refs/heads/observed");
    const store = storeIn(directory, clock);
    const robbed: typeof store = {
      ...store,
      async reroot(edit, options) {
        await held(storeIn(directory, clock), "thief", { takeOver: "for the test" });
        return store.reroot(edit, options);
      },
    };
    const result = await runCompact({ ...doors, store: () => robbed }, OPTIONS);
    expect(result).toMatchObject({ exitCode: 1, document: { error: { code: "lock-lost" } } });
    expect(git("rev-parse", "refs/heads/observed")).toBe(tip);
  });
});

describe("observed compact", () => {
  it("applies the retention period to the millisecond", async () => {
    const [first, later] = ["2026-11-29T12:00:00.000Z", "2026-11-30T11:00:00.000Z"];
    const edge = oldOnes.map((one, index) => ({ ...one, at: index === 0 ? first : later }));
    const { doors } = await fleet("local", edge);
    expect(await runCompact(doors, { ...OPTIONS, keepMs: DAY })).toMatchObject({ document: { rollouts: [] } });
    const shorter = await runCompact(doors, { ...OPTIONS, keepMs: DAY - 1 });
    expect(shorter).toMatchObject({ document: { rollouts: [`role:edge@${digestOf("1").slice(0, 12)}`] } });
  });

  it("keeps a rollout log that has an unreadable line", async () => {
    const { doors, directory, clock, listed } = await fleet("local", oldOnes);
    const path = `${directoryOf(digestOf("1"))}/run-1.jsonl`;
    await record(storeIn(directory, clock), (files) => new Map([[path, `${files.read(path)}{"event":\n`]]));
    const before = listed();
    expect(await runCompact(doors, OPTIONS)).toMatchObject({ document: { compacted: true, rollouts: [], paths: [] } });
    expect(listed()).toEqual(before);
  });
});

describe("a rollout signal that races with observed compact", () => {
  const STOPPED: Logged = { digest: CURRENT, generation: 12, bodies: [wave(1), begin("a"), fail("a")] };
  const word = { unit: "role:edge", nodes: [], reason: "seen to it", acceptAlreadyTrue: false, by: "hubot" };

  it("is kept with its rollout when it lands first", async () => {
    const ended = { ...STOPPED, bodies: [...(STOPPED.bodies ?? []), { event: "superseded", by: "x" } as const] };
    const newer = { digest: digestOf("f"), generation: 13 };
    const { doors, directory, clock, remote } = await fleet("remote", [...oldOnes, ended, newer]);
    if (remote === null) throw new Error("it has a remote");
    const other = clone(remote);
    const store = storeIn(directory, clock);
    let said: Promise<{ readonly exitCode: number }> | undefined;
    const asked: string[][] = [];
    // The signal lands after the compaction has chosen what to drop, and before its push.
    const met: typeof store = {
      ...store,
      async reroot(edit, options) {
        const before = remote.git("rev-parse", "observed");
        const doorsOfOther = { repository: gitRepository(other), store: () => storeIn(other, clock), clock };
        said = runRolloutSignal(doorsOfOther, { ...word, say: "retry", runId: "signal-1" });
        expect((await said).exitCode).toBe(0);
        const after = remote.git("rev-parse", "observed");
        remote.git("update-ref", "refs/heads/observed", before);
        return store.reroot((files) => {
          const writes = edit(files);
          if (asked.push([...writes.keys()]) === 1) remote.git("update-ref", "refs/heads/observed", after);
          return writes;
        }, options);
      },
    };
    const result = await runCompact({ ...doors, store: () => met }, OPTIONS);
    expect(result).toMatchObject({ exitCode: 0, document: { compacted: true } });
    expect(asked).toHaveLength(2);
    expect(asked[0]).toContain(`${directoryOf(CURRENT)}/run-${CURRENT[0]}.jsonl`);
    const log = remote.file("observed", `${directoryOf(CURRENT)}/signal-1.jsonl`) ?? "";
    expect(JSON.parse(log)).toMatchObject({ event: "signal", signal: "retry", actor: "hubot" });
    expect(remote.file("observed", `${directoryOf(CURRENT)}/run-${CURRENT[0]}.jsonl`)).toContain('"created"');
    expect(remote.git("rev-list", "--count", "observed")).toBe("1");
  });

  it("is written on top of the compacted history when it lands second", async () => {
    const { doors, clock, remote } = await fleet("remote", [...oldOnes, STOPPED]);
    if (remote === null) throw new Error("it has a remote");
    const other = clone(remote);
    const store = storeIn(other, clock);
    await store.read();
    let compacted = false;
    const late: typeof store = {
      ...store,
      async record(edit, options) {
        await store.read();
        if (!compacted) expect((await runCompact(doors, OPTIONS)).exitCode).toBe(0);
        compacted = true;
        return store.record(edit, options);
      },
    };
    const doorsOfOther = { repository: gitRepository(other), store: () => late, clock };
    const result = await runRolloutSignal(doorsOfOther, { ...word, say: "retry", runId: "signal-1" });
    expect(result).toMatchObject({ exitCode: 0, document: { recorded: true, state: "running" } });
    expect(remote.git("rev-list", "--count", "observed")).toBe("2");
    expect(remote.file("observed", `${directoryOf(CURRENT)}/signal-1.jsonl`)).toContain('"retry"');
  });
});
