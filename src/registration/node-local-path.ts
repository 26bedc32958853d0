import type { RegistrationGate } from "./contract.ts";

export const nodeLocalPath: RegistrationGate = {
  name: "node-local-path",
  blocks: "A path in one person's home (`/home/bob/…`, `/Users/bob/…`, `C:\\Users\\bob\\…`) with more than one target.",
  overrideFlag: "--allow-local-paths",
  check: ({ steps, targets }) =>
    targets.length < 2
      ? []
      : steps.flatMap(({ at, field, home }) =>
          home.map((path) => ({
            at,
            message: `${field} uses ${path}, which other targets may not have`,
            hint: "Use a path that is the same on every target, or $HOME with run_as.",
          })),
        ),
};
