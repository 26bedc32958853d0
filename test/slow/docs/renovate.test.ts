// Runs both configurations of docs/guides/image-updates.md. The tests depend on their order.
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { modelOf } from "../../../src/resources/compose/compose-spec.ts";
import { findStack } from "../../../src/resources/compose/find-stack.ts";
import { repositoryFiles } from "../../support/desired/repository-files.ts";
import { FLEET, role } from "../../support/desired/text-files.ts";
import { codeBlocks } from "../../support/docs/code-blocks.ts";
import { IMAGES, startRenovateHost } from "./renovate-host.ts";

const [configuration, packageRules] = codeBlocks("docs/guides/image-updates.md").map(({ text }) => JSON.parse(text));
const CONFIGURATIONS = { safe: configuration, watchtower: { ...configuration, packageRules } };
const NAMES = Object.keys(CONFIGURATIONS);

const APP = `${IMAGES}/app`;
const FILES = {
  "stacks/shop/compose.yaml": `services:
  plain:
    image: ${APP}:1.2-alpine
  default:
    image: ${APP}:\${UNSET:-1.2-alpine}
  quoted:
    image: "${APP}:\${OTHER:-1.2-alpine}"
  dotenv:
    image: ${APP}:\${TAG}
  floating:
    image: ${APP}:\${FLOATING}
`,
  "stacks/shop/.env": `# renovate: ${APP}\nTAG=1.2-alpine\n\nTZ=UTC\n\n# renovate: ${APP}\nFLOATING="latest"\n`,
  "host-roles/shop/files/shop/compose.override.yaml": `services:\n  db:\n    image: ${IMAGES}/postgres:17\n`,
};
const FLEET_FILES = {
  "roster/fleet.yaml": FLEET,
  "host-roles/shop.yaml": role("shop", "", " [{ type: compose, name: shop, source: /stacks/shop, holds_data: [db] }]"),
};

let host: Awaited<ReturnType<typeof startRenovateHost>>;
let first: Record<"numbered" | "floating" | "db", string>;
let next: Record<"numbered" | "floating", string>;

const renovate = () => host.renovate(NAMES.map((name) => `bot/${name}`));
const listPulls = (name: string) => host.gitea(`repos/bot/${name}/pulls?state=open`);
const pushApp = async (tag: string, version = tag) =>
  `${APP}:${tag}@${(await host.registry.pushApp(tag, { version })).digest}`;

/** Compares the images that rollcall would deploy from main. */
async function expectImages(name: string, { numbered, floating, db }: typeof first): Promise<void> {
  const files = { ...FLEET_FILES };
  for (const path of Object.keys(FILES))
    files[path] = atob((await host.gitea(`repos/bot/${name}/contents/${path}`)).content);
  const { state, diagnostics } = loadDesired(repositoryFiles(files));
  expect(state, JSON.stringify(diagnostics)).not.toBeNull();

  const { services } = modelOf(findStack(state.roles.get("shop").resources, "shop"));
  const images = Object.fromEntries(services.map((service) => [service.name, service.image]));
  expect(images, name).toEqual({
    plain: numbered,
    default: numbered,
    quoted: numbered,
    dotenv: numbered,
    floating,
    db,
  });
}

async function setStatuses(name: string, context: string, state: string): Promise<void> {
  for (const { head } of await listPulls(name))
    await host.gitea(`repos/bot/${name}/statuses/${head.sha}`, { context, state });
}

beforeAll(async () => {
  host = await startRenovateHost();
  const db = `${IMAGES}/postgres:17@${(await host.registry.pushPostgres("17")).digest}`;
  first = { numbered: await pushApp("1.2-alpine"), floating: await pushApp("latest"), db };

  for (const name of NAMES) {
    const texts = Object.entries({ ...FILES, "renovate.json": JSON.stringify(CONFIGURATIONS[name]) });
    const files = texts.map(([path, text]) => ({ operation: "create", path, content: btoa(text) }));
    await host.gitea("user/repos", { name, auto_init: true });
    await host.gitea(`repos/bot/${name}/contents`, { files });
  }
});
afterAll(() => host?.stop());

it.each(NAMES)("the configuration %s passes Renovate's strict validation", async (name) => {
  expect(await host.validate(CONFIGURATIONS[name])).toContain("validated successfully");
});

it("one pull request, which waits for a person, pins every form of a tag", async () => {
  await renovate();
  for (const name of NAMES) {
    const pulls = await listPulls(name);
    expect(pulls).toMatchObject([{ body: expect.stringContaining("**Automerge**: Disabled") }]);

    // Gitea refuses a merge while it still checks for conflicts.
    const merge = () => host.gitea(`repos/bot/${name}/pulls/${pulls[0].number}/merge`, { Do: "merge" });
    await vi.waitFor(merge, { timeout: 60_000, interval: 1000 });
    await expectImages(name, first);
  }
});

it("no update is merged while rollcall's status is pending, or its plan has failed", async () => {
  next = { numbered: await pushApp("1.3-alpine"), floating: await pushApp("latest", "newer") };
  await pushApp("1.4");
  await host.registry.pushPostgres("17", "newer");
  await renovate();

  await setStatuses("safe", "plan", "success");
  await setStatuses("safe", "rollcall unattended", "pending");
  await setStatuses("watchtower", "plan", "failure");
  await renovate();
  expect([(await listPulls("safe")).length, (await listPulls("watchtower")).length]).toEqual([3, 2]);
  for (const name of NAMES) await expectImages(name, first);
});

it("passing updates are merged except the database's, and Watchtower's users keep their tags", async () => {
  // A conflict with a merge rebases the next pull request, which then needs its statuses again.
  for (let round = 0; round < 2; round++) {
    for (const name of NAMES) await setStatuses(name, "plan", "success");
    await setStatuses("safe", "rollcall unattended", "success");
    await renovate();
  }

  await expectImages("safe", { ...first, ...next });
  await expectImages("watchtower", { ...first, floating: next.floating });
  for (const name of NAMES)
    expect(await listPulls(name)).toMatchObject([{ title: expect.stringContaining("postgres") }]);
});
