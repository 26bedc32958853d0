import * as z from "zod";
import { failureCauseSchema, OTHER_CAUSE } from "../../../model/node/failure-cause.ts";
import { isFinalOutcome, OUTCOMES, type OutcomeCode } from "../../../model/node/node-outcome.ts";
import { pinSchema, type RollbackSpan } from "../../../model/observed/rollback-events.ts";
import { parseUnit } from "../../../model/unit.ts";
import { decodeFailureCause } from "./cause-in-message.ts";
import type { Loose } from "./older-document.ts";

/** What other files have said about the events of a log segment. */
export interface EventContext {
  /** The causes of its failures, by sequence number. */
  readonly causes: Loose;
  /** The last reconciled commit. */
  readonly reconciled: string | null;
  /** The last generation whose upgrades may have been rolled out without paths, or 0. */
  readonly upgradeBaseline: number;
}

/** Returns an event in today's form, or null if nothing is left of it. */
export function convertEvent(event: Loose, context: EventContext): Loose | null {
  switch (event.event) {
    case "created":
      return convertCreated(event, context);
    case "node-failed":
      return convertFailure(event, context);
    case "drift-found":
      return convertFinding(event);
    case "rollback-requested":
      return convertRollbackRequest(event, context);
    // Format 5 noted the hashes by which it would end a hold.
    case "rollback-continued":
      return null;
    default:
      return event;
  }
}

/** Releases up to 0.3.0 knew no upgrade paths. A log does not say whether its parcel is an upgrade, and others ignore the field. */
function convertCreated(event: Loose, { upgradeBaseline }: EventContext): Loose {
  const isParcel = parseUnit(String(event.unit))?.kind === "parcel";
  const precedesPaths = Number(event.generation) <= upgradeBaseline;
  return isParcel && precedesPaths ? { ...event, ignores_skipped: true } : event;
}

function convertFailure(event: Loose, { causes }: EventContext): Loose {
  const outcome = String(event.outcome);
  if (!Object.hasOwn(OUTCOMES, outcome) || !isFinalOutcome(outcome as OutcomeCode)) return event;

  const stored = failureCauseSchema.safeParse(causes[String(event.seq)]).data;
  const decoded = failureCauseSchema.safeParse(decodeFailureCause(outcome, String(event.message))).data;
  return { ...event, cause: stored ?? decoded ?? OTHER_CAUSE };
}

const REMARKS = [
  ["saved", "before overwriting, "],
  ["stopped", "no longer running after this change: "],
] as const;
const SECRET_PREFIX = "new value of the secret ";
const MAX_MESSAGE_LENGTH = 4000;

/** `drift-found` also held a remark, cut into items, or the secrets that a visit had rotated. */
function convertFinding(event: Loose): Loose {
  const { items: stored, more: _more, ...rest } = event;
  const items = z.array(z.string()).safeParse(stored).data ?? [];

  const text = items.join("");
  const [kind] = REMARKS.find(([, prefix]) => text.startsWith(prefix)) ?? [];
  if (kind !== undefined) return { ...rest, event: "remark", kind, message: text.slice(0, MAX_MESSAGE_LENGTH) };

  if (!text.startsWith(SECRET_PREFIX)) return event;
  return { ...rest, event: "secrets-rotated", secrets: items.map((item) => item.slice(SECRET_PREFIX.length)) };
}

const requestSchema = z.object({ pins: z.array(pinSchema), pull_request: z.number().nullable() });

/** A request of format 5 names its commits only in its pins. */
function convertRollbackRequest({ declared: _hashes, ...event }: Loose, { reconciled }: EventContext): Loose {
  const request = requestSchema.safeParse(event).data;
  if ("span" in event || request === undefined) return event;

  const moving = request.pins.flatMap(({ from, to }) => (from === null ? [] : { from, to }));
  moving.sort((a, b) => (a.to.version ?? 0) - (b.to.version ?? 0));
  const target = (moving[0] ?? request.pins[0])?.to.commit ?? "";
  const releases = [...new Set(moving.map(({ from }) => from.commit))];

  const span: RollbackSpan = {
    target,
    releases,
    changes: releases.map((commit) => ({ commit, pull_request: request.pull_request })),
    // The hold has outlasted all that was reconciled, so none of that may count as its correction now.
    main: reconciled ?? releases.at(-1) ?? target,
  };
  return { ...event, span };
}
