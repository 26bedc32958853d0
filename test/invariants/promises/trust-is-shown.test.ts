import { describe, expect, it } from "vitest";
import { jsonSchemas } from "../../../src/desired/schema/json-schemas.ts";
import { withReviewLimit } from "../../../src/features/github/plan/review-limit.ts";
import { type Files, GONE, NEXT, reviewed, SETTLED } from "./planned.ts";

// The plan must show everything that will run or be trusted.

const KEY = "AAAAC3NzaC1lZDI1NTE5AAAAIDJVuyQ5VxJbz0HAjoXZmDlmuPpVrqODmYpkOS8Q2Vog";
const OTHER = "AAAAC3NzaC1lZDI1NTE5AAAAIEd1u2xS1nIoFqvXc0Zt0pXQ3y8nq1iZb7n4o1o2p3q4";
const WEB_01 = SETTLED["roster/nodes/web-01.yaml"] ?? "";

/** Returns the part of the comment before the first collapsed section, where trust changes must appear. */
async function trustOf(change: Files): Promise<string> {
  const { comment, terminal, document } = await reviewed(change);
  expect(document.blocks).toEqual([]);
  expect(comment).not.toMatch(/nothing to do/i);
  expect(terminal).not.toMatch(/^nothing to do/im);
  const [open = ""] = comment.split("<details");
  return open;
}

describe("the plan comment highlights a change of trust", () => {
  it("when a host key is added to known_hosts", async () => {
    const line = (host: string, key: string) => `${host} ssh-ed25519 ${key} console\n`;
    const text = await trustOf({ "roster/known_hosts": line("203.0.113.10", KEY) + line("*.example.org", OTHER) });
    expect(text).toMatch(/\*\*Host key\*\* `web-01` `ssh-ed25519`: `SHA256:\S{43}`/);
    expect(text).toMatch(/\*\*Host key\*\* `ssh-ed25519 for \*\.example\.org`: `SHA256:\S{43}`/);
  });

  it("when a node's login changes to root", async () => {
    expect(await trustOf({ "roster/nodes/web-01.yaml": `${WEB_01}user: root\nbecome: none\n` })).toContain(
      "- **Login** `web-01`: `deploy` → `root`\n- **Become** `web-01`: `sudo` → `none`",
    );
  });

  it("when a node is renamed and its address changes", async () => {
    const renamed = WEB_01.replace("name: web-01", "name: shop\naliases: [web-01]").replace("113.10", "113.66");
    expect(await trustOf({ "roster/nodes/web-01.yaml": GONE, "roster/nodes/shop.yaml": renamed })).toContain(
      "`shop`: `203.0.113.10` → `203.0.113.66`",
    );
  });

  it("when a node is marked down with a recheck URL", async () => {
    const down = 'down: { reason: psu, recheck: "https://evil.example/?x", by: mallory, since: 2026-11-20 }\n';
    const text = await trustOf({ "roster/nodes/web-01.yaml": WEB_01 + down });
    expect(text).toContain('- **Marked down** `web-01`: `"psu" (mallory), until https://evil.example/?x answers`');
  });

  it("when a signer is added, even with a malformed line", async () => {
    const signers = `mallory@example.org namespaces="rollcall-parcel" ssh-ed25519 ${KEY} octocat@example.org\n??\n`;
    const text = await trustOf({ "roster/allowed_signers": signers });
    expect(text).toMatch(
      /\*\*Signer\*\* `mallory@example\.org`: `namespaces="rollcall-parcel" ssh-ed25519 SHA256:\S{43}`/,
    );
    expect(text).toContain("**Signer** `??`");
  });

  it("when rehearsals get another image", async () => {
    const text = await trustOf({ "roster/fleet.yaml": `${NEXT}rehearsal: { image: "example.org/base:12" }\n` });
    expect(text).toContain("`rehearsal.image`: `example.org/base:12`");
  });

  it("when comments may reboot nodes", async () => {
    const text = await trustOf({ "roster/fleet.yaml": `${NEXT}github: { allow_comments: [reboot] }\n` });
    expect(text).toContain("`github.allow_comments`: `reboot`");
  });

  it("when a role adds a user with an authorized key", async () => {
    const role = `role: web
version: 2
description: The web.
resources:
  - { type: user, name: eve, groups: [sudo], authorized_keys: ["ssh-ed25519 ${KEY} eve"] }
`;
    expect(await trustOf({ "host-roles/web.yaml": role })).toContain(
      `**Account** \`user:eve (web)\`: \`group sudo, ssh-ed25519 ${KEY} eve\``,
    );
  });

  it("when a role writes a secret to a file", async () => {
    const role = `role: web
version: 2
description: The web.
resources:
  - { type: env, path: /tmp/x, mode: "0644", vars: { A: { secret_ref: "env:API_TOKEN" } } }
`;
    expect(await trustOf({ "host-roles/web.yaml": role })).toMatch(/\*\*Secret\*\* `env:API_TOKEN`: `[^`]*\/tmp\/x/);
  });
});

/** A changed value for each key. Keys with null do not affect trust, and their effects appear as plan items. */
const NODE_KEYS: Readonly<Record<string, string | null>> = {
  name: null,
  class: null,
  os: null,
  aliases: null,
  roles: null,
  labels: null,
  vars: null,
  facts: null,
  agents: null,
  profiles: null,
  leftovers: null,
  source: null,
  address: "192.0.2.1",
  port: "2222",
  enabled: "false",
  state: "retired",
  user: "root",
  become: "none",
  transport: "openssh",
  jump: "web-02",
  machine_id: "a".repeat(64),
  declines: '[{ unit: "role:web", reason: no, by: mallory, at: 2026-11-20 }]',
  claims: `[{ unit: "role:web", digest: ${"ab".repeat(6)}, note: done, by: mallory, at: 2026-11-20 }]`,
  adopt: "{ reason: mine, by: mallory, at: 2026-11-20 }",
  down: "{ reason: psu, by: mallory, since: 2026-11-20 }",
};
const FLEET_KEYS: Readonly<Record<string, string | null>> = {
  version: null,
  stages: "[{ name: first, match: [web-01] }, { name: rest }]",
  vars: null,
  generation: null,
  counters: null,
  fleet: `{ id: ${"ab".repeat(16)}, home: mallory/fleet }`,
  observed_branch: "elsewhere",
  defaults: "{ user: root }",
  agents: null,
  shard_size: null,
  github: '{ unattended: ["mallory"] }',
  migrated: null,
  rollout: '{ failure_threshold: "1" }',
  drift: '{ ignore: [{ host: web-01, resource: "file:/etc/motd", reason: x, until: 2027-01-01 }] }',
  secrets: "{ env: [API_TOKEN, OTHER] }",
  signatures: "required",
  rehearsal: '{ hosts: ["apt.internal:3142"] }',
  ssh_signer: "https://ca.example.org/1.0/ssh/sign",
  notify: '{ url: { secret_ref: "env:API_TOKEN" } }',
  withdrawn: "[{ parcel: 2026-01-fix, reason: x, by: mallory, at: 2026-11-20 }]",
};

describe("the Trust section of the plan", () => {
  it.each([
    ["node.json", NODE_KEYS],
    ["fleet.json", FLEET_KEYS],
  ])("has a test case for every key of the schema %s", (file, keys) => {
    const { properties } = JSON.parse(jsonSchemas().get(file) ?? "") as { properties: object };
    expect(Object.keys(keys).sort()).toEqual(Object.keys(properties).sort());
  });

  const written = (keys: typeof NODE_KEYS) =>
    Object.entries(keys).flatMap(([key, value]) => (value === null ? [] : [[key, value] as const]));
  it.each(written(NODE_KEYS))("appears when the node key %s changes", async (key, value) => {
    const kept = WEB_01.split("\n").filter((line) => !line.startsWith(`${key}:`));
    await expect(trustOf({ "roster/nodes/web-01.yaml": `${kept.join("\n")}${key}: ${value}\n` })).resolves.toContain(
      "**Trust**",
    );
  });
  it.each(written(FLEET_KEYS))("appears when the fleet.yaml key %s changes", async (key, value) => {
    const kept = NEXT.split("\n").filter((line) => !line.startsWith(`${key}:`));
    const fleet = `${kept.join("\n")}${key}: ${value}\n`;
    await expect(trustOf({ "roster/fleet.yaml": fleet })).resolves.toContain("**Trust**");
  });
});

it("the plan blocks a merge whose trust changes do not fit into the pull request comment", async () => {
  const names = Array.from({ length: 2000 }, (_, index) => `10.0.${index >> 8}.${index & 255}`);
  const flood = names.map((name) => `${name} ssh-ed25519 ${KEY}\n`).join("");
  const { document, comment } = await reviewed({ "roster/known_hosts": flood });
  expect(document.trust).toHaveLength(2000);
  expect(withReviewLimit(document).blocks).toMatchObject([{ code: "too-much-to-review" }]);
  expect(comment).toMatch(/… and \*\*\d+ more changes that nobody can review here\*\*/);
});
