import type { ProbeQuery } from "../../model/node/probe.ts";
import { asStack } from "../compose/find-stack.ts";
import { describeOwnerFix, listPrivateFiles } from "../compose/private-files.ts";
import type { DeclaredResource } from "../contract.ts";
import script from "./check-container-files.sh";
import type { Requirement } from "./requirement.ts";

const CONTAINER_FILES: ProbeQuery["probe"] = { name: "container-files", script };

/** Returns the requirements that a stack's containers can read its private files. Only the node knows an image's user. */
export function containerFileRequirements(
  { spec }: DeclaredResource,
  siblings: readonly DeclaredResource[],
): readonly Requirement[] {
  const stack = asStack(spec);
  if (stack?.state !== "present" || stack.derived === undefined) return [];

  return listPrivateFiles(stack, siblings).map(({ path, name, readers }) => ({
    query: { probe: CONTAINER_FILES, key: `${stack.name} ${readers.join(",")} ${path}` },
    describe: (user) =>
      `${readers.join(", ")} runs as ${user}, which cannot read ${name}; ${describeOwnerFix(name, user)}`,
    maySupply: () => false,
  }));
}
