import { clearInterval, setInterval } from "node:timers";
import type { RunContext } from "../../../../engine/node/run-context.ts";
import type { NodeTarget } from "../../../../model/node/node.ts";
import { NO_QUERIES } from "../../../../model/node/node-query.ts";
import { probeAnswerLines } from "../../../../model/node/probe.ts";
import { RESTORE_PROGRESS } from "../../../../shell/backup/backup-queries.ts";

const INTERVAL_MS = 10_000;

/** Reports how much of each snapshot a node has written, for as long as the work takes. */
export async function withRestoreProgress<Result>(
  target: NodeTarget,
  run: RunContext,
  work: Promise<Result>,
): Promise<Result> {
  let reading: Promise<void> | null = null;
  const report = async (): Promise<void> => {
    const read = await run.transport.observe(target, { ...NO_QUERIES, probes: [RESTORE_PROGRESS] });
    for (const line of read.kind === "failure" ? [] : probeAnswerLines(RESTORE_PROGRESS, read.facts)) {
      const [, name, written, total] = /^([\w:%.@+-]{1,220}) (\d{1,15}) (\d{1,15})$/.exec(line) ?? [];
      if (name === undefined) continue;

      const all = Math.round(Number(total) / 1024);
      const done = Math.min(Math.round(Number(written) / 1024), all);
      run.progress.event({
        kind: "transferring",
        node: target.name,
        what: `${name.replaceAll("%", "/")}: ${done} of ${all} MB`,
      });
    }
    reading = null;
  };

  const timer = setInterval(() => {
    reading ??= report();
  }, INTERVAL_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    await reading;
  }
}
