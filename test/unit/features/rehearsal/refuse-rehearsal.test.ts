import { expect, it } from "vitest";
import { refuseUnsafeHost } from "../../../../src/features/rehearsal/refuse-rehearsal.ts";

const HOSTED = { GITHUB_ACTIONS: "true", RUNNER_ENVIRONMENT: "github-hosted" };
const refusalIn = (variables, isRootlessPodman = false) =>
  refuseUnsafeHost({ engine: "docker", isRootlessPodman, variables }, ["API_TOKEN"]);

it("a rehearsal may run under rootless Podman, and in a GitHub-hosted job whose keys are not set", () => {
  expect(refusalIn({ SSH_AUTH_SOCK: "/agent" }, true)).toBeNull();
  expect(refusalIn({ ...HOSTED, ROLLCALL_AGE_KEY: "" })).toBeNull();
});

it.each([
  ["on a laptop", {}, "--trust"],
  ["on a self-hosted runner", { ...HOSTED, RUNNER_ENVIRONMENT: "self-hosted" }, "not hosted by GitHub"],
  ["in a job with the SSH key", { ...HOSTED, ROLLCALL_SSH_KEY: "key" }, "ROLLCALL_SSH_KEY"],
  ["in a job with a secret of the fleet", { ...HOSTED, API_TOKEN: "value" }, "API_TOKEN"],
  ["in a job that can get a certificate", { ...HOSTED, ACTIONS_ID_TOKEN_REQUEST_TOKEN: "t" }, "ACTIONS_ID_TOKEN"],
])("a rehearsal %s is refused with the reason", (_where, variables, reason) => {
  const { message, hint } = refusalIn(variables);
  expect(`${message} ${hint}`).toContain(reason);
});
