import { afterAll, beforeAll, expect, it } from "vitest";
import { parse } from "yaml";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { DockerHost } from "./docker-host.ts";

let host: DockerHost;

beforeAll(async () => {
  host = await DockerHost.start("ctrd", "caddy");
  const settings = { "insecure-registries": [REGISTRY], features: { "containerd-snapshotter": true } };
  await sh(
    host.node,
    `docker rm -f $(docker ps -aq)
echo '${JSON.stringify(settings)}' >/etc/docker/daemon.json
systemctl restart docker
mkdir -p /srv/notes/app && cd /srv/notes/app
mkdir -p uploads cache .git/objects && touch uploads/.gitkeep $(seq -f .git/objects/%g 200)
printf 'FROM ${REGISTRY}/app:1\\nCOPY . /notes\\n' >Dockerfile
cat >../compose.yaml <<END
services:
  own: { build: app, image: "notes:latest", restart: always }
  pulled: { image: "${REGISTRY}/app:1", restart: always }
END
cd .. && docker compose up -d --build 2>&1`,
  );
  host.repository.write({ "roster/fleet.yaml": "version: 2\ngeneration: 1\ndefaults: { user: ops }\n" });
  host.repository.commit();
});
afterAll(() => host?.stop());

it("with the containerd store, an image that the project built keeps its context, and the rest is named", async () => {
  expect(await sh(host.node, "docker image inspect -f '{{len .RepoDigests}}' notes:latest")).toBe("1");
  const { address, port } = host.node;
  const words = ["node", "import", address, "--port", `${port}`, "--scan", "--stacks", "--json"];
  const { code, stdout } = await host.repository.rollcall(...words);
  expect(code, stdout).toBe(0);
  const { workloads, rebuild_lacks } = JSON.parse(stdout);
  expect(parse(host.repository.read("host-roles/notes.yaml")).resources[0].build).toEqual(["own"]);
  expect(host.repository.read("host-roles/notes/files/notes/app/uploads/.gitkeep")).toBe("");
  expect(workloads[0].notes).toContainEqual(expect.stringContaining("lacks what git cannot hold: .git, cache."));
  expect(rebuild_lacks.filter(({ kind }) => kind === "origin" || kind === "image")).toEqual([
    { kind: "origin", name: `${REGISTRY}/app:1`, detail: "" },
  ]);
});
