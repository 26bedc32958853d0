// Seconds from the first failed request to the last, with default settings. The node asks its own site ten times a second.
// The programs crash within a second of their start, and systemd restarts the service after one more.
import { expect, onTestFinished, test } from "vitest";
import { FailingHost, SITE, shop, stack } from "../slow/failures/failing-host.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

async function measure(name: string, host: FailingHost, url: string, change: (run: number) => Promise<unknown>) {
  const outages: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    const requests = `while sleep 0.1; do curl -fso /dev/null ${url} || date +%s.%N; done >/run/failed`;
    await host.sh(`echo '${requests}' >/run/requests.sh; systemd-run -q --unit requests sh /run/requests.sh`);
    await change(run);
    const times = (await host.sh("systemctl stop requests; cat /run/failed")).split("\n").map(Number);
    expect(await host.sh(`curl -fsS ${url}`)).not.toBe("");
    outages.push(Math.round((Math.max(...times) - Math.min(...times)) * 10) / 10);
  }
  console.log(`| ${name} | ${median(outages)} s | ${outages.join(", ")} |`);
}

function withDefaults(host: FailingHost): FailingHost {
  onTestFinished(() => host.stop(), BENCH_TIMEOUT_MS);
  host.rollout = "{}";
  return host;
}

test("outages of a service", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const host = withDefaults(await FailingHost.withServices("bench-outage-services"));
  const keys = { vars: { PASSWORD: { secret_ref: "env:PASSWORD" } }, rollout: { after: ["role:db"] } };
  const password = { type: "file", path: "/etc/db.password", content: keys.vars.PASSWORD, mode: "0600" };
  host.merge({ db: { resources: [password] }, shop: shop("good", keys) });
  await host.run(0, "reconcile");
  await measure("A password that two roles of a node share", host, SITE, (run) => {
    host.environment.PASSWORD = `password-number-${run}`;
    return host.run(0, "reconcile");
  });
  await measure("A service that crashes at start", host, SITE, (run) => {
    host.merge({ shop: shop(`crash-${run}`, keys) });
    return host.run(1, "reconcile");
  });
});

test("outage of a container", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const host = withDefaults(await FailingHost.withDocker("bench-outage-container"));
  const url = `${SITE}cgi-bin/index.cgi`;
  const release = (code: number, app: object) => {
    host.merge(...stack("shop", { ports: ["127.0.0.1:8000:8000"], ...app }, { role: { health: [{ http_ok: url }] } }));
    return host.run(code, "reconcile");
  };
  await release(0, {});
  await measure("A container that crashes at start", host, url, (run) =>
    release(1, { command: ["sh", "-c", `sleep 0.8; echo release ${run}; exit 1`] }),
  );
});
