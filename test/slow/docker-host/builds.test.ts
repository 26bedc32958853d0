import { chmodSync } from "node:fs";
import { afterAll, beforeAll, expect, it } from "vitest";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { LOGIN, REGISTRY } from "../compose/support/registry.ts";
import { DockerHost } from "./docker-host.ts";
import { edgeProject } from "./projects.ts";

const FROM = `FROM ${REGISTRY}/nginx:1\n`;

let host: DockerHost;
const motd = () => sh(host.node, "docker exec edge-proxy-1 cat /etc/motd");
const image = () => sh(host.node, "docker inspect -f '{{.Image}}' edge-proxy-1");
const builds = async () => (await sh(host.node, "docker images -q '*:*-rollcall-*'")).split("\n").filter(Boolean);

function commitImage(files: Readonly<Record<string, string>>, role: object = { health: [] }): void {
  const paths = Object.entries(files).map(([name, text]) => [`image/${name}`, text]);
  host.commit({ edge: { files: Object.fromEntries(paths), role } });
}

async function expectUntouched<Result>(act: () => Promise<Result>): Promise<Result> {
  const before = await host.instances();
  const result = await act();
  expect(await host.instances()).toBe(before);
  return result;
}

beforeAll(async () => {
  host = await DockerHost.start("builds", "nginx");
  await expectUntouched(() => host.takeOver());
});
afterAll(() => host?.stop());

it("a new context is built, and Compose by hand then changes nothing", async () => {
  commitImage({ motd: "second\n" });
  expect(await host.run(0, "plan", "--base", "HEAD~1")).toMatch(/proxy recreated from the build.*COPY motd/);
  await host.run(0, "reconcile");
  expect(await motd()).toBe("second");
  await host.run(0, "check");
  await expectUntouched(() => sh(host.node, "cd /srv/edge; docker compose up -d 2>&1"));
});

it("a failed build quotes its error, and changes nothing", async () => {
  commitImage({ Dockerfile: `${FROM}RUN echo no such $((1 + 1))nd plugin >&2; exit 3\n`, motd: "third\n" });
  expect(await expectUntouched(() => host.run(1, "reconcile"))).toContain("no such 2nd plugin");
  expect(await sh(host.node, "cat /srv/edge/image/motd; find /var/lib/rollcall -name '*.build'")).toBe("second");
});

if (isDeep) {
  it("a build that fails the role's health check is rolled back to the same image", async () => {
    const before = await image();
    const Dockerfile = `${FROM}COPY motd /etc/motd\n`;
    commitImage({ Dockerfile }, { health: ["docker exec edge-proxy-1 grep second /etc/motd"] });
    expect(await host.run(1, "reconcile")).toContain("[rolled-back]");
    expect(await image()).toBe(before);
    await expectUntouched(() => sh(host.node, "cd /srv/edge; docker compose up -d 2>&1"));
  });

  it("rollback needs no build, and only the builds that may be needed stay", async () => {
    const before = await image();
    commitImage({ motd: "fourth\n" });
    await host.run(0, "reconcile");
    await sh(host.node, "docker builder prune -af; docker image prune -f");
    await host.run(0, "rollback", "role:edge", "--reason", "a wrong plugin");
    expect(await image()).toBe(before);
    commitImage({ motd: "fifth\n" });
    await host.run(0, "reconcile");
    expect([await motd(), (await builds()).length]).toEqual(["fifth", 3]);
  });

  it("a lost container and image are built again by a repair", async () => {
    await sh(host.node, "docker rm -f edge-proxy-1; docker image prune -af; docker builder prune -af");
    await host.run(0, "apply");
    expect(await motd()).toBe("fifth");
  });

  it("the image gets the files that Docker would send, with its arguments and the stack's login", async () => {
    await sh(host.node, "docker image prune -af; docker builder prune -af; mv /root/.docker /root/.docker.off");
    host.secrets.TOKEN = LOGIN.password;
    const names = ["a.md", "keep.md", "run.sh", "it's odd", "docs/a.md", "docs/b", "tmp/a", "src/tmp/a", "src/b.log"];
    commitImage({
      ...Object.fromEntries(names.map((name) => [name, name])),
      large: "x".repeat(300_000),
      ".dockerignore": "*.md\n!keep.md\n/tmp\n**/*.log\nDockerfile\n",
      Dockerfile: `${FROM}ARG WORD\nCOPY . /context\nRUN echo "$WORD" >/etc/motd\n`,
    });
    const files = edgeProject("nginx", { build: { context: "image", args: { WORD: "$$it's" } } });
    const registries = { [REGISTRY]: { user: LOGIN.user, password: { secret_ref: "env:TOKEN" } } };
    host.commit({ edge: { files: { "compose.yaml": files["compose.yaml"] }, stack: { registries } } });
    chmodSync(`${host.repository.directory}/host-roles/edge/files/edge/image/run.sh`, 0o755);
    host.repository.commit();
    await host.run(0, "reconcile");
    expect(await motd()).toBe("$it's");
    const list = "find /context -type f -exec stat -c '%n %a %s' {} + | sort";
    const byHand = `mv /root/.docker.off/config.json /tmp; docker --config /tmp build -q -t by-hand /srv/edge/image >/dev/null
docker run --rm by-hand sh -c "${list}"`;
    const own = await sh(host.node, `docker exec edge-proxy-1 sh -c "${list}"`);
    expect(own).toContain("/context/run.sh 755");
    expect(own).toBe(await sh(host.node, byHand));
  });

  it("the removal of the stack removes its builds", async () => {
    host.commit({ edge: { stack: { state: "absent" } } });
    await host.run(0, "reconcile");
    expect(await sh(host.node, "docker images -q edge-proxy")).toBe("");
  });
}
