import { expect, it } from "vitest";
import type { Step } from "../../../../src/model/node/node-operation.ts";
import { compareNode } from "../../../../src/plan/drift/drift.ts";
import { planSteps } from "../../../../src/plan/drift/steps.ts";
import { resourceType } from "../../../../src/resources/index.ts";
import { caseContext, caseFacts, declare } from "../../../support/resources/resource-case.ts";

function stepWriting(path: string): Step | undefined {
  const resources = [declare({ type: "file", path, content: "x\n" })];
  const roles = [{ name: "edge", requires: [], mode: "enforce", onRelease: "keep", resources }] as const;
  const facts = caseFacts({ paths: { [path]: null } });
  const { entries } = compareNode(roles, { host: "n1", facts, at: new Date(0), everyRole: roles });
  return planSteps(entries, roles, facts).steps[0];
}

it.each([
  ["/etc/sudoers.d/ops", true, ["check-config"]],
  ["/etc/sudoers", true, ["check-config"]],
  ["/etc/sudoers-rs", true, ["check-config"]],
  ["/etc/ssh/sshd_config.d/a.conf", true, ["check-config", "load-config"]],
  ["/etc/default/ssh", true, ["load-config"]],
  ["/etc/default/ufw", true, ["load-config"]],
  ["/etc/nftables/main.nft", true, ["load-config"]],
  ["/etc/selinux/config", true, []],
  ["/home/ops/.bashrc", true, []],
  ["/etc/motd", false, []],
])(
  "lockout protection for a write to %s has confirm %s and follow-up operations %j",
  (path, isConfirmed, following) => {
    const step = stepWriting(path);
    expect(step?.confirm === true).toBe(isConfirmed);
    expect(step?.operations.map((operation) => operation.do)).toEqual(["write-file", ...following]);
  },
);

it.each([
  ["0755", "missing"],
  ["0775", "unsafe-path"],
  ["0757", "unsafe-path"],
])("a file behind a symlink in a directory with mode %s is reported as %s", (mode, reason) => {
  const declared = { type: "file", path: "/srv/link/file", content: "x" };
  const facts = caseFacts({
    paths: { "/srv": { type: "directory", mode }, "/srv/link": { type: "link" }, "/srv/link/file": null },
  });
  const resource = declare(declared);
  const finding = resourceType("file").compare(resource, facts, caseContext({ name: "", declared }, resource));
  expect(finding?.reasons[0]).toBe(reason);
});
