import { expect, it } from "vitest";
import { outsideRouter } from "../../../../../src/features/rehearsal/adapters/outside-addresses.ts";

/** Decides about a host that has these addresses. Nothing is looked up or contacted. */
async function decide(addresses, mayBePrivate = []) {
  const names = { "files.test": addresses, "db.test": ["198.51.100.20", "2001:db8::20"] };
  const book = { resolve: async (name) => names[name] ?? [], own: () => ["198.51.100.99"] };
  return (await outsideRouter({ roster: ["10.0.0.5", "db.test"], mayBePrivate }, book)("files.test")).kind;
}

it.each([
  "127.0.0.2",
  "0.0.0.0",
  "10.1.2.3",
  "172.31.0.1",
  "192.168.1.1",
  "169.254.1.1",
  "100.64.0.1",
  "::1",
  "::ffff:10.1.2.3",
  "fd00::1",
  "fe80::1",
  "198.51.100.99",
])("a download from %s is refused, even beside a public address, unless main lists its host", async (address) => {
  expect(await decide(["198.51.100.7", address])).toBe("refused");
  expect(await decide([address], ["files.test"])).toBe("open");
});

it.each(["10.0.0.5", "198.51.100.20", "::ffff:198.51.100.20", "2001:db8:0::20"])(
  "a download from a node's address %s is refused even if main lists its host",
  async (address) => {
    expect(await decide([address], ["files.test"])).toBe("refused");
  },
);

it("a public host is open, and one without an address is unavailable", async () => {
  expect([await decide(["198.51.100.7", "2001:db8::7"]), await decide([])]).toEqual(["open", "unavailable"]);
});
