// Counts the failed requests of releases under `start_first`, and measures how long one takes.
import { test } from "vitest";
import { underLoad } from "../slow/compose/support/requests.ts";
import { Site } from "../slow/compose/support/site.ts";
import { BENCH_TIMEOUT_MS, median } from "./measured-fleet.ts";

const RELEASES = Number(process.env.BENCH_RELEASES ?? 10);

async function measure(site: Site, name: string, count: number): Promise<void> {
  const seconds = [];
  const answers = await underLoad(site.node.address, async () => {
    for (let release = 0; release < count; release++) {
      await site.commitRelease();
      const start = performance.now();
      const { code, stdout, stderr } = await site.repository.start("/dev/null", "reconcile").ended;
      if (code !== 0) throw new Error(stdout + stderr);
      seconds.push((performance.now() - start) / 1000);
    }
  });
  console.log(
    `| ${name} | ${count} | ${answers.failures.length} of ${answers.count} | ${median(seconds).toFixed(1)} s |`,
  );
}

test("failed requests and time of a release on one server", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const site = await Site.start("bench-start-first");
  try {
    site.commit();
    await site.run(0, "reconcile");
    await measure(site, "With `start_first`", RELEASES);
    site.commit({ stack: { start_first: undefined } });
    await measure(site, "Without", 3);
  } finally {
    await site.stop();
  }
});
