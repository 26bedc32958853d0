import { textContent } from "../../model/text-content.ts";
import { restartStackCommand, validateStackCommand } from "../../shell/compose/release/restart-stack.ts";
import { validateUnitCommand } from "../../shell/services/validate-dependents.ts";
import { quote } from "../../shell/text.ts";
import type { DeclaredResource, ResourceSpec } from "../contract.ts";
import type { RegularFile } from "../paths/regular-file.ts";
import { asSystemdUnit } from "../systemd-unit/unit-spec.ts";
import { hookPath, isCertificate, type OrderSpec, servedDirectory } from "./certificate-spec.ts";
import COPIES from "./copies.sh";
import DEPLOY_HOOK from "./deploy-hook.sh";

/** A service that must read the certificate again after a renewal. `user` has the systemd manager that runs it. */
export interface NotifiedService {
  readonly name: string;
  readonly user: string | null;
  readonly how: "reload" | "restart";
  /** Set only to recognize the hook of an earlier release, which ran no `validate`. */
  readonly isUnvalidated?: true;
}

/** The time after which a validation counts as failed. */
const VALIDATION_SECONDS = 60;

/** Collects the services from every declaration of the certificate, since several roles of a node may share it. */
export function notifiedServices(name: string, resources: readonly DeclaredResource[]): readonly NotifiedService[] {
  const declarations = resources.flatMap(({ spec }) => (isCertificate(spec) && spec.name === name ? spec : []));
  const restarted = new Set(declarations.flatMap(({ restarts = [] }) => restarts));
  const names = new Set([...restarted, ...declarations.flatMap(({ reloads = [] }) => reloads)]);
  return [...names].sort().flatMap((service) => {
    const users = resources.flatMap(({ spec }) => managersOf(service, spec));
    const how = restarted.has(service) ? "restart" : "reload";
    return [...new Set(users.length === 0 ? [null] : users)].map((user) => ({ name: service, user, how }) as const);
  });
}

/** Returns the account whose systemd manager runs the unit, or null for the system's, if the resource declares that unit. */
function managersOf(unit: string, spec: ResourceSpec): readonly (string | null)[] {
  const declared = asSystemdUnit(spec);
  return declared?.name === unit ? [declared.user ?? null] : [];
}

/** Defines `notify_services`, which tries every service, and fails if one did. A stopped service stays stopped. */
export function notifyFunction(services: readonly NotifiedService[]): string {
  const lines = services.map((service) => `  { ${notifyCommand(service)}; } || failed=1\n`);
  return `notify_services() {\n  failed=0\n${lines.join("")}  return "$failed"\n}`;
}

function notifyCommand(service: NotifiedService): string {
  const { name, user, how } = service;
  if (name.startsWith("compose:")) return afterValidations(service, restartStackCommand(name.slice("compose:".length)));

  const systemctl = user === null ? "systemctl" : `systemctl --user -M ${quote(`${user}@`)}`;
  const verb = how === "restart" ? "restart" : "reload-or-restart";
  const unit = quote(name);

  // systemctl only refers to the journal, and a failed step is reported with the last line of its output. The
  // journal gets a service's last words a moment after systemctl returns.
  const field = user === null ? "_SYSTEMD_UNIT" : "_SYSTEMD_USER_UNIT";
  const log = `sleep 1; journalctl --sync; journalctl -q -o cat --since=-2min ${field}=${unit} | tail -n 3 | paste -sd' '`;
  const report = `echo ${quote(`${name} did not ${how}. Its log ends with:`)} "$(${log})" >&2`;
  const notify = `${systemctl} ${verb} -- ${unit} ||\n    { ${report}; false; }`;
  return `! ${systemctl} is-active -q -- ${unit} || ${afterValidations(service, notify)}`;
}

/** Returns a command that fails if the service, or one that restarts with it, would not start with its files. */
export function validationCommand({ name, user }: NotifiedService): string {
  const validation = name.startsWith("compose:")
    ? validateStackCommand(name.slice("compose:".length))
    : validateUnitCommand({ name, user });
  return `timeout ${VALIDATION_SECONDS} /bin/sh -c ${quote(validation)}`;
}

function afterValidations(service: NotifiedService, command: string): string {
  const { name, isUnvalidated } = service;
  if (isUnvalidated) return command;
  const run = `said=$(${validationCommand(service)} 2>&1)`;
  const refusal = quote(`${name} keeps running with its old certificate, because its validation failed:`);
  const report = `printf '%s %s\\n' ${refusal} "$(printf '%s\\n' "$said" | tail -n 3 | paste -sd' ')" >&2`;
  return `if ${run}; then\n    ${command}\n  else ${report}; false; fi`;
}

/**
 * Returns the script that certbot runs after a renewal. Nodes compare it by checksum, so after a release, a change to
 * its text is drift on every node with a certificate.
 */
export function deployHook({ name, domains, group }: OrderSpec, services: readonly NotifiedService[]): RegularFile {
  const text = `#!/bin/sh
# Written by rollcall. It copies the renewed certificate to where services read it, and reloads them.
live=${quote(`/etc/letsencrypt/live/${name}`)}
served=${quote(servedDirectory(name))}
domains=${quote(domains.toSorted().join(" "))}
group=${quote(group)}

${notifyFunction(services)}

${COPIES}
${DEPLOY_HOOK}
`;
  return { path: hookPath(name), content: textContent(text), mode: "0755", owner: "root", group: "root" };
}
