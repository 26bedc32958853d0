/** A service that ran steadily before fails at this crash, but not before {@link LEAST_WATCH_MS} have passed. */
export const MOST_CRASHES = 3;
export const LEAST_WATCH_MS = 5000;

/** A process that exits with status 0 sooner than this has not done any work. */
export const LEAST_RUN_SECONDS = 2;

/**
 * How a process ended before an automatic restart. `intended` is status 0, and no crash. It is `early` if none of its
 * last {@link MOST_CRASHES} runs has lasted {@link LEAST_RUN_SECONDS}. Docker keeps only its last 256 events, so the
 * status of an older exit is `forgotten`.
 */
export const EXIT_VERDICTS = ["intended", "early", "crash", "forgotten"] as const;
export type ExitVerdict = (typeof EXIT_VERDICTS)[number];

/** What is said of a process whose exits are `early`. */
export const EARLY_EXITS = `keeps exiting with status 0 within ${LEAST_RUN_SECONDS} seconds`;

/** The services whose failure ends a health wait, because it decides the visit. */
export interface CrashWatch {
  readonly services: readonly WatchedService[];
  /**
   * Whether a crashing service gets its whole time. The node also decides that by itself, if it finds another service that
   * has started since the visit began.
   */
  readonly isPatient: boolean;
  /** For how long a patient watch takes crashes for part of the start, if no health check tells when that has ended. */
  readonly startMs: number;
  /** The keys of own services that were in a crash loop, which the change may cure without restarting them. */
  readonly looping?: readonly string[];
  /** Set if several roles share the wait. It has no services, because one failure must not end it for the others. */
  readonly isShared?: true;
  /** The stacks of other roles that were crashing before the visit. Their starts neither cause nor lengthen a wait. */
  readonly crashingStacks?: readonly string[];
}

export interface WatchedService {
  /** The key of a unit, or `compose:NAME` for all containers of a stack. */
  readonly name: string;
  /** Whether it belongs to the changed role, so that it must keep its process once it has started. */
  readonly isOwn: boolean;
  /** Its number of automatic restarts before the visit, or null if it did not run steadily. */
  readonly restarts: number | null;
}

/** Returns the watch for a wait in which no service has just started, so that a single crash decides nothing. */
export function withoutOwnServices(watch: CrashWatch): CrashWatch {
  const services = watch.services.flatMap((service) => (service.restarts === null ? [] : { ...service, isOwn: false }));
  return { ...watch, services, startMs: 0 };
}

/** Returns the watch for the time after a rollback, which ends only for a service that systemd has given up. */
export function watchAfterRollback(watch: CrashWatch): CrashWatch {
  return { ...withoutOwnServices(watch), isPatient: true };
}
