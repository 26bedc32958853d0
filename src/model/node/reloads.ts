/** A reload of a service that runs. */
export interface Reload {
  /** Whether it serves its new files once the reload has succeeded. Otherwise it is watched as after a start. */
  readonly isProven: boolean;
  /** The invocation ids of its processes. */
  readonly invocations: readonly string[];
}

/** For how long a health check that passed before may fail after proven reloads, before the `health_wait` begins. */
export const RELOAD_TIMEOUT_MS = 5000;
