import { expect, it } from "vitest";
import { textContent } from "../../../../../src/model/text-content.ts";
import { composeFile, importMachine, type Machine, NEW_FLEET } from "./imported-machine.ts";

const reading = (...names: string[]) => composeFile(`env_file: [${names.map((name) => `../${name}`)}]`);

/** Returns a machine with these files below /opt, on which each Compose file runs. */
function machineWith(files: Record<string, string>, more: Partial<Machine> = {}): Machine {
  const projects = Object.keys(files).filter((path) => path.endsWith("/compose.yaml"));
  return {
    files: Object.fromEntries(Object.entries(files).map(([path, text]) => [`/opt/${path}`, text])),
    containers: projects.map((path) => ({ service: "app", project: path.split("/")[0] })),
    ...more,
  };
}

const TWO = {
  "common.env": "TZ=UTC\n",
  "blog/compose.yaml": reading("common.env"),
  "wiki/compose.yaml": reading("common.env"),
};

const outcomes = ({ projects }) =>
  projects.map(({ name, status, role, reason }) => `${name} ${status} ${reason ?? role}`);

it("projects that are linked through shared files get one role, which references a tracked file", async () => {
  const files = {
    ...TWO,
    "mail.env": "PORT=25\n",
    "wiki/compose.yaml": reading("common.env", "mail.env"),
    "mail/compose.yaml": reading("mail.env"),
    "shop/compose.yaml": composeFile(),
  };
  const sources = new Map(Object.entries(files).map(([path, text]) => [path, textContent(text)]));
  const result = await importMachine(
    machineWith(files, { needs: ["checkout /opt"] }),
    { ...NEW_FLEET, ...files },
    { sources },
  );

  expect(outcomes(result), result.text).toEqual([
    "blog imported common-stacks",
    "mail imported common-stacks",
    "shop imported shop",
    "wiki imported common-stacks",
  ]);
  const { resources } = result.role("common-stacks");
  expect(resources.map(({ source, path }) => source ?? path)).toEqual([
    "/opt",
    "/common.env",
    "/mail.env",
    "/blog",
    "/mail",
    "/wiki",
  ]);
});

it("an untracked shared file is encrypted once, keeps its mode, and gets a name that no rule for .env hides", async () => {
  const files = {
    ".env": "API_TOKEN=k3Jd92Lqx01z\n",
    "blog/compose.yaml": reading(".env"),
    "wiki/compose.yaml": reading(".env"),
  };
  const { role, plain, secret, text } = await importMachine(machineWith(files, { modes: { "/opt/.env": "0640" } }));

  expect(plain).not.toContain("k3Jd92Lqx01z");
  expect(text).toContain("role:opt-stacks");
  expect(Object.keys(role("opt-stacks").vars).map(secret)).toEqual(["k3Jd92Lqx01z"]);
  expect(role("opt-stacks").resources[1]).toMatchObject({ path: "/opt/.env", source: "opt-env", template: true });
  expect(plain).toMatch(/mode: "?0640/);
});

it("the whole group only observes if one of its projects differs", async () => {
  const machine = machineWith(TWO);
  const result = await importMachine({
    ...machine,
    containers: [...machine.containers, { service: "old", project: "wiki" }],
  });
  expect(outcomes(result)).toEqual(["blog observed shared-file", "wiki observed differs"]);
  expect(result.role("common-stacks").mode).toBe("observe");
});

it("the whole group is left if one of its projects cannot be imported", async () => {
  const unbuildable = `${reading("common.env")}  tool: { build: ./gone }\n`;
  const result = await importMachine(machineWith({ ...TWO, "wiki/compose.yaml": unbuildable }));
  expect(outcomes(result)).toEqual(["blog left shared-file", "wiki left build"]);
  expect(Object.keys(result.after).filter((path) => path.includes("common"))).toEqual([]);
});

it.each([
  ["the same group", TWO, "blog shared common-stacks"],
  [
    "another value in the shared file",
    { ...TWO, "common.env": "TZ=Europe/Berlin\n" },
    "blog imported common-stacks-n2",
  ],
  [
    "only one of its projects",
    { "common.env": TWO["common.env"], "blog/compose.yaml": reading("common.env") },
    "blog imported blog",
  ],
])("a second machine has %s", async (_, files, expected) => {
  const { after } = await importMachine(machineWith(TWO));
  expect(outcomes(await importMachine(machineWith(files, { name: "n2" }), after))[0]).toBe(expected);
});
