import type { DesiredState } from "../../../desired/desired-state.ts";
import { nodeWork } from "../../../engine/node/node-work.ts";
import type { RunContext } from "../../../engine/node/run-context.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { NodeTarget } from "../../../model/node/node.ts";
import type { NodeQueries } from "../../../model/node/node-query.ts";
import type { Secrets } from "../../../ports/secrets.ts";
import type { Transport } from "../../../ports/transport.ts";
import type { DeclaredResource } from "../../../resources/contract.ts";
import { resourceType } from "../../../resources/index.ts";
import { secretRefsOf } from "../../../resources/marked-secrets.ts";

/** A read-only run that checks nodes on behalf of an untrusted pull request. */
export interface ReadOnlyRun {
  readonly run: RunContext;
  /** Maps each node that was not read to a one-line reason. It is filled in during the run. */
  readonly unread: ReadonlyMap<string, string>;
}

/**
 * Restricts a run so that an untrusted pull request can be planned against live nodes:
 *
 * - Only connections defined on main are used, because a new or changed address could collect credentials.
 * - No secret is resolved, because the pull request could choose which one.
 * - Content is read only from files that main also reads. Other files report just metadata and a hash.
 * - No custom check runs, and nothing is changed.
 */
export function createReadOnlyRun(run: RunContext, main: DesiredState): ReadOnlyRun {
  const known = new Map(main.nodes.map((node) => [node.name, nodeWork(main, node, null, NO_SECRETS)] as const));
  const unread = new Map<string, string>();
  const transport: Transport = {
    async observe(target, queries) {
      const work = known.get(target.name);
      const reason = work === undefined ? ONLY_HERE : differing(work.target, target);
      if (work === undefined || reason !== null) {
        unread.set(target.name, reason ?? ONLY_HERE);
        return { kind: "failure", outcome: "skipped", message: reason ?? ONLY_HERE };
      }
      const observation = await run.transport.observe(work.target, restrictQueries(queries, work.queries));
      if (observation.kind === "failure") unread.set(target.name, `${observation.outcome}: ${observation.message}`);
      return observation;
    },
    change: () => {
      throw new Error("a read-only check tried to change a node");
    },
    confirm: () => {
      throw new Error("a read-only check tried to confirm a change");
    },
    isSameHost: (one, other) => run.transport.isSameHost(one, other),
    close: () => run.transport.close(),
  };

  const withholds = (node: string, resource: DeclaredResource): boolean => {
    if (secretRefsOf(resource).length > 0) return true;
    const { checks, texts } = resourceType(resource.spec.type).queries(resource.spec, NO_SECRETS);
    return checks.length > 0 || texts.some((path) => !known.get(node)?.queries.texts.includes(path));
  };

  return {
    run: { ...run, transport, withholds, secrets: withoutValues(run.secrets), parallel: main.fleet.rollout.parallel },
    unread,
  };
}

const NO_SECRETS = { valueOf: () => null, hash: () => "" };

const ONLY_HERE = "new in this pull request: read after the merge";

function restrictQueries(queries: NodeQueries, own: NodeQueries): NodeQueries {
  // Checks are dropped because commands from an unmerged pull request must not run.
  return {
    ...queries,
    texts: queries.texts.filter((path) => own.texts.includes(path)),
    checks: [],
    secretTexts: own.secretTexts ?? [],
    payloads: [],
  };
}

/**
 * Returns a reason if the pull request changes where or as whom rollcall connects, or null. Timeouts always come from
 * main.
 */
function differing(main: NodeTarget, asked: NodeTarget): string | null {
  if (stableJson(way(main)) === stableJson(way(asked))) return null;
  return "this pull request changes its connection: read after the merge";
}

function way({ name, os, address, port, user, become, transport, jump }: NodeTarget): unknown {
  return { name, os, address, port, user, become, transport, jump: jump === null ? null : way(jump) };
}

function withoutValues(secrets: Secrets): Secrets {
  return {
    ...secrets,
    resolve: async () => ({ kind: "absent", why: "a check for a pull request has no secrets" }),
    recallEarlier: async () => [],
    // Names from an unreviewed pull request must not be exempted from redaction.
    allow: () => {},
  };
}
