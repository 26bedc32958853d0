import * as z from "zod";
import { directoryOf } from "../../kit/paths.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries, NO_QUERIES } from "../../model/node/node-query.ts";
import { asStack } from "../compose/find-stack.ts";
import type { Action, CompareContext, DeclaredResource, ResourceFinding } from "../contract.ts";
import { driftFinding } from "../drift-finding.ts";
import { brokenFinding, joinWarnings, warningFinding } from "../not-in-force.ts";
import { generatedFileWrite } from "../path-write.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { compareRegularFile, pathQueries, putRegularFile } from "../paths/regular-file.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { asSystemdUnit } from "../systemd-unit/unit-spec.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";
import { ORDER_DOCS } from "./certificate-docs.ts";
import { hookPath, type OrderSpec, wantedLines } from "./certificate-spec.ts";
import {
  type CertificateState,
  certificateQuery,
  certificateState,
  hasRunningTimer,
  isRenewalOff,
  linesAfterPrefix,
} from "./certificate-state.ts";
import { deployHook, type NotifiedService, notifiedServices } from "./deploy-hook.ts";
import {
  ensureDirectory,
  obtainCertificate,
  runDeployHook,
  setRenewal,
  startRenewalTimer,
  validateServices,
} from "./order-operations.ts";

/** The reasons for which certbot's lineage must change. */
const ORDER_REASONS: ReadonlySet<string> = new Set(["missing", "names", "settings", "no-account", "overdue"]);
/** The reasons for which services get the certificate again. */
const DEPLOY_REASONS: ReadonlySet<string> = new Set([...ORDER_REASONS, "placeholder", "copy", "hook", "not-reloaded"]);

/** The time for an order, to which a declared wait for DNS is added. */
const ORDER_TIMEOUT_MS = 180_000;

export const certificateOrder: ResourceType<OrderSpec> = {
  type: "certificate_order",
  summary: "The part of a certificate that orders it, and sets up its renewal.",
  query: "what the certificate reads, and the checksum of its hook",
  docs: ORDER_DOCS,
  // This type is generated from a certificate, and cannot be declared.
  schema: z.custom<OrderSpec>(() => false),
  order: { rehearsalNote: "No certificate was ordered. Services had a self-signed placeholder." },
  problems: () => [],
  assets: ({ name }) => [`certificate:${name}`],
  needs: ({ webroot, dns }) => ({ paths: [webroot, dns?.credentials] }),
  stands: () => true,
  removal: () => null,
  // The hook's list of services depends on other resources, and is left out here.
  writes: ({ spec }) => [generatedFileWrite(deployHook(spec, []))],
  queries: ({ name, webroot }) =>
    mergeQueries([
      { ...NO_QUERIES, probes: [certificateQuery(name)] },
      pathQueries(hookPath(name), { hash: true }),
      webroot === undefined ? NO_QUERIES : pathQueries(webroot),
    ]),
  observe: ({ spec }, facts) => {
    const lines = certificateState(spec.name, facts)?.lineage?.lines;
    if (lines === undefined) return null;
    return {
      domains: issuedNames(lines),
      authenticator: linesAfterPrefix("authenticator", lines)[0]?.slice(0, 100) ?? null,
    };
  },
  compare,
  actions,
  describe,
  accounts: { group: ({ group }) => group },
  disruption: {
    interrupts: ({ params }) => {
      const hows = servicesOf(params).map(({ how }) => how);
      return hows.includes("restart") ? "restart" : (hows[0] ?? null);
    },
  },
};

/** The names come from the node, and go into reports. */
function issuedNames(lines: readonly string[]): readonly string[] {
  return linesAfterPrefix("name", lines)
    .slice(0, 200)
    .map((name) => name.slice(0, 253));
}

function compare(
  { spec }: DeclaredResource<OrderSpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const state = certificateState(spec.name, facts);
  if (state === null) return unsatisfiableFinding("not-observed");
  if (state.isDamaged) return unsatisfiableFinding("lineage-damaged");

  const { services, validates, hook, isUnvalidated } = compareHook(spec, facts, context);
  if (hook?.severity === "error") return hook;

  const issued = issuedNames(state.lineage?.lines ?? []);
  const added = spec.domains.filter((name) => !issued.includes(name));
  const removed = issued.filter((name) => !spec.domains.includes(name));

  const differences = {
    ...lineageDifferences(spec, state, added.length + removed.length > 0, facts),
    placeholder: state.served === "placeholder",
    copy: state.served === "other" || (state.served === null && state.lineage !== null),
    hook: hook !== null,
    "hook-unvalidated": isUnvalidated && context.isApplied === false,
    "not-reloaded": state.isReloadDue,
    "no-webroot": spec.webroot !== undefined && !pathExistsOnNode(spec.webroot, facts),
    "renewal-off": isRenewalOff(state) || !hasRunningTimer(state),
  };
  const reasons = Object.entries(differences).flatMap(([reason, differs]) => (differs ? reason : []));
  if (reasons.length === 0) return joinWarnings([failedRenewalWarning(state), isUnvalidated ? UNVALIDATED_HOOK : null]);

  const notified = reasons.some((reason) => DEPLOY_REASONS.has(reason)) && services.length > 0;
  return driftFinding("write", reasons, {
    added: added.length === 0 ? undefined : added,
    removed: removed.length === 0 ? undefined : removed,
    notifies: notified ? services : undefined,
    service: notified ? services.map(({ name }) => name).join(", ") : undefined,
    validated: validates && services.length > 0 ? services : undefined,
  });
}

/** Earlier releases wrote the hook without validations. That matters only on a node that has any. */
function compareHook(spec: OrderSpec, facts: NodeFacts, context: CompareContext) {
  const resources = context.everyResource ?? context.siblings;
  const services = notifiedServices(spec.name, resources);

  // The hook's directory is created together with it.
  const compareWith = (those: readonly NotifiedService[]): ResourceFinding | null =>
    compareRegularFile(deployHook(spec, those), facts, { ...context, earlierDrift: true });
  const found = compareWith(services);
  const isEarlier =
    found !== null && compareWith(services.map((service) => ({ ...service, isUnvalidated: true }))) === null;
  const validates = resources.some(hasValidation);
  return { services, validates, hook: isEarlier ? null : found, isUnvalidated: isEarlier && validates };
}

function hasValidation({ spec }: DeclaredResource): boolean {
  const reloads = Object.values(asStack(spec)?.reload_with ?? {});
  return [asSystemdUnit(spec), ...reloads].some((service) => service?.validate !== undefined);
}

const UNVALIDATED_HOOK = warningFinding(
  "hook-unvalidated",
  "a renewal does not run the validate of its services; the next change of the role adds that to its hook",
);

function lineageDifferences(spec: OrderSpec, { lineage }: CertificateState, names: boolean, facts: NodeFacts) {
  if (lineage === null) return { missing: true };
  return {
    names,
    settings: wantedLines(spec).some((line) => !line.startsWith("name ") && !lineage.lines.includes(line)),
    "no-account": lineage.lines.includes("no-account"),
    // Once it is adopted, only the timer renews. A renewal that keeps failing would otherwise fail every change of the role.
    overdue: lineage.lines.includes("overdue") && !pathExistsOnNode(hookPath(spec.name), facts),
  };
}

function failedRenewalWarning({ failedService }: CertificateState): ResourceFinding | null {
  if (failedService === null) return null;
  const detail = `the last run of ${failedService} failed, for this or another certificate; see journalctl -u ${failedService}`;
  return brokenFinding("renewal-failed", detail);
}

function servicesOf({ notifies }: ResourceFinding["params"]): readonly NotifiedService[] {
  return Array.isArray(notifies) ? notifies : [];
}

/** Ordering and deploying are separate actions, so that the rollback of a failed order touches no service. */
function actions({ spec }: DeclaredResource<OrderSpec>, { reasons, params }: ResourceFinding): readonly Action[] {
  const { name, webroot, dns } = spec;
  const services: readonly NotifiedService[] = Array.isArray(params.validated) ? params.validated : servicesOf(params);
  const prepare = singleAction("prepare", [
    startRenewalTimer({ name }),
    ...(webroot === undefined ? [] : [ensureDirectory({ path: webroot })]),
    setRenewal({ name, wanted: "on" }),
  ]);

  const order: Action = {
    name: "order",
    operations: [
      obtainCertificate({ spec, renewsOverdue: reasons.includes("overdue") }),
      setRenewal({ name, wanted: "on" }),
    ],
    timeoutMs: dns?.wait === undefined ? null : ORDER_TIMEOUT_MS + dns.wait,
    undo: null,
  };

  const writeHook = [
    ensureDirectory({ path: directoryOf(hookPath(name)) }),
    putRegularFile(deployHook(spec, services)),
  ];
  const deploy = singleAction("deploy", [...writeHook, runDeployHook({ name, services })]);
  const update = reasons.includes("hook-unvalidated") ? singleAction("hook", writeHook) : [];

  const deploys = reasons.some((reason) => DEPLOY_REASONS.has(reason));
  const validates = deploys && params.validated !== undefined;
  return [
    ...(validates
      ? singleAction("validate", [validateServices({ name, services, repairsCopy: reasons.includes("copy") })])
      : []),
    ...prepare,
    ...(reasons.some((reason) => ORDER_REASONS.has(reason)) ? [order] : []),
    ...(deploys ? deploy : update),
  ];
}

function describe({ server }: OrderSpec, { reasons, params }: ResourceFinding): string {
  const list = (sign: string, names: unknown) => (Array.isArray(names) ? names.map((name) => `${sign}${name}`) : []);
  const names = [...list("+", params.added), ...list("-", params.removed)].join(" ");
  const orders = reasons.some((reason) => ORDER_REASONS.has(reason));
  return [
    ...(names === "" ? [] : [names]),
    ...(orders ? [`orders from ${server.split("/")[2]}, and accepts its terms`] : []),
    ...servicesOf(params).map(({ how, name }) => `${how}s ${name}`),
  ].join("; ");
}
