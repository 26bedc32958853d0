import type { DesiredState } from "../../../desired/desired-state.ts";
import { abbreviateList } from "../../../kit/text.ts";
import type { RehearsalProblem } from "../../../model/rehearsal/report.ts";
import { describeDoubtfulSecrets, type TriedFleet } from "../plan/doubtful-secrets.ts";
import { resourcesOf, wordsOfResource } from "../plan/node-versions.ts";
import type { RehearsalPlan } from "../plan/plan-rehearsal.ts";
import type { Findings } from "./findings.ts";
import type { NetworkProblem } from "./machine-provider.ts";

export interface OtherCauses {
  /** Each of these makes the phase inconclusive. */
  readonly doubts: readonly RehearsalProblem[];
  readonly notes: readonly string[];
}

/** Returns what may have kept a phase from passing, apart from the change. */
export function findOtherCauses(
  { failures, doubts }: Findings,
  network: readonly NetworkProblem[],
  tried: TriedFleet,
  plan: RehearsalPlan,
  architecture: string | undefined,
): OtherCauses {
  const problems = [...failures, ...doubts];
  const nodes = new Set(problems.flatMap(({ node }) => node ?? []));
  const words = wordsOn(tried.state, nodes);
  const earlierWords = wordsOn(tried.proved, nodes);

  // Programs also look up names without need, so a name counts only if the error or the change has it.
  const isSuspect = ({ kind, host }: NetworkProblem): boolean =>
    kind !== "unlisted" ||
    problems.some(({ message }) => message.includes(host)) ||
    (words.has(host) && !earlierWords.has(host) && !plan.network.roster.includes(host));

  // A name that starts with an underscore is a service record, such as the one that apt asks for before each mirror.
  const outside = network.filter(({ kind, host }) => kind !== "unlisted" || /^(?!_).*\.(?!arpa$)[^.]+$/.test(host));
  const others = outside.flatMap((problem) =>
    isSuspect(problem) || plan.network.roster.includes(problem.host) ? [] : problem.host,
  );
  const general = [
    ...outside.filter(isSuspect).map(({ host, detail }) => `${host} ${detail}`),
    ...describeDoubtfulSecrets(tried, nodes, plan.settings),
  ];

  const containers = [...plan.containerRoles]
    .filter((unit) => failures.some((failure) => failure.unit === unit))
    .map((unit) => ({ node: null, unit, message: "it runs containers, which may be why it fails here" }));
  return {
    doubts: [
      ...general.map((message) => ({ node: null, unit: null, message })),
      ...containers,
      ...otherProcessors(problems, tried.state, architecture),
    ],
    notes:
      others.length === 0 ? [] : [`The machines looked up ${abbreviateList(others)}, which rehearsal.hosts lacks.`],
  };
}

/** What a program, a package or a fact for another processor leads to. */
const PROCESSOR_PROBLEM =
  /exec format|203\/EXEC|cannot execute|architecture|wrong-program|package-unknown|not the system/i;

function otherProcessors(
  problems: readonly RehearsalProblem[],
  state: DesiredState | null,
  architecture: string | undefined,
): readonly RehearsalProblem[] {
  return (state?.nodes ?? []).flatMap(({ name, facts }) => {
    if (architecture === undefined || (facts.architecture ?? architecture) === architecture) return [];
    if (!problems.some(({ node, message }) => node === name && PROCESSOR_PROBLEM.test(message))) return [];
    const message = `the node is ${facts.architecture}, but its machine is ${architecture}; rehearse on a host with the node's processor`;
    return { node: name, unit: null, message };
  });
}

function wordsOn(state: DesiredState | null, nodes: ReadonlySet<string>): ReadonlySet<string> {
  return new Set(state === null ? [] : resourcesOf(state, nodes).flatMap(wordsOfResource));
}
