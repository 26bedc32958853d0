const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** GitHub kills a cancelled job ten seconds after the first signal. The wait and the cleanup must both fit. */
const RUNNER_GRACE_MS = 5000;
const CLEANUP_MS = 4000;

const cleanups = new Set<() => Promise<void>>();

/** Runs `cleanup` if the process has to stop before its work is finished. Returns a function that unregisters it. */
export function onForcedStop(cleanup: () => Promise<void>): () => void {
  cleanups.add(cleanup);
  return () => void cleanups.delete(cleanup);
}

/**
 * Runs `work` with a flag that the first SIGINT or SIGTERM sets, so that it can stop safely. A second signal runs the
 * cleanups and exits.
 */
export async function untilInterrupted<Answer>(work: (interrupted: () => boolean) => Promise<Answer>): Promise<Answer> {
  let asked = false;
  let stopping = false;
  let grace: NodeJS.Timeout | undefined;
  const stop = async (signal: NodeJS.Signals): Promise<void> => {
    if (stopping) return;
    stopping = true;
    process.stderr.write("Stopping now. The next run checks the nodes that were being changed.\n");
    const timeout = new Promise((resolve) => setTimeout(resolve, CLEANUP_MS));
    await Promise.race([Promise.allSettled([...cleanups].map((cleanup) => cleanup())), timeout]);
    forget();
    process.kill(process.pid, signal);
  };

  const onSignal = (signal: NodeJS.Signals): void => {
    if (asked) {
      void stop(signal);
      return;
    }
    asked = true;
    process.stderr.write("Stopping once the running changes and reboots have finished. Interrupt again to stop now.\n");
    if (process.env.GITHUB_ACTIONS === "true" && cleanups.size > 0) grace = setTimeout(stop, RUNNER_GRACE_MS, signal);
  };
  const forget = (): void => {
    clearTimeout(grace);
    for (const signal of SIGNALS) process.removeListener(signal, onSignal);
  };

  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    return await work(() => asked);
  } finally {
    forget();
  }
}
