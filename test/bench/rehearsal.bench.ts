import { expect, it, onTestFinished } from "vitest";
import { RehearsalHost } from "../slow/rehearsal/rehearsal-host.ts";

const APPLICATION = "host-roles/web/files/shop/shop.py";

it("rehearses changes of the example fleet", { timeout: 3_600_000 }, async () => {
  const host = new RehearsalHost();
  onTestFinished(() => host.stop());
  await host.start();
  const fleet = host.newFleet("--example");
  fleet.commit();
  const measure = async (what, options) => {
    const start = performance.now();
    const { code, report, printed } = await fleet.rehearse(options);
    expect(code, printed).toBe(0);
    const phases = report.phases.map(({ phase, seconds }) => `${phase} ${seconds} s`).join(", ");
    process.stdout.write(`${what}: ${((performance.now() - start) / 1000).toFixed(1)} s (${phases})\n`);
  };

  await measure("First call, which installs the base", ["--keep"]);
  fleet.replace("host-roles/web/files/nginx.conf.j2", "    location / {", "    server_tokens off;\n    location / {");
  await measure("One edit of nginx's configuration with --keep", ["--keep"]);
  for (const name of await host.containers()) await host.run("docker", "rm", "--force", name);
  fleet.discardEdits();
  fleet.replace(APPLICATION, 'VERSION = "1.0"', 'VERSION = "1.1"');
  await measure("A new release from the cached base", []);
});
