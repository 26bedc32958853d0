import { sha256Hex } from "../../../src/kit/digest.ts";
import { stackFile } from "../../support/desired/many-stacks.ts";
import { pushedCommits } from "../../support/git-remote/pushed-commits.ts";
import type { BenchRepository } from "../measured-fleet.ts";

/** Adds commits to main that update the stacks in turn, and for each a copy of its role's one finished rollout. */
export function addEarlierUpdates(repository: BenchRepository, names: readonly string[], count: number): void {
  const [main, observed] = repository.git("rev-parse", "main", "observed").split("\n");
  const paths = repository.git("ls-tree", "-r", "--name-only", "observed", "rollouts/").split("\n");
  const rollouts = names.map((name) => {
    const path = paths.find((one) => one.includes(name));
    const log = repository.git("show", `observed:${path}`);
    return { name, path, log, digest: JSON.parse(log.split("\n")[0]).digest };
  });
  const addCommits = (branch: string, tip: string, filesOf: (index: number) => Record<string, string>) =>
    pushedCommits(
      repository.directory,
      Array.from({ length: count }, (_, index) => ({
        ref: `refs/heads/${branch}`,
        message: `Update ${index}`,
        parents: index === 0 ? [tip] : [],
        files: filesOf(index),
      })),
    );

  const commits = addCommits("main", main, (index) => stackFile(names[index % names.length], `1.${index}`));
  repository.git("reset", "-q", "--hard");

  addCommits("observed", observed, (index) => {
    const { path, log, digest } = rollouts[index % names.length];
    const other = sha256Hex(String(index));
    const copy = log
      .replaceAll(digest, other)
      .replaceAll(main, commits[index])
      .replace(/"generation":(\d+)/g, (_, number) => `"generation":${Number(number) + index + 1}`);
    return { [path.replace(digest.slice(0, 12), other.slice(0, 12))]: copy };
  });
}
