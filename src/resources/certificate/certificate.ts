import type { StatedFact } from "../../model/aging/aging-facts.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import type { NodeOperation } from "../../model/node/node-operation.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { putDirectories } from "../../simulation/files/file-operations.ts";
import type { DeclaredResource, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { pathQueries } from "../paths/regular-file.ts";
import { setLink } from "../paths/set-link.ts";
import { removeTree } from "../paths/tree-operations.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { CERTIFICATE_DOCS } from "./certificate-docs.ts";
import { certificateProblems } from "./certificate-problems.ts";
import {
  type CertificateSpec,
  certificateSchema,
  hookPath,
  orderOf,
  SERVED_FILES,
  servedDirectory,
} from "./certificate-spec.ts";
import { certificateQuery, certificateState } from "./certificate-state.ts";
import { setRenewal } from "./order-operations.ts";
import { placeCertificate, setKeyReaders } from "./served-operations.ts";

/**
 * A web server does not start without its certificate, and the authority needs that server to be running. So this
 * resource only provides files to start with, and a second, generated one orders the certificate after the role's services.
 */
export const certificate: ResourceType<CertificateSpec> = {
  type: "certificate",
  summary: "A TLS certificate from Let's Encrypt or another ACME authority, ordered and renewed by certbot.",
  query: "openssl x509 of each certificate, certbot's renewal settings, and systemctl show of its timer",
  docs: CERTIFICATE_DOCS,
  schema: certificateSchema,
  state: ({ state }) => state,
  shownKeys: ["group", "domains", "server"],
  problems: certificateProblems,
  issued: { order: orderOf },
  assets: ({ name }) =>
    [servedDirectory(name), hookPath(name), ...linksOf(name).map(({ path }) => path)].map((path) => `path:${path}`),
  stands: ({ spec }, facts) => pathExistsOnNode(servedDirectory(spec.name), facts),
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  writes: ({ spec: { name, state } }) =>
    state === "absent"
      ? [servedDirectory(name), hookPath(name)].map((path) => ({ path, effect: { kind: "absent" } }))
      : linksOf(name).map(({ path, target }) => ({ path, effect: { kind: "link", target } })),
  access: {
    grants: ({ group, state }) =>
      state === "absent" || group === "root" ? [] : [`group ${group} reads its private key`],
    withGrants: (spec, grants) => (grants.size === 0 ? { ...spec, group: "root" } : spec),
    revokes: () => true,
  },
  leftover: { caution: () => "certificate" },
  queries: ({ name }) =>
    mergeQueries([
      { ...NO_QUERIES, probes: [certificateQuery(name)] },
      ...[hookPath(name), ...linksOf(name).map(({ path }) => path)].map((path) => pathQueries(path)),
    ]),
  observe: ({ spec }, facts) => {
    const state = certificateState(spec.name, facts);
    if (state === null || state.served === null) return null;
    return { placeholder: state.served === "placeholder", group: state.keys[0]?.group.slice(0, 100) ?? null };
  },
  compare,
  actions: ({ spec }, { verb }, facts) =>
    singleAction(verb, verb === "remove" ? removalOperations(spec) : placeOperations(spec, facts)),
  describe: ({ name }, { verb, reasons }) => {
    if (verb === "remove") return "certbot keeps its files";
    return reasons.includes("missing") ? `in ${servedDirectory(name)}/; a placeholder until it is issued` : "";
  },
  accounts: { group: ({ group }) => group },
  reporting: { agingFacts },
  simulation: {
    seed: (node, { name }, isLeaving) => {
      if (isLeaving) putDirectories(node, servedDirectory(name));
    },
  },
};

function linksOf(name: string): readonly { readonly path: string; readonly target: string }[] {
  return SERVED_FILES.map((file) => ({ path: `${servedDirectory(name)}/${file}`, target: `current/${file}` }));
}

function wrongLinks(name: string, facts: NodeFacts): ReturnType<typeof linksOf> {
  return linksOf(name).filter(({ path, target }) => facts.paths.get(path)?.found?.target !== target);
}

function compare({ spec }: DeclaredResource<CertificateSpec>, facts: NodeFacts): ResourceFinding | null {
  const { name, group } = spec;
  const state = certificateState(name, facts);
  if (state === null) return unsatisfiableFinding("not-observed");
  if (spec.state === "absent") {
    const exists = [servedDirectory(name), hookPath(name)].some((path) => pathExistsOnNode(path, facts));
    return exists ? driftFinding("remove", ["exists"]) : null;
  }
  if (state.served === null) return driftFinding("write", ["missing"]);

  const isProtected = state.keys.every((key) => key.isPrivate && (key.group === group || key.gid === group));
  const reasons = [...(wrongLinks(name, facts).length > 0 ? ["links"] : []), ...(isProtected ? [] : ["key-readers"])];
  return reasons.length === 0 ? null : driftFinding("write", reasons);
}

function placeOperations({ name, group, domains = [] }: CertificateSpec, facts: NodeFacts): readonly NodeOperation[] {
  return [
    placeCertificate({ name, group, domains }),
    setKeyReaders({ name, group }),
    ...wrongLinks(name, facts).map(setLink),
  ];
}

function removalOperations({ name }: CertificateSpec): readonly NodeOperation[] {
  return [
    setRenewal({ name, wanted: "off-if-own" }),
    { do: "remove-file", path: hookPath(name) },
    removeTree({ path: servedDirectory(name) }),
  ];
}

/** Before version 4, certbot renews 30 days before the end, however long a certificate lives. */
const MAX_COUNTED_LIFE_SECONDS = 90 * 86_400;

function agingFacts({ spec }: DeclaredResource<CertificateSpec>, facts: NodeFacts): readonly StatedFact[] {
  const validity = spec.state === "absent" ? null : (certificateState(spec.name, facts)?.validity ?? null);
  if (validity === null) return [];
  const [from, to] = validity;
  const at = (seconds: number): string => new Date(Math.floor(seconds) * 1000).toISOString();
  // certbot renews when a third is left, so with a quarter left it has failed several times.
  const overdue_at = at(to - Math.min(to - from, MAX_COUNTED_LIFE_SECONDS) / 4);
  return [{ kind: "certificates", name: spec.name, details: { expires_at: at(to) }, overdue_at }];
}
