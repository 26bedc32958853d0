import { expect, it } from "vitest";
import { probeKey } from "../../../src/model/node/probe.ts";
import { resourceType } from "../../../src/resources/index.ts";
import { isSameValue } from "../../../src/resources/sysctl/kernel-value.ts";
import { rollbackOfOperation } from "../../../src/shell/operations/index.ts";
import { caseFacts, declare } from "../../support/resources/resource-case.ts";

it.each([
  ["kernel.printk", "3", "3\t4\t1\t7", true],
  ["kernel.printk", "3 3", "3\t4\t1\t7", false],
  ["kernel.sysrq", "010", "8", true],
  ["kernel.shmmax", "18446744073692774399", "18446744073692774398", false],
  ["kernel.core_pattern", "|/bin/false", "|/bin/false %p", false],
  ["kernel.core_pattern", "", "core", false],
  ["net.ipv4.ip_local_reserved_ports", "3,1", "1-3", false],
])("for the sysctl %s, the declared value %j matches the live value %j: %s", (name, wanted, live, expected) => {
  expect(isSameValue(name, wanted, live)).toBe(expected);
});

// Test nodes share vm.* with the machine that runs the tests, so this cannot be tried on one.
it("vm.dirty_bytes is rolled back through vm.dirty_ratio", () => {
  const resource = declare({ type: "sysctl", name: "vm.dirty_bytes", value: "50000000" });
  const type = resourceType("sysctl");
  const asked = type.queries(resource.spec).probes ?? [];
  const facts = caseFacts({
    probes: Object.fromEntries(asked.map((one) => [probeKey(one), [one.key.endsWith("ratio") ? "20" : "0"]])),
  });
  const [operation] = type.actions(resource, { verb: "write", severity: "drift", reasons: [], params: {} }, facts)[0]
    .operations;
  expect(rollbackOfOperation(operation, facts)).toMatchObject([
    { operation: { input: { path: "/proc/sys/vm/dirty_ratio", value: "20" } } },
  ]);
});
