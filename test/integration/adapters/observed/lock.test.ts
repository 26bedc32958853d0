import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { checkLockStatus } from "../../../../src/adapters/observed/remote-refs.ts";
import { type LockRecord, lockRecordSchema } from "../../../../src/model/observed/lock-record.ts";
import { bareRemote, clone, fleetCheckout } from "../../../support/git-remote/bare-remote.ts";
import { gitIn } from "../../../support/git-remote/git-in.ts";
import { typescriptArguments } from "../../../support/loader/typescript-process.ts";
import { countGit } from "../git/count-git.ts";
import { held, LEASE, movedClock, put, record, request, storeIn } from "./stores.ts";

function lockIn(directory: string): LockRecord {
  return lockRecordSchema.parse(JSON.parse(gitIn(directory, "log", "-1", "--format=%B", "refs/heads/observed-lock")));
}

/** Creates two controllers with separate checkouts and a shared clock. */
function twoControllers() {
  const remote = bareRemote();
  const directory = fleetCheckout(remote);
  const clock = movedClock();
  return { remote, directory, clock, one: storeIn(directory, clock), two: storeIn(clone(remote), clock) };
}

describe("the run lock in git", () => {
  it("has one holder at a time, and its epoch increases with each new holder", async () => {
    const { one, two, remote } = twoControllers();
    const first = await held(one, "r1");
    expect(first.epoch).toBe(1);
    expect(await two.lock(request("r2"))).toMatchObject({ kind: "refused", code: "locked" });
    await first.release();
    expect(lockIn(remote.path)).toMatchObject({ epoch: 1, holder: null, process: null });
    const second = await two.lock(request("r2"));
    expect(second).toMatchObject({ kind: "held", tookOver: null, lock: { epoch: 2, runId: "r2" } });
    expect(remote.git("rev-list", "--count", "refs/heads/observed-lock")).toBe("1");
    expect((await first.keep()).lost).not.toBeNull();
    expect(await first.confirm()).toBe(false);
    await first.release();
    expect(lockIn(remote.path)).toMatchObject({ epoch: 2, run_id: "r2", holder: "octocat, r2" });
  });

  it("is released in the same push as the run's last heartbeats", async () => {
    const { one, two, remote } = twoControllers();
    const lock = await held(one, "r1");
    const pushes = await countGit(async () => {
      expect(await one.publish(put({ "heartbeats.json": "1" }), lock)).toMatchObject({ kind: "recorded" });
      await lock.release();
    });
    expect(pushes.filter((command) => command === "push")).toHaveLength(1);
    expect(lockIn(remote.path)).toMatchObject({ epoch: 1, run_id: "r1", holder: null });
    expect(await lock.confirm()).toBe(false);
    const next = await held(two, "r2");
    // Heartbeats can be published whoever holds the lock.
    expect(await one.publish(put({ "heartbeats.json": "2" }), lock)).toMatchObject({ kind: "recorded" });
    expect(await next.confirm()).toBe(true);
  });

  describe("at the end of a run", () => {
    async function end(meanwhile = async (_: ReturnType<typeof twoControllers>) => {}) {
      const controllers = twoControllers();
      const { one, remote } = controllers;
      const lock = await held(one, "r1");
      await one.record(put({ "a.txt": "1" }), { message: "starts", lock });
      const ending = { after: (await one.read()).observed.commit, edit: put({ "heartbeats.json": "1" }) };
      await meanwhile(controllers);
      let answer = null;
      const commands = await countGit(async () => {
        answer = await one.record(put({ "a.txt": "2" }), { message: "ends", lock, ending });
      });
      expect(remote.git("show", "observed:a.txt")).toBe("2");
      return {
        pushes: commands.filter((command) => command === "push").length,
        isPublished: [answer.live !== undefined, remote.git("branch", "--list", "observed-live") !== ""],
        isHeld: lockIn(remote.path).holder !== null,
      };
    }

    it("is released in one push with the results and the heartbeats", async () => {
      expect(await end()).toEqual({ pushes: 1, isPublished: [true, true], isHeld: false });
    });

    it("stays held if somebody else has written, which may be a signal", async () => {
      const ended = await end(async ({ two }) => {
        await two.record(put({ "signal.txt": "1" }), { message: "signal", lock: null });
      });
      expect(ended).toMatchObject({ isPublished: [false, false], isHeld: true });
    });

    it("stays held, and the results are stored, if the remote refuses the heartbeats", async () => {
      const ended = await end(async ({ remote }) => {
        await mkdir(join(remote.path, "hooks"), { recursive: true });
        const hook = `#!/bin/sh\n[ "$1" != refs/heads/observed-live ]\n`;
        await writeFile(join(remote.path, "hooks/update"), hook, { mode: 0o755 });
      });
      expect(ended).toMatchObject({ isPublished: [false, false], isHeld: true });
    });
  });

  it("stays reserved for the same run id after leave(), until the reservation expires", async () => {
    const { one, two, clock, remote } = twoControllers();
    const first = await held(one, "r1");
    clock.minutes(1);
    expect(await first.leave(60 * 60_000)).toBe(true);
    await first.release();
    expect(await first.confirm()).toBe(false);
    expect(lockIn(remote.path)).toMatchObject({ epoch: 1, run_id: "r1", holder: "octocat, r1" });
    const other = clone(remote);
    const own = { runId: "r1", epoch: 1 };
    expect(await checkLockStatus(other, "observed", own)).toEqual({ kind: "held" });
    clock.minutes(50);
    expect(await two.lock(request("r2"))).toMatchObject({ kind: "refused", code: "locked" });
    const again = await two.lock(request("r1"));
    expect(again).toMatchObject({ kind: "held", tookOver: null, lock: { epoch: 2, runId: "r1" } });
    expect(lockIn(remote.path).left_for).toBeUndefined();
    expect(await checkLockStatus(other, "observed", own)).toMatchObject({
      kind: "lost",
      by: expect.stringContaining("r1"),
    });
    expect(again.kind === "held" && (await again.lock.leave(60 * 60_000))).toBe(true);
    clock.minutes(61);
    expect(await one.lock(request("r2"))).toMatchObject({ kind: "held", lock: { epoch: 3 } });
  });

  it("goes to exactly one of several simultaneous requests", async () => {
    const { remote } = twoControllers();
    const stores = Array.from({ length: 3 }, () => storeIn(clone(remote)));
    const answers = await Promise.all(stores.map((store, index) => store.lock(request(`r${index}`))));
    expect(answers.map(({ kind }) => kind).sort()).toEqual(["held", "refused", "refused"]);
    expect(lockIn(remote.path).epoch).toBe(1);
  });

  it("is renewed only after a third of the lease has passed", async () => {
    const { one, clock, remote } = twoControllers();
    const lock = await held(one, "r1");
    const taken = lockIn(remote.path).expires_at;
    clock.minutes(3);
    expect(await lock.keep()).toEqual({ lost: null });
    expect(lockIn(remote.path).expires_at).toBe(taken);
    clock.minutes(1);
    expect(await lock.keep()).toEqual({ lost: null });
    expect(lockIn(remote.path).expires_at).toBe(new Date(clock.ms + LEASE).toISOString());
    clock.minutes(-60);
    expect(await lock.keep()).toEqual({ lost: null });
    expect(lockIn(remote.path).expires_at).toBe(new Date(clock.ms + LEASE).toISOString());
  });

  it("is renewed in the same push as each write of observed state", async () => {
    const { one, clock, remote } = twoControllers();
    const lock = await held(one, "r1");
    clock.minutes(2);
    expect((await record(one, put({ a: "1" }), lock)).kind).toBe("recorded");
    expect(lockIn(remote.path).expires_at).toBe(new Date(clock.ms + LEASE).toISOString());
  });

  it("can be taken over after it expires, and the old holder can then no longer write", async () => {
    const { one, two, clock, remote } = twoControllers();
    const lock = await held(one, "r1");
    await record(one, put({ a: "1" }), lock);
    clock.minutes(11);
    const answer = await two.lock(request("r2"));
    expect(answer).toMatchObject({ kind: "held", lock: { epoch: 2 } });
    expect(answer.kind === "held" && answer.tookOver).toMatch(/octocat, r1.*lease ended/);
    expect(lockIn(remote.path).taken_over).toMatch(/octocat, r1/);
    expect(await record(one, put({ a: "2" }), lock)).toMatchObject({ kind: "lock-lost" });
    expect((await lock.keep()).lost).toMatch(/octocat, r2/);
    expect(remote.file("observed", "a")).toBe("1");
  });

  it("stays with its holder after it expires if no other run has taken it", async () => {
    const { one, clock } = twoControllers();
    const lock = await held(one, "r1");
    clock.minutes(60);
    expect(await lock.keep()).toEqual({ lost: null });
  });

  it("is kept until its lease expires while the remote is unreachable", async () => {
    const { one, clock, directory } = twoControllers();
    const lock = await held(one, "r1");
    gitIn(directory, "remote", "set-url", "origin", `${directory}/gone.git`);
    clock.minutes(5);
    expect(await lock.keep()).toEqual({ lost: null });
    clock.minutes(5);
    expect((await lock.keep()).lost).toMatch(/lease ended/);
  });

  it("goes to exactly one of three simultaneous takeovers after it expires", async () => {
    const { one, remote, clock } = twoControllers();
    await held(one, "r0");
    clock.minutes(11);
    const stores = Array.from({ length: 3 }, () => storeIn(clone(remote), clock));
    const answers = await Promise.all(stores.map((store, index) => store.lock(request(`r${index + 1}`))));
    expect(answers.map(({ kind }) => kind).sort()).toEqual(["held", "refused", "refused"]);
    expect(lockIn(remote.path).epoch).toBe(2);
  });

  it("is not forcibly taken from a run that won the same takeover first", async () => {
    const { one, two, remote } = twoControllers();
    await held(one, "r1");
    // The remote holds the first push until the other one has landed.
    const pipe = (name: string) => join(remote.path, name);
    execFileSync("mkfifo", [pipe("held"), pipe("go")]);
    remote.hook("pre-receive", "rm hooks/pre-receive; echo x >held; read -r _ <go");
    const slower = storeIn(clone(remote)).lock(request("r2", { takeOver: "r1 hangs" }));
    await readFile(pipe("held"));
    expect(await two.lock(request("r3", { takeOver: "r1 hangs" }))).toMatchObject({ kind: "held", lock: { epoch: 2 } });
    await writeFile(pipe("go"), "x\n");
    expect(await slower).toMatchObject({ kind: "refused" });
    expect(lockIn(remote.path)).toMatchObject({ epoch: 2, run_id: "r3" });
  });

  it("confirm() checks the remote and detects a takeover, even right after a renewal", async () => {
    const { one, two, remote } = twoControllers();
    const lock = await held(one, "r1");
    const serial = lockIn(remote.path).serial ?? 0;
    expect(await Promise.all([lock.confirm(), lock.confirm(), lock.confirm()])).toEqual([true, true, true]);
    expect(lockIn(remote.path)).toMatchObject({ epoch: 1, serial: serial + 1 });
    expect(await two.lock(request("r2", { takeOver: "r1 hangs" }))).toMatchObject({ kind: "held", lock: { epoch: 2 } });
    expect((await lock.keep()).lost).toBeNull();
    expect(await lock.confirm()).toBe(false);
  });
});

describe("the run lock with a wrong controller clock", () => {
  it("a slow clock is refused with lock-clock unless a takeover reason is given", async () => {
    const { one, clock, remote } = twoControllers();
    await held(one, "r1");
    const late = storeIn(clone(remote), movedClock(new Date(clock.ms - 60 * 60_000).toISOString()));
    expect(await late.lock(request("r2"))).toMatchObject({ kind: "refused", code: "lock-clock" });
    const forced = await late.lock(request("r2", { takeOver: "the other clock is wrong" }));
    expect(forced).toMatchObject({ kind: "held", lock: { epoch: 2 } });
    expect(forced.kind === "held" && forced.tookOver).toMatch(/by hand: the other clock is wrong/);
  });

  it("a fast clock takes over the lock, and the previous holder can no longer write", async () => {
    const { one, clock, remote } = twoControllers();
    const lock = await held(one, "r1");
    const early = storeIn(clone(remote), movedClock(new Date(clock.ms + 60 * 60_000).toISOString()));
    const taken = await held(early, "r2");
    expect(taken.epoch).toBeGreaterThan(lock.epoch);
    expect(await record(one, put({ a: "1" }), lock)).toMatchObject({ kind: "lock-lost" });
    expect((await record(early, put({ a: "2" }), taken)).kind).toBe("recorded");
    // An expiry written by a fast clock is distinguished from a valid lease.
    const right = storeIn(clone(remote), clock);
    expect(await right.lock(request("r3"))).toMatchObject({ kind: "refused", code: "lock-clock" });
  });
});

describe("a run lock held by a process on this machine", () => {
  it("is respected while the process lives, and taken over at once after it is killed", async () => {
    const { directory, remote } = twoControllers();
    const child = spawn(process.execPath, [
      ...typescriptArguments(new URL("lock-holder-child.ts", import.meta.url)),
      directory,
    ]);
    onTestFinished(() => void child.kill("SIGKILL"));
    const complaints: Buffer[] = [];
    child.stderr.on("data", (chunk: Buffer) => complaints.push(chunk));
    const [said] = await Promise.race([once(child.stdout, "data"), once(child, "close")]);
    expect(String(said), Buffer.concat(complaints).toString()).toBe("held 1\n");
    const store = storeIn(clone(remote), { now: () => new Date() });
    expect(await store.lock(request("r2"))).toMatchObject({ kind: "refused", code: "locked" });
    child.kill("SIGKILL");
    await once(child, "close");
    const answer = await store.lock(request("r2"));
    expect(answer).toMatchObject({ kind: "held", lock: { epoch: 2 } });
    expect(answer.kind === "held" && answer.tookOver).toMatch(/whose process no longer exists/);
  });
});

describe("a damaged run lock", () => {
  // fleet-state/2.closed-lock
  it("can be taken only with a reason, and its epoch is continued if it is readable", async () => {
    const { one, remote } = twoControllers();
    const tree = remote.git("hash-object", "-t", "tree", "-w", "/dev/null");
    const person = ["-c", "user.name=x", "-c", "user.email=x"];
    const odd = remote.git(...person, "commit-tree", "-m", '{"v":2,"epoch":7}', tree);
    remote.git("update-ref", "refs/heads/observed-lock", odd);
    expect(await one.lock(request("r1"))).toMatchObject({ kind: "refused", code: "lock-damaged" });
    expect((await held(one, "r1", { takeOver: "it is garbage" })).epoch).toBe(8);
  });
});
