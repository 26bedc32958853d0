const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs `work`, and then `cleanUp`. On a signal it cleans up at once and ends the process, because nothing that happens
 * on a throwaway machine needs to finish.
 */
export async function withCleanup<Result>(
  work: () => Promise<Result>,
  cleanUp: (isInterrupted: boolean) => Promise<void>,
): Promise<Result> {
  let stopping: Promise<never> | undefined;
  const forget = (): void => {
    for (const signal of SIGNALS) process.removeListener(signal, onSignal);
  };
  const stop = async (signal: NodeJS.Signals): Promise<never> => {
    // After a hangup the terminal is gone, and an unhandled write error would end the process too early.
    process.stderr.on("error", () => {}).write("Removing the machines.\n");
    await cleanUp(true).catch(() => {});
    forget();
    process.kill(process.pid, signal);
    return new Promise(() => {});
  };

  const onSignal = (signal: NodeJS.Signals): void => {
    stopping ??= stop(signal);
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);

  try {
    return await work();
  } finally {
    await (stopping ?? cleanUp(false));
    await stopping;
    forget();
  }
}
