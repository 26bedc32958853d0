import { expect, it } from "vitest";
import { runKeep } from "../../../../src/features/keep/keep.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { all, role, shop } from "../../../support/github/team/shop.ts";
import type { Team } from "../../../support/github/team/team.ts";

const BOT = "renovate[bot]";
const FLEET = { stages: [], secrets: { env: ["KEY"] }, github: { unattended: [BOT], allow_comments: ["rollback"] } };
const COPY = { source: "shop", file: "host-roles/cart/files/shop/compose.yaml" };
const REFERENCE = { source: "/stacks/shop", file: "stacks/shop/compose.yaml" };

const compose = (tag: string, line = "user: app") =>
  `services:\n  app:\n    image: shop/app:${tag}\n    restart: always\n    healthcheck: { test: /ready }\n    ${line}\n`;
const cart = (source: string, more = "") =>
  role("cart", { more: `  - { type: compose, name: shop, source: ${source} }\n${more}` });
const teamWith = ({ source, file }: typeof COPY, more = "") =>
  shop({ fleet: FLEET, files: all(cart(source, more), { [file]: compose("1.1") }) });
const onNode = (team: Team) => team.read("web-01", "/srv/shop/compose.yaml");

it("an edit of only a referenced file is planned with its trust changes, and applied after its merge", async () => {
  const team = await teamWith(REFERENCE);
  const text = compose("1.1", "privileged: true");
  const number = await team.open({ [REFERENCE.file]: text });
  expect(JSON.stringify((await team.check(number)).document.plan.trust)).toContain("privileged");
  expect(team.plan(number)).not.toContain("host-roles/cart/files");

  team.merge(number);
  expect((await team.reconcile()).exitCode).toBe(0);
  expect(onNode(team)).toBe(text);
});

it("a direct push of a referenced file is held as unreviewed", async () => {
  const team = await teamWith(REFERENCE);
  team.push({ [REFERENCE.file]: compose("1.2") });
  expect((await team.reconcile()).text).toContain("compose:shop would be restarted");
  expect(onNode(team)).toBe(compose("1.1"));
});

it.each([
  [COPY, REFERENCE, ""],
  [REFERENCE, COPY, ""],
  [COPY, REFERENCE, ""],
  [{ source: "old", file: "host-roles/cart/files/old/compose.yaml" }, REFERENCE, ""],
])("a move from %j to %j changes no node, and a rollback and its revert cross it (%j)", async (from, to, more) => {
  const team = await teamWith(from, more);
  const bad = await team.land({ [from.file]: compose("1.2") });

  let changes = 0;
  const move = all(cart(to.source, more), { [from.file]: null, [to.file]: compose("1.2") });
  team.merge(await team.open(move));
  const moved = await team.reconcile({ afterChange: async () => void changes++ });
  expect([moved.exitCode, changes], moved.text).toEqual([0, 0]);

  const { reply, branch } = await team.command(bad, "/rollcall rollback --reason broken");
  expect(onNode(team), reply).toBe(compose("1.1"));
  expect(branch, reply).not.toBeNull();
  team.merge(await team.openBranch(team.git.branches.get(branch), "octocat", branch));
  expect((await team.reconcile()).exitCode).toBe(0);
  expect(onNode(team)).toBe(compose("1.1"));
  if (from.source === "old") return;
  expect(team.git.files()).toMatchObject({ ...cart(to.source, more), [to.file]: compose("1.1") });
  expect(team.git.files()[from.file]).toBeUndefined();
});

it("a bot releases a tag in a tracked .env, where another default uses a secret", async () => {
  const dotenv = (tag: string) => ({ "stacks/shop/.env": `TAG=${tag}\nURL=db://app:$KEY@db\n` });
  const manifest = cart("/stacks/shop, env: { KEY: { secret_ref: 'env:KEY' } }");
  const files = all(manifest, dotenv("1.1"), { [REFERENCE.file]: compose("$TAG", "environment: [URL]") });
  const team = await shop({ fleet: FLEET, files, secrets: { "env:KEY": "s3cret-value" } });

  const number = await team.open(dotenv("1.2"), BOT);
  expect(team.world.statuses.at(-1)).toMatchObject({ context: "rollcall unattended", state: "success" });
  team.merge(number);
  const { text } = await team.reconcile();
  expect(team.read("web-01", "/srv/shop/.env").trim().split("\n").sort()).toEqual([
    "KEY=s3cret-value",
    "TAG=1.2",
    "URL=db://app:s3cret-value@db",
  ]);
  expect(text + team.plan(number)).not.toContain("s3cret-value");
});

it.each([
  ["a default", (tag: string) => ({ [REFERENCE.file]: compose(`\${TAG:-${tag}}`) })],
  ["a .env", (tag: string) => ({ "stacks/shop/.env": `# renovate: shop/app\nTAG="${tag}"\n` })],
])("Renovate's new tag and digest in %s are safe unattended", async (_place, withTag) => {
  const pinned = (minor: string) => withTag(`1.${minor}@sha256:${minor.repeat(64)}`);
  const files = all(cart(REFERENCE.source), { [REFERENCE.file]: compose("$TAG") }, pinned("1"));
  const team = await shop({ fleet: FLEET, files });

  await team.open(pinned("2"), BOT);
  expect(team.world.statuses.at(-1)).toMatchObject({ context: "rollcall unattended", state: "success" });
});

it("keep writes a node's edit to the referenced file", async () => {
  const team = await teamWith(REFERENCE);
  team.write("web-01", "/srv/shop/compose.yaml", compose("1.3"));
  const job = team.job("schedule", {});
  const editor = job.branch({ name: "kept", head: team.git.main }, null, () => [], "");
  const target = { node: "web-01", item: "file:/srv/shop/compose.yaml", generation: null };

  const { document } = await runKeep({ ...job, editor }, target);
  expect(document).toMatchObject({ changed: expect.arrayContaining([REFERENCE.file]) });
  expect(team.git.files(team.git.branches.get("kept"))[REFERENCE.file]).toBe(compose("1.3"));
});

const ON_NODE = "/srv/shop/compose.yaml";

/** Edits the Compose file in a private directory of this owner, and returns a function that runs `keep`. */
async function editInCheckout(owner: string, line = "user: app") {
  const fleet = { ...FLEET, defaults: { user: "ops" } };
  const team = await shop({ fleet, files: all(cart(REFERENCE.source), { [REFERENCE.file]: compose("1.1", line) }) });
  team.write("web-01", ON_NODE, compose("1.3", line));
  const { files } = team.nodes.get("web-01");
  files.put("/srv", { ...files.get("/srv"), owner, mode: "0700" });

  const keep = async (sha256?: string) => {
    const job = team.job("schedule", {});
    const editor = job.branch({ name: "kept", head: team.git.main }, null, () => [], "");
    const result = await runKeep({ ...job, editor }, { node: "web-01", item: ON_NODE, generation: null, sha256 });
    const head = team.git.branches.get("kept");
    return { text: result.text(PLAIN), kept: head && team.git.files(head)[REFERENCE.file] };
  };
  return { keep };
}

it("keep takes a stack's file from the login's private home, by its path", async () => {
  const { keep } = await editInCheckout("ops");
  expect(await keep()).toMatchObject({ kept: compose("1.3") });
});

it.each([
  ["another account", "ann", "user: app", "an account other than root can replace it, through /srv"],
  ["a container", "ops", "volumes: [./compose.yaml:/copy]", "the container of shop/app can write it"],
])("keep shows a stack's file that %s can write, and takes it only with its hash", async (_, owner, line, why) => {
  const { keep } = await editInCheckout(owner, line);
  const { text, kept } = await keep();
  expect(text.replace(/\s+/g, " ")).toContain(why);
  expect(text).toContain("+    image: shop/app:1.3");
  expect(kept).toBeUndefined();

  expect((await keep("0".repeat(64))).kept).toBeUndefined();
  expect(await keep(/--sha256\s+(\w+)/.exec(text)[1])).toMatchObject({ kept: compose("1.3", line) });
});
