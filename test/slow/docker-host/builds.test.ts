import { chmodSync } from "node:fs";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseDockerIgnore, selectEntries } from "../../../src/resources/compose/build/docker-ignore.ts";
import { isDeep } from "../../tiers.ts";
import { sh } from "../compose/support/docker-node.ts";
import { LOGIN, REGISTRY } from "../compose/support/registry.ts";
import { DockerHost } from "./docker-host.ts";
import { edgeProject, RARELY_CHECKED } from "./projects.ts";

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
  host = await DockerHost.start("builds", "nginx", RARELY_CHECKED);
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

const NAMES = ["a", "b", "ab", "a.c", ".c"];
const PARTS = [...NAMES, "*", "**", "?", "a*", "*.c", "**.c", "**b", "a**", "[ab]", "[^a]*", "a\\.c", "./a", "b/../a"];
const treePath = fc.array(fc.constantFrom(...NAMES), { minLength: 1, maxLength: 3 }).map((names) => names.join("/"));
const ignoreLine = fc
  .tuple(
    fc.constantFrom("", "", "", "!", "!", "/", "! /", " "),
    fc.array(fc.constantFrom(...PARTS), { minLength: 1, maxLength: 3, size: "xsmall" }),
    fc.constantFrom("", "", "/", "\r"),
  )
  .map(([start, parts, end]) => start + parts.join("/") + end);

/** Builds an image of each context with BuildKit, and returns the files that each got, and its directories without any. */
async function filesSentByDocker(contexts): Promise<string[][]> {
  const services = Object.fromEntries(
    contexts.map((_, index) => [`s${index}`, { build: { context: `${index}`, dockerfile: "../Dockerfile" } }]),
  );
  const writes = contexts.map(
    ({ list, files }, index) => `for file in ${files.join(" ")}; do install -D /dev/null ${index}/$file; done
printf %s '${list}' >${index}/.dockerignore`,
  );
  const output = await sh(
    host.node,
    `rm -rf /run/ignoring; mkdir /run/ignoring; cd /run/ignoring
${writes.join("\n")}
printf 'FROM scratch\\nCOPY . /sent/\\n' >Dockerfile
echo '${JSON.stringify({ services })}' >compose.yaml
docker compose build -q >&2
for name in ${Object.keys(services).join(" ")}; do
  id=$(docker create ignoring-$name true)
  echo $name $(docker export $id | tar t | sed -n '/[.]dockerignore$/d; s,^sent/\\(..*\\)$,\\1,p')
  docker rm $id >/dev/null
done`,
  );
  return output.split("\n").map((line) => {
    const names = line.split(" ").slice(1).sort();
    const holdsFile = (name: string) => names.some((other) => other.startsWith(name) && !other.endsWith("/"));
    return names.filter((name) => !name.endsWith("/") || !holdsFile(name));
  });
}

it("Docker and rollcall ignore the same files of generated trees", async () => {
  const context = fc.record({
    list: fc.array(ignoreLine, { minLength: 1, maxLength: 5 }).map((lines) => lines.join("\n")),
    files: fc
      .uniqueArray(treePath, { minLength: 30, maxLength: 30 })
      .map((paths) => paths.filter((path) => !paths.some((other) => other.startsWith(`${path}/`))).sort()),
  });
  const oddities = { list: "a/b\n!a\n**.c", files: ["a/a", "a/b", "b/a.c"] };
  const contexts = [oddities, ...(await fc.sample(context, { seed: 1, numRuns: isDeep ? 59 : 4 }))];
  for (let start = 0; start < contexts.length; start += 10) {
    const batch = contexts.slice(start, start + 10);
    const sent = await filesSentByDocker(batch);
    for (const [index, { list, files }] of batch.entries()) {
      const own = selectEntries(files, parseDockerIgnore(list));
      expect.soft([...own.files, ...own.emptyDirectories.map((name) => `${name}/`)].sort(), list).toEqual(sent[index]);
    }
  }
});

if (isDeep) {
  it("a Dockerfile's own list replaces the context's .dockerignore", async () => {
    const lists = { ".dockerignore": "*.txt\n", "Dockerfile.dockerignore": "*.bak\n" };
    commitImage({
      ...lists,
      "a.txt": "",
      "a.bak": "",
      Dockerfile: `${FROM}COPY motd /etc/motd\nCOPY . /context\n`,
      motd: "second\n",
    });
    await host.run(0, "reconcile");
    expect(await sh(host.node, "docker exec edge-proxy-1 sh -c 'echo /context/a.*'")).toBe("/context/a.txt");
    const removed = Object.fromEntries([...Object.keys(lists), "a.txt", "a.bak"].map((name) => [name, undefined]));
    commitImage({ ...removed, Dockerfile: `${FROM}COPY motd /etc/motd\n` });
    await host.run(0, "reconcile");
  });

  it("a build that fails the role's health check is rolled back to the same image", async () => {
    const before = await image();
    const Dockerfile = `${FROM}COPY motd /etc/motd\n`;
    commitImage({ Dockerfile, motd: "third\n" }, { health: ["docker exec edge-proxy-1 grep second /etc/motd"] });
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
    const names = ["a.md", "keep.md", "run.sh", "it's odd", "docs/a.md", "docs/b", "tmp/a", "src/tmp/a", "logs/b.log"];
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
    const list = "find /context -type d -print -o -exec stat -c '%n %a %s' {} + | sort";
    const byHand = `mv /root/.docker.off/config.json /tmp; docker --config /tmp build -q -t by-hand /srv/edge/image >/dev/null
docker run --rm by-hand sh -c "${list}"`;
    const own = await sh(host.node, `docker exec edge-proxy-1 sh -c "${list}"`);
    expect(own).toMatch(/^\/context\/logs$.*run.sh 755/ms);
    expect(own).toBe(await sh(host.node, byHand));
  });

  it("chmod alone is a release, which can be rolled back and reverted", async () => {
    const mode = () => sh(host.node, "docker exec edge-proxy-1 stat -c %a /context/run.sh");
    host.commit({ edge: {} });
    expect(await host.run(0, "plan", "--base", "HEAD~1")).toContain("proxy recreated from the build");
    await host.run(0, "reconcile");
    expect(await mode()).toBe("644");
    await host.run(0, "rollback", "role:edge", "--reason", "it no longer runs");
    await host.repository.rollcall("reconcile");
    expect(await mode()).toBe("755");
    await host.run(0, "revert", "role:edge");
    host.repository.commit();
    await host.run(0, "reconcile");
    await host.run(0, "board");
    expect(await mode()).toBe("755");
    // The revert has used the fixture's next generation and version.
    host.commit({ edge: {} });
  });

  it("the removal of the stack removes its builds", async () => {
    host.commit({ edge: { stack: { state: "absent" } } });
    await host.run(0, "reconcile");
    expect(await sh(host.node, "docker images -q edge-proxy")).toBe("");
  });
}
