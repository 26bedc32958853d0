import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { quote } from "../../../src/shell/text.ts";
import { pipeInto, SHELLS } from "../../support/shell/real-shells.ts";

describe.each(SHELLS)("shell quoting (%s %s)", (...shell) => {
  it("passes random text through unchanged", async () =>
    await fc.assert(
      fc.property(
        fc.array(
          fc.string({
            unit: fc.oneof(
              fc.constantFrom("'", '"', "\\", "\n", "$", "`", "!", "-", " ", "*", "~"),
              fc.string({ unit: "binary", minLength: 1, maxLength: 1 }),
            ),
          }),
          { minLength: 1, maxLength: 4 },
        ),
        async (texts) => {
          const words = texts.map((text) => text.replaceAll("\0", ""));
          const { stdout } = await pipeInto(shell, `printf '%s|' ${words.map(quote).join(" ")}\n`);
          expect(Buffer.from(stdout, "latin1").toString()).toBe(words.map((word) => `${Buffer.from(word)}|`).join(""));
        },
      ),
      { numRuns: 60 },
    ));
});

it("shell quoting throws on a NUL byte", () => {
  expect(() => quote("a\0b")).toThrow("NUL");
});
