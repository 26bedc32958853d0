import { expect, it } from "vitest";
import { describeClosedPorts, describeSilencedParts, silenceFinding } from "../../../src/resources/closed-ports.ts";
import { service, stackFleet } from "./compose/stack-fleet.ts";

const unit = (name: string) => ({
  role: "web",
  content: null,
  spec: { type: "systemd_unit", id: `systemd_unit:${name}`, name, state: "started", restart_on: [], reload_on: [] },
});

function answer(key: string, part: string, lists: Record<string, string>, isRead = true) {
  const lines = Object.entries(lists).flatMap(([kind, addresses]) =>
    addresses.split(" ").flatMap((address) => (address === "" ? [] : `${kind} ${part} ${address}`)),
  );
  return {
    units: new Map(),
    probes: new Map([[`listeners ${key}`, ["visit one digest", ...(isRead ? [`read ${part}`] : []), ...lines]]]),
  };
}

it.each([
  ["app.service", "80/tcp 22/tcp", "22/tcp", "80/tcp"],
  ["app.service", "80/tcp", "127.0.0.1:80/tcp", "80/tcp, but on 127.0.0.1:80/tcp"],
  ["app.service", "127.0.0.1:80/tcp", "80/tcp", null],
  ["app.service", "53/udp 53/tcp", "53/tcp", "53/udp"],
  ["app.service", "80/tcp 41000/udp", "80/tcp", null],
  ["app.service", "41000/tcp", "52000/tcp", null],
  ["app.service", "80/tcp 50051/tcp", "80/tcp", "50051/tcp"],
  ["app.service", "/run/app-123.sock", "/run/app-4567.sock", null],
  ["app.service", "/run/app.sock", "/run/apq.sock", "/run/app.sock, but on /run/apq.sock"],
  ["app.service", "80/tcp /tmp/pymp-abc/listener", "80/tcp", null],
  ["ssh.service", "22/tcp 127.0.0.1:6010/tcp", "22/tcp", null],
  ["docker.service", "8080/tcp", "", null],
])("%s that had %s and has %s has lost: %s", (name, was, now, lost) => {
  const lines = describeClosedPorts(unit(name), "one", answer(name, "-", { was, now }));
  expect(lines).toEqual(lost === null ? [] : [`${name} no longer listens on ${lost}`]);
});

it("a later visit does not repeat what went, and the audit does while nothing listens", () => {
  const facts = answer("app.service", "-", { was: "80/tcp" });
  expect(describeClosedPorts(unit("app.service"), "two", facts)).toEqual([]);
  expect(silenceFinding(unit("app.service"), facts)).toMatchObject({ verb: "noop", severity: "warn" });
});

it("a service whose processes cannot be read is not called silent", () => {
  const facts = answer("app.service", "-", { was: "80/tcp" }, false);
  expect(describeClosedPorts(unit("app.service"), "one", facts)).toEqual([]);
  expect(silenceFinding(unit("app.service"), facts)).toBeNull();
});

it.each([
  ["8080:80", "", "compose:shop/vpn publishes its port 80, on which nothing listens"],
  ["8080:80", "80/tcp", undefined],
  ["51820:51820/udp", "", undefined],
])("a container that publishes %s, in whose network %j is open, gets the warning %s", (port, open, warning) => {
  const files = { "compose.yaml": { services: { vpn: service("vpn:1", { ports: [port] }) } } };
  const stack = stackFleet({ files }).roles.get("shop").resources.at(-1);
  expect(silenceFinding(stack, answer("compose:shop", "vpn", { open }))?.params.warning).toBe(warning);
});

it.each([
  [{ was: "80/tcp" }, "listens on nothing, and had 80/tcp"],
  [{ was: "80/tcp 22/tcp", now: "22/tcp", open: "22/tcp" }, "publishes its port 80, on which nothing listens any more"],
  [{ was: "80/tcp", now: "127.0.0.1:80/tcp" }, "publishes its port 80, on which nothing listens any more"],
  [{ was: "22/tcp", now: "23/tcp", open: "23/tcp" }, null],
  [{ was: "41000/udp" }, null],
  [{}, null],
])("a change after which a container with a published port has %j fails with: %s", (lists, failure) => {
  const files = { "compose.yaml": { services: { app: service("app:1", { ports: ["8080:80"] }) } } };
  const stack = stackFleet({ files }).roles.get("shop").resources.at(-1);
  const parts = describeSilencedParts(stack, answer("compose:shop", "app", lists));
  expect([...parts.values()]).toEqual(failure === null ? [] : [`compose:shop/app ${failure}`]);
});
