import { expect } from "vitest";
import { FleetRepository } from "../../fleet/command-line.ts";

/** Runs rollcall with default settings, all nodes in one class, and a new process for each run. */
export function rollcallTool(fleet) {
  let repository = new FleetRepository(fleet);
  const run = async (command) => {
    const { code, stdout, stderr } = await repository.start("/dev/null", command).ended;
    expect(code, stdout + stderr).toBe(0);
  };
  let generation = 0;
  return {
    name: "rollcall",
    check: () => run("check"),
    remove: () => repository.remove(),
    prepare(services, changed) {
      // A first apply starts on cleared nodes, so it must not find the observed state of an earlier run.
      if (changed === undefined) {
        repository.remove();
        repository = new FleetRepository(fleet);
        generation = 0;
      }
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
