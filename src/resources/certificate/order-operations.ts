import type { NodeOperation } from "../../model/node/node-operation.ts";
import { unitKey } from "../../model/node/node-query.ts";
import { DIRECTORY_FUNCTIONS } from "../../shell/functions/directories.ts";
import { UNIT_FUNCTIONS } from "../../shell/functions/units.ts";
import { defineOperation, type RollbackStep, restoreFile } from "../../shell/operations/contract.ts";
import { quote, quoteWords } from "../../shell/text.ts";
import { putDirectories, removeDirectory } from "../../simulation/files/file-operations.ts";
import type { MemoryNode, OperationResult } from "../../simulation/memory-node.ts";
import { reloadUnit, restartUnit } from "../../simulation/units/unit-operations.ts";
import { directoriesAbove } from "../paths/unsafe-path.ts";
import { currentLink, hookPath, type OrderSpec, servedDirectory, wantedLines } from "./certificate-spec.ts";
import { certificateState, isRenewalOff, RENEWAL_TIMERS, type RenewalTimer } from "./certificate-state.ts";
import COPIES from "./copies.sh";
import { type NotifiedService, notifyFunction, validationCommand } from "./deploy-hook.ts";
import LINEAGE from "./lineage.sh";
import MAKE_DIRECTORY from "./make-directory.sh";
import ORDER from "./order.sh";
import SHELF from "./shelf.sh";
import { deploySimulated, obtainSimulated, updateSimulated } from "./simulated-certbot.ts";
import TIMER from "./timer.sh";

const LINEAGE_FUNCTIONS = [COPIES, LINEAGE, SHELF];

/** Creates a directory with its ancestors. Existing ones are left as they are, since other resources may manage them. */
export const ensureDirectory = defineOperation<{ readonly path: string }>("ensure-directory", {
  shell: ({ path }) => `rc_my_cert_make_directory ${quote(path)}`,
  functions: [DIRECTORY_FUNCTIONS, MAKE_DIRECTORY],
  simulate: (node, { path }) => {
    putDirectories(node, path);
    return null;
  },
  inverse: ({ path }, facts) =>
    [...directoriesAbove(path), path]
      .filter((directory) => facts.paths.get(directory)?.found === null)
      .toReversed()
      .map((directory) => ({ phase: "path", operation: removeIfEmpty({ path: directory }) })),
});

const removeIfEmpty = defineOperation<{ readonly path: string }>("remove-empty-directory", {
  shell: ({ path }) => `rmdir -- ${quote(path)} 2>/dev/null || :`,
  simulate: (node, { path }) => {
    removeDirectory(node, path);
    return null;
  },
  inverse: () => [],
});

export const startRenewalTimer = defineOperation<{ readonly name: string }>("start-renewal-timer", {
  shell: () => `rc_my_cert_start_timer ${quoteWords(...RENEWAL_TIMERS)}`,
  functions: [UNIT_FUNCTIONS, TIMER],
  simulate: () => null,
  inverse: ({ name }, facts) => {
    const timer = certificateState(name, facts)?.timers.find(
      (timer) => RENEWAL_TIMERS.includes(timer.name) && !timer.isMasked,
    );
    return timer === undefined ? [] : restoreTimer(timer);
  },
  runsProgram: true,
});

function restoreTimer({ name, isActive, isEnabled }: RenewalTimer): readonly RollbackStep[] {
  const unit = { name, user: null };
  return [
    ...(isActive ? [] : [{ phase: "stop", operation: { do: "quiet-unit", unit } } as const]),
    ...(isEnabled ? [] : [{ phase: "stop", operation: { do: "disable-unit", unit } } as const]),
  ];
}

interface Renewal {
  readonly name: string;
  /** `off-if-own` leaves a lineage alone that rollcall only adopted. */
  readonly wanted: "on" | "off" | "off-if-own";
}

export const setRenewal: (input: Renewal) => NodeOperation = defineOperation<Renewal>("set-renewal", {
  shell: ({ name, wanted }) => `rc_my_cert_set_renewal ${quoteWords(name, wanted)}`,
  functions: LINEAGE_FUNCTIONS,
  simulate: (node, { name, wanted }) => updateSimulated(node, name, { isRenewalOff: wanted !== "on" }),
  inverse: ({ name }, facts) => {
    const state = certificateState(name, facts);
    if (state === null || state.lineage === null) return [];
    return [{ phase: "gone", operation: setRenewal({ name, wanted: isRenewalOff(state) ? "off" : "on" }) }];
  },
});

/**
 * Gives the lineage the declared names and settings. Authorities limit how often they issue the same names, so a rollback
 * keeps what was issued: it returns to the earlier certificate, or stops the renewal of a first one.
 */
export const obtainCertificate = defineOperation<{ readonly spec: OrderSpec; readonly renewsOverdue: boolean }>(
  "obtain-certificate",
  {
    shell: ({ spec, renewsOverdue }) => {
      const { name, dns } = spec;
      const wanted = [name, wantedLines(spec).join("\n"), renewsOverdue ? "fresh" : "any", dns?.credentials ?? ""];
      return `rc_my_is_dns=${dns === undefined ? 0 : 1}
rc_my_cert_obtain ${quoteWords(...wanted, ...certbotArguments(spec))}`;
    },
    functions: [...LINEAGE_FUNCTIONS, ORDER],
    simulate: (node, { spec }) =>
      obtainSimulated(node, spec.name, wantedLines(spec), `certbot certonly ${certbotArguments(spec).join(" ")}`),
    inverse: ({ spec: { name } }, facts) => {
      const id = certificateState(name, facts)?.lineage?.id;
      const operation = id === undefined ? setRenewal({ name, wanted: "off-if-own" }) : restoreLineage({ name, id });
      return [{ phase: "path", operation }];
    },
    runsProgram: true,
  },
);

/** Directory hooks are switched off because only some versions run them for a first certificate. */
function certbotArguments({ name, domains, server, webroot = "", dns }: OrderSpec): readonly string[] {
  const plugin = `dns-${dns?.plugin}`;
  const challenge =
    dns === undefined
      ? ["--webroot", "--webroot-path", webroot]
      : [
          ...["--authenticator", plugin],
          ...(dns.credentials === undefined ? [] : [`--${plugin}-credentials`, dns.credentials]),
          ...(dns.wait === undefined ? [] : [`--${plugin}-propagation-seconds`, String(Math.ceil(dns.wait / 1000))]),
        ];
  const unattended = ["--non-interactive", "--agree-tos", "--register-unsafely-without-email", "--no-directory-hooks"];
  return [...unattended, "--server", server, "--cert-name", name, ...challenge, "--domains", domains.join(",")];
}

const restoreLineage = defineOperation<{ readonly name: string; readonly id: string }>("restore-lineage", {
  shell: ({ name, id }) => `rc_my_cert_restore ${quoteWords(name, id)}`,
  functions: LINEAGE_FUNCTIONS,
  simulate: (node, { name, id }) => updateSimulated(node, name, { lineage: id }),
  inverse: () => [],
});

interface Deployment {
  readonly name: string;
  readonly services: readonly NotifiedService[];
}

/** Runs the hook as certbot does after a renewal, so that the first apply already proves it. */
export const runDeployHook = defineOperation<Deployment>("run-deploy-hook", {
  shell: ({ name }) =>
    `rc_timed env ${quoteWords(`RENEWED_LINEAGE=/etc/letsencrypt/live/${name}`, hookPath(name))} || rc_fail command-failed`,
  simulate: (node, deployment) => {
    deploySimulated(node, deployment.name);
    return notifySimulated(node, deployment);
  },
  inverse: (deployment) => [
    restoreFile(currentLink(deployment.name)),
    { phase: "dependent", operation: notifyServices(deployment) },
  ],
  runsKeptValidations: true,
  runsProgram: true,
  mayStartServices: true,
});

/**
 * The hook validates too. But once it has run, the rollback notifies the services, perhaps without a kept command. A refusal
 * of the certificate's own files does not count if the hook is about to repair them.
 */
export const validateServices = defineOperation<Deployment & { readonly repairsCopy: boolean }>(
  "validate-certificate-services",
  {
    shell: ({ services, repairsCopy }) => {
      const tolerated = repairsCopy ? "case $said in *.pem*) exit 0 ;; esac; " : "";
      const runs = services.map(
        (service) => `(said=$(${validationCommand(service)} 2>&1) || { ${tolerated}printf '%s\\n' "$said"; exit 1; })`,
      );
      return `rc_timed sh -c ${quote(runs.join(" &&\n"))} || rc_fail config-refused`;
    },
    simulate: () => null,
    inverse: () => [],
    runsKeptValidations: true,
    runsProgram: true,
    flush: "itself",
  },
);

const notifyServices = defineOperation<Deployment>("notify-certificate-services", {
  shell: ({ name, services }) => `rc_timed sh -c ${quote(`${notifyFunction(services)}\nnotify_services`)} || return 1
rm -f -- ${quote(`${servedDirectory(name)}/reload-due`)}`,
  simulate: notifySimulated,
  inverse: () => [],
  runsProgram: true,
});

function notifySimulated(node: MemoryNode, { name, services }: Deployment): OperationResult {
  const results = services
    .filter((service) => node.runtime.get(unitKey(service))?.activeState === "active")
    .map((service) => (service.how === "restart" ? restartUnit : reloadUnit)(node, service));
  return results.find((result) => result !== null) ?? updateSimulated(node, name, { loaded: null });
}
