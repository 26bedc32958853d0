import { sha256Hex } from "../../../src/kit/digest.ts";
import { pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import type { BenchRepository } from "../measured-fleet.ts";

/**
 * Adds this many commits to the observed branch, each with a copy of the one finished rollout under another digest.
 * `edit` changes each copy further.
 */
export function addEarlierRollouts(
  repository: BenchRepository,
  count: number,
  edit = (log: string, _index: number) => log,
): void {
  const [path] = repository.git("ls-tree", "-r", "--name-only", "observed", "rollouts/").split("\n");
  const log = repository.git("show", `observed:${path}`);
  const { digest } = JSON.parse(log.split("\n")[0]);
  const tip = repository.git("rev-parse", "observed").trim();
  const commits = Array.from({ length: count }, (_, index) => {
    const other = sha256Hex(String(index));
    const copy = edit(log.replaceAll(digest, other), index);
    const files = { [path.replace(digest.slice(0, 12), other.slice(0, 12))]: copy };
    return { ref: "refs/heads/observed", message: "chore(rollout): earlier", parents: index === 0 ? [tip] : [], files };
  });
  pushedCommits(repository.directory, commits);
}

/** Adds this many commits to main that each replace `VALUE` in a role, and a finished rollout for each. */
export function addEarlierReleases(repository: BenchRepository, path: string, count: number): void {
  const first = repository.git("rev-parse", "main").trim();
  const text = repository.git("show", `main:${path}`);
  const commits = Array.from({ length: count }, (_, index) => ({
    ref: "refs/heads/main",
    message: `Release ${index}`,
    parents: index === 0 ? [first] : [],
    files: { [path]: text.replace("VALUE", `value${index}`) },
  }));
  const ids = pushedCommits(repository.directory, commits);
  repository.git("reset", "-q", "--hard");
  addEarlierRollouts(repository, count, (log, index) =>
    log
      .replaceAll(first, ids[index])
      .replace(/"generation":(\d+)/g, (_, number) => `"generation":${Number(number) + index + 1}`),
  );
}
