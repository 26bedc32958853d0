import * as fc from "fast-check";
import { expect, it } from "vitest";
import { BREAKING, UpgradeStory } from "../../support/units/upgrade-story.ts";

const NODES = ["n1", "n2", "n3"];

const upgrade = fc.record({
  do: fc.constant("upgrade" as const),
  isBreaking: fc.constantFrom(true, false, false),
  hasSource: fc.boolean(),
  hasConfig: fc.boolean(),
  supersedes: fc.constantFrom(false, false, false, true),
});
const event = fc.oneof(
  { weight: 5, arbitrary: upgrade },
  { weight: 4, arbitrary: fc.record({ do: fc.constantFrom("approve", "roll back", "roll back", "withdraw") }) },
  {
    weight: 3,
    arbitrary: fc.record({ do: fc.constantFrom("down or up", "rebuild"), node: fc.constantFrom(...NODES) }),
  },
);
type Event = typeof event extends fc.Arbitrary<infer Value> ? Value : never;

interface Upgrade {
  readonly version: string;
  readonly isBreaking: boolean;
  isApproved?: boolean;
  isRolledBack?: boolean;
  isWithdrawn?: boolean;
  supersededBy?: Upgrade;
}

const major = (version: string): number => Number.parseInt(version, 10);
const isSkipped = (one: Upgrade): boolean =>
  Boolean(one.isRolledBack || one.isWithdrawn || (one.supersededBy && !one.supersededBy.isWithdrawn));

/** Plays a history, and judges each start of the service by what operators have decided until then. */
class History {
  readonly faults: string[] = [];
  readonly #story = new UpgradeStory(NODES);
  readonly #upgrades: Upgrade[] = [];
  readonly #down = new Set<string>();
  /** The newest version that has touched each node's data since its last rollback. */
  readonly #data = new Map<string, number>();
  readonly #canaries = new Map<Upgrade | undefined, string>();

  async start(): Promise<void> {
    await this.#story.desk.reconcile();
    this.#story.onStart = (node, version) => this.#judgeStart(node, version);
  }

  #judgeStart(node: string, version: string): void {
    const before = this.#data.get(node) ?? 1;
    this.#data.set(node, major(version));
    if (this.#upgrades.some((one) => one.version === version && one.isRolledBack))
      this.faults.push(`${node} started the rolled-back ${version}`);
    for (const breaking of this.#upgrades) {
      if (!breaking.isBreaking || before >= major(breaking.version) || major(version) < major(breaking.version))
        continue;
      const later = this.#upgrades.slice(this.#upgrades.indexOf(breaking));
      if (later.some((one) => one.isApproved && !one.isRolledBack)) continue;
      const gate = later.find((one) => !isSkipped(one));
      const canary = this.#canaries.get(gate) ?? node;
      this.#canaries.set(gate, canary);
      if (canary !== node)
        this.faults.push(`${node} followed ${canary} across ${breaking.version} without an approval`);
    }
  }

  get #newest(): Upgrade | undefined {
    return this.#upgrades.findLast((one) => !one.isWithdrawn);
  }

  /** Nodes keep an upgrade that is only withdrawn or superseded, so the next one must accept any version. */
  get #mayDiffer(): boolean {
    const last = this.#upgrades.findLastIndex((one) => !isSkipped(one));
    return this.#upgrades.slice(last + 1).some((one) => !one.isRolledBack);
  }

  async play(event: Event): Promise<void> {
    const [story, newest] = [this.#story, this.#newest];
    if (event.do === "upgrade") this.#merge(event);
    else if (event.do === "approve") await this.#approve();
    else if (event.do === "withdraw" && newest !== undefined) {
      newest.isWithdrawn = true;
      story.withdraw(newest.version);
    } else if (event.do === "roll back" && newest !== undefined) {
      const { exit } = await story.desk.signal("rollback", `parcel:${newest.version}`);
      newest.isRolledBack ||= exit === 0;
    } else if (event.do === "down or up") {
      if (!this.#down.delete(event.node)) this.#down.add(event.node);
      story.setDown(event.node, this.#down.has(event.node));
    } else if (event.do === "rebuild") {
      story.rebuild(event.node);
      await story.desk.audit();
    }
    await story.desk.reconcile();
  }

  #merge({ isBreaking, hasSource, hasConfig, supersedes }: Omit<Extract<Event, { do: "upgrade" }>, "do">): void {
    const own: Upgrade = { version: `${this.#upgrades.length + 2}.0.0`, isBreaking };
    const replaced = supersedes ? this.#newest : undefined;
    if (replaced !== undefined) replaced.supersededBy = own;
    const source = this.#upgrades.findLast((one) => !isSkipped(one))?.version ?? "1.0.0";
    const keys = {
      strategy: { type: "all_at_once" },
      ...(isBreaking && BREAKING),
      ...(hasSource && !this.#mayDiffer && { source_version: [source] }),
      ...(replaced && { supersedes: [replaced.version] }),
    };
    this.#upgrades.push(own);
    this.#story.merge(own.version, keys, hasConfig ? `config of ${own.version}` : undefined);
  }

  /** Gives the approval that the board asks for, if any. */
  async #approve(): Promise<boolean> {
    const [, version] = /approve-canary parcel:([\d.]+)/.exec((await this.#story.desk.board()).text) ?? [];
    const upgrade = this.#upgrades.find((one) => one.version === version);
    if (upgrade === undefined) return false;
    upgrade.isApproved = (await this.#story.desk.signal("approve-canary", `parcel:${version}`)).exit === 0;
    return upgrade.isApproved;
  }

  /** A rollback stops on a node that keeps a later, withdrawn upgrade. Forces it, as the board advises. */
  async #forceRollback(): Promise<boolean> {
    const { desk } = this.#story;
    const [, unit] = /edited-since.*?rollout force (parcel:[\d.]+)/s.exec((await desk.board()).text) ?? [];
    if (unit === undefined || !this.#upgrades.some((one) => one.isWithdrawn && !one.isRolledBack)) return false;
    return (await desk.signal("force", unit, { reason: "agreed" })).exit === 0;
  }

  /** Brings all nodes back, approves what is asked, and returns what they run and whether an audit passes. */
  async settle(): Promise<{ readonly running: readonly string[]; readonly audit: number }> {
    const { desk } = this.#story;
    for (const node of this.#down) this.#story.setDown(node, false);
    while (this.#newest?.isRolledBack) await this.play({ do: "withdraw" });
    if (this.#mayDiffer) this.#merge({ isBreaking: false, hasSource: false, hasConfig: false, supersedes: false });
    await desk.audit();
    await desk.reconcile();
    do await desk.reconcile();
    while ((await this.#forceRollback()) || (await this.#approve()));
    const running = this.#story.running();
    for (const { version } of this.#upgrades.filter((one) => one.isRolledBack))
      if (running.some((one) => one.includes(` of ${version}`))) this.faults.push(`the config of ${version} stayed`);
    return { running: running.map((one) => one.split(" ")[0] ?? ""), audit: (await desk.audit()).exit };
  }

  get goal(): string {
    return this.#newest?.version ?? "1.0.0";
  }
}

const PLAIN = { do: "upgrade", isBreaking: false, hasSource: false, hasConfig: false, supersedes: false } as const;

/** Histories that a few random ones rarely include. */
const EXAMPLES: readonly Event[][] = [
  [{ ...PLAIN, isBreaking: true }, { do: "withdraw" }, PLAIN],
  [{ ...PLAIN, isBreaking: true }, { do: "roll back" }, PLAIN],
  [{ do: "down or up", node: "n3" }, PLAIN, { ...PLAIN, hasSource: true }],
];

it("no history of upgrades crosses a migration unapproved, revives what was rolled back, or splits the fleet", async () => {
  const numRuns = Number(process.env.UPGRADE_HISTORIES ?? 12);
  await fc.assert(
    fc.property(fc.array(event, { minLength: 3, maxLength: 9, size: "max" }), async (events) => {
      const history = new History();
      await history.start();
      for (const one of events) await history.play(one);
      const end = await history.settle();
      expect({ faults: history.faults, ...end }).toEqual({
        faults: [],
        running: NODES.map(() => history.goal),
        audit: 0,
      });
    }),
    { numRuns: numRuns + EXAMPLES.length, examples: EXAMPLES.map((events) => [events]) },
  );
});
