import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ControllerKilled } from "../../../../src/simulation/adapters/faults.ts";
import {
  all,
  failsOn,
  nextCommands,
  PRODUCTION,
  ROLES,
  role,
  STAGING,
  shop,
  valuesOn,
} from "../../../support/github/team/shop.ts";
import { MINUTE, type Ran, type RunOptions, type Team } from "../../../support/github/team/team.ts";

type Role = (typeof ROLES)[number];

const ACTIONS = ["open", "edit", "merge", "merge two", "revert", "rollback", "promote", "follow", "run"] as const;
const ROLLBACKS = ["afterwards", "killed", "during a run"] as const;
const KILL = {
  node: PRODUCTION[0],
  on: { kind: "change" },
  fault: "controller-killed",
  at: "end",
  orphan: "dies",
} as const;
const STEP = fc.record({
  action: fc.constantFrom(...ACTIONS, "merge", "follow", "follow"),
  roles: fc.subarray([...ROLES], { minLength: 1 }),
  key: fc.constantFrom("db", "limit"),
  choice: fc.nat(20),
  trouble: fc.constantFrom(null, null, null, "cancel", STAGING, STAGING, PRODUCTION[0]),
});
type Step = typeof STEP extends fc.Arbitrary<infer Value> ? Value : never;

/** Plays engineers, and remembers what they merged and approved. It knows nothing of rollcall's own records. */
class Engineers {
  readonly #team: Team;
  readonly #open: number[] = [];
  /** Each merged pull request with the roles that it changed, and its place in `#versions`. */
  readonly #merged = new Map<number, { readonly roles: readonly Role[]; readonly place: number }>();
  /** The file of each role after each merge. */
  readonly #versions: Record<Role, string>[] = [];
  readonly #approved = new Set<string>();
  readonly #staged = new Set<string>();
  #values = 1;

  constructor(team: Team) {
    this.#team = team;
    this.#versions.push(this.#declared());
    this.#approve(ROLES);
    for (const one of this.#approved) this.#staged.add(one);
  }

  async play(step: Step): Promise<void> {
    const team = this.#team;
    const pick = <Item>(items: readonly Item[]): Item | undefined => items[step.choice % items.length];
    const merged = pick([...this.#merged.keys()].slice(-3));
    team.world.now += 5 * MINUTE;
    switch (step.action) {
      case "open":
        return void this.#open.push(await team.open(this.#edits(step)));
      case "edit": {
        const number = pick(this.#open);
        return number === undefined ? undefined : team.edit(number, this.#edits(step));
      }
      case "merge":
        await this.#merge(pick(this.#open) ?? (await team.open(this.#edits(step))));
        return this.#run(step);
      case "merge two": {
        // Neither plan shows the other change.
        const other = { ...step, key: step.key === "db" ? "limit" : "db", roles: step.roles.slice(0, 1) } as const;
        const both = [await team.open(this.#edits(step)), await team.open(this.#edits(other))];
        for (const number of both) await this.#merge(number, false);
        return this.#run(step);
      }
      case "revert": {
        const revert = merged === undefined ? null : await team.openRevert(merged);
        if (revert !== null) await this.#merge(revert);
        return this.#run(step);
      }
      case "rollback":
        return this.#rollBack(merged, step);
      case "promote":
        return merged === undefined ? undefined : this.#command(merged, "/rollcall promote", step);
      case "follow": {
        const [number, command] = pick(this.#advice()) ?? [];
        return number === undefined || command === undefined ? undefined : this.#command(number, command, step);
      }
      default:
        return this.#run(step);
    }
  }

  async check(): Promise<void> {
    for (const [number, command] of this.#advice()) {
      const { exitCode, reply } = await this.#withoutEffect(number, command);
      expect(exitCode, `${command} on #${number}: ${reply}\n${this.#team.status(number)}`).toBe(0);
    }
    for (const name of ROLES) this.#staged.add(`${name} ${this.#on(STAGING, name)}`);
    for (const node of PRODUCTION)
      for (const name of ROLES) {
        expect([...this.#approved], `approved for ${node}`).toContain(`${name} ${this.#on(node, name)}`);
        expect([...this.#staged], `staged before ${node}`).toContain(`${name} ${this.#on(node, name)}`);
      }
    for (const number of this.#merged.keys()) this.#checkStatus(number);
  }

  #checkStatus(number: number): void {
    const { roles = [], place = 0 } = this.#merged.get(number) ?? {};
    const status = this.#team.status(number);
    const headline = /### Rollout: (.*)/.exec(status)?.[1] ?? "";
    const own = roles.filter((name) => status.includes(`| \`role:${name}\``));
    const has = (node: string): boolean =>
      own.every((name) => this.#versions.slice(place).some((version) => version[name] === this.#on(node, name)));
    const isCurrent = (node: string): boolean => own.every((name) => this.#declared()[name] === this.#on(node, name));
    const why = `#${number}: ${status}`;
    const isFinal = status.includes("rollcall:status final");
    for (const name of isFinal ? [] : own) {
      const counts = [[STAGING], PRODUCTION].map(
        (nodes) => nodes.filter((node) => this.#on(node, name) === this.#declared()[name]).length,
      );
      const row = status.split("\n").find((line) => line.startsWith(`| \`role:${name}\``)) ?? "";
      const shown = Array.from(row.matchAll(/(\d+) of \d+/g), ([, count]) => Number(count));
      // After a revert, a node can have the right file before any run has verified it.
      expect(
        shown.map((count, stage) => count <= (counts[stage] ?? 0)),
        why,
      ).toEqual([true, true]);
    }
    if (isFinal || /^(applied|finished)/.test(headline))
      expect(
        [STAGING, ...PRODUCTION].filter((node) => !has(node)),
        why,
      ).toEqual([]);
    if (headline === "waiting for the next stage")
      expect([has(STAGING), PRODUCTION.every(isCurrent)], why).toEqual([true, false]);
    if (headline.includes("production untouched")) expect(PRODUCTION.some(isCurrent), why).toBe(false);
  }

  #advice(): readonly (readonly [number, string])[] {
    const team = this.#team;
    const texts = [
      ...[...this.#merged.keys()].map((number) => ({ number, body: team.status(number) })),
      ...team.issues(),
    ];
    return texts.flatMap(({ number, body }) =>
      nextCommands(body).flatMap((command) => {
        // Advice can name another place for its comment.
        const place = /^ on \\?#?(\w+)/.exec(body.split(`\`${command}\``).at(-1) ?? "")?.[1] ?? number;
        return Number.isNaN(Number(place)) ? [] : [[Number(place), command] as const];
      }),
    );
  }

  /** Posts a comment, and then restores GitHub and the observed state. */
  async #withoutEffect(number: number, command: string): ReturnType<Team["comment"]> {
    const { record, world } = this.#team;
    const [refs, comments, issues] = [{ ...record }, structuredClone(world.comments), structuredClone(world.issues)];
    const answer = await this.#team.comment(number, command);
    Object.assign(record, refs);
    Object.assign(world, { comments, issues });
    return answer;
  }

  async #merge(number: number, isReplanned = true): Promise<void> {
    const team = this.#team;
    const before = this.#declared();
    this.#open.splice(0, this.#open.length, ...this.#open.filter((other) => other !== number));
    if (!team.merge(number)) return;
    const after = this.#declared();
    const roles = ROLES.filter((name) => before[name] !== after[name]);
    this.#merged.set(number, { roles, place: this.#versions.push(after) - 1 });
    if (isReplanned) await team.replan();
  }

  /** Releases a merge and rolls it back: afterwards, with a job that is killed halfway, or during the release. */
  async #rollBack(number: number | undefined, step: Step): Promise<void> {
    if (number === undefined) return;
    const team = this.#team;
    const { place = 0, roles = [] } = this.#merged.get(number) ?? {};
    const read = () =>
      [STAGING, ...PRODUCTION].flatMap((node) => ROLES.map((name) => ({ node, name, was: this.#on(node, name) })));
    let files: ReturnType<typeof read> | undefined;
    const ask = async (options: RunOptions = {}): Promise<void> => {
      files = read();
      await team.command(number, '/rollcall rollback --reason "outage"', options);
    };
    const variant = ROLLBACKS[step.choice % ROLLBACKS.length];
    const afterChange = async (): Promise<void> => (files === undefined ? ask() : undefined);
    await this.#command(number, "/rollcall promote", step, variant === "during a run" ? { afterChange } : {});
    if (files === undefined) {
      await this.check();
      await ask(variant === "killed" ? { faults: [KILL] } : {}).catch(async (error) => {
        expect(error).toBeInstanceOf(ControllerKilled);
        team.record.dead.add(team.record.lock.run_id);
        await team.reconcile({ isScheduled: true });
      });
    }
    const earlier = (name: Role) => this.#versions.slice(0, place).map((version) => version[name]);
    const isLatest = place === this.#versions.length - 1;
    // In the other variants an ordinary run follows, which may release other roles.
    for (const { node, name, was } of files.filter((one) => variant === "afterwards" || roles.includes(one.name)))
      if (
        this.#on(node, name) !== was ||
        (isLatest && was === this.#declared()[name] && team.status(number).includes("rolled back"))
      )
        expect(earlier(name), `${name} on ${node}`).toContain(this.#on(node, name));
  }

  async #command(number: number, command: string, step: Step, more: RunOptions = {}): Promise<void> {
    const team = this.#team;
    const before = team.world.dispatches.length;
    const { exitCode } = await team.comment(number, command, "hubot");
    if (exitCode === 0 && command.startsWith("/rollcall promote")) {
      const named = ROLES.filter((name) => command.includes(`role:${name}`));
      const own = named.length > 0 ? named : (this.#merged.get(number)?.roles ?? ROLES);
      this.#approve(command.includes("--all") ? ROLES : own);
    }
    const inputs = team.world.dispatches[before]?.inputs as Record<string, string> | undefined;
    if (team.world.dispatches.length > before) await this.#run(step, { ...more, accept: inputs?.accept_escalation });
  }

  async #run({ trouble }: Step, more: RunOptions = {}): Promise<void> {
    const team = this.#team;
    const files = (): string =>
      [STAGING, ...PRODUCTION].map((node) => ROLES.map((name) => this.#on(node, name))).join();
    const [before, comments] = [files(), team.world.comments.size];
    const options: RunOptions =
      trouble === "cancel"
        ? { isCanceled: () => files() !== before }
        : { faults: trouble === null ? [] : [failsOn(trouble)] };
    const ran = await team.reconcile({ ...options, ...more });
    const isUnfinished = [...this.#merged.keys()].some((number) => team.status(number).includes("| in progress |"));
    if (hasNewFailure(ran, trouble) || (options.isCanceled?.() && isUnfinished))
      expect(team.world.comments.size, ran.text).toBeGreaterThan(comments);
  }

  #approve(roles: readonly Role[]): void {
    for (const name of roles) this.#approved.add(`${name} ${this.#declared()[name]}`);
  }

  #edits({ roles, key }: Step) {
    const value = String(++this.#values);
    const current = (name: Role) =>
      Object.fromEntries(
        this.#declared()
          [name].split("\n")
          .map((line) => line.split("=")),
      );
    return all(...roles.map((name) => role(name, { ...current(name), [key]: value })));
  }

  #declared(): Record<Role, string> {
    const files = this.#team.git.files();
    const fileOf = (name: Role) =>
      `${String(files[`host-roles/${name}.yaml`])
        .match(/(db|limit)=.*/g)
        ?.join("\n")}\n`;
    return { api: fileOf("api"), cart: fileOf("cart"), mail: fileOf("mail") };
  }

  #on(node: string, name: Role): string | undefined {
    return this.#team.read(node, `/etc/${name}`);
  }
}

function hasNewFailure({ document }: Ran, node: string | null): boolean {
  const { outcomes = [] } = document as { outcomes?: readonly { node: string; message: string }[] };
  return outcomes.some((one) => one.node === node && one.message.includes("no room"));
}

const STORIES = Number(process.env.ENGINEER_STORIES ?? 6);

const stories = await fc.sample(fc.array(STEP, { minLength: 10, maxLength: 10 }), { seed: 64, numRuns: STORIES });

it.each(stories.map((steps, story) => ({ steps, story })))(
  "GitHub tells the truth to engineers who work in any order, in story $story",
  async ({ steps }) => {
    const engineers = new Engineers(await shop({ fleet: { github: { allow_comments: ["rollback"] } } }));
    for (const [index, step] of steps.entries()) {
      const played = JSON.stringify(steps.slice(0, index + 1).map(Object.values));
      await engineers
        .play(step)
        .then(() => engineers.check())
        .catch((error: Error) =>
          Promise.reject(Object.assign(error, { message: `${error.message}\nafter ${played}` })),
        );
    }
  },
  180_000,
);

it.each(ROLLBACKS)("GitHub tells the truth about a rollback (%s)", async (variant) => {
  const team = await shop({ fleet: { github: { allow_comments: ["rollback"] } } });
  const engineers = new Engineers(team);
  const step = { roles: ["api", "cart"], key: "limit", choice: ROLLBACKS.indexOf(variant), trouble: null };
  for (const action of ["merge", "rollback", "run"]) {
    await engineers.play({ ...step, action });
    await engineers.check();
  }
  expect(PRODUCTION.flatMap((node) => valuesOn(team, node, "limit"))).toEqual(Array(6).fill("1"));
});
