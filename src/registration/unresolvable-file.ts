import type { RegistrationGate } from "./contract.ts";

export const unresolvableFile: RegistrationGate = {
  name: "unresolvable-file",
  blocks: "A step that uses `$PAYLOAD/x` or a relative path, while the parcel ships no such file.",
  overrideFlag: "--allow-missing-files",
  check: ({ steps, payload }) =>
    steps.flatMap((step) => {
      const relative = step.relative.map((path) => ({ path, name: path.replace(/^(\.\/+)+/, "") }));
      const shipped = step.payload.map((name) => ({ path: `$PAYLOAD/${name}`, name }));
      return [...shipped, ...relative]
        .filter(({ name }) => !isShipped(name, payload))
        .map(({ path, name }) => ({
          at: step.at,
          message: `${step.field} uses ${path}, and there is no payload/${name}`,
          hint: `Add payload/${name}, or write the absolute path of a file that the node has.`,
        }));
    }),
};

/** Returns whether the payload has this file, or any file inside this directory. */
function isShipped(name: string, payload: ReadonlySet<string>): boolean {
  const path = name.replace(/\/+$/, "");
  return path === "" || payload.has(path) || [...payload].some((file) => file.startsWith(`${path}/`));
}
