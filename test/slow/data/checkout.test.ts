// Takes over a git checkout that has its data inside. The tests depend on their order.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { gitFleet } from "../../support/desired/git-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { REGISTRY } from "../compose/support/registry.ts";
import { ask, underLoad } from "../compose/support/requests.ts";
import { DataFleet } from "./support/data-fleet.ts";

const CHECKOUT = "/opt/server";
const WIKI = `${CHECKOUT}/stacks/wiki`;
const COMPOSE = `services:
  app:
    image: ${REGISTRY}/app:\${TAG}
    restart: unless-stopped
    env_file: local.vars
    ports: ["80:8000"]
    volumes: ["./conf:/etc/app:ro", "./data:/data"]
`;
const TRACKED = {
  ".gitignore": "/stacks/*/data/\n/stacks/*/local.vars\n",
  "stacks/wiki/compose.yaml": COMPOSE,
  "stacks/wiki/.env": "# Versions\nTAG=1\n",
  "stacks/wiki/conf/message": "one\n",
  "stacks/wiki/conf/old": "old\n",
};

const home = mkdtempSync(join(tmpdir(), "rollcall-checkout-"));
let data: DataFleet;
let first: string;

const onNode = (script: string) => sh(data.nodes[0], script);
const address = () => `http://${data.nodes[0].address}`;
const container = () => onNode("docker inspect -f '{{.Id}} {{.State.StartedAt}}' wiki-app-1");

beforeAll(async () => {
  const environment = { ROLLCALL_AGE_KEY_FILE: `${home}/key`, GIT_CONFIG_GLOBAL: `${home}/gitconfig` };
  data = await DataFleet.start("checkout", 1, undefined, environment);
  for (const tag of ["1", "2"]) await data.fleet.registry.pushApp(tag);
  data.commit(TRACKED);
  first = data.repository.git("rev-parse", "HEAD").trim();

  const archive = execFileSync("tar", ["-cz", "--exclude=hooks", "-C", data.repository.directory, "."]);
  await onNode(`mkdir -p ${CHECKOUT}; echo ${archive.toString("base64")} | base64 -d | tar -xz -C ${CHECKOUT}
cd ${WIKI}; mkdir data; echo saved >data/page; printf 'GREETING=hello\\nAPI_TOKEN=k3Jd92Lqx01z\\n' >local.vars
chown -R deploy: ${CHECKOUT}; docker compose up -d 2>&1`);
  await vi.waitFor(() => ask(address()), { timeout: 60_000 });
});
afterAll(async () => {
  await data?.stop();
  rmSync(home, { recursive: true });
});

it("the takeover restarts nothing, fails no request, and ships no untracked file", async () => {
  const before = await container();
  await data.run(0, "secret", "keygen", "--output", `${home}/key`);
  const report = await data.run(0, "node", "import", "n1", "--sources", "/");
  expect(report).toContain("4 files in /stacks/wiki, 1 file in the role");
  expect(report).toContain(`${CHECKOUT} is a git checkout`);
  data.commit({});

  data.repository.write({ "stacks/wiki/conf/untracked": "", "stacks/wiki/local.vars": "GREETING=ignored\n" });
  const { failures } = await underLoad(address(), () => data.run(0, "reconcile"));
  rmSync(`${data.repository.directory}/stacks/wiki/conf/untracked`);
  expect([failures, await container()]).toEqual([[], before]);
  expect(await onNode(`ls ${WIKI}/conf`)).toBe("message\nold");
});

it("a commit of only the stack's files is released, rolled back and reverted", async () => {
  rmSync(`${data.repository.directory}/stacks/wiki/conf/old`);
  data.commit({ "stacks/wiki/.env": "# Versions\nTAG=2\n", "stacks/wiki/conf/message": "two\n" });
  await data.run(0, "reconcile");
  expect([await ask(address()), await onNode(`ls ${WIKI}/conf`)]).toEqual([
    "version=2 greeting=hello file=two",
    "message",
  ]);

  await data.run(0, "rollback", "role:wiki", "--allow-irreversible", "--reason", "a test");
  expect(await ask(address())).toBe("version=1 greeting=hello file=one");

  expect(await data.run(0, "revert", "role:wiki")).toContain("wrote stacks/wiki/conf/old");
  data.commit({});
  await data.run(0, "reconcile");
  expect(data.repository.git("diff", first, "--", "stacks")).toBe("");
});

it("the data in the checkout is backed up and restored", async () => {
  await data.run(0, "backup", "role:wiki");
  await onNode(`echo damaged >${WIKI}/data/page`);
  await data.run(0, "restore", "role:wiki", "n1", "--snapshot", "latest", "--reason", "a test");
  expect(await onNode(`docker exec wiki-app-1 cat /data/page; cat ${CHECKOUT}/.git/HEAD`)).toBe(
    "saved\nref: refs/heads/main",
  );
});

it("a build from a git address runs once the advice of validate is followed", async () => {
  const url = "https://git.invalid/tool.git";
  const upstream = gitFleet();
  upstream.commit({ "image/Dockerfile": `FROM ${REGISTRY}/app:1\nCOPY built /built\n`, "image/built": "v1\n" });
  upstream.git("tag", "v1");
  upstream.commit({ "image/built": "later\n" });
  upstream.git("config", "--file", `${home}/gitconfig`, `url.${upstream.root}.insteadOf`, url);

  const building = (context: string) => ({
    "stacks/wiki/compose.yaml": `${COMPOSE}  tool: { build: "${context}", restart: always }\n`,
  });
  const manifest = `${data.repository.read("host-roles/wiki.yaml")}    build: [tool]\n`;
  data.repository.write({ ...building(`${url}#v1:image`), "host-roles/wiki.yaml": manifest });
  const advice = await data.run(1, "validate");
  const [, context, command] = /make (\S+) its context.*rollcall (vendor add .* --into \S+)/.exec(advice);

  await data.run(0, ...command.split(" "));
  data.commit(building(context));
  await data.run(0, "reconcile");
  expect(await onNode("docker exec wiki-tool-1 cat /built")).toBe("v1");
});
