import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Frame, frameReader, LOGIN_SHELL_MARKER } from "../../../src/shell/framing.ts";
import { expectLinearGrowth } from "../../support/linear-growth.ts";
import { newBoundary } from "../../support/shell/real-shells.ts";

const BOUNDARY = "00112233445566778899aabbccddeeff";

/** Builds a script's output, with markers around the exact bytes of each section. */
function printed(boundary: string, sections: readonly (readonly [string, string])[], status: number): string {
  const body = sections.map(([name, bytes]) => `\n${boundary} section ${name}\n${bytes}`).join("");
  return `\n${boundary} begin\n${body}\n${boundary} end ${status}\n`;
}

function read(answer: string, cuts: readonly number[] = []): Frame {
  const reader = frameReader(BOUNDARY);
  const places = [0, ...cuts.map((cut) => cut % (answer.length + 1)), answer.length].sort((a, b) => a - b);
  for (let i = 1; i < places.length; i++) reader.push(answer.slice(places[i - 1], places[i]));
  return reader.frame();
}

/** Bytes that imitate the framing: newlines, parts of the boundary and marker keywords. */
const hostile = fc
  .array(
    fc.oneof(
      fc.constantFrom(
        "\n",
        "\r\n",
        "\0",
        BOUNDARY.slice(0, 16),
        `\n${BOUNDARY.slice(0, 31)}`,
        " section a\n",
        " end 0\n",
        " begin\n",
        `\n${BOUNDARY.toUpperCase()} end 0\n`,
        `\n${newBoundary()} end 0\n`,
        LOGIN_SHELL_MARKER,
      ),
      fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes).toString("latin1")),
    ),
    { maxLength: 12 },
  )
  .map((parts) => parts.join(""))
  .filter((text) => !text.includes(`\n${BOUNDARY} `));

describe("frameReader", () => {
  it("returns every section byte for byte, however the output is split into chunks", async () => {
    await fc.assert(
      fc.property(
        hostile,
        fc.uniqueArray(fc.tuple(fc.stringMatching(/^[a-z-]{1,8}$/), hostile), {
          selector: ([name]) => name,
          maxLength: 4,
        }),
        fc.nat(255),
        fc.array(fc.nat(), { maxLength: 8 }),
        hostile,
        (noise, sections, status, cuts, after) => {
          const frame = read(`${noise}${printed(BOUNDARY, sections, status)}${after}`, cuts);
          expect(frame.begun).toBe(true);
          expect(frame.status).toBe(status);
          expect([...frame.sections]).toEqual(sections);
        },
      ),
    );
  });

  it("never reports truncated output as complete", () => {
    const answer = printed(
      BOUNDARY,
      [
        ["a", "one\n"],
        ["b", ""],
      ],
      0,
    );
    for (let cut = 0; cut < answer.length; cut++) expect(read(answer.slice(0, cut)).status, `cut at ${cut}`).toBeNull();
    expect(read(answer).status).toBe(0);
  });

  it("ignores a frame with a different boundary", async () => {
    await fc.assert(
      fc.property(hostile, (noise) => {
        const frame = read(noise + printed(newBoundary(), [["a", noise]], 0));
        expect(frame.begun).toBe(false);
        expect(frame.status).toBeNull();
        expect(frame.sections.size).toBe(0);
      }),
    );
  });

  it("ignores markers before the begin marker and everything after the end marker", () => {
    const answer = `\n${BOUNDARY} section a\nearly\n${BOUNDARY} end 0\n${printed(BOUNDARY, [["a", "x"]], 3)}\n${BOUNDARY} section a\nlate`;
    expect(read(answer)).toMatchObject({ begun: true, status: 3, sections: new Map([["a", "x"]]) });
  });

  it("reports progress markers as they arrive, and keeps them out of the sections", () => {
    const steps: number[] = [];
    const reader = frameReader(BOUNDARY, (index) => steps.push(index));
    reader.push(`\n${BOUNDARY} begin\n\n${BOUNDARY} step 0\n`);
    expect(steps).toEqual([0]);
    reader.push(`\n${BOUNDARY} step 12\n\n${BOUNDARY} step x\n`);
    expect(steps).toEqual([0, 12]);
    expect(reader.frame().sections.size).toBe(0);
  });

  it("recognizes the login shell's greeting only outside the frame", () => {
    expect(read(`welcome\n${LOGIN_SHELL_MARKER}\n`, [9, 12]).greeted).toBe(true);
    expect(read("welcome\n").greeted).toBe(false);
    expect(read(printed(BOUNDARY, [["a", LOGIN_SHELL_MARKER]], 0)).greeted).toBe(false);
  });

  it("takes linear time for a section of many megabytes", () => {
    const piece = "x".repeat(32_768);
    expectLinearGrowth(1000, (pieces) => () => {
      const reader = frameReader(BOUNDARY);
      reader.push(`\n${BOUNDARY} begin\n\n${BOUNDARY} section a\n`);
      for (let i = 0; i < pieces; i++) reader.push(piece);
      reader.push(`\n${BOUNDARY} end 0\n`);
      expect(reader.frame().sections.get("a")?.length).toBe(pieces * piece.length);
    });
  });
});
