import { expect, it } from "vitest";
import { revertValues } from "../../../../src/features/revert/edit/revert-values.ts";

function revert(...texts: string[]) {
  const [theirs, base, ours] = texts.map((text) => new TextEncoder().encode(`name: n\n${text}\n`));
  const reverted = revertValues({ theirs, base, ours });
  return reverted && [reverted.text.slice("name: n\n".length, -1), ...reverted.overwritten];
}

it.each([
  [
    "a value that changed again",
    ['v: { a: "1.0" }', "v: { a: 2 }", "v: { a: 3 } # why"],
    ['v: { a: "1.0" } # why', "v.a"],
  ],
  ["a value beside a later change", ["a: 1\nb: 1", "a: 2\nb: 1", "a: 2\nb: 2"], ["a: 1\nb: 2"]],
  ["an added key that changed again", ["a: 1", "a: 1\nb: 1", "a: 1\nb: 2"], ["a: 1", "b"]],
  [
    "the first key of a map that has grown",
    ["a: 1", "a: 1\nv: { b: 1 }", "a: 1\nv: { b: 1, c: 1 }"],
    ["a: 1\nv: { c: 1 }"],
  ],
  ["a removed key", ["v:\n  a: 1\n  b: 1", "v:\n  a: 1", "v:\n  a: 2"], ["v:\n  a: 2\n  b: 1"]],
  ["an added item of a list that has grown", ["r: [a]", "r: [a, b]", "r: [a, b, c]"], ["r: [a, c]"]],
  ["an added item, and keeps out one that was removed since", ["r: [a, x]", "r: [a, x, b]", "r: [a, b]"], ["r: [a]"]],
])("undoes %s", (_, texts, expected) => {
  expect(revert(...texts)).toEqual(expected);
});

it.each([
  ["a replaced item of a list that changed again", ["r: [a, 1]", "r: [a, 2]", "r: [a, 3]"]],
  ["an added item that was edited since", ["r: [a]", "r: [a, b]", "r: [a, c]"]],
  ["a reordered list", ["r: [a, b]", "r: [b, a]", "r: [b, a, c]"]],
  ["a repeated item", ["r: [a]", "r: [a, a]", "r: [a, a, c]"]],
  ["a value of several lines", ["a: |\n  1\n  1", "a: |\n  2\n  1", "a: |\n  3\n  1"]],
  ["a value that others refer to", ["a: 1", "a: 2", "a: &x 3\nb: *x"]],
])("refuses %s", (_, texts) => {
  expect(revert(...texts)).toBeNull();
});
