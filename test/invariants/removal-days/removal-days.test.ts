// Random edits that add, move and delete things. The oracle knows what people meant, and reads only the machines.
import { expect, it } from "vitest";
import { ControllerKilled, type Fault, faultBoundariesOf } from "../../../src/simulation/adapters/faults.ts";
import { ADA } from "../../fixtures/removals/edits.ts";
import { LeftoverTeam } from "../../support/github/team/leftover-team.ts";
import { HOUR } from "../../support/github/team/team.ts";
import { isDeep } from "../../tiers.ts";
import { randomNumbers } from "../laws/days.ts";

const NODES = ["n1", "n2"];
const KINDS = ["site", "job", "service", "admin"] as const;
const UNIT = "[Service]\nExecStart=/bin/app\n[Install]\nWantedBy=multi-user.target\n";

interface Thing {
  readonly kind: (typeof KINDS)[number];
  readonly name: string;
  /** The role that declares it, or null once it is deleted. */
  role: string | null;
  formerRole?: string;
}

function resourcesOf({ kind, name }: Pick<Thing, "kind" | "name">): object[] {
  if (kind === "site") return [{ type: "file", path: `/etc/${name}`, content: "site\n" }];
  if (kind === "job") return [{ type: "cron", name, schedule: "0 3 * * *", run: "true" }];
  if (kind === "service")
    return [
      { type: "file", path: `/etc/systemd/system/${name}.service`, content: UNIT },
      { type: "systemd_unit", name: `${name}.service`, state: "started", enabled: true },
    ];
  return [
    { type: "user", name, groups: ["adm"], authorized_keys: [ADA] },
    { type: "file", path: `/etc/sudoers.d/${name}`, mode: "0440", content: `${name} ALL=(ALL) ALL\n` },
  ];
}

/** Returns for each part of a thing whether it acts on a node. */
function readParts(team: LeftoverTeam, node: string, { kind, name }: Pick<Thing, "kind" | "name">): boolean[] {
  const has = (path: string) => team.read(node, path) !== undefined;
  const { runtime, accounts } = team.nodes.get(node);
  if (kind === "site") return [has(`/etc/${name}`)];
  if (kind === "job") return [has(`/etc/cron.d/rollcall-${name}`)];
  if (kind === "service")
    return [has(`/etc/systemd/system/${name}.service`), runtime.get(`${name}.service`)?.activeState === "active"];

  const hasKey = team.read(node, `/home/${name}/.ssh/authorized_keys`)?.includes("ada@") === true;
  return [hasKey, accounts.get(name)?.groups.includes("adm") === true, has(`/etc/sudoers.d/${name}`)];
}

async function reconcile(team: LeftoverTeam, faults: readonly Fault[] = []) {
  try {
    return await team.reconcile({ accept: "a test", faults });
  } catch (error) {
    if (!(error instanceof ControllerKilled)) throw error;
    team.world.now += 3 * HOUR;
    return null;
  }
}

class Days {
  readonly story: string[] = [];
  greenRuns = 0;
  readonly #random: () => number;
  readonly #things: Thing[] = [];
  /** The names of what people have answered with --keep, and the manual edits, each as NODE NAME. */
  readonly #kept = new Set<string>();
  readonly #edits = new Set<string>();
  #team: LeftoverTeam;
  #count = 0;

  constructor(seed: number) {
    this.#random = randomNumbers(seed * 7919);
  }

  #pick<T>(items: readonly T[]): T | undefined {
    return items[Math.floor(this.#random() * items.length)];
  }

  get #declared(): Thing[] {
    return this.#things.filter(({ role }) => role !== null);
  }

  async play(length: number): Promise<void> {
    this.#team = await LeftoverTeam.start({}, NODES);
    const edits = [
      this.#add,
      this.#add,
      this.#add,
      this.#delete,
      this.#delete,
      this.#move,
      this.#deleteRole,
      this.#renameRole,
    ];

    for (let day = 0; day < length; day++) {
      if (this.#random() < 0.2) this.#editByHand();
      this.#pick(edits).call(this);
      const roles = Map.groupBy(this.#declared, ({ role }) => role);
      this.#team.push(
        this.#team.declare(
          Object.fromEntries([...roles].map(([role, own]) => [role, { resources: own.flatMap(resourcesOf) }])),
        ),
      );

      const faults = this.#faults();
      const result = await reconcile(this.#team, faults);
      this.#checkEdits();
      // The workflow only warns of a node that does not answer.
      const reached = NODES.filter(
        (name) => !faults.some(({ node, fault }) => node === name && fault === "unreachable"),
      );
      if (result?.exitCode === 0) this.#checkGreen(reached);
      else if (this.#random() < 0.7) await this.#answer(result?.document.leftovers ?? []);
    }
  }

  #add(): void {
    const thing = { kind: this.#pick(KINDS), name: `t${++this.#count}`, role: this.#pick(["a", "b"]) };
    this.#things.push(thing);
    this.story.push(`add ${thing.kind} ${thing.name} to ${thing.role}`);
  }

  #setRole(things: readonly (Thing | undefined)[], role: string | null): void {
    for (const thing of things.filter(Boolean)) {
      this.story.push(`${thing.name}: ${thing.role} -> ${role}`);
      Object.assign(thing, { formerRole: thing.role, role });
    }
  }

  #ofSomeRole(): Thing[] {
    const { role } = this.#pick(this.#declared) ?? {};
    return this.#declared.filter((thing) => thing.role === role);
  }

  readonly #delete = () => this.#setRole([this.#pick(this.#declared)], null);
  readonly #move = () => this.#setRole([this.#pick(this.#declared)], this.#pick(["a", "b"]));
  readonly #deleteRole = () => this.#setRole(this.#ofSomeRole(), null);
  readonly #renameRole = () => this.#setRole(this.#ofSomeRole(), `r${++this.#count}`);

  #editByHand(): void {
    const node = this.#pick(NODES);
    const site = this.#pick(
      this.#declared.filter((thing) => thing.kind === "site" && readParts(this.#team, node, thing)[0]),
    );
    if (site === undefined) return;

    this.story.push(`edit ${site.name} on ${node}`);
    this.#team.write(node, `/etc/${site.name}`, `edited ${site.name}\n`);
    this.#edits.add(`${node} ${site.name}`);
  }

  #faults(): Fault[] {
    const node = this.#pick(NODES);
    const at = { step: this.#pick([0, 1, 2]), operation: 0 };
    const fault = this.#pick([
      ...Array<null>(6).fill(null),
      { node, fault: "unreachable" },
      { node, on: { kind: "change" }, fault: "controller-killed", at, orphan: this.#pick(["dies", "finishes"]) },
    ]);
    this.story.push(`reconcile${fault === null ? "" : ` with ${JSON.stringify(fault)}`}`);
    return fault === null ? [] : [fault as Fault];
  }

  async #answer(open: readonly { node: string; unit: string; resource: string }[]): Promise<void> {
    for (const { node, unit, resource } of open) {
      const answer = this.#pick(["keep", "remove"] as const);
      this.story.push(`answer ${answer} for ${resource} on ${node}`);
      this.#team.push(await this.#team.answerLeftover(node, unit, answer, { id: resource }));
      if (answer === "keep") this.#kept.add(`${node} ${resource.replace("file:/etc/", "")}`);
    }
  }

  /** No run loses a byte that rollcall did not write. */
  #checkEdits(): void {
    for (const [node, name] of [...this.#edits].map((edit) => edit.split(" "))) {
      const copies = [...this.#team.nodes.get(node).savedCopies.values()].map((copy) =>
        Buffer.from(copy.bytes()).toString(),
      );
      expect([this.#team.read(node, `/etc/${name}`), ...copies], this.story.join("\n")).toContain(`edited ${name}\n`);
    }
  }

  #checkGreen(nodes: readonly string[]): void {
    this.greenRuns += 1;
    for (const node of nodes)
      for (const thing of this.#things) {
        const acts = thing.role !== null || this.#kept.has(`${node} ${thing.name}`);
        const parts = readParts(this.#team, node, thing);
        expect(parts, `${thing.name} on ${node} after:\n${this.story.join("\n")}`).toEqual(parts.map(() => acts));
      }
  }
}

it.each(Array.from({ length: isDeep ? 200 : 12 }, (_, index) => index + 1))(
  "after a green run, only what is declared or was kept acts (seed %i)",
  async (seed) => {
    const days = new Days(seed);
    await days.play(18);
    expect(days.greenRuns, days.story.join("\n")).toBeGreaterThan(0);
  },
);

it("a removal that is killed at any step ends in the same state when it is repeated", async () => {
  const things = KINDS.map((kind) => ({ kind, name: kind }));
  const removing = async () => {
    const team = await LeftoverTeam.start({ a: { resources: things.flatMap(resourcesOf) } });
    team.push(team.declare({ a: { resources: [{ type: "file", path: "/etc/new", content: "new" }] } }));
    team.sent.length = 0;
    return team;
  };
  const whole = await removing();
  await whole.applies();

  const boundaries = faultBoundariesOf(whole.sent[0].steps);
  expect(boundaries.length).toBeGreaterThan(15);
  for (const at of boundaries) {
    const team = await removing();
    expect(
      await reconcile(team, [
        { node: "n1", on: { kind: "change", nth: 0 }, fault: "controller-killed", at, orphan: "dies" },
      ]),
    ).toBeNull();
    await team.applies();

    expect(
      things.flatMap((thing) => readParts(team, "n1", thing)),
      JSON.stringify(at),
    ).not.toContain(true);
    expect(team.node.owned, JSON.stringify(at)).toEqual(whole.node.owned);
  }
});
