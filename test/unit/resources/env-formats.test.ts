import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ENV_FORMAT_NAMES, envFormatOf } from "../../../src/resources/env/env-formats.ts";
import { environmentValue } from "../../support/kit/environment-file/environment-values.ts";

it.each(ENV_FORMAT_NAMES)("the format %s reads back every value that it writes", async (format) => {
  const { read, write } = envFormatOf({ format });
  await fc.assert(
    fc.property(environmentValue, environmentValue, (first, second) => {
      fc.pre(format !== "raw" || ![first, second].some((value) => /\n|\r$/.test(value)));
      const vars = new Map(Object.entries({ A: first, B: second }));
      expect(read(new TextEncoder().encode(write(vars).text))).toEqual(vars);
    }),
  );
});

it.each([
  ["a\nb", "line-break"],
  ["a\r", "line-break"],
  ["a".repeat(65_534), "too-long"],
])("the format raw refuses a value that a container would not get (%#)", (value, code) => {
  expect(envFormatOf({ format: "raw" }).write(new Map([["A", value]]))).toMatchObject({ problems: [{ code }] });
});

it.each(["A=1\nA=2", "A", "export A=1", 'A="', "A=a #b", 'A="a" #b', 'A="$b"', "A='a\\'", 'A="a\\"', "A=\0"])(
  "the format compose does not guess what %j means",
  (text) => expect(envFormatOf({ format: "compose" }).read(new TextEncoder().encode(text))).toBeNull(),
);
