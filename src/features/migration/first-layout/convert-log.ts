import { sha256Hex } from "../../../kit/digest.ts";
import {
  type RolloutEvent,
  rolloutEventSchema,
  type Signal,
  SKIP_REASONS,
} from "../../../model/observed/rollout-event.ts";
import { applyEventToDraft } from "../../../plan/rollout/fold-rollout.ts";
import { namesToRetry } from "../../../plan/rollout/fold-rollout-signal.ts";
import type { RolloutDraft } from "../../../plan/rollout/rollout-draft.ts";
import type { DigestMap } from "./digest-map.ts";
import { type LegacyCreated, type LooseEvent, legacyCreatedSchema } from "./legacy-schemas.ts";

type Body = { readonly event: string } & Readonly<Record<string, unknown>>;

export interface LogContext {
  readonly digests: DigestMap;
  readonly machineOf: (node: string) => { readonly address: string; readonly machine: string | null };
}

const MIGRATION_ACTOR = "rollcall migrate";

/**
 * Converts the event log of one rollout from the first release, which stored decisions that are now derived. The log is
 * replayed as it is written, so that only effective signals are kept.
 */
export class ConvertedRolloutLog {
  readonly events: RolloutEvent[] = [];
  /** Events that match neither the old nor the new format. They are preserved, and they block the unit. */
  readonly unreadable: LooseEvent[] = [];
  /** The `created` event of the last round, or null if a later release wrote it. */
  created: LegacyCreated | null = null;
  readonly #context: LogContext;
  #draft: RolloutDraft | null = null;
  #stop: string | null = null;
  #skipped: readonly string[] = [];
  /** The nodes that the last round skipped, such as those marked down, with the reasons. */
  readonly #passedOver = new Map<string, LegacyCreated["left_out"][number]>();

  constructor(context: LogContext) {
    this.#context = context;
  }

  /** The reason why the first release had stopped this rollout, other than a pause or cancel, or null. */
  get stoppedBy(): string | null {
    return this.#stop ?? (this.#skipped.length === 0 ? null : `an operator skipped ${this.#skipped.join(", ")}`);
  }

  add(old: LooseEvent): void {
    if (old.event === "created") {
      this.created = legacyCreatedSchema.safeParse(old).data ?? null;
      this.#stop = null;
      this.#passedOver.clear();
    }
    if (old.event === "completed" && this.created !== null) this.#leaveOutPassedOver(this.created);
    for (const body of this.created === null ? [old] : this.#convert(old, this.created))
      if (!this.#append(body, old)) this.unreadable.push(old);
  }

  /**
   * Lifts a pause or cancel from a replaced version. It used to end with that version, but would now block every later
   * one.
   */
  supersede(by: string, stamp: LooseEvent): void {
    if (this.#draft?.hold)
      for (const body of [...this.#liftHold(), { event: "superseded", by, actor: MIGRATION_ACTOR }])
        this.#append(body, stamp);
  }

  pause(reason: string, now: Date): void {
    this.#append(signal("pause", reason.slice(0, 4000)), {
      at: now.toISOString(),
      run_id: "migrate",
      actor: MIGRATION_ACTOR,
    });
  }

  #append(body: Body, { at, run_id, actor }: Pick<LooseEvent, "at" | "run_id" | "actor">): boolean {
    const event = rolloutEventSchema.safeParse({ at, run_id, actor, ...body, seq: this.events.length + 1 }).data as
      | RolloutEvent
      | undefined;
    if (event === undefined) return false;
    this.events.push(event);
    this.#draft = applyEventToDraft(this.#draft, event);
    return true;
  }

  #convert(old: LooseEvent, created: LegacyCreated): readonly Body[] {
    switch (old.event) {
      case "created":
        return [convertCreated(created, this.#context.digests)];
      case "started":
      case "wave-passed":
        return [];
      case "paused":
      case "failed":
      case "rolled-back":
        this.#stop = String(old.detail ?? old.event);
        return [];
      case "wave-started":
        return [{ ...old, wave: Number(old.wave) + 1 }];
      case "node-started": {
        const { wave: _wave, ...rest } = old;
        return [{ ...this.#context.machineOf(String(old.node)), ...rest }];
      }
      case "node-skipped":
        this.#passedOver.set(String(old.node), {
          node: String(old.node),
          reason: String(old.reason),
          detail: String(old.detail),
        });
        return [{ event: "node-postponed", node: old.node }];
      case "superseded":
        this.#stop = null;
        return [...this.#liftHold(), old];
      case "start-requested":
        this.#skipped = [];
        this.#stop = null;
        return [old];
      case "signal":
        return this.#convertSignal(old);
      default:
        return [old];
    }
  }

  /**
   * Moves skipped nodes from a round's targets to `left_out`, because a round now completes only if all targets
   * succeed.
   */
  #leaveOutPassedOver(created: LegacyCreated): void {
    const leftOut = [...this.#passedOver.values()].filter(
      ({ node }) => this.#draft?.nodes.get(node)?.state !== "succeeded",
    );
    const isTarget = (name: string): boolean => !leftOut.some(({ node }) => node === name);
    const round = {
      ...created,
      targets: created.targets.filter(({ node }) => isTarget(node)),
      waves: created.waves.map((wave) => wave.filter(isTarget)).filter((wave) => wave.length > 0),
      left_out: [...created.left_out, ...leftOut],
    };

    const index = this.events.findLastIndex(({ event }) => event === "created");
    const event = rolloutEventSchema.safeParse({
      ...convertCreated(round, this.#context.digests),
      seq: index + 1,
    }).data;
    if (leftOut.length === 0 || round.targets.length === 0 || event === undefined) return;

    this.events[index] = event as RolloutEvent;
    this.#draft = this.events.reduce(applyEventToDraft, null);
  }

  #convertSignal(old: LooseEvent): readonly Body[] {
    if (old.signal === "pause" || old.signal === "cancel") return [old];

    const nodes = Array.isArray(old.nodes) ? old.nodes.map(String) : [];
    const reason = typeof old.reason === "string" ? old.reason : null;
    // Roles no longer support `skip` and `force`, so these signals are recorded as overrides.
    const override = { event: "escape", gate: [old.signal, ...nodes].join(" ").slice(0, 200), reason: reason ?? "" };
    if (old.signal === "skip") {
      this.#skipped = [...this.#skipped, ...nodes];
      return [override];
    }

    this.#stop = null;
    if (old.signal === "force") return [override];

    // In the first release, both `resume` and `retry` lifted a pause and retried failed nodes.
    const failed = this.#draft === null ? [] : namesToRetry(this.#draft);
    const retried = nodes.length === 0 ? failed : failed.filter((node) => nodes.includes(node));
    return [
      ...(this.#draft?.hold?.signal === "pause" ? [signal("resume", reason)] : []),
      ...(retried.length > 0 ? [signal("retry", reason, retried)] : []),
    ];
  }

  #liftHold(): readonly Body[] {
    const hold = this.#draft?.hold?.signal;
    if (hold === undefined) return [];
    const reason = "a later version replaced this one";
    return [
      {
        ...(hold === "pause" ? signal("resume", reason) : { event: "start-requested", reason }),
        actor: MIGRATION_ACTOR,
      },
    ];
  }
}

function signal(name: Signal, reason: string | null, nodes: readonly string[] = []): Body {
  return { event: "signal", signal: name, nodes, reason, accept_already_true: false };
}

function convertCreated(old: LegacyCreated, digests: DigestMap): Body {
  const { second_look, ...reasons } = old.reasons;
  return {
    ...old,
    digest: digests.unit(old.digest),
    reasons: { ...reasons, second_canary: second_look },
    targets: old.targets.map((target) => {
      const digest = digests.node(old.unit, target.digest);
      return { ...target, digest: target.action === "release" ? sha256Hex(`release ${old.unit} ${digest}`) : digest };
    }),
    left_out: old.left_out.map((skipped) =>
      (SKIP_REASONS as readonly string[]).includes(skipped.reason)
        ? skipped
        : { ...skipped, reason: "not-qualified", detail: `${skipped.reason}: ${skipped.detail}`.slice(0, 4000) },
    ),
  };
}
