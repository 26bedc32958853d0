import { sha256Hex } from "../../../src/kit/digest.ts";
import { pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import type { BenchRepository } from "../measured-fleet.ts";

/** Adds this many commits to the observed branch, each with a copy of the one finished rollout under another digest. */
export function addEarlierRollouts(repository: BenchRepository, count: number): void {
  const [path] = repository.git("ls-tree", "-r", "--name-only", "observed", "rollouts/").split("\n");
  const log = repository.git("show", `observed:${path}`);
  const { digest } = JSON.parse(log.split("\n")[0]);
  const tip = repository.git("rev-parse", "observed").trim();
  const commits = Array.from({ length: count }, (_, index) => {
    const other = sha256Hex(String(index));
    const files = { [path.replace(digest.slice(0, 12), other.slice(0, 12))]: log.replaceAll(digest, other) };
    return { ref: "refs/heads/observed", message: "chore(rollout): earlier", parents: index === 0 ? [tip] : [], files };
  });
  pushedCommits(repository.directory, commits);
}
