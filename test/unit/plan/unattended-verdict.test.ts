// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose writes variables this way.

import { expect, it } from "vitest";
import type { PlanDocument } from "../../../src/model/document/plan-document.ts";
import { EMPTY_OBSERVED_STATE } from "../../../src/observed/observed-state.ts";
import { judgeUnattended } from "../../../src/plan/unattended/unattended-verdict.ts";
import { type StackText, service, stackFiles, stackFleet } from "../resources/compose/stack-fleet.ts";

const NO_WORK = { blocks: [], trust: [], decisions: [], units: [] } as unknown as PlanDocument;
const CHECKED = { healthcheck: { test: ["CMD", "/ready"] } };
const [OLD_DIGEST, NEW_DIGEST] = ["a", "b"].map((digit) => `sha256:${digit.repeat(64)}`);

/** A stack as a function of the text that changes. */
type Stack = (version: string) => StackText;

const stack = (app: object, more: Partial<StackText> = {}, top: object = {}, others: object = {}): StackText => ({
  ...more,
  files: {
    "compose.yaml": { ...top, services: { app: { ...service("shop/app:1", CHECKED), ...app }, ...others } },
    ...more.files,
  },
});
const tagged = (tag: string, app: object = {}) => ({ image: `shop/app:${tag}`, ...app });
const jinja = (vars: object) => ({ role: { vars }, stack: { templates: ["compose.yaml"] } });
const anchored = (tag: string, more = ""): StackText => ({
  files: {
    "compose.yaml": `x-image: &image shop/app:${tag}\nservices:\n  app:\n    image: *image\n    restart: always\n    healthcheck: { test: /ready }\n${more}`,
  },
});

function judge(before: StackText, after: StackText) {
  const side = (text: StackText) => ({ state: stackFleet(text), files: stackFiles(text) });
  return judgeUnattended(side(before), side(after), NO_WORK, EMPTY_OBSERVED_STATE);
}

it.each<[string, Stack]>([
  [
    "in the Compose file",
    (v) => stack(tagged(v, { ports: ["80:80"], volumes: ["./data:/data"] }), { stack: { holds_data: [] } }),
  ],
  ["in a variable of the stack", (v) => stack(tagged("v${TAG}-alpine"), { stack: { env: { TAG: v } } })],
  ["in a variable of the role", (v) => stack(tagged("{{ tag }}"), jinja({ tag: `v${v}` }))],
  ...[
    "/etc/localtime",
    "/etc/timezone",
    "/usr/share/zoneinfo/UTC",
    "/etc/ssl/certs",
    "/etc/pki/tls/certs/ca-bundle.crt",
  ].map((path): [string, Stack] => [
    `of a service that reads ${path}`,
    (v) => stack(tagged(v, { volumes: [`${path}:/a:ro`] })),
  ]),
  ["behind an anchor", (v) => anchored(v)],
  [
    "beside a database that alone holds data",
    (v) => stack(tagged(v), { stack: { holds_data: ["db"] } }, {}, { db: service("postgres:17") }),
  ],
  [
    "of the only service of a role with a check",
    (v) => stack(tagged(v, { healthcheck: undefined }), { role: { health: ["test -e /up"] } }),
  ],
])("a new tag %s is safe", (_where, make) => {
  expect(judge(make("4"), make("5"))).toMatchObject({
    safe: true,
    images: [{ unit: "role:shop", service: "compose:shop/app" }],
    obstacles: [],
  });
});

it.each([
  ["shop/app", "2.4", "2.5", {}, null],
  ["shop/app", "2.4", "3.0", {}, "holds data, and gets another major version"],
  ["shop/app", "v0.4.1", "v0.5.0", {}, "holds data, and gets another major version"],
  ["postgres", "17.1-alpine", "17.2-alpine", {}, null],
  ["postgres", "17", "18", {}, "holds data, and gets another major version"],
  ["postgres", "17-bookworm", "17-alpine", {}, "holds data, and gets another variant"],
  ["mysql", "8.0.40", "8.0.41", {}, null],
  ["mysql", "8.0.40", "8.4.3", {}, "holds data, and gets another major version"],
  ["mysql", `8@${OLD_DIGEST}`, `8@${NEW_DIGEST}`, {}, "holds data, and its tag names no major version"],
  ["mariadb", "10.6", "10.11", {}, "holds data, and gets another major version"],
  ["shop/app", "31fa9c1", "31b00e1", {}, "holds data, and its tag names no major version"],
  ["pgvector/pgvector", "0.8.0-pg16", "0.8.1-pg17", {}, "holds data, and gets another major version"],
  ["postgres", `latest@${OLD_DIGEST}`, `latest@${NEW_DIGEST}`, {}, "holds data, and its tag names no major version"],
  ["shop/app", "2.4", "3.0", { holds_data: [] }, null],
  ["shop/app", "2.4", "2.5", { data: { "./files": "external" } }, "writes to ./files, which does not go back"],
])("with rollback_data, %s from %s to %s with %j has the obstacle: %s", (name, from, to, keys, obstacle) => {
  const make = (tag: string) =>
    stack(
      { image: `${name}:${tag}`, volumes: ["./data:/data", "./files:/files"] },
      { stack: { rollback_data: true, jobs: ["migrate"], ...keys } },
      {},
      { migrate: { image: `${name}:${tag}` } },
    );
  const own = judge(make(from), make(to)).obstacles.filter(({ message }) => !message.includes("/migrate holds"));
  expect(own.map(({ message }) => message)).toEqual(obstacle === null ? [] : [`compose:shop/app ${obstacle}`]);
});

it.each([
  ["app:1", `app:1@${NEW_DIGEST}`, null],
  [`app:1@${OLD_DIGEST}`, `app:1@${NEW_DIGEST}`, null],
  [`app@${OLD_DIGEST}`, `app@${NEW_DIGEST}`, null],
  ["registry.test:5000/app:1", "registry.test:5000/app:2", null],
  ["registry.test:5000/app", "registry.test:5001/app", "repository"],
  ["shop/app:1", "other.test/shop/app:1", "repository"],
  ["shop/app:1", "shop2/app:2", "repository"],
])("from %s to %s has the obstacle %s", (from, to, code) => {
  expect(judge(stack({ image: from }), stack({ image: to }))?.obstacles[0]?.kind ?? null).toBe(code);
});

const volume = { volumes: { data: { driver_opts: { type: "none", o: "bind", device: "/opt" } } } };

it.each<[string, Stack]>([
  ["has privileged", (v) => stack(tagged(v, { privileged: true }))],
  ["has cap_add NET_ADMIN", (v) => stack(tagged(v, { cap_add: ["NET_ADMIN"] }))],
  ["has network_mode host", (v) => stack(tagged(v, { network_mode: "host" }))],
  ["mounts /srv/other, which", (v) => stack(tagged(v, { volumes: ["../other:/data:ro"] }))],
  ["mounts /etc/localtime, which", (v) => stack(tagged(v, { volumes: ["/etc/localtime:/etc/localtime"] }))],
  ["mounts /etc/ssl, which", (v) => stack(tagged(v, { volumes: ["/etc/ssl:/a:ro"] }))],
  ["mounts /etc/ssl/private, which", (v) => stack(tagged(v, { volumes: ["/etc/ssl/certs/../private:/a:ro"] }))],
  ["mounts /opt, which", (v) => stack(tagged(v, { volumes: ["data:/data"] }), {}, volume)],
  [
    "mounts /etc/cron.d",
    (v) => stack(tagged(v, { volumes: ["./cron.d:/data"] }), { stack: { path: "/etc", holds_data: [] } }),
  ],
  ["can rewrite its Compose files", (v) => stack(tagged(v, { volumes: [".:/data"] }))],
  [
    "shares namespaces or volumes with db",
    (v) => stack(tagged(v, { volumes_from: ["db"] }), {}, {}, { db: service("db:1") }),
  ],
  ["is a job", (v) => stack(tagged(v, { restart: "no" }), { stack: { jobs: ["app"] } })],
  ["may migrate the data of db", (v) => stack(tagged(v), {}, {}, { db: service("postgres:17") })],
  ["may hold data in /data", (v) => stack(tagged(v, { volumes: ["data:/data"] }), {}, { volumes: { data: {} } })],
  ["may hold data in /data", (v) => stack(tagged(v, { volumes: ["./data:/data"] }))],
  ["holds data", (v) => stack({ image: `postgres:${v}` })],
  ["has no healthcheck", (v) => stack(tagged(v, { healthcheck: { test: ["NONE"] } }))],
  ["has no healthcheck", (v) => stack(tagged(v, { healthcheck: { test: "/ready", disable: true } }))],
  [
    "has no healthcheck",
    (v) =>
      stack(
        tagged(v, { healthcheck: undefined }),
        { role: { health: ["test -e /up"] } },
        {},
        { web: service("web:1") },
      ),
  ],
])("a service that %s needs a review", (risk, make) => {
  const verdict = judge(make("4"), make("5"));
  expect([verdict?.safe, verdict?.obstacles[0]?.message]).toEqual([false, expect.stringContaining(`shop/app ${risk}`)]);
});

const COMPOSE_FILE = "host-roles/shop/files/shop/compose.yaml";
const file = (content: string) => [{ type: "file", path: "/etc/shop", template: true, content }];

it.each<[string, string, Stack]>([
  ["another key", COMPOSE_FILE, (v) => stack(tagged(v, { command: v === "4" ? "serve" : "shell" }))],
  ["a key with the tag's value", "compose:shop", (v) => stack(tagged(v, { user: v }))],
  [
    "a second use of the variable",
    "compose:shop",
    (v) => stack(tagged("${TAG}", { command: "run ${TAG}" }), { stack: { env: { TAG: v } } }),
  ],
  [
    "the variable as env_file",
    "compose:shop",
    (v) => stack(tagged("${TAG}", { env_file: ".env" }), { stack: { env: { TAG: v } } }),
  ],
  ["a second use of the anchor", "compose:shop", (v) => anchored(v, "    command: *image\n")],
  [
    "a condition on the tag",
    "compose:shop",
    (v) => stack(tagged("{{ tag }}", { user: "{{ 'root' if tag == 'v5' else 'app' }}" }), jinja({ tag: `v${v}` })),
  ],
  [
    "another resource with the variable",
    "file:/etc/shop",
    (v) => stack(tagged("{{ tag }}"), { ...jinja({ tag: `v${v}` }), above: file("{{ tag }}") }),
  ],
  ["a setting of the role", "role:shop", (v) => stack(tagged(v), { role: { rollout: { parallel: v } } })],
  [
    "a mounted file",
    "file:/srv/shop/app.conf",
    (v) => stack(tagged(v, { volumes: ["./app.conf:/app.conf:ro"] }), { files: { "app.conf": v } }),
  ],
  [
    "a service outside the profiles",
    "compose:shop",
    (v) => stack(tagged(v), {}, {}, { tool: service(`tool:${v}`, { profiles: ["debug"] }) }),
  ],
  ["an unused network", "compose:shop", (v) => stack(tagged(v), {}, { networks: { spare: { name: v } } })],
  ["an unused variable", "host-roles/shop.yaml", (v) => stack(tagged(v), { role: { vars: { later: `x${v}` } } })],
  ["an unused extension", COMPOSE_FILE, (v) => stack(tagged(`1.${v}`), {}, { "x-later": { user: v } })],
  [
    "a new file",
    "host-roles/shop/files/shop/notes",
    (v) => stack(tagged(v), { files: v === "4" ? {} : { notes: "5" } }),
  ],
  ["a new node", "roster/nodes/n2.yaml", (v) => stack(tagged(v), { nodes: v === "4" ? ["n1"] : ["n1", "n2"] })],
])("a new tag together with %s needs a review of %s", (_what, place, make) => {
  expect(judge(make("4"), make("5"))).toMatchObject({
    safe: false,
    obstacles: [{ kind: "other-change", message: `${place} changes in more than an image's version` }],
  });
});

it("a change without a new image gets no verdict", () => {
  expect(judge(stack({ user: "1" }), stack({ user: "2" }))).toBeNull();
});
