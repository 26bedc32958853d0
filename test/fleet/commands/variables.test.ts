import { afterAll, expect, it } from "vitest";
import { FleetRepository } from "../command-line.ts";
import { startFleet } from "../fleet.ts";

const fleet = await startFleet({ id: "variables", nodes: 1 });
const [node] = fleet.nodes;
const repository = new FleetRepository(fleet);
afterAll(async () => {
  repository.remove();
  await fleet.stop();
});

const output = async (command) => (await node.exec(command)).stdout.trim();
const NODE = "roster/nodes/n1.yaml";

async function merge(files) {
  repository.write(files);
  await repository.rollcall("generation", "bump");
  repository.commit();
  return repository.rollcall("reconcile");
}

it("a template that needs node facts is applied only after node facts --write has stored them", async () => {
  const content = "{{ facts.codename }} {{ facts.architecture }} {{ facts.cpus }} {{ word }}";
  repository.writeFleet({
    web: `role: web\nversion: 1\ndescription: Test.\nvars: { word: one }\nresources: [{ type: file, path: /etc/web, template: true, content: "${content}" }]\n`,
  });
  repository.commit();
  const waiting = await repository.rollcall("reconcile");
  expect([waiting.code, waiting.stdout]).toEqual([1, expect.stringContaining("rollcall node facts --write")]);
  expect(await repository.rollcall("node", "facts", "--write")).toMatchObject({ code: 0 });
  expect(await merge({})).toMatchObject({ code: 0 });
  expect(await output("cat /etc/web")).toBe(
    await output(". /etc/os-release; echo $VERSION_CODENAME $(uname -m) $(getconf _NPROCESSORS_ONLN) one"),
  );
});

it("a changed group variable is rolled out, and reverting the role suggests reverting that commit", async () => {
  expect(await merge({ "roster/groups/all.yaml": "match: [all]\nvars: { word: two }\n" })).toMatchObject({ code: 0 });
  expect(await output("cat /etc/web")).toMatch(/two$/);
  const { stdout, stderr } = await repository.rollcall("revert", "role:web");
  expect(stdout + stderr).toContain(`rollcall revert ${repository.git("rev-parse", "HEAD").slice(0, 12)}`);
});

it("audit reports a stale fact, and reconcile refuses a role rendered for another OS release", async () => {
  expect(await merge({ [NODE]: repository.read(NODE).replace(/cpus: \d+/, "cpus: 999") })).toMatchObject({ code: 0 });
  expect((await repository.rollcall("audit")).stdout).toMatch(/stale facts \(1\)\s+n1: the machine has cpus \d/);
  const { code, stdout } = await merge({ [NODE]: repository.read(NODE).replace(/codename: \w+/, "codename: noble") });
  expect([code, stdout]).toEqual([1, expect.stringContaining("wrong-system")]);
  expect(await output("cat /etc/web")).not.toContain("noble");
});
