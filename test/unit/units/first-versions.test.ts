import { expect, it } from "vitest";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { flat } from "../../support/units/upgrade-desk.ts";
import { UpgradeStory } from "../../support/units/upgrade-story.ts";

const PROGRAM = "/usr/local/bin/api";

function withProgram({ desk }: UpgradeStory, program: object, version = "1"): Record<string, string> {
  const role = JSON.parse(desk.files["host-roles/api.yaml"] ?? "");
  const resources = role.resources.map((resource: { path?: string }) =>
    resource.path === PROGRAM ? program : resource,
  );
  return { "host-roles/api.yaml": JSON.stringify({ ...role, version, resources }) };
}

const file = (version: string) => ({ type: "file", path: PROGRAM, content: `api ${version}`, mode: "0755" });
const download = (version: string) => ({
  type: "download",
  url: `https://releases.example.org/${version}/api`,
  sha256: sha256Hex(`api ${version}`),
  path: PROGRAM,
  mode: "0755",
});

it.each([
  ["file", file],
  ["download", download],
])("a role's %s installs only the first version, once an upgrade replaces it", async (_, program) => {
  const story = new UpgradeStory(["n1", "n2"]);
  const { desk } = story;
  story.commit(withProgram(story, program("1.0.0")));
  await desk.reconcile();

  const run = await story.apply("2.0.0");
  expect([run.exit, story.running()], run.text).toEqual([0, ["2.0.0 auth=off", "2.0.0 auth=off"]]);
  expect(await desk.audit()).toMatchObject({ exit: 0 });

  story.commit(withProgram(story, program("1.0.1"), "2"));
  expect(flat((await desk.plan()).text)).toContain(`the role only creates ${PROGRAM}`);
  await desk.reconcile();
  story.withdraw("2.0.0");
  await desk.apply();
  expect(story.running()).toEqual(["2.0.0 auth=off", "2.0.0 auth=off"]);
});

it("a role keeps managing the program of a profile that has no upgrade", async () => {
  const story = await UpgradeStory.start(["n1"]);
  story.commit(withProgram(story, file("1.0.1"), "2"));
  await story.desk.reconcile();
  expect(story.desk.nodes.get("n1")?.files.get(PROGRAM)).toMatchObject({ content: { sha256: sha256Hex("api 1.0.1") } });
});
