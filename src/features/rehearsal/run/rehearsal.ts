import type { DesiredState } from "../../../desired/desired-state.ts";
import { ExpectedError } from "../../../kit/expected-error.ts";
import type { PhaseReport, RehearsalPhase } from "../../../model/rehearsal/report.ts";
import type { Machine } from "../plan/machine.ts";
import type { RehearsalPlan } from "../plan/plan-rehearsal.ts";
import { type Findings, findingsOfRun, hasPassed, NO_FINDINGS, withDoubt } from "./findings.ts";
import type { KeptMachines, MachineHistory, MachineProvider } from "./machine-provider.ts";
import { findOtherCauses } from "./other-causes.ts";
import { proveRollbacks, unitsWithRollback } from "./prove-rollback.ts";
import { NO_HISTORY, type RehearsalEnginePorts, RehearsedFleet } from "./rehearsed-fleet.ts";

export interface RehearsalContext extends RehearsalEnginePorts {
  readonly provider: MachineProvider;
  /** The processor of the machines, as Linux names it. */
  readonly architecture?: string;
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** Tells the user what happens next. */
  readonly announce: (phase: RehearsalPhase, activity: string) => void;
  /** Prepares the images, and returns the key under which the base is cached. */
  readonly prepare: () => Promise<string>;
}

const RETRY_MS = 1000;

/** Runs the phases of one rehearsal. It blames the change only for a step that the base has passed. */
export class Rehearsal {
  readonly phases: PhaseReport[] = [];
  readonly notes: string[] = [];
  /** Whether machines stay for the next call. */
  isKept = false;
  readonly #plan: RehearsalPlan;
  readonly #context: RehearsalContext;
  /** The machines of the current phase. */
  #fleet: RehearsedFleet | null = null;
  #baseKey: Promise<string> | undefined;
  #baseSurvivesReboot = true;
  #hasRolledBack = false;

  constructor(plan: RehearsalPlan, context: RehearsalContext) {
    this.#plan = plan;
    this.#context = context;
  }

  /** Runs every phase until one does not pass, and removes the machines. */
  async runAll({ fromScratch }: { readonly fromScratch: boolean }): Promise<void> {
    const { base } = this.#plan;
    try {
      const hasPassedChange =
        (await this.#phase("base", () => this.#bringUpBase())) &&
        (await this.#changeAndCheck({ heal: false })) &&
        (await this.#phase("reboot", () => this.#reboot()));
      if (!hasPassedChange || base === null) return;

      const hasRollbacks = unitsWithRollback(this.#plan).length > 0;
      if (hasRollbacks && !(await this.#phase("rollback", () => this.#proveRollbacks(base)))) return;

      // The notes say why nothing was rolled back, and the phase must not count as passed.
      if (hasRollbacks && !this.#hasRolledBack) this.phases.pop();
      if (fromScratch) await this.#phase("scratch", () => this.#installFromScratch());
    } finally {
      await this.#closeMachines();
    }
  }

  /** Applies the change to the machines of the last call, or else to new ones, and leaves them running. */
  async runAndKeep(kept: KeptMachines | null, { fromScratch }: { readonly fromScratch: boolean }): Promise<void> {
    try {
      const start = (): Promise<Findings> => {
        if (kept !== null) return this.#resume(kept);
        return fromScratch ? this.#bootEmpty() : this.#bringUpBase();
      };
      if (!(await this.#phase("base", start))) return;
      await this.#changeAndCheck({ heal: true });
      await this.#running.machines.keep(this.#running.history);
      this.isKept = true;
    } finally {
      await this.#closeMachines();
    }
  }

  async #changeAndCheck(options: { readonly heal: boolean }): Promise<boolean> {
    const { head } = this.#plan;
    const apply = async (): Promise<Findings> => {
      this.#context.announce("change", "applying the working tree");
      const result = await this.#running.apply(head, options);
      for (const { unit, standing } of result.units)
        if (standing === "claimed")
          this.notes.push(`${unit} is only claimed, so a real rollout may wait for an approval.`);
      return findingsOfRun(result);
    };

    const check = (): Promise<Findings> => {
      this.#context.announce("health", "checking every machine");
      return this.#checkUntilSettled(head);
    };
    return (await this.#phase("change", apply)) && this.#phase("health", check);
  }

  async #bringUpBase(): Promise<Findings> {
    const { base } = this.#plan;
    if (base === null) return this.#bootEmpty();
    const isCached = (await this.#context.provider.findBase(await this.#key())) !== null;
    const built = isCached ? NO_FINDINGS : await this.#buildBase(base);
    const findings = hasPassed(built) ? await this.#restoreBase(base, "base") : built;
    if (hasPassed(findings)) return findings;
    return withDoubt(findings, "the base does not come up on these machines, so the change was not tried");
  }

  async #bootEmpty(): Promise<Findings> {
    await this.#key();
    this.#context.announce("base", "booting empty machines");
    await this.#boot(this.#plan.machines, null, NO_HISTORY);
    return NO_FINDINGS;
  }

  async #resume({ machines, history }: KeptMachines): Promise<Findings> {
    const { provider, announce } = this.#context;
    announce("base", "using the kept machines");
    this.#fleet = new RehearsedFleet(await provider.resumeKept(machines, this.#plan.network), history, this.#context);
    return NO_FINDINGS;
  }

  async #buildBase(base: DesiredState): Promise<Findings> {
    this.#context.announce("base", "installing it on empty machines; later rehearsals use a cached copy");
    const fleet = await this.#boot(machinesOf(base, this.#plan.machines), null, NO_HISTORY);
    const findings = await this.#install(base);
    if (hasPassed(findings)) await fleet.machines.saveAsBase(await this.#key(), fleet.history);
    return findings;
  }

  /** Starting from the cached disks is a reboot, which shows whether the base itself survives one. */
  async #restoreBase(base: DesiredState, phase: RehearsalPhase): Promise<Findings> {
    this.#context.announce(phase, "booting the cached base");
    const key = await this.#key();
    const fleet = await this.#boot(
      this.#plan.machines,
      key,
      (await this.#context.provider.findBase(key)) ?? NO_HISTORY,
    );
    if (this.#baseSurvivesReboot && hasPassed(await this.#checkUntilSettled(base))) return NO_FINDINGS;

    this.#baseSurvivesReboot = false;
    this.#context.announce(phase, "the base does not survive a reboot; repairing it");
    await fleet.apply(base, { heal: true, ignoresStageOrder: true });
    return this.#checkUntilSettled(base);
  }

  async #reboot(): Promise<Findings> {
    this.#context.announce("reboot", "rebooting every machine");
    await this.#running.machines.reboot();
    const findings = await this.#checkUntilSettled(this.#plan.head);
    if (hasPassed(findings) || this.#baseSurvivesReboot) return findings;
    return withDoubt(findings, "the base does not survive a reboot either");
  }

  async #proveRollbacks(base: DesiredState): Promise<Findings> {
    const restored = await this.#restoreBase(base, "rollback");
    if (!hasPassed(restored)) return withDoubt(restored, "the base did not come up a second time");
    this.#context.announce("rollback", "applying the change with a last step that must fail");
    const settle = (check: () => Promise<Findings>) => this.#retry(this.#plan.head, check);
    const proof = await proveRollbacks(this.#running, { ...this.#plan, base }, settle);
    this.notes.push(...proof.notes);
    this.#hasRolledBack = proof.hasRun;
    return proof;
  }

  async #installFromScratch(): Promise<Findings> {
    const { head, machines } = this.#plan;
    this.#context.announce("scratch", "installing the working tree on empty machines");
    await this.#boot(machinesOf(head, machines), null, NO_HISTORY);
    return this.#install(head);
  }

  async #install(state: DesiredState): Promise<Findings> {
    // A patch parcel may need the results of an earlier stage.
    const ignoresStageOrder = state.parcels.size === 0;
    const findings = findingsOfRun(await this.#running.apply(state, { ignoresStageOrder }));
    return hasPassed(findings) ? this.#checkUntilSettled(state) : findings;
  }

  #checkUntilSettled(state: DesiredState): Promise<Findings> {
    return this.#retry(state, async () => ({ failures: await this.#running.check(state), doubts: [] }));
  }

  /** Services need a moment after a boot or a restart, so they get as long as their health checks would after a change. */
  async #retry({ fleet, roles }: DesiredState, check: () => Promise<Findings>): Promise<Findings> {
    const { clock, sleep } = this.#context;
    const timeouts = [...roles.values()].map(({ rollout }) => rollout.healthTimeoutMs ?? fleet.rollout.healthTimeoutMs);
    const deadline = clock.now().getTime() + Math.max(0, ...timeouts);
    for (;;) {
      const isLast = clock.now().getTime() >= deadline;
      const findings = await check();
      if (isLast || hasPassed(findings)) return findings;
      await sleep(RETRY_MS);
    }
  }

  /** Runs one phase and records its result. Returns true if it has passed. */
  async #phase(phase: RehearsalPhase, work: () => Promise<Findings>): Promise<boolean> {
    const { clock } = this.#context;
    const startedAt = clock.now().getTime();
    const findings = await work().catch((error: unknown) => {
      if (!(error instanceof ExpectedError)) throw error;
      return withDoubt(NO_FINDINGS, `${error.message}; ${error.hint}`);
    });
    const network = this.#fleet?.machines.takeNetworkProblems() ?? [];

    const { base, head } = this.#plan;
    const proved = phase === "rollback" || phase === "scratch" ? head : base;
    const tried = phase === "base" ? { state: base ?? head, proved: null } : { state: head, proved };
    const others = hasPassed(findings)
      ? null
      : findOtherCauses(findings, network, tried, this.#plan, this.#context.architecture);
    const doubts = [...findings.doubts, ...(others?.doubts ?? [])];
    this.notes.push(...(others?.notes ?? []));

    const result = hasPassed(findings) ? "passed" : doubts.length > 0 ? "inconclusive" : "failed";
    const seconds = Math.round((clock.now().getTime() - startedAt) / 1000);
    this.phases.push({ phase, result, seconds, problems: [...findings.failures, ...doubts] });
    return result === "passed";
  }

  async #boot(machines: readonly Machine[], key: string | null, history: MachineHistory): Promise<RehearsedFleet> {
    await this.#closeMachines();
    const booted = await this.#context.provider.boot(machines, this.#plan.network, key);
    this.#fleet = new RehearsedFleet(booted, history, this.#context);
    return this.#fleet;
  }

  async #closeMachines(): Promise<void> {
    await this.#fleet?.machines.close();
    this.#fleet = null;
  }

  #key(): Promise<string> {
    this.#baseKey ??= this.#context.prepare();
    return this.#baseKey;
  }

  get #running(): RehearsedFleet {
    if (this.#fleet === null) throw new Error("no machines are running");
    return this.#fleet;
  }
}

/** Returns the machines that stand for the nodes of one version of the fleet. */
export function machinesOf({ nodes }: DesiredState, machines: readonly Machine[]): readonly Machine[] {
  return machines.filter(({ names }) => nodes.some(({ name }) => names.includes(name)));
}
