// Follows docs/guides/bring-your-servers.md from a repository whose stacks run in a checkout. The tests depend on their order.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { MAIN } from "../../fleet/command-line.ts";
import { runProcess } from "../../fleet/run-process.ts";
import { findExample } from "../../support/docs/code-blocks.ts";
import { isDeep } from "../../tiers.ts";
import { type ComposeFleet, startComposeFleet } from "../compose/support/compose-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { logIn, REGISTRY } from "../compose/support/registry.ts";

const GUIDE = "docs/guides/bring-your-servers.md";
const STACKS = ["shop", ...Array.from({ length: isDeep ? 9 : 1 }, (_, index) => `site${index + 1}`)];
const STACK = {
  "compose.yaml": `services:
  app:
    image: ${REGISTRY}/app:\${TAG}
    restart: unless-stopped
    env_file: local.vars
    volumes: ["./conf:/etc/app:ro", "./data:/data"]
`,
  ".env": "TAG=1\n",
  "conf/message": "one\n",
  "data/seed": "tracked\n",
};

const home = mkdtempSync(join(tmpdir(), "rollcall-stacks-in-git-"));
let fleet: ComposeFleet;

const onNode = (script: string) => sh(fleet.nodes[0], script, 400_000);

async function runInClone(script: string): Promise<string> {
  const start = `exec 2>&1; cd '${home}/clone'; export HOME='${home}' PATH='${home}':$PATH NO_COLOR=1
export ROLLCALL_SSH_KEY_FILE='${fleet.keyFile}' GIT_{AUTHOR,COMMITTER}_{NAME=reader,EMAIL=reader@example.org}`;
  const { code, stdout } = await runProcess("bash", ["-ec", `${start}\n${script}`], { timeoutMs: 1_100_000 });
  expect(code, stdout).toBe(0);
  return stdout;
}

/** Returns the names of the containers that a script has started or replaced. */
async function listStartedBy(script: string): Promise<string[]> {
  const list = () => onNode("docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -q)");
  const before = await list();
  await runInClone(script);

  const after = (await list()).split("\n");
  expect(after).toHaveLength(STACKS.length);
  return after.filter((line) => !before.includes(line)).map((line) => line.split(" ")[0]);
}

const deploy = (edit: string) =>
  listStartedBy(`export ROLLCALL_AGE_KEY_FILE=~/fleet.age-key\n${edit}\n${findExample(GUIDE, "Update the shop")}`);

beforeAll(async () => {
  fleet = await startComposeFleet("stacks-in-git", 1);
  for (const tag of ["1", "2"]) await fleet.registry.pushApp(tag);
  await logIn(fleet.nodes[0]);

  symlinkSync(MAIN, join(home, "rollcall"));
  for (const name of STACKS)
    for (const [file, text] of Object.entries(STACK)) {
      const path = join(home, "clone/stacks", name, file);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
  await runInClone(`git init -b master; git add .; git commit -m Stacks; git clone --bare . ../remote
git remote add origin ~/remote; git push -u origin master; cp -r . ${fleet.nodes[0].root}/opt/server`);
  await onNode(`for name in ${STACKS.join(" ")}; do
  cd /opt/server/stacks/$name; echo saved >data/page; echo API_TOKEN=k3Jd92Lqx01z >local.vars; docker compose up -d
done`);
});
afterAll(async () => {
  await fleet?.stop();
  rmSync(home, { recursive: true });
});

it("the takeover references every stack in its place, restarts none, and commits no secret", async () => {
  const [{ address, port }] = fleet.nodes;
  const login = `${address} --port ${port} --user ops`;
  expect(await listStartedBy(findExample(GUIDE, "rollcall init").replace("203.0.113.10 --user admin", login))).toEqual(
    [],
  );

  expect(await runInClone("git status --porcelain; git diff HEAD^ -- stacks")).toBe("");
  const history = await runInClone("git log --all -p");
  for (const name of STACKS) expect(history).toContain(`source: /stacks/${name}\n`);
  expect(history).not.toContain("k3Jd92Lqx01z");
});

it("a new tag replaces only the container of its own stack", async () => {
  expect(await deploy("echo TAG=2 >stacks/shop/.env")).toEqual(["/shop-app-1"]);
  expect(await onNode("docker exec shop-app-1 sh -c 'echo $VERSION $API_TOKEN'")).toBe("2 k3Jd92Lqx01z");
});

if (isDeep) {
  it("a file that no service reads restarts nothing", async () => {
    expect(await deploy("echo notes >stacks/shop/README.md; git add stacks")).toEqual([]);
  });

  it("an edited setting arrives, and data stays when its directory leaves git", async () => {
    expect(await deploy("echo two >stacks/shop/conf/message; rm -r stacks/shop/data")).toEqual(["/shop-app-1"]);
    expect(await onNode("docker exec shop-app-1 cat /etc/app/message /data/page")).toBe("two\nsaved");
  });
}
