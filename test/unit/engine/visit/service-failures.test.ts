import { expect, it } from "vitest";
import { errorSummary } from "../../../../src/engine/visit/service-failures.ts";

it.each(['level=info msg="stopping" error="<nil>"', '{"level":"info","error":null}'])(
  "the cause of a failure is not hidden by %s",
  (routine) => {
    const output = [1, 2, 3, 4, 5].map((number) => `${number} ${routine}`);
    expect(errorSummary([...output, "unable to configure the daemon"], (text) => text)).toContain(
      "unable to configure",
    );
  },
);
