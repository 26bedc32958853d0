import { describe, expect, it } from "vitest";
import { resourceType } from "../../../src/resources/index.ts";
import type { ProcedureSpec } from "../../../src/resources/procedure/procedure-spec.ts";
import type { BuiltinCheck } from "../../../src/resources/procedure/verify.ts";
import { caseFacts } from "../../support/resources/resource-case.ts";

const type = resourceType("procedure");
const SHA = "a".repeat(64);
const context = {
  changing: new Set<string>(),
  changingIds: new Set<string>(),
  earlierDrift: false,
  isDeclared: () => false,
  siblings: [],
};

function judged(verify: BuiltinCheck, facts: Parameters<typeof caseFacts>[0]) {
  const spec: ProcedureSpec = {
    type: "procedure",
    id: "procedure:x",
    confirm: false,
    parcel: "x",
    node: "web-01",
    shell: "sh",
    run_as: null,
    apply: "touch /etc/x",
    verify,
    rollback: null,
    backup: [],
    payload: null,
  };
  const resource = { role: "parcel:x", spec, content: null };
  const answered = caseFacts(facts);
  return { finding: type.compare(resource, answered, context), evidence: type.parcel?.evidence?.(resource, answered) };
}

describe("a parcel's declarative verify", () => {
  // rollout-model/2.read-file-hash
  it("check_file compares a file with its expected hash", () => {
    const verify = { check_file: { path: "/etc/x", sha256: SHA } };
    expect(judged(verify, { paths: { "/etc/x": { sha256: SHA } } })).toEqual({
      finding: null,
      evidence: `/etc/x: ${SHA}`,
    });
    const differs = judged(verify, { paths: { "/etc/x": { sha256: "b".repeat(64) } } }).finding;
    expect(differs).toMatchObject({ verb: "run", reasons: ["verify-fails"], params: { run: "touch /etc/x" } });
    expect(judged(verify, { paths: { "/etc/x": null } }).finding).not.toBeNull();
  });

  // rollout-model/5.evidence
  it("keeps the first 400 characters of what it read as evidence", () => {
    const path = "/folder".repeat(80);
    const { evidence } = judged({ check_file: { path, sha256: SHA } }, { paths: { [path]: { sha256: SHA } } });
    expect(evidence).toBe(path.slice(0, 400));
  });

  it("service_active and package_version compare the node's facts", () => {
    const service = { service_active: "nginx" };
    expect(judged(service, { units: { "nginx.service": { activeState: "active" } } }).finding).toBeNull();
    expect(judged(service, { units: { "nginx.service": { activeState: "failed" } } }).finding).not.toBeNull();
    const version = { package_version: { name: "openssl", version: "3.0" } };
    const installed = (is: string) => ({ packages: { openssl: { instances: [`install ok installed ${is} amd64`] } } });
    expect(judged(version, installed("3.0")).finding).toBeNull();
    expect(judged(version, installed("2.9")).finding).not.toBeNull();
  });

  it("http_ok and command_output run as shell commands on the node", () => {
    for (const verify of [{ http_ok: "http://127.0.0.1/" }, { command_output: { run: "uname", equals: "Linux" } }]) {
      const spec = {
        type: "procedure",
        id: "procedure:x",
        parcel: "x",
        node: "n",
        shell: "sh",
        run_as: null,
        verify,
      };
      const { checks } = type.queries({ ...spec, apply: "", rollback: null, backup: [], payload: null } as never);
      expect(checks.map(({ step }) => step.run)).toEqual([expect.stringMatching(/curl|uname/)]);
    }
  });
});
