import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { refuseNewWarnings } from "../../../../../src/desired/refuse-new-warnings.ts";
import { type StackText, service, servicesOf, stackFiles } from "../stack-fleet.ts";

type Files = StackText["files"];

const MAIN = "services:\n  app:\n    image: app:1\n    restart: always\n";
const override = (text: string | Uint8Array): Files => ({ "compose.override.yaml": text });
const envFile = (text: string | Uint8Array): Files => ({ "compose.yaml": `${MAIN}    env_file: vars\n`, vars: text });

function errorsOf(files: Files, merged: Files = {}): string[] {
  const { diagnostics } = loadDesired(stackFiles({ files: { "compose.yaml": MAIN, ...files } }));
  return refuseNewWarnings(stackFiles({ files: { "compose.yaml": MAIN, ...merged } }), diagnostics)
    .filter(({ severity }) => severity === "error")
    .map(({ file, line, message, hint }) => `${file}:${line} ${message}. ${hint}`);
}

it.each<[string, Files, string]>([
  [
    "CR line ends",
    override("# local\rservices:\r  app:\r    privileged: true\r"),
    "override.yaml:1 the file has a CR without LF",
  ],
  [
    "a line separator",
    override("\n# local\u2028services: { app: { privileged: true } }\n"),
    "override.yaml:2 the file has U+2028",
  ],
  ["Latin-1", override(Buffer.from("# größe\n", "latin1")), "override.yaml:1 the file is not UTF-8"],
  ["100 levels", override(`x-a: ${"[".repeat(100)}${"]".repeat(100)}`), "nested more than 64 deep"],
  ["a binary value", override("services: { app: { pid: !!binary aG9zdA== } }"), "the tag !!binary is not supported"],
  ["two override files", { ...override("{}"), "compose.override.yml": "{}" }, "Compose would read only one"],
  ["an env_file in Latin-1", envFile(Buffer.from("A=größe\n", "latin1")), "vars:1 the file is not UTF-8"],
  ["an env_file with CR line ends", envFile("A=1\rB=2\r"), "vars:1 the file has a CR without LF"],
  ["a variable over 128 KiB", envFile(`A=1\nB="${"x\n".repeat(1 << 16)}"`), "vars:2 B: name and value have"],
])("a stack with %s is refused, unless it is merged already", (_what, files, expected) => {
  expect(errorsOf(files)).toEqual([expect.stringContaining(expected)]);
  expect(errorsOf(files, files)).toEqual([]);
});

it.each<[string, Files]>([
  ["a file", override(`#${"x".repeat(1 << 20)}\n`)],
  ["an env_file", envFile(`A=${"x".repeat(1 << 21)}`)],
])("a stack with %s over 1 MiB is refused, even if it is merged already", (_what, files) => {
  expect(errorsOf(files, files)).toEqual([expect.stringContaining("the limit is 1048576")]);
});

it("a service that only a tag in an anchor activates is part of the stack, as it is for Compose", () => {
  const files = {
    "compose.yaml": `${MAIN}  debug: { image: debug:1, restart: always, profiles: [debug] }`,
    ...override("x-on: &on { profiles: !reset [] }\nservices: { debug: { <<: *on } }"),
  };
  expect(Object.keys(servicesOf({ files }))).toContain("debug");
});

const includingAll = (names: string[]): Files =>
  Object.fromEntries(names.map((name) => [name, `include: [${names.toReversed()}]`]));
const doubling = (line: (index: number) => string) => Array.from({ length: 40 }, (_, index) => line(index));

it.each<[string, Files, string]>([
  ["UTF-16", { "compose.yaml": Buffer.from(`\ufeff${MAIN}`, "utf16le") }, "compose.yaml:1 the file is not UTF-8"],
  ["only CR line ends", { "compose.yaml": `# shop\r${MAIN.replaceAll("\n", "\r")}` }, "a CR without LF"],
  ["a no-break space", { "compose.yaml": `${MAIN}    \u00a0user: a\n` }, "(U+00A0)"],
  [
    "a key that is defined twice",
    { "compose.yaml": `${MAIN}    image: app:2\n` },
    "compose.yaml:5 image is defined twice",
  ],
  ["an alias in its own anchor", override("x-a: &a [*a]"), "an alias refers to itself"],
  ["an alias without an anchor", override("x-a: *a"), "there is no anchor a"],
  [
    "files that all include each other",
    { ...override("include: [a]"), ...includingAll(["a", "b", "c", "d", "e"]) },
    "e:1 the files include each other in a cycle: e → e",
  ],
  [
    "services that extend each other across files",
    {
      ...override("services: { app: { extends: { file: a, service: a } } }"),
      a: "services: { a: { extends: { file: b, service: b } } }",
      b: "services: { b: { extends: { file: a, service: a } } }",
    },
    "b:1 it extends itself",
  ],
  [
    "includes that double at each step",
    {
      ...override("include: [f0]"),
      ...Object.fromEntries(
        doubling((index) => `include: [f${index + 1}, f${index + 1}]`).map((text, index) => [`f${index}`, text]),
      ),
      f40: "{}",
    },
    "included more than 1000 times",
  ],
  [
    "aliases that double at each step",
    override(
      `x-0: &a0 x\n${doubling((index) => `x-${index + 1}: &a${index + 1} [*a${index}, *a${index}]`).join("\n")}`,
    ),
    "too large with its aliases",
  ],
])("a stack with %s is refused with its cause", (_what, files, expected) => {
  expect(errorsOf(files)).toEqual([expect.stringContaining(expected)]);
});

it("CRLF line ends, a byte order mark, and two override files that files chooses from are accepted", () => {
  const files = {
    "compose.yaml": `\ufeff${MAIN.replaceAll("\n", "\r\n")}`,
    ...override("{}"),
    "compose.override.yml": "{}",
  };
  const { state, diagnostics } = loadDesired(stackFiles({ files, stack: { files: ["compose.yaml"] } }));
  expect([state === null, diagnostics.filter(({ isErrorIfNew }) => isErrorIfNew)]).toEqual([false, []]);
});

it.each<[object, object, string]>([
  [
    { network_mode: "", networks: ["lan"] },
    { networks: { lan: { driver: "macvlan" } } },
    "joins the node's network by macvlan",
  ],
  [{ networks: ["lan"] }, { networks: { lan: { name: "host" } } }, "network_mode host"],
  [
    { volumes: ["all:/all"] },
    { volumes: { all: { driver_opts: { type: "overlay", device: "overlay", o: "lowerdir=/etc:/root" } } } },
    "mounts an overlay with lowerdir=/etc:/root",
  ],
])("a service with %j in a project with %j has a privilege", (settings, top, expected) => {
  const files = { "compose.yaml": { services: { app: service("app:1", settings) }, ...top } };
  expect(servicesOf({ files }).app.privileges).toEqual([expected]);
});
