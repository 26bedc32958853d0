import * as fc from "fast-check";
import { describe, it } from "vitest";
import { NO_QUERIES, type NodeQueries } from "../../../../src/model/node/node-query.ts";
import { parseVerdict } from "../../../../src/shell/change-script.ts";
import { frameReader } from "../../../../src/shell/framing.ts";
import { parseNodeFacts } from "../../../../src/shell/requests.ts";
import { expectLinearGrowth } from "../../../support/linear-growth.ts";

const BOUNDARY = "0123456789abcdef0123456789abcdef";
const MEGABYTES = 2 * 1024 * 1024;
const INVOCATION = "0".repeat(32);

const QUERIES: NodeQueries = {
  ...NO_QUERIES,
  packages: ["curl", "mail-transport-agent"],
  paths: [{ path: "/etc/motd", hash: true, entries: true }],
  units: [
    { name: "a.service", user: null },
    { name: "b.service", user: "agents" },
  ],
  texts: ["/etc/motd"],
  checks: [
    { key: "parcel/verify", step: { run: "true", shell: "sh", runAs: null, parcel: "x", node: "n", payload: null } },
  ],
};

/** Lines that the parser recognizes, by section. */
const LINES: Readonly<Record<string, readonly string[]>> = {
  identity: [
    "kernel Linux",
    "machine-id x",
    "machine-id-rest ",
    "has dpkg",
    "fence 999999999999999 run-1",
    "authority x",
  ],
  pending: ['{"unit":"a.service","user":null,"how":"restart","because":["file:/a"]}', "{", "[[[[[[[["],
  "left-behind": [
    "run 1 run-1",
    "start 0",
    "end 0 failed 1 disk-full",
    "log x",
    "log",
    "end 0 done",
    'own {"role":"a","type":"file","id":"file:/a","removal":null,"origin":"added"}',
    "own {",
    "owner 0123456789abcdef",
  ],
  packages: [
    "dpkg|install ok installed|amd64|1",
    "curl|install ok installed|amd64|1",
    "=install ok installed|x|curl, curl",
  ],
  paths: [
    "stat",
    "sha256",
    "empty",
    "41ed:4096:0:0:root:root:/",
    '"/etc/motd" -> "\\\\\\\\',
    `${"a".repeat(64)}  /etc/motd`,
    "find 0",
  ],
  units: [
    "manager 0 1.0",
    "Id=a.service",
    "EnvironmentFiles=/a (ignore_errors=yes)",
    "",
    "enabled 1 1 1 1",
    "EnvironmentFiles=/",
  ],
  logs: [`${INVOCATION} x`, `${INVOCATION} \u001b[31m`, `${INVOCATION}  `],
  texts: ["1:/etc/motd", "bytes", "11111111111111:/etc/motd"],
  checks: ["check 0 0", " x", "check 0 missing", " "],
  running: [INVOCATION, " "],
  verdict: ["ran", "stale 1 x", "fenced 1 x", "missing a"],
  outcome: [
    "run 1 run-1",
    "start 0",
    "end 0 failed 1 -",
    "log x",
    "log \u001b",
    "end 1 skipped fenced",
    "fenced 2 x",
    "ended",
  ],
};

/** Parses an answer as the controller does, in pieces of the given length. */
function reading(answer: string, piece = 32_768): () => void {
  return () => {
    const reader = frameReader(BOUNDARY);
    for (let at = 0; at < answer.length; at += piece) reader.push(answer.slice(at, at + piece));
    const { sections } = reader.frame();
    parseVerdict(sections);
    parseNodeFacts(sections, QUERIES);
  };
}

const mark = (words: string): string => `\n${BOUNDARY} ${words}\n`;

function repeated(text: string, bytes: number): string {
  return text.repeat(Math.ceil(bytes / Math.max(1, text.length)));
}

describe("2 MB of output from a hostile node is parsed in linear time", () => {
  for (const [section, lines] of Object.entries(LINES)) {
    it(`with repeated lines in the ${section} section`, () => {
      const verdict = section === "outcome" ? `${mark("section verdict")}ran` : "";
      for (const end of ["\n", ""]) {
        expectLinearGrowth(MEGABYTES, (bytes) => {
          const alike = lines.map((line) => `${line}\n${repeated(line + end, bytes / lines.length)}\n`);
          return reading(`${mark("begin")}${mark(`section ${section}`)}${alike.join("")}${verdict}${mark("end 0")}`);
        });
      }
    });
  }

  it("with repeated or unterminated protocol markers", () => {
    const begun = mark("begin");
    const names = (length: number) => Array.from({ length }, (_, index) => mark(`section s${index}`)).join("");
    expectLinearGrowth(MEGABYTES, (bytes) => reading(begun + repeated(mark("section paths"), bytes)));
    expectLinearGrowth(MEGABYTES, (bytes) => reading(begun + repeated(mark("step 1"), bytes)));
    expectLinearGrowth(MEGABYTES, (bytes) => reading(`${begun}\n${BOUNDARY} section ${"x".repeat(bytes)}`, 100));
    expectLinearGrowth(40_000, (count) => reading(begun + names(count)));
  });
});

it("parsing a node's output never throws on a random mixture of sections and lines", async () => {
  const section = fc.constantFrom(...Object.keys(LINES));
  const line = fc.oneof(fc.constantFrom(...Object.values(LINES).flat()), fc.string({ unit: "binary", maxLength: 40 }));
  const body = fc.tuple(section, fc.array(line, { maxLength: 12 }));
  await fc.assert(
    fc.property(fc.array(body, { maxLength: 8 }), fc.integer({ min: 1, max: 99 }), (bodies, piece) => {
      const sections = bodies.map(([name, lines]) => `${mark(`section ${name}`)}${lines.join("\n")}`);
      reading(`${mark("begin")}${sections.join("")}${mark("end 0")}`, piece)();
    }),
    { numRuns: 100_000, plugins: [fc.interruptAfterTimeLimit(1500)] },
  );
});
