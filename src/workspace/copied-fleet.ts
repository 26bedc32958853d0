import type { Fleet } from "../desired/desired-state.ts";
import { recommendCommand } from "../model/next-step.ts";
import { isHomeRemote } from "../model/remote-name.ts";
import type { Refusal } from "../output/result.ts";
import type { Repository } from "../ports/repository.ts";

/**
 * Refuses to run if the remote differs from `fleet.home`, because a copy or fork would manage the same machines.
 * Returns null if they match or either is missing.
 */
export async function refuseCopiedFleet(
  { identity }: Fleet,
  repository: Pick<Repository, "remote" | "origin">,
): Promise<Refusal | null> {
  if (identity === null || identity.home === null) return null;

  const remote = await repository.remote();
  const { home } = identity;
  if (remote === null || isHomeRemote(home, remote)) return null;
  if ((await repository.origin?.())?.names.some((name) => isHomeRemote(home, name))) return null;

  return {
    code: "copied-fleet",
    message: `fleet.home is ${home}, but this repository's remote is ${remote}: no node was contacted`,
    hint: [
      {
        ...recommendCommand("fleet identity", "--new"),
        before: "for a copy with nodes of its own: ",
        after: `; for a repository that was renamed, or a home that names an SSH alias: set home to ${remote} in roster/fleet.yaml, and merge that`,
      },
    ],
  };
}
