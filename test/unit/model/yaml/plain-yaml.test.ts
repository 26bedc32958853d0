import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { Composer } from "yaml";
import { COMPOSE_OPTIONS } from "../../../../src/model/yaml/compose.ts";
import { parseSimpleYaml } from "../../../../src/model/yaml/plain-yaml.ts";
import { tokenizeYaml } from "../../../../src/model/yaml/tokens.ts";
import { yamlTreeToValue } from "../../../../src/model/yaml/values.ts";

const FLEET = ["test/fixtures/sample-fleet"].flatMap((directory) =>
  readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".yaml"))
    .map((path) => readFileSync(`${directory}/${path}`, "utf8")),
);

/** Parses with the yaml package. Returns undefined if there is any error or warning. */
function readByPackage(text: string) {
  const { tokens, findings, whole } = tokenizeYaml(text);
  const [document, second] = new Composer(COMPOSE_OPTIONS).compose(tokens, true, text.length);
  const { value, findings: more } = yamlTreeToValue(document?.contents);
  const reported = [...findings, ...more, ...(document?.errors ?? []), ...(document?.warnings ?? [])];
  return whole && second === undefined && reported.length === 0 ? value : undefined;
}

it("the fast YAML parser reads every sample fleet file without falling back to the yaml package", () => {
  expect(FLEET.filter((text) => parseSimpleYaml(text) === undefined)).toEqual([]);
});

/** Fragments that are significant in some YAML context. */
const PIECES = [
  ...[
    "\n",
    " ",
    "  ",
    "\n  ",
    "\n    ",
    "- ",
    "-",
    ": ",
    ":",
    "?",
    "? ",
    "|",
    "|-",
    ">",
    "|\n",
    "[",
    "]",
    "{",
    "}",
    ", ",
    ",",
    "#",
  ],
  ...[
    " # x",
    "'",
    '"',
    "''",
    "\\",
    "&a",
    "*a",
    "!t",
    "<<: ",
    "%",
    "@",
    "`",
    "~",
    "---\n",
    "...\n",
    "=",
    "a",
    "a: b\n",
    "mode: 0644\n",
  ],
  ...[
    "run: x # y\n",
    "\t",
    "\r",
    "\u00a0",
    "é",
    "–",
    "\u2028",
    "\ufeff",
    "__proto__: x\n",
    "[a, b]",
    "{ a: b }",
    "0",
    "-1",
  ],
];

const damaged = fc
  .tuple(
    fc.constantFrom(...FLEET),
    fc.array(fc.tuple(fc.nat(), fc.nat(12), fc.constantFrom("", ...PIECES)), { minLength: 1, maxLength: 3 }),
    fc.tuple(fc.nat(), fc.nat(300)),
  )
  .map(([text, changes, [from, length]]) => {
    // Mutating a few whole lines is enough, and quicker to parse than the whole file.
    const begin = text.lastIndexOf("\n", from % text.length) + 1;
    const part = text.slice(begin, text.indexOf("\n", begin + length) + 1 || undefined);
    return changes.reduce((now, [at, cut, piece]) => {
      const place = at % (now.length + 1);
      return now.slice(0, place) + piece + now.slice(place + cut);
    }, part);
  });

it("the fast YAML parser agrees with the yaml package on mutated input, or falls back to it", async () => {
  const runs = Number(process.env.ROLLCALL_PROPERTY_RUNS ?? 0) * 1000 || 5000;
  let plain = 0;
  const same = (text: string) => {
    const value = parseSimpleYaml(text);
    if (value === undefined) return;
    plain++;
    expect(value).toEqual(readByPackage(text));
  };
  for (const text of FLEET) same(text);
  await fc.assert(fc.property(damaged, same), { numRuns: runs });
  expect(plain).toBeGreaterThan(runs / 20);
});
