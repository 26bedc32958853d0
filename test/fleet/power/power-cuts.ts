import { isDeepStrictEqual } from "node:util";
import { expect } from "vitest";
import type { FleetNode } from "../fleet-node.ts";
import type { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { snapshot } from "../snapshot.ts";
import { untilIdle, untilUnguarded } from "../ssh-trial.ts";

export const FILE_SYSTEMS = ["ext4", "xfs"] as const;

export const SETTINGS = `version: 3
counters: written
generation: 1
signatures: off
defaults: { user: ops, connect_timeout: 5s, confirm_wait: 8s }
rollout: { health_wait: 100ms }
`;

/** Runs shell on the node, and flushes it, so that a cut loses only what rollcall wrote afterwards. */
export async function prepare(node: FleetNode, script = ""): Promise<string> {
  const { code, stdout, stderr } = await node.exec(`set -e\n${script}\n/usr/bin/sync -f / /data`, {
    timeoutMs: 300_000,
  });
  expect(code, stderr).toBe(0);
  return stdout.trim();
}

/** Cuts the power, boots the node, and waits for the rollback that it may start by itself. */
export async function powerCycle(node: FleetNode, options: { readonly afterCommit?: boolean } = {}): Promise<void> {
  await node.kill(options);
  await node.start();
  await untilUnguarded(node);
}

/** What a boot or a node's self-check rewrites, what holds only for one boot, and what rollcall deletes after its answer. */
const TRANSIENT =
  /^\/(tmp|var\/tmp|var\/cache|var\/lib\/(systemd|metrics))$|rollcall-undo-|^\/var\/lib\/rollcall\/(undo|at-work|staged|self-check|baseline-.*\.steps|runs\/.*\/log)$/;

/** Lists every file that the node has written or removed, with its content and attributes. */
async function listFiles(node: FleetNode): Promise<readonly string[]> {
  const entries = [...(await snapshot(node, TRANSIENT))].filter(([, { type }]) => type !== "directory");
  return entries
    .map(([path, { type, mode, uid, gid, sha256, target }]) => [path, type, mode, uid, gid, sha256, target].join(" "))
    .sort();
}

/** Cuts the power, and expects the node to boot with every file that it had. */
export async function expectFilesToSurvive(node: FleetNode): Promise<void> {
  const before = await listFiles(node);
  await powerCycle(node);
  const after = new Set(await listFiles(node));
  expect(before.filter((file) => !after.has(file))).toEqual([]);
}

/** The programs at whose start the power can be cut. Between them, a visit does little else. */
const PROGRAMS = "apt-get chmod chown cp docker git ln mkdir mv rm sync systemctl tar useradd usermod";

/** Counts the calls while /run/cut exists, and holds the one whose number is in /run/cut/at. */
const COUNTER = `#!/bin/sh
name=\${0##*/}
if read -r at </run/cut/at; then
  printf . >>/run/cut/calls
  read -r calls </run/cut/calls
  if [ "$at" -gt 0 ] && [ "\${#calls}" -ge "$at" ]; then echo "$name $*" >>/run/cut/held; exec /usr/bin/sleep 999; fi
fi 2>/dev/null
[ ! -x "/usr/bin/$name" ] || exec "/usr/bin/$name" "$@"
exec "/usr/sbin/$name" "$@"
`;

export async function installCounter(node: FleetNode): Promise<void> {
  await prepare(
    node,
    `cat >/usr/local/sbin/counter <<'END'\n${COUNTER}END
chmod 755 /usr/local/sbin/counter
for name in ${PROGRAMS}; do ! command -v $name >/dev/null || /usr/bin/ln -s counter /usr/local/sbin/$name; done`,
  );
}

function startCounting(node: FleetNode, holdAt: number): Promise<unknown> {
  return node.exec(
    `umask 0; /usr/bin/rm -rf /run/cut; mkdir /run/cut; cd /run/cut; : >calls; : >held; echo ${holdAt} >at`,
  );
}

/** One change of a node, which `merge` can declare again and again. */
export interface Change {
  readonly name: string;
  /** What `look` returns after a rollback, if the change has got far enough to withdraw access. */
  readonly withdrawn?: unknown;
  /** Merges the change. Returns the id of its unit, and what `look` returns once it is applied. */
  merge(): Promise<{ readonly unit: string; readonly state: unknown }>;
}

/** Applies changes to one node, and cuts its power after them or within them. */
export class PowerCuts {
  readonly #fleet: ParcelFleet;
  readonly #look: () => Promise<unknown>;
  readonly #calls = new Map<Change, number>();

  /** `look` asks the machine for its state. The node needs {@link installCounter}. */
  constructor(fleet: ParcelFleet, look: () => Promise<unknown>) {
    this.#fleet = fleet;
    this.#look = look;
  }

  /** Expects the change to be whole after a cut directly after "applied", and to stay. */
  async cutAfter(change: Change): Promise<void> {
    const node = this.#fleet.canary;
    const { state } = await change.merge();
    await prepare(node);
    await startCounting(node, 0);
    await this.#succeeds("reconcile");
    this.#calls.set(change, Number((await node.exec("wc -c </run/cut/calls")).stdout));
    await expectFilesToSurvive(node);
    await expect.poll(this.#look, { timeout: 60_000, interval: 500, message: change.name }).toEqual(state);
    await this.#succeeds("audit");
  }

  /**
   * Cuts the power at this `share` of the calls that {@link cutAfter} counted. The next run must end with the new state
   * and succeed, or with the old state and say that it rolled back. The change is then completed.
   */
  async cutWithin(change: Change, share: number, afterCommit: boolean): Promise<void> {
    const node = this.#fleet.canary;
    const old = await this.#look();
    const { unit, state } = await change.merge();
    await prepare(node);
    const held = await this.#holdAt(Math.max(1, Math.ceil(share * (this.#calls.get(change) ?? 0))));
    await powerCycle(node, { afterCommit });
    const { code, text } = await this.#fleet.run("reconcile");
    await untilIdle(node);
    const context = `${change.name}, cut at ${share}${afterCommit ? " after a commit" : ""} before ${held}: ${text}`;
    if (code !== 0) {
      expect(text, context).toContain("was rolled back");
      const found = await this.#look();
      expect(found, context).toEqual(isDeepStrictEqual(found, change.withdrawn) ? change.withdrawn : old);
      await this.#succeeds("rollout", "retry", unit);
      await this.#succeeds("reconcile");
    }
    await expect.poll(this.#look, { timeout: 60_000, interval: 500, message: context }).toEqual(state);
    await this.#succeeds("audit");
  }

  /** Starts a run, and kills it once the node is held at this call. Returns that call. */
  async #holdAt(call: number): Promise<string> {
    const node = this.#fleet.canary;
    await startCounting(node, call);
    const running = this.#fleet.repository.start("/dev/null", "reconcile");
    const waiting = node.exec("until [ -s /run/cut/held ]; do sleep 0.1; done; head -n 1 /run/cut/held", {
      timeoutMs: 600_000,
    });
    const first = await Promise.race([waiting, running.ended.then(() => ({ stdout: "the end of the run" }))]);
    running.process.kill("SIGKILL");
    await running.ended;
    return first.stdout.trim().slice(0, 200);
  }

  async #succeeds(...words: string[]): Promise<void> {
    const { code, text } = await this.#fleet.run(...words);
    expect(code, `${words.join(" ")}: ${text}`).toBe(0);
  }
}
