import { expect } from "vitest";
import { FleetRepository, MAIN } from "../../fleet/command-line.ts";
import { type Build, filesVersionOf } from "../builds.ts";
import { LOGIN } from "../measured-fleet.ts";

/** Returns rollcall with its default settings, and without the canary and waits that the other tools lack. */
export function rollcallTools(fleet, builds: readonly Build[] = [{ name: "main", main: MAIN }]) {
  return builds.flatMap(({ name, main }) => {
    const version = filesVersionOf(name);
    const tools = [rollcallTool(fleet, "rollcall", {}, main, version), rollcallWithoutWaits(fleet, main, version)];
    return name === "main" ? tools : tools.map((tool) => ({ ...tool, name: `${tool.name} (${name})` }));
  });
}

/** `main` is the entry point of the build to measure. */
export function rollcallWithoutWaits(fleet, main: string = MAIN, filesVersion = filesVersionOf("main")) {
  const roleKeys = { risk: "safe", rollout: { health_wait: "0s" } };
  return rollcallTool(fleet, "rollcall without canary and waits", roleKeys, main, filesVersion);
}

/** Runs rollcall with all nodes in one class, and a new process for each run. Every role gets `roleKeys`. */
export function rollcallTool(
  fleet,
  name: string,
  roleKeys: object,
  main: string,
  filesVersion = filesVersionOf("main"),
) {
  let repository = new FleetRepository(fleet);
  const run = async (command) => {
    repository.main = main;
    const { code, stdout, stderr } = await repository.start("/dev/null", command).ended;
    expect(code, stdout + stderr).toBe(0);
  };
  let generation = 0;
  return {
    name,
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
        JSON.stringify({ role, version: generation + 1, description: "A service.", ...roleKeys, resources }),
      ]);
      generation += 1;
      repository.writeFleet(Object.fromEntries(roles));
      repository.write({
        "roster/fleet.yaml": `version: ${filesVersion}\ncounters: written\ngeneration: ${generation}\ndefaults: { user: ${LOGIN}, become: ${LOGIN === "root" ? "none" : "sudo"} }\n`,
      });
      repository.commit();
      return () => run("reconcile");
    },
  };
}
