import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { NO_QUERIES, type NodeQueries } from "../../../../src/model/node/node-query.ts";
import { parseVerdict } from "../../../../src/shell/change-script.ts";
import { frameReader } from "../../../../src/shell/framing.ts";
import { factsFrom } from "../../../../src/shell/requests.ts";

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

/** Lines that mean something to a reader, by section. */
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
    'own {"role":"a","type":"file","id":"file:/a","removal":null,"on_release":"keep"}',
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

/** All that this controller makes of an answer; the processor time it takes, milliseconds. */
function read(answer: string, piece = 32_768): number {
  const began = process.cpuUsage();
  const reader = frameReader(BOUNDARY);
  for (let at = 0; at < answer.length; at += piece) reader.push(answer.slice(at, at + piece));
  const { sections } = reader.frame();
  parseVerdict(sections);
  factsFrom(sections, QUERIES);
  return process.cpuUsage(began).user / 1000;
}

const mark = (words: string): string => `\n${BOUNDARY} ${words}\n`;

function repeated(text: string, bytes = MEGABYTES): string {
  return text.repeat(Math.ceil(bytes / Math.max(1, text.length)));
}

describe("2 MB from a hostile node are read in less than a second", () => {
  for (const [section, lines] of Object.entries(LINES)) {
    it(`alike lines in ${section}`, () => {
      const verdict = section === "outcome" ? `${mark("section verdict")}ran` : "";
      for (const end of ["\n", ""]) {
        const alike = lines.map((line) => `${line}\n${repeated(line + end, MEGABYTES / lines.length)}\n`);
        const answer = `${mark("begin")}${mark(`section ${section}`)}${alike.join("")}${verdict}${mark("end 0")}`;
        expect(read(answer)).toBeLessThan(1000);
      }
    });
  }

  it("marks, whole and broken", () => {
    const begun = mark("begin");
    const names = Array.from({ length: 40_000 }, (_, index) => mark(`section s${index}`));
    expect(read(begun + repeated(mark("section paths")))).toBeLessThan(1000);
    expect(read(begun + repeated(mark("step 1")))).toBeLessThan(1000);
    expect(read(`${begun}\n${BOUNDARY} section ${"x".repeat(MEGABYTES)}`, 100)).toBeLessThan(1000);
    expect(read(begun + names.join(""))).toBeLessThan(1000);
  });
});

it("any mixture of lines is read without an exception", () => {
  const section = fc.constantFrom(...Object.keys(LINES));
  const line = fc.oneof(fc.constantFrom(...Object.values(LINES).flat()), fc.string({ unit: "binary", maxLength: 40 }));
  const body = fc.tuple(section, fc.array(line, { maxLength: 12 }));
  fc.assert(
    fc.property(fc.array(body, { maxLength: 8 }), fc.integer({ min: 1, max: 99 }), (bodies, piece) => {
      const sections = bodies.map(([name, lines]) => `${mark(`section ${name}`)}${lines.join("\n")}`);
      read(`${mark("begin")}${sections.join("")}${mark("end 0")}`, piece);
    }),
    { numRuns: 100_000, interruptAfterTimeLimit: 1500, markInterruptAsFailure: false },
  );
});
