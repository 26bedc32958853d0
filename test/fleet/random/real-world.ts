import { once } from "node:events";
import { readFileSync, rmSync, watch } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { Board } from "../../../src/model/document/board.ts";
import { BY_HAND } from "../../invariants/laws/honesty.ts";
import { type Declared, fleetOf, pathOf, textsOf } from "../../invariants/laws/world/declared.ts";
import { Harm } from "../../invariants/laws/world/harm.ts";
import { FleetRepository, type Ran } from "../command-line.ts";
import { type Fleet, startFleet } from "../fleet.ts";
import type { FleetNode } from "../fleet-node.ts";
import { killed } from "../rollout/rollout-fleet.ts";
import { type Moment, WatchedRemote } from "../watched-remote.ts";

/** The command that each kind of harmful version runs. `cuts` appears to succeed over the existing connection. */
const COMMANDS = {
  good: null,
  fails: "echo no space left; exit 1",
  picky: '[ "$(hostname)" = n1 ]',
  dies: null,
  cuts: 'for role in /srv/?; do touch "$role-$(cat "$role")"; done; sh /etc/harm',
};

/** A service that crashes with an error message two seconds after it starts. */
const APP = "#!/bin/sh\necho listening; sleep 2; echo no database at db.example.org >&2; exit 1\n";

/**
 * The model of test/invariants/laws on real nodes. It uses the same declarations and checks with the built program and
 * real git, and reads the actual state from the machines.
 */
export class RealWorld {
  declared: Declared;
  history: readonly Declared[];
  harm = new Harm();
  count = 10;
  /** The `node role` pairs that were changed by hand and not audited since. */
  changed: ReadonlySet<string> = new Set();
  /** The CI runner's secret. Runs receive it only while `isGiven` is true. */
  secret = { value: "token-1", isGiven: true };
  readonly remote: WatchedRemote;
  readonly #fleet: Fleet;
  readonly #repository: FleetRepository;
  readonly #off = new Set<FleetNode>();
  readonly #environment: Record<string, string> = {};
  #isSeen = false;
  #board: { readonly board: Board; readonly code: number } | null = null;
  /** The first line of each file as last read, by machine and then by path. */
  #texts: ReadonlyMap<FleetNode, ReadonlyMap<string, string>> = new Map();

  private constructor(fleet: Fleet, declared: Declared) {
    this.#fleet = fleet;
    this.#repository = new FleetRepository(fleet, this.#environment);
    this.remote = new WatchedRemote(this.#repository);
    const nodes = Object.entries(declared.nodes).map(([name, node], index) => {
      const { address = "" } = fleet.nodes[index] ?? {};
      return [name, { ...node, address }] as const;
    });
    this.declared = { ...declared, nodes: Object.fromEntries(nodes) };
    this.history = [this.declared];
  }

  /** Starts the fleet that `fleetOf` parses from `text`, and applies everything. */
  static async start(id: string, text: string): Promise<RealWorld> {
    const declared = fleetOf(text);
    const names = Object.keys(declared.nodes);
    const world = new RealWorld(await startFleet({ id, nodes: names.length }), declared);
    const install = "cat >/bin/app; chmod 755 /bin/app; echo systemctl stop ssh >/etc/harm";
    await Promise.all(names.map((name) => world.exec(name, install, APP)));
    world.#write();
    world.remote.merge();
    const { code, stdout, stderr } = await world.rollcall("reconcile");
    if (code !== 0) throw new Error(`${stdout}${stderr}`);
    return world;
  }

  merge(change: Partial<Declared>): void {
    this.#declare(change);
    this.#write();
    this.remote.merge();
  }

  /** Merges what a command wrote into the working tree, which must be equivalent to `change`. */
  mergeWritten(change: Partial<Declared>): void {
    this.#declare(change);
    this.remote.merge();
  }

  /** Returns the machine that currently has the node's address. */
  node(name: string): FleetNode {
    const found = this.#fleet.nodes.find(({ address }) => address === this.declared.nodes[name]?.address);
    if (found === undefined) throw new Error(`there is no node ${name}`);
    return found;
  }

  /** Runs a command as root on the node, bypassing the network, and returns its output. */
  async exec(node: string, command: string, stdin = ""): Promise<string> {
    return (await this.node(node).exec(command, { stdin })).stdout;
  }

  /** Runs a rollcall command, and then reads the machines and the board again. */
  async rollcall(...words: string[]): Promise<Ran> {
    this.#begin();
    const ran = await this.#repository.rollcall(...words);
    if (words[0] === "audit" && ran.code !== 4) this.changed = new Set();
    await this.look();
    return ran;
  }

  /** Runs reconcile and kills it as soon as the node starts to change. The node continues on its own. */
  async reconcileKilledOn(name: string): Promise<void> {
    this.#begin();
    const watcher = watch(join(this.node(name).disk.upper, "srv"));
    const run = this.#repository.start(this.remote.pidFile, "reconcile");
    await Promise.race([once(watcher, "change"), run.ended]);
    watcher.close();
    await killed(run);
    await this.exec(name, "flock /var/lib/rollcall/lock true");
    await this.look();
  }

  /** Runs reconcile and kills it at the matching git push, if there is one. */
  async reconcileKilledAt(moment: Moment, push: string): Promise<void> {
    this.#begin();
    this.remote.killAt(moment, push);
    await this.#repository.start(this.remote.pidFile, "reconcile").ended;
    this.remote.spare();
    await this.look();
  }

  /** Reads all machines and then the board, unless nothing has happened since the last time. */
  async look(): Promise<void> {
    if (this.#isSeen) return;
    this.#isSeen = true;
    const before = this.#texts;
    this.#texts = new Map(
      await Promise.all(this.#fleet.nodes.map(async (node) => [node, await firstLines(node)] as const)),
    );
    const { code, stdout } = await this.#repository.rollcall("board", "--json");
    this.#board = { code, board: JSON.parse(stdout) };
    // A file that a run has since overwritten no longer counts as changed by hand.
    const isByHand = (key: string) => this.text(...(key.split(" ") as [string, string])) === BY_HAND;
    this.changed = new Set([...this.changed].filter(isByHand));
    const had = (name: string, role: string) => before.get(this.node(name))?.get(pathOf(role)) ?? null;
    const changed = Object.keys(this.declared.nodes).flatMap((name) =>
      Object.keys(this.declared.roles).flatMap((role) =>
        had(name, role) === this.text(name, role) ? [] : [[name, role] as const],
      ),
    );
    this.harm.done(changed, this);
  }

  /** The board as last printed. */
  get board(): Board {
    return this.#asked.board;
  }

  /** The board's exit code, which is 0 when everything is applied. */
  get boardCode(): number {
    return this.#asked.code;
  }

  /** Returns the file's first line as last read, or null if the file was missing. */
  text(node: string, role: string, path = pathOf(role)): string | null {
    return this.#texts.get(this.node(node))?.get(path) ?? null;
  }

  isOff(name: string): boolean {
    return this.#off.has(this.node(name));
  }

  /** Disconnects the node's network, or reconnects it. */
  async offOrOn(name: string): Promise<void> {
    const node = this.node(name);
    if (this.#off.delete(node)) return node.heal();
    this.#off.add(node);
    return node.cut();
  }

  /** Writes the role's file by hand, bypassing rollcall. */
  async write(node: string, role: string, text: string): Promise<void> {
    this.#isSeen = false;
    await this.exec(node, `cat >${pathOf(role)}`, text);
    this.changed = new Set([...this.changed, `${node} ${role}`]);
  }

  async stop(): Promise<void> {
    this.remote.remove();
    this.#repository.remove();
    await this.#fleet.stop();
  }

  get #asked() {
    if (this.#board === null) throw new Error("nobody has asked the board yet");
    return this.#board;
  }

  #declare(change: Partial<Declared>): void {
    this.#isSeen = false;
    this.declared = { ...this.declared, ...change, generation: this.declared.generation + 1 };
    this.history = [...this.history, this.declared];
  }

  /** Prepares the environment before each run. */
  #begin(): void {
    this.#isSeen = false;
    const { value, isGiven } = this.secret;
    if (isGiven) this.#environment.TOKEN = value;
    else delete this.#environment.TOKEN;
  }

  #write(): void {
    for (const directory of ["roster", "host-roles"])
      rmSync(join(this.#repository.directory, directory), { recursive: true, force: true });
    const fleet = {
      version: "3",
      counters: "written",
      fleet: { id: "a".repeat(32) },
      generation: String(this.declared.generation),
      defaults: { user: "ops", connect_timeout: "10s", step_timeout: "60s" },
      rollout: { health_wait: "3s" },
      secrets: { env: ["TOKEN"] },
    };
    this.#repository.write({
      ...textsOf(this.declared, COMMANDS),
      "roster/fleet.yaml": stringify(fleet, { schema: "failsafe" }),
      "roster/known_hosts": readFileSync(this.#fleet.knownHostsFile, "utf8"),
    });
  }
}

/** Returns the first line of each file in /srv, by path. */
async function firstLines(node: FleetNode): Promise<ReadonlyMap<string, string>> {
  const { stdout } = await node.exec(
    'for file in /srv/?*; do printf "%s\\t%s\\n" "$file" "$(head -n 1 "$file")"; done',
  );
  const lines = stdout.split("\n").filter((line) => line !== "");
  return new Map(lines.map((line) => line.split("\t") as [string, string]));
}
