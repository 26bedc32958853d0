import { expect } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";

/** Runs rollcall with default settings, all nodes in one class, and a new process for each run. */
export function rollcallTool(fleet) {
  const repository = new FleetRepository(fleet);
  const run = async (command) => {
    const { code, stdout, stderr } = await repository.start("/dev/null", command).ended;
    expect(code, stdout + stderr).toBe(0);
  };
  let generation = 0;
  return {
    name: "rollcall",
    check: () => run("check"),
    remove: () => repository.remove(),
    prepare(services) {
      const roles = Object.entries(services).map(([role, resources]) => [
        role,
        JSON.stringify({ role, version: generation + 1, description: "A service.", resources }),
      ]);
      generation += 1;
      repository.writeFleet(Object.fromEntries(roles));
      repository.write({ "roster/fleet.yaml": `version: 2\ngeneration: ${generation}\ndefaults: { user: ops }\n` });
      repository.commit();
      return () => run("reconcile");
    },
  };
}
