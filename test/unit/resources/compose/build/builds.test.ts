// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { parseDockerIgnore } from "../../../../../src/resources/compose/build/docker-ignore.ts";
import { imagesOfDockerfile } from "../../../../../src/resources/compose/build/dockerfile-images.ts";
import { compose } from "../../../../../src/resources/compose/compose.ts";
import type { ComposeSpec } from "../../../../../src/resources/compose/compose-spec.ts";
import { installed, type Settings } from "../memory-shop.ts";
import { PASSWORD, type StackText, service, stackFiles } from "../stack-fleet.ts";

const FILES = {
  "image/Dockerfile": "FROM base:1\n",
  "image/a": "a",
  "image/notes": "n",
  "image/.dockerignore": "notes",
};
const built = (build: unknown = "image", more: object = {}) => ({ build, restart: "always", ...more });
const BUILDING = { services: { web: built() }, more: FILES, stack: { build: ["web"] } };

it("a new Dockerfile is built once, and the plan shows it", async () => {
  const shop = await installed(BUILDING);
  const { touched, plan, items } = await shop.planned({ more: { ...FILES, "image/Dockerfile": "FROM base:2\n" } });
  expect([touched, shop.engine.builds.length]).toEqual([["web"], 2]);
  expect(plan.at(-1)).toMatch(/web recreated from the build [0-9a-f]{12};/);
  expect(items.at(-1).runs).toEqual([{ step: "apply", text: "FROM base:2\n", as: "the build of web" }]);
  expect([(await shop.change({ more: FILES })).touched, shop.engine.builds.length]).toEqual([["web"], 2]);
});

it.each<[string, Settings, number, string[]]>([
  ["a file of its context", { more: { ...FILES, "image/a": "b" } }, 2, ["web"]],
  ["an executable bit, with another change", { executable: ["image/a"], conf: "two" }, 2, ["proxy", "web"]],
  ["an executable bit", { executable: ["image/a"] }, 2, ["web"]],
  ["an argument", { services: { web: built({ context: "image", args: ["A=1"] }) } }, 2, ["web"]],
  ["an ignored file", { more: { ...FILES, "image/notes": "m" } }, 1, []],
  ["a file outside its context", { conf: "two" }, 1, ["proxy"]],
  ["another key", { services: { web: built("image", { user: "1" }) } }, 1, ["web"]],
])("whether an image is built again after a change of %s", async (_what, change, builds, touched) => {
  const shop = await installed(BUILDING);
  expect([(await shop.change(change)).touched, shop.engine.builds.length]).toEqual([touched, builds]);
});

it("a new directory whose files are all ignored is built into the image", async () => {
  const more = { ...FILES, "image/.dockerignore": "**/.gitkeep" };
  const shop = await installed({ ...BUILDING, more });
  const { touched, items } = await shop.planned({ more: { ...more, "image/uploads/.gitkeep": "" } });
  expect([touched, items.at(-1).reasons]).toEqual([["web"], ["image"]]);
});

it("an argument without a value follows its variable", async () => {
  const shop = await installed({ ...BUILDING, services: { web: built({ context: "image", args: ["A"] }) } });
  expect([(await shop.change({ env: { A: "1" } })).touched, shop.engine.builds.length]).toEqual([["web"], 2]);
});

it("a service that only names the built image gets each new build", async () => {
  const services = { web: built("image", { image: "own" }), worker: service("own") };
  const shop = await installed({ ...BUILDING, services });
  expect((await shop.change({ more: { ...FILES, "image/a": "b" } })).touched).toEqual(["web", "worker"]);
  expect([shop.imageOf("worker"), shop.engine.builds.length]).toEqual([shop.imageOf("web"), 2]);
});

const many = Object.fromEntries(Array.from({ length: 1001 }, (_, index) => [`image/${index}`, "x"]));

it.each<[string, object, Partial<StackText>]>([
  ["source has no ../other/Dockerfile", built("../other"), {}],
  ["its context /srv/other is not in source", built("/srv/other"), {}],
  ["its context https://example.org/a.git is not in source", built("https://example.org/a.git"), {}],
  ["source has no ../../etc/passwd", built({ context: "image", dockerfile: "/etc/passwd" }), {}],
  ["source has no Dockerfile", built("."), {}],
  ["its build has network", built({ context: "image", network: "host" }), {}],
  ["its build has secrets", built({ context: "image", secrets: ["a"] }), {}],
  ["pre_start is not supported", built("image", { pre_start: [{ command: "true" }] }), {}],
  ["it has no build", service("web:1"), {}],
  ["would build this image again each time", built("image", { pull_policy: "build" }), {}],
  ["a secret would stay in its image", built({ context: "image", args: { A: "${KEY}" } }), {}],
  ["a secret would stay in its image", built({ context: "image", args: ["KEY"] }), {}],
  [
    "a secret would stay in its image",
    built(),
    {
      files: { "image/a": "{{ key }}" },
      role: { vars: { key: PASSWORD } },
      stack: { templates: ["image/a"] },
    },
  ],
  ["more than 1000 files or 16 MiB", built(), { files: many }],
  ["more than 1000 files or 16 MiB", built(), { files: { "image/a": new Uint8Array(17 * 2 ** 20) } }],
  [
    "its build is inherited, merged",
    built(),
    { files: { "compose.override.yaml": { services: { web: { build: { target: "a" } } } } } },
  ],
  [
    "uses own, which web builds",
    built("image", { image: "own" }),
    { files: { "image/Dockerfile": "FROM own:latest" } },
  ],
  ["has no image, and is not under the stack's build", built(), { stack: { build: [] } }],
])("a build is refused: %s", (expected, web, { files, stack, role }) => {
  const { diagnostics } = loadDesired(
    stackFiles({
      files: { ...FILES, "compose.yaml": { services: { web } }, ...files },
      stack: { build: ["web"], env: { KEY: PASSWORD }, ...stack },
      role,
    }),
  );
  expect(diagnostics.map(({ severity, message }) => `${severity} ${message}`)).toEqual([
    expect.stringMatching(new RegExp(`^error .*${expected}`)),
  ]);
});

it.each([
  ["a", "a a/b", "b/a ab"],
  ["/a/\r\n# b", "a a/b", "b"],
  ["*.md", "a.md .md", "a/b.md"],
  ["**/*.md", "a.md a/b/c.md", "a.mdx"],
  ["a/**", "a/b a/b/c", "a ab"],
  ["a/**/b", "a/b a/x/y/b/c", "a/xb"],
  ["*\n!src\nsrc/tmp?", "a src/tmp1 src/tmp1/a", "src/a src/tmp"],
  ["[a-c].[^x]", "b.y", "d.y b.x"],
  ["**.sql", "a.sql app/a.sql", "a.sqlx"],
  ["*\n!**.go", "a", "main.go a/b.go"],
  ["a/b\n!a", "a/b", "a/c"],
  [".", "", "a"],
  [`${"*a".repeat(30)}b`, "", "a".repeat(60)],
])("the .dockerignore %j excludes %j, and keeps %j", (text, excluded, kept) => {
  const paths = `${excluded} ${kept}`.trim().split(" ");
  expect(paths.filter(parseDockerIgnore(text)).join(" ")).toBe(excluded);
});

it.each([
  ["FROM --platform=linux/amd64 a:1 AS Builder\nfrom b\nCOPY --from=builder /x /x", "a:1 b"],
  [
    "# syntax=docker/dockerfile:1\nFROM scratch\nCOPY --chown=1 --from=a /x /x\nCOPY --from=0 /x /x",
    "docker/dockerfile:1 a",
  ],
  ['ARG HOST="a.example"\nARG TAG=1\nFROM ${HOST}/b:$TAG${SUFFIX:--slim}', "a.example/b:2-slim"],
])("the Dockerfile %j needs the images %s", (dockerfile, images) => {
  const settings = { args: { TAG: "2" }, labels: {}, target: undefined };
  expect(imagesOfDockerfile({ dockerfile, settings }).join(" ")).toBe(images);
});

it("a build sends a check's node the same requests as a pulled image", async () => {
  const queriesOf = async (settings: Settings) => {
    const { state } = await installed({ ...settings, more: FILES });
    const { spec } = state.roles.get("shop").resources.find((one) => one.spec.type === "compose");
    return compose.queries(spec as ComposeSpec);
  };
  expect(await queriesOf(BUILDING)).toEqual(await queriesOf({ services: { web: service("web:1") } }));
});

it.each([
  ["empty", "\n", 1],
  ["in UTF-16", Buffer.from("FROM app:1\n", "utf16le"), 1],
  ["written with CR alone", "FROM app:1\rRUN true\r", 1],
  ["written with CRLF", "FROM app:1\r\nRUN true\r\n", 0],
])("a Dockerfile that is %s", (_what, text, count) => {
  const files = { ...FILES, "compose.yaml": { services: { web: built() } }, "image/Dockerfile": text };
  const { diagnostics } = loadDesired(stackFiles({ files, stack: { build: ["web"] } }));
  expect(diagnostics.filter(({ message }) => message.startsWith("the Dockerfile of web"))).toHaveLength(count);
});
