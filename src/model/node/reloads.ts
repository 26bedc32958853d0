/** A reload of a service that runs. */
export interface Reload {
  /** The name of its unit, or the command that reloads its container. */
  readonly by: string;
  /** The invocation ids of its processes. */
  readonly invocations: readonly string[];
}

/**
 * Returns whether a service serves its new files once its reload has succeeded. Any other service may still be loading
 * them, or die of them seconds later, so it is watched as after a start.
 */
export function provesItsReload({ by }: Pick<Reload, "by">): boolean {
  return /(^|[\s/:])(nginx|haproxy|apache2|httpd|caddy)(\s|(@.*)?\.service$)/.test(by);
}

/** For how long a health check that passed before may fail after proven reloads, before the `health_wait` begins. */
export const RELOAD_TIMEOUT_MS = 5000;
