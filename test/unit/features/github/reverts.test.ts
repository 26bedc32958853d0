import { expect, it } from "vitest";
import { all, node, PRODUCTION, ROLES, role, STAGING, shop, valuesOn } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const NODES = [STAGING, ...PRODUCTION];
const FILE = "{ type: file, id: limit, path: /etc/limit.conf, content: bad }";
const cartWith = (...entries: readonly string[]) =>
  role("cart", { more: entries.map((one) => `  - ${one}\n`).join("") });
const service = (name: string, keys = "") => [
  `{ type: file, path: /etc/systemd/system/${name}.service, content: "[Service]\\nExecStart=/bin/sleep 1d\\n[Install]\\nWantedBy=multi-user.target\\n" }`,
  `{ type: systemd_unit, name: ${name}.service, state: started, enabled: true${keys} }`,
];

async function release(team: Team, edits: Parameters<Team["land"]>[0]): Promise<number> {
  const number = await team.land(edits);
  await team.command(number, "/rollcall promote");
  return number;
}

/** Posts a command that prepares a revert, and brings that to production. */
async function revert(team: Team, on: number, body = "/rollcall revert") {
  const { reply, branch } = await team.command(on, body);
  expect(branch, reply).not.toBeNull();
  const number = await team.openBranch(team.git.branches.get(branch), "octocat", branch);
  team.merge(number);
  await team.reconcile();
  await team.command(number, "/rollcall promote");
  expect(team.status(number)).toContain("Rollout: applied");
  return { number, reply, done: team.comments(number).find((text) => text.includes("**Done")) };
}

function putFile(team: Team, name: string): void {
  const { files } = team.nodes.get(name);
  files.put("/etc/limit.conf", files.get("/etc/cart"));
  team.write(name, "/etc/limit.conf", "own");
}

it.each(["/rollcall revert", "/rollcall revert role:cart"])(
  "%s returns to the version before its pull request while the next one waits",
  async (body) => {
    const team = await shop();
    const good = await release(team, role("cart", { limit: "2" }));
    const before = team.git.main.slice(0, 12);
    const bad = await release(team, role("cart", { limit: "3" }));
    const next = await team.land(all(role("cart", { limit: "4" }), role("api", { limit: "4" })));
    const { reply, number } = await revert(team, bad, body);
    expect([valuesOn(team, STAGING, "limit"), valuesOn(team, "web-02", "limit")]).toEqual([
      ["4", "2", "1"],
      ["1", "2", "1"],
    ]);
    expect(reply).toContain(`the version of #${good} (commit \`${before}\`)`);
    expect(reply).toContain(`undoes what #${next}, #${bad} changed`);
    expect(team.status(bad)).toContain(`Rollout: reverted by #${number}`);
    expect(team.status(good)).toContain("Rollout: applied");
  },
);

it("a revert returns a variable that the next release has changed too, and keeps the variable beside it", async () => {
  const group = (release: string, pool: string) => ({
    "roster/groups/shop.yaml": `match: [all]\nvars:\n  release: v${release}\n  pool: p${pool}\n`,
  });
  const files = role("cart", {
    db: "{{ pool }}",
    limit: "{{ release }}",
    more: "    template: true\n",
  });
  const team = await shop({ files: all(files, group("2", "1")) });
  const before = team.git.main.slice(0, 12);
  const bad = await release(team, group("3", "1"));
  await team.land(group("4", "2"));
  const { reply } = await revert(team, bad);
  expect(team.read("web-01", "/etc/cart")).toBe("db=p2\nlimit=v2\n");
  expect(reply).toContain(`\`vars.release\` in \`roster/groups/shop.yaml\` to its value at commit \`${before}\``);
});

it("a revert keeps a later change that does not conflict", async () => {
  const team = await shop();
  const bad = await release(team, role("cart", { db: "bad" }));
  const later = await release(team, role("cart", { db: "bad", limit: "7" }));
  await revert(team, bad);
  expect(team.read("web-01", "/etc/cart")).toBe("db=db1\nlimit=7\n");
  expect(team.status(later)).toContain("Rollout: applied");
});

it("a revert removes the added file, job and service, and names the account that stays", async () => {
  const team = await shop();
  for (const { files } of team.nodes.values()) {
    for (const path of ["/etc/cron.d", "/usr/sbin"]) files.put(path, files.get("/etc"));
    files.put("/usr/sbin/cron", files.get("/etc/cart"));
  }
  const job = '{ type: cron, name: sweep, schedule: "0 * * * *", run: "true" }';
  const bad = await release(team, cartWith(FILE, job, ...service("worker"), "{ type: user, name: worker }"));
  const paths = ["/etc/limit.conf", "/etc/cron.d/rollcall-sweep", "/etc/systemd/system/worker.service"];
  const present = () => paths.filter((path) => NODES.some((name) => team.read(name, path) !== undefined));
  expect(present(), team.plan(bad)).toEqual(paths);
  const { reply, done, number } = await revert(team, bad);
  expect(present()).toEqual([]);
  expect(team.plan(number)).toMatch(/### .*stops `worker`/);
  expect(team.nodes.get("web-01").users.has("worker")).toBe(true);
  for (const text of [reply, done]) expect(text).toMatch(/not removed:\S* `user:worker` on `stg-01 web-01 web-02`/);
  expect(team.status(bad)).toContain("reverted by");
  expect((await team.audit()).body).toBe("");
});

it("a service that watched the added file is restarted when the file goes", async () => {
  const team = await shop({ files: cartWith(...service("app")) });
  const { number } = await revert(
    team,
    await release(team, cartWith(FILE, ...service("app", ", restart_on: [limit]"))),
  );
  expect(team.plan(number)).toMatch(/### Removes `file:\/etc\/limit.conf` and restarts `app`/);
});

it("a revert removes the containers of an added stack", async () => {
  const team = await shop();
  const compose = {
    "host-roles/cart/files/shop/compose.yaml": "services:\n  app: { image: shop/app:1, restart: always }\n",
  };
  const bad = await release(
    team,
    all(cartWith("{ type: compose, name: shop, source: shop, path: /opt/shop }"), compose),
  );
  const { number } = await revert(team, bad);
  expect(team.plan(number)).toMatch(/Removes\*\*.*`compose:shop/);
  expect(team.plan(number)).not.toContain("/srv/shop");
  expect(team.status(number)).toContain("not removed:** `directory:/opt/shop` on");
  expect(team.read("web-01", "/opt/shop/compose.yaml")).toBeUndefined();
});

it("a file that a node had before stays there, and the last comment says so", async () => {
  const team = await shop();
  putFile(team, "web-01");
  const { done } = await revert(team, await release(team, cartWith(FILE)));
  expect(NODES.map((name) => team.read(name, "/etc/limit.conf"))).toEqual([undefined, "bad", undefined]);
  expect(done).toContain("`file:/etc/limit.conf` on `web-01`");
  expect(team.git.files()["roster/nodes/web-01.yaml"]).toMatch(/leftovers: \{ cart: \{ limit: keep/);
  expect((await team.audit()).body).toBe("");
});

it("a revert touches no node that never got the addition", async () => {
  const team = await shop();
  putFile(team, "web-01");
  await revert(team, await team.land(cartWith(FILE)));
  expect(NODES.map((name) => team.read(name, "/etc/limit.conf"))).toEqual([undefined, "own", undefined]);
});

it("the revert of a new role removes its file", async () => {
  const team = await shop();
  const bad = await release(team, all(role("extra"), node("web-01", [...ROLES, "extra"])));
  expect(team.read("web-01", "/etc/extra")).toBeDefined();
  const { number } = await revert(team, bad);
  expect(team.read("web-01", "/etc/extra")).toBeUndefined();
  expect(team.status(number)).not.toContain("not removed");
});

it("a change that only stops declaring a directory names it when it is done", async () => {
  const team = await shop({ files: cartWith("{ type: directory, path: /etc/limits }") });
  const number = await release(team, role("cart"));
  expect(team.comments(number).at(-1)).toMatch(/Done in production.*not removed:\*\* `directory:\/etc\/limits`/s);
});

it("the revert after a rollback restores the earlier files exactly, and the release no longer counts as applied", async () => {
  const team = await shop({ fleet: { github: { allow_comments: ["rollback"] } } });
  const bad = await release(team, role("cart", { limit: "2", more: `  - ${FILE}\n` }));
  const { branch } = await team.command(bad, '/rollcall rollback --reason "outage"');
  expect(team.status(bad)).toContain("Rollout: rolled back");
  team.merge(await team.openBranch(team.git.branches.get(branch), "octocat", branch));
  await team.reconcile();
  expect(team.git.files()).toMatchObject(role("cart"));
  expect(team.read("web-01", "/etc/limit.conf")).toBeUndefined();
  expect(team.status(bad)).toContain("Rollout: reverted by");
});
