import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { withConnectRetries } from "../../../../src/adapters/ssh/connect.ts";
import { connectFailure, connectTimedOut } from "../../../../src/adapters/ssh/connect-failure.ts";
import type { NodeTarget } from "../../../../src/model/node/node.ts";

const target = { name: "web-1", address: "127.0.0.1", port: 22, jump: null, connectTimeoutMs: 60_000 } as NodeTarget;
const refused = connectFailure("unreachable", "ECONNREFUSED", true);
const timedOut = connectTimedOut(target, "TCP connection");

beforeEach(() => void vi.spyOn(Math, "random").mockReturnValue(0));
afterEach(() => void vi.restoreAllMocks());

function connectWith(...results) {
  return withConnectRetries(async () => results.shift())(target, null);
}

test("a retry that runs out of time reports the refusal of the attempt before it", async () => {
  expect(await connectWith(refused, timedOut)).toBe(refused);
});

test("a first attempt that runs out of time reports the timeout", async () => {
  expect(await connectWith(timedOut, refused)).toBe(timedOut);
});

test("a retry that gets another answer reports that answer", async () => {
  const unknownKey = connectFailure("host-key-unknown", "no host key");
  expect(await connectWith(refused, unknownKey)).toBe(unknownKey);
});
