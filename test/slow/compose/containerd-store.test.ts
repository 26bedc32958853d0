// The tests depend on their order.

import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { FleetRepository } from "../../fleet/command-line.ts";
import { isDeep } from "../../tiers.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";

const SOURCE = "host-roles/notes/files/notes";

let fleet: ComposeFleet;
let repository: FleetRepository;
const onNode = (script: string) => sh(fleet.nodes[0], script);

async function run(code: number, ...words: string[]): Promise<string> {
  const { stdout, stderr, code: actual } = await repository.rollcall(...words);
  expect(actual, stdout + stderr).toBe(code);
  return (stdout + stderr).replace(/\s+/g, " ");
}

function release(files: Readonly<Record<string, string>>, code = 0): Promise<string> {
  repository.write(Object.fromEntries(Object.entries(files).map(([name, text]) => [`${SOURCE}/app/${name}`, text])));
  repository.commit();
  return run(code, "reconcile");
}

beforeAll(async () => {
  fleet = await startComposeFleet("ctrd", 1, [], undefined, "containerd");
  repository = new FleetRepository(fleet);
  await Promise.all([fleet.registry.pushApp("1"), logIn(fleet.nodes[0])]);
  await onNode(`mkdir -p /srv/notes/app && cd /srv/notes/app
mkdir -p static uploads cache .git/objects && touch uploads/.gitkeep $(seq -f .git/objects/%g 200)
echo first | tee page static/app.css static/state
printf 'FROM ${REGISTRY}/app:1\\nCOPY . /notes\\n' >Dockerfile
cat >../compose.yaml <<END
services:
  own: { build: app, image: "notes:latest", restart: always, volumes: ["static:/notes/static"], stop_grace_period: 1s }
  pulled: { image: "${REGISTRY}/app:1", restart: always }
volumes: { static: {} }
END
cd .. && docker compose up -d --build 2>&1`);
  const settings = "defaults: { user: ops }\nrollout: { health_wait: 300ms, health_timeout: 3s }\n";
  repository.write({ "roster/fleet.yaml": `version: 3\ncounters: derived\ngeneration: 1\n${settings}` });
  repository.commit();
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("with the containerd store, an image that the project built keeps its context, and the rest is named", async () => {
  expect(await onNode("docker image inspect -f '{{len .RepoDigests}}' notes:latest")).toBe("1");
  const { address, port } = fleet.nodes[0];
  const words = ["node", "import", address, "--port", `${port}`, "--scan", "--stacks", "--json"];
  const { code, stdout } = await repository.rollcall(...words);
  expect(code, stdout).toBe(0);
  const { workloads, rebuild_lacks } = JSON.parse(stdout);
  expect(parse(repository.read("host-roles/notes.yaml")).resources[0].build).toEqual(["own"]);
  expect(repository.read(`${SOURCE}/app/uploads/.gitkeep`)).toBe("");
  expect(workloads[0].notes).toContainEqual(expect.stringContaining("does not get .git, cache."));
  expect(rebuild_lacks.filter(({ kind }) => kind === "origin" || kind === "image")).toEqual([
    { kind: "origin", name: `${REGISTRY}/app:1`, detail: "" },
  ]);
});

it("a project is taken over although a build by hand has dropped the image that it runs", async () => {
  await onNode(`cd /srv/notes; touch app/cache/a; docker compose build -q 2>&1
! docker image inspect $(docker inspect -f '{{.Image}}' notes-own-1)`);
  await release({});
  await run(0, "check");
});

if (isDeep)
  it("a failed release is rolled back to the tag of the earlier build if the recorded image is gone", async () => {
    const path = `${SOURCE}/app/Dockerfile`;
    const earlier = repository.read(path);
    // The import lists every service with a volume as one that may convert its data.
    const role = parse(repository.read("host-roles/notes.yaml"));
    role.resources[0].holds_data = [];
    repository.write({ "host-roles/notes.yaml": JSON.stringify(role) });

    const text = await release({ Dockerfile: `FROM ${REGISTRY}/app:1\nCMD ["false"]\n` }, 1);
    repository.write({ [path]: earlier });

    expect(text).toContain("[rolled-back]");
    expect(await onNode("docker exec notes-own-1 cat /notes/page")).toBe("first");
  });

it("a release is built, and its result names the volume that hides one of its files", async () => {
  await onNode("docker exec notes-own-1 sh -c 'echo changed >/notes/static/state'");
  const text = await release({ page: "second\n", "static/app.css": "second\n" });
  expect(await onNode("docker exec notes-own-1 cat /notes/page /notes/static/app.css")).toBe("second\nfirst");
  expect(text).toMatch(/the volume at .notes.static hides newer files of the image of own, such as \S+_data.app.css;/);
});

if (isDeep) {
  it("the volume is named until its file is replaced, but never for the application's own data", async () => {
    expect(await release({ page: "third\n" })).toContain("app.css");
    await onNode("docker exec notes-own-1 sh -c 'echo second >/notes/static/app.css'");
    expect(await release({ page: "fourth\n", "static/state": "fourth\n" })).not.toContain("hides");
    expect(await release({ "static/new.js": "" })).toContain("_data/new.js");
    expect(await onNode("docker ps -a --format '{{.Names}}' | sort | xargs")).toBe("notes-own-1 notes-pulled-1");
  });

  it("with the docker command of a snap, a stack is refused by that name, and an import sees the containers", async () => {
    await onNode("mkdir -p /snap/bin; mv /usr/bin/docker /snap/bin");
    expect(await run(1, "check")).toContain("Docker is a snap here");
    // An import refuses a machine that another fleet manages.
    await onNode("rm -r /var/lib/rollcall");
    const { address, port } = fleet.nodes[0];
    const fresh = new FleetRepository(fleet);
    fresh.write({ "roster/fleet.yaml": "version: 3\ngeneration: 1\ndefaults: { user: ops }\n" });
    fresh.commit();
    const { stdout } = await fresh.rollcall("node", "import", address, "--port", `${port}`, "--scan", "--json");
    fresh.remove();
    expect(JSON.parse(stdout).workloads).toContainEqual(expect.objectContaining({ name: "notes" }));
  });
}
