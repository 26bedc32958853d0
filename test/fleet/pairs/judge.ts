import { expect } from "vitest";
import { isWithin } from "../../../src/kit/paths.ts";
import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import { type MeetingFleet, ROLES } from "./meeting-fleet.ts";
import { differences, type NodeState, nodeState, readableByNobody } from "./node-state.ts";
import { type Move, type Scenario, SECRET_PREFIX } from "./scenario.ts";

/** How far a meeting got: through all moves, or to a move that `plan` refused or that failed on the node. */
export interface Ending {
  readonly kind: "completed" | "refused" | "failed";
  readonly detail: string;
}

/** Plays a scenario's moves, and checks Restoration, Conservation, Secrecy and Honesty on the node after each. */
export class Judge {
  readonly #scenario: Scenario;
  readonly #host: MeetingFleet;
  /** The paths that no role brought. */
  #foreign: readonly string[] = [];
  /** The text of each hand edit, by the path of its file. */
  readonly #edits = new Map<string, string>();

  constructor(scenario: Scenario, host: MeetingFleet) {
    this.#scenario = scenario;
    this.#host = host;
  }

  async play(): Promise<Ending> {
    this.#foreign = await this.#scenario.prepare();
    for (const move of this.#scenario.moves) {
      const ending = await this.#playMove(move);
      if (ending !== null) return { ...ending, detail: `${JSON.stringify(move)}: ${ending.detail}` };
    }
    return { kind: "completed", detail: "" };
  }

  async #playMove(move: Move): Promise<Ending | null> {
    const { fleet } = this.#host;
    if (move.isAfterEdits) await this.#editByHand();
    this.#scenario.merge(move);
    const planned = await fleet.repository.rollcall("plan", "--json");
    if (planned.code !== 0) return { kind: "refused", detail: /"message": ?"(.*?)",/.exec(planned.stdout)?.[1] ?? "" };
    const plan: PlanDocument = JSON.parse(planned.stdout);

    const before = await this.#state();
    const { code, text } = await fleet.run("reconcile");
    const after = await this.#state();
    const context = `${JSON.stringify(move)}: ${text}`;

    await this.#expectSecrecy(`${planned.stdout}${text}`, context);
    await this.#expectConservation(move, before, after, text, context);
    if (move.failing !== undefined) expect(code, context).toBe(1);
    if (code === 0) await this.#expectHonesty(move, context);
    else if (plan.units.every(({ rollback }) => rollback.automatic !== false) && !text.includes("not rolled back"))
      this.#expectRestoration(before, after, context);
    return code === 0 || move.failing !== undefined ? null : { kind: "failed", detail: text };
  }

  #state(): Promise<NodeState> {
    const { service } = this.#scenario;
    const looks = ROLES.map((side) => this.#scenario.shapeOf(side).look ?? "");
    return nodeState(this.#host.fleet.canary, [...looks, service ? `systemctl is-active ${service}` : ""].join("\n"));
  }

  async #succeeds(script: string): Promise<boolean> {
    return (await this.#host.fleet.canary.exec(script)).code === 0;
  }

  async #editByHand(): Promise<void> {
    for (const side of ROLES) {
      const { edits, occupies } = this.#scenario.shapeOf(side);
      const text = `edited-by-hand-for-${side}`;
      if (edits !== undefined && (await this.#succeeds(`test -f ${edits} && echo '# ${text}' >>${edits}`)))
        this.#edits.set(edits, text);
      const data = `${this.#scenario.pathOf(side)}/data-of-${side}`;
      if (occupies === "directory" && (await this.#succeeds(`echo data >${data}`)))
        this.#foreign = [...this.#foreign, data];
    }
  }

  #expectRestoration(before: NodeState, after: NodeState, context: string): void {
    const kept = ROLES.flatMap((side) => this.#scenario.shapeOf(side).keptByRollback ?? []);
    // A directory that the change created stays if something that stays is in it.
    const mayStay = (path: string) =>
      kept.some((one) => path.startsWith(one) || (!before.has(path) && isWithin(one, path)));
    expect(
      differences(before, after).filter(({ path }) => !mayStay(path)),
      `Restoration, ${context}`,
    ).toEqual([]);
  }

  async #expectConservation(
    move: Move,
    before: NodeState,
    after: NodeState,
    output: string,
    context: string,
  ): Promise<void> {
    const lost = this.#foreign.filter((path) => before.has(path) && !after.has(path) && !this.#mayRemove(path, move));
    expect(lost, `Conservation, ${context}`).toEqual([]);
    for (const [path, text] of this.#edits) {
      if (await this.#succeeds(`grep -q ${text} ${path}`)) continue;
      this.#edits.delete(path);
      if (!after.has(path) && ROLES.some((side) => move[side] === "removed")) continue;
      const [, copy] = new RegExp(`(/var/lib/rollcall/saved/\\S*${path})`).exec(output) ?? [];
      expect(await this.#succeeds(`grep -q ${text} ${copy}`), `Conservation of the edit of ${path}, ${context}`).toBe(
        true,
      );
    }
  }

  /** Returns whether the innermost declared directory around a path is one whose plan says that it takes such content. */
  #mayRemove(path: string, move: Move): boolean {
    const around = ROLES.filter((side) => move[side] !== null && isWithin(path, this.#scenario.pathOf(side)));
    const standing = around.filter((side) => move[side] !== "removed");
    const [outer, inner] = ROLES.map((side) => this.#scenario.pathOf(side));
    const deciding = outer !== inner && standing.includes("second") ? (["second"] as const) : around;
    return deciding.some((side) => {
      const { purges, removalTakesContent, type } = this.#scenario.meeting[side];
      const isOwnPath = type === "directory" && path === this.#scenario.pathOf(side);
      return purges || (move[side] === "removed" && (removalTakesContent || isOwnPath));
    });
  }

  async #expectSecrecy(output: string, context: string): Promise<void> {
    const { canary, repository } = this.#host.fleet;
    expect(output, `Secrecy of the output, ${context}`).not.toContain(SECRET_PREFIX);
    const recorded = repository.git("log", "-p", "-n", "12", "--all", "--format=%B");
    expect(recorded.includes(SECRET_PREFIX), `Secrecy in git, ${context}`).toBe(false);
    expect(await readableByNobody(canary, SECRET_PREFIX, this.#scenario.directory), `Secrecy, ${context}`).toBe("");
  }

  /** After a green run, both sides hold. A side whose role did not change may still have its hand edit. */
  async #expectHonesty(move: Move, context: string): Promise<void> {
    for (const side of ROLES) {
      const version = move[side];
      if (version !== 1 && version !== 2) continue;
      const { holds } = this.#scenario.shapeOf(side, version);
      expect(await this.#succeeds(holds), `Honesty of ${holds}, ${context}`).toBe(true);
    }
  }
}
