import { afterAll, beforeAll, expect, it } from "vitest";
import { ParcelFleet } from "../parcels/parcel-fleet.ts";
import { CONTRACT_PACKAGES } from "./catalogue-contract.ts";

const ROLES = ["a", "b", "c"];

let fleet: ParcelFleet;

beforeAll(async () => {
  fleet = await ParcelFleet.start("ansible-role-runs", 2, CONTRACT_PACKAGES);
}, 600_000);
afterAll(() => fleet?.stop());

/** The role notes each run of Ansible: its name in capitals for a real one, and in lower case for check mode. */
function roleFiles(name: string, version: number, keys: object, moreTasks = ""): Record<string, string> {
  const resources = [{ type: "ansible_role", source: name, allow: { tasks: ["Note the run"] } }];
  return {
    [`host-roles/${name}.yaml`]: JSON.stringify({ role: name, version, description: "Test.", resources, ...keys }),
    [`host-roles/${name}/files/${name}/tasks/main.yml`]: `
- name: Note the run
  shell: printf {{ '${name}' if ansible_check_mode else '${name.toUpperCase()}' }} >>/srv/runs
  check_mode: false
  changed_when: false
- name: Write ${name}
  copy: { dest: /srv/${name}, content: "${version}", mode: "0644" }
${moreTasks}`,
  };
}

function takeRuns(): Promise<readonly string[]> {
  return fleet.everywhere("cat /srv/runs; rm /srv/runs");
}

it("a rollout runs Ansible only for the changed role and once for each other, and finds a role that it broke", async () => {
  const { repository, nodes } = fleet;
  for (const { name } of nodes) {
    const path = `roster/nodes/${name}.yaml`;
    repository.write({ [path]: repository.read(path).replace("roles: []", `roles: [${ROLES}]`) });
  }
  repository.write({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}rollout: { health_wait: 100ms }\n` });
  const drained = { drain: { out: "true", in: "true" }, health: ["test -e /srv/a"] };
  fleet.change({
    ...roleFiles("a", 1, drained),
    ...roleFiles("b", 1, { requires: ["a"] }),
    ...roleFiles("c", 1, { requires: ["b"] }),
  });
  const first = await fleet.run("reconcile");
  expect(first.code, first.text).toBe(0);
  // A change is applied, classified and read back. Then the other roles are checked, and at last the canary again.
  // The read for the requirement of b is saved only if the one before is recent and complete.
  expect(await takeRuns()).toEqual([
    expect.stringMatching(/^(Aaa)aa?(Bbb)ab(Ccc)abc$/),
    expect.stringMatching(/^(Aaa)a?(Bbb)a(Ccc)ab$/),
  ]);

  fleet.change(roleFiles("c", 2, { requires: ["b"] }, "- file: { path: /srv/b, state: absent }\n"));
  const second = await fleet.run("reconcile");
  expect(second.text).toMatch(/role:b changed on the node 0 of 2 applied/);
  expect(await takeRuns()).toEqual(["abCccabc", "abCccab"]);
}, 1_800_000);
