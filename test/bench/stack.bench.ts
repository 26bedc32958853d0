// Measures the wall time of the example fleet with real haproxy, nginx and PostgreSQL, and default waits.
import { expect, test } from "vitest";
import { ExampleStack } from "../slow/stack/example-stack.ts";

test("time of a first apply, a change and a check on the example stack", { timeout: 3_600_000 }, async () => {
  const stack = await ExampleStack.start("bench-stack");
  const { repository } = stack;
  const edit = async (path, from, to) => {
    repository.write({ [path]: repository.read(path).replace(from, to) });
    await stack.succeed("generation", "bump");
    repository.commit();
  };
  const measure = async (name, command) => {
    const start = performance.now();
    const { code, stdout, stderr } = await repository.start("/dev/null", command).ended;
    expect(code, stdout + stderr).toBe(0);
    console.log(`| ${name} | ${((performance.now() - start) / 1000).toFixed(1)} s |`);
  };
  try {
    await edit("roster/fleet.yaml", /^rollout: .*\n/m, "");
    await measure("First apply", "reconcile");
    await edit("host-roles/web/files/shop.service", "User=", "Nice=1\nUser=");
    await measure("Change with restart", "reconcile");
    expect(await stack.output("web-02", "ps -o ni= $(systemctl show -P MainPID shop)")).toBe("1");
    await measure("No change", "check");
  } finally {
    await stack.stop();
  }
});
