import { FirstDay, type Options } from "./first-day.ts";
import { type Target, Throwaway } from "./throwaway.ts";

const STEPS = ["setup", "plan", "merge", "audit", "release", "rollback"] as const;
type Step = (typeof STEPS)[number];
type Print = (line: string) => void;

/** Runs the first day, and returns an exit code: 0 if each step has passed, 1 if one has failed, and 2 for a refusal. */
export async function tryFirstDay(target: Target, options: Options, print: Print): Promise<number> {
  const github = new Throwaway(target);
  try {
    const { data: repository } = await github.api.repos.get(github.repository);
    const content = await github.listContent();
    if (content.length > 0) {
      print(
        `${target.name} is not empty: it has ${content.slice(0, 3).join(", ")}. Create a repository without any file.`,
      );
      return 2;
    }

    const day = new FirstDay(github, options, repository.default_branch);
    const results = await runSteps(day, print);
    const answer = (step: Step, applies: boolean, needs: string): string => {
      if (!results.has(step)) return "not reached";
      if (!applies) return `not tried; it needs ${needs}`;
      return results.get(step) ? "yes" : `perhaps not; read why the step ${step} failed`;
    };

    const lists = github.filteredLists;
    const { isFreePlan } = options;
    print(`
Does a release's commit merge without an extra approval? ${answer("release", !isFreePlan, "rulesets")}
Are runs current when filtered by branch? ${lists.filter(Boolean).length} of ${lists.length} times
Does a private repository's tag-only commit load as an action? ${answer("plan", repository.private && day.hasOwnAction, "a private repository and an unpublished build")}
Does a job with an environment start on the free plan? ${answer("merge", repository.private && isFreePlan, "a private repository and --free-plan")}

Delete ${target.name} when you have read its pages, because its scheduled workflows keep running.`);
    return results.get("rollback") ? 0 : 1;
  } finally {
    github.remove();
  }
}

/** Returns whether each step has passed. Those after a failure are not run. */
async function runSteps(day: FirstDay, print: Print): Promise<Map<Step, boolean>> {
  const results = new Map<Step, boolean>();
  for (const step of STEPS) {
    if ([...results.values()].includes(false)) {
      print(`- ${step}: not run`);
      continue;
    }

    const [hasPassed, text] = await day[step]().then(
      (evidence) => [true, evidence],
      (error) => [false, error.message],
    );
    results.set(step, hasPassed);
    print(`${hasPassed ? "✓" : "✗"} ${step}: ${text.trim().replaceAll("\n", "\n    ")}`);
  }
  return results;
}
