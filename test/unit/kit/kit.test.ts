import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Diagnostic, hasErrors, sortDiagnostics } from "../../../src/kit/diagnostic.ts";
import { sha256Hex } from "../../../src/kit/digest.ts";
import { parseDuration } from "../../../src/kit/duration.ts";
import { stableJson } from "../../../src/kit/stable-json.ts";
import { sha256Hex as native } from "../../../src/native-digest.ts";

describe.each([
  ["as it is written", sha256Hex],
  ["as it is built", native],
])("sha256Hex %s", (_, sha256Hex) => {
  it("matches OpenSSL for bytes and for UTF-8 text", async () => {
    const openssl = (data: Uint8Array | string) => createHash("sha256").update(data).digest("hex");
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => sha256Hex(bytes) === openssl(bytes)));
    await fc.assert(fc.property(fc.string({ unit: "grapheme" }), (text) => sha256Hex(text) === openssl(text)));
  });
});

describe("parseDuration", () => {
  it.each([
    ["250ms", 250],
    ["10s", 10_000],
    ["5m", 300_000],
    ["1h30m", 5_400_000],
    ["24h", 86_400_000],
    ["2d", 172_800_000],
    ["0s", 0],
  ])("%s is %d ms", (text, milliseconds) => expect(parseDuration(text)).toBe(milliseconds));

  it.each(["", "10", "s", "1.5h", "-1s", "10 s", "1S", "10s ", "1w"])("rejects %j", (text) => {
    expect(parseDuration(text)).toBeUndefined();
  });
});

describe("stableJson", () => {
  it("gives the same output whatever the order of the keys", async () => {
    const shuffled = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map(shuffled);
      if (typeof value !== "object" || value === null) return value;
      return Object.fromEntries(
        Object.entries(value)
          .reverse()
          .map(([key, inner]) => [key, shuffled(inner)]),
      );
    };
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(stableJson(shuffled(value))).toBe(stableJson(value));
      }),
    );
  });

  it("round-trips any JSON value", async () => {
    const plain = fc.jsonValue().map((value) => JSON.parse(JSON.stringify(value)) as unknown);
    await fc.assert(
      fc.property(plain, (value) => {
        expect(JSON.parse(stableJson(value, 2))).toEqual(value);
      }),
    );
  });

  it("sorts keys and keeps the order of lists", () => {
    expect(stableJson({ b: [{ d: 1, c: 2 }], a: null })).toBe('{"a":null,"b":[{"c":2,"d":1}]}');
  });
});

describe("diagnostics", () => {
  const one = (file: string, line: number, code: string, severity: Diagnostic["severity"] = "error"): Diagnostic => {
    return { code, severity, file, line, column: 1, key: "", message: "", hint: "" };
  };

  it("sort by file, line and code, whatever the input order", async () => {
    const sorted = [one("a", 1, "x"), one("a", 2, "w"), one("a", 2, "x"), one("a", 10, "x"), one("b", 1, "x")];
    await fc.assert(
      fc.property(fc.shuffledSubarray(sorted, { minLength: sorted.length }), (shuffled) => {
        expect(sortDiagnostics(shuffled)).toEqual(sorted);
      }),
    );
  });

  it("hasErrors is true only when there is an error, not for warnings alone", () => {
    expect(hasErrors([])).toBe(false);
    expect(hasErrors([one("a", 1, "x", "warning")])).toBe(false);
    expect(hasErrors([one("a", 1, "x", "warning"), one("a", 1, "y")])).toBe(true);
  });
});
