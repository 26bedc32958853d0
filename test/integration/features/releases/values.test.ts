import { expect, it } from "vitest";
import { closeServers } from "../../../support/github/forge-fixture.ts";
import { ApplicationCi, COMPOSE, MANIFEST, SHOP } from "../../../support/github/team/application-ci.ts";

closeServers();
const READY = "0 ready ready";
const UNUSED = "2 needs-person unused-value";
const PINNED = COMPOSE.replace(/\$\{TAG\}/, "1");
const stack = (text: string) => ({ "host-roles/shop/files/shop/compose.yaml": text });
const withKey = (key: string) => stack(PINNED.replace("restart:", `${key}\n    restart:`));
const INACTIVE = stack(PINNED.replace("services:", `services:\n  tool: { image: "tool:\${TAG}", profiles: [tools] }`));
const inVars = (more: string) => ({
  ...stack(PINNED),
  [MANIFEST]: `${SHOP.replace('"0"', '"{{ TAG }}"')}${more}vars: { TAG: "0" }\n`,
});

it.each([
  ["nothing uses", stack(PINNED), UNUSED, UNUSED],
  ["Jinja only writes to .env", inVars(""), UNUSED, UNUSED],
  ["only env_file: .env uses", withKey("env_file: .env"), UNUSED, READY],
  ["only an inactive service uses", INACTIVE, UNUSED, READY],
  ["only a health check uses", inVars('health: ["grep -q {{ TAG }} /etc/hostname"]\n'), READY, READY],
  ["a label uses", withKey(`labels: { version: "\${TAG}" }`), READY, READY],
  ["a stopped stack uses", { [MANIFEST]: `${SHOP}    state: stopped\n` }, READY, READY],
  ["a service names in its environment", withKey("environment: [TAG]"), READY, READY],
  [
    "another resource uses",
    inVars('  - { type: file, path: /etc/tag, template: true, content: "{{ TAG }}" }\n'),
    READY,
    READY,
  ],
])("a value that %s is judged alone, and beside one that changes a service", async (_use, files, alone, beside) => {
  const ci = await ApplicationCi.start(files);
  for (const [set, expected] of [
    [["TAG=2"], alone],
    [["TAG=2", "COLOR=blue"], beside],
  ]) {
    const { ending, text } = await ci.release(2, { set, dryRun: true });
    expect([ending, text.includes("TAG")]).toEqual([expected, alone === UNUSED]);
  }
});

it("an unused value is left to a person, unless it stays the same", async () => {
  const ci = await ApplicationCi.start(stack(PINNED));
  expect([(await ci.release(1)).ending, ci.tags()]).toEqual([UNUSED, [0, 0]]);
  expect((await ci.release(2, { set: ["TAG=0"] })).ending).toBe("0 applied applied");
});

it("a dry run names the variable of a tag that Docker would refuse, and does not advise the real run", async () => {
  const ci = await ApplicationCi.start();
  for (const tag of ["feature/login", "1.5+build.7", '"1.5"', "$GITHUB_SHA", "-1", "1:2", "1".repeat(129)]) {
    const { ending, text } = await ci.release(1, { set: [`TAG=${tag}`, "COLOR=blue"], dryRun: true });
    expect([ending, text]).toEqual(["1 failed plan-failed", expect.stringContaining("in the value of TAG)")]);
    expect(text).not.toContain("without --dry-run");
  }
});

it("a release to a stopped stack waits, and is not called applied", async () => {
  const ci = await ApplicationCi.start({ [MANIFEST]: `${SHOP}    state: stopped\n` });
  expect((await ci.release(1)).ending).toBe("0 waiting stack-stopped");
});

it("only a release to the stopped one of a role's two stacks waits", async () => {
  const ci = await ApplicationCi.start({
    [MANIFEST]: `${SHOP}  - { type: compose, id: former, name: old, source: old, state: stopped, env: { OLD: "0" } }\n`,
    "host-roles/shop/files/old/compose.yaml": `services: { app: { image: "old:\${OLD}", restart: always } }\n`,
  });
  expect((await ci.release(1, { set: ["OLD=1"] })).ending).toBe("0 waiting stack-stopped");
  expect([(await ci.release(2)).ending, ci.tags()]).toEqual(["0 applied applied", [2, 2]]);
  expect((await ci.release(3, { stack: "shop" })).ending).toBe("0 applied applied");
  expect((await ci.release(4, { stack: "old", set: ["OLD=4"] })).ending).toBe("0 waiting stack-stopped");
});
