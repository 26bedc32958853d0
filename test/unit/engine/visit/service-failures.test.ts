import { expect, it } from "vitest";
import { errorSummary } from "../../../../src/engine/visit/service-failures.ts";
import { LINE_SEPARATOR } from "../../../../src/model/node/quoted-output.ts";

it.each(['level=info msg="stopping" error="<nil>"', '{"level":"info","error":null}'])(
  "the cause of a failure is not hidden by %s",
  (routine) => {
    const output = [1, 2, 3, 4, 5].map((number) => `${number} ${routine}`);
    expect(errorSummary([...output, "unable to configure the daemon"], (text) => text)).toContain(
      "unable to configure",
    );
  },
);

it.each(["Failed to start api.service.", "Failed to start api.service - The API."])(
  "systemd's closing lines, such as %s, leave room for its reason",
  (last) => {
    const reasons = [
      "api.service: Failed to load environment files: No such file or directory",
      "api.service: Failed to spawn 'start' task: No such file or directory",
    ];
    const output = [...reasons, "api.service: Failed with result 'resources'.", last, "systemd: resources"];
    expect(errorSummary(output, (text) => text)).toBe([...reasons, "systemd: resources"].join(LINE_SEPARATOR));
  },
);

it("a program's own line about a failed start is still quoted", () => {
  const output = ["Failed to start server: no certificate.", "systemd: exit-code"];
  expect(errorSummary(output, (text) => text)).toBe(output.join(LINE_SEPARATOR));
});

it("a warning that sounds like an error does not displace the cause", () => {
  const warnings = [1, 2, 3].map((number) => `# WARNING ${number}: the backlog setting cannot be enforced`);
  const cause = "# Fatal error loading the DB";
  expect(errorSummary([...warnings, cause], (text) => text)).toBe(cause);
  expect(errorSummary(warnings, (text) => text)).toBe(warnings.join(LINE_SEPARATOR));
});
