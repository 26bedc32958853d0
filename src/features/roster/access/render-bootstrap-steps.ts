import type { Node } from "../../../desired/desired-state.ts";
import type { Paint } from "../../../output/text/colour.ts";
import { nextSteps } from "../../../output/text/next-steps.ts";

/** Renders the next steps after `bootstrap`. They go to stderr, because stdout has the user data. */
export function bootstrapSteps(
  { name, port, replaced }: Pick<Node, "name" | "port"> & { readonly replaced: string | null },
  changed: readonly string[],
  paint: Paint,
): string {
  const steps = [
    "give the user-data to the new machine as it is created: the first lines of it say how",
    // `git add -A` is avoided because the user data, which contains the private host key, may be in this directory.
    `git add roster && git commit -m "new machine ${name}" roster   # its host key is in roster/known_hosts`,
    `rollcall apply ${name} --wait 10m   # once the machine was started with this user-data`,
  ];
  return [
    ...changed.map((path) => `  ${paint.green("wrote")} ${path}`),
    ...(replaced !== null
      ? [
          paint.yellow(
            `the host key that ${name} had is replaced: user-data that was printed before is void, and a machine that runs there is refused until it boots again with this.`,
          ),
          `its line in roster/known_hosts was: ${replaced}`,
        ]
      : []),
    ...(port === 22 ? [] : [`its SSH server must be reached at port ${port}: the user-data does not see to that`]),
    ...nextSteps(steps, paint),
    "",
  ].join("\n");
}
