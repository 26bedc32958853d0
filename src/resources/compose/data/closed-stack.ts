import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { asText, type ComposeMap, composeList, composeMap, isTrue } from "../project/compose-value.ts";
import { networkNames } from "../project/container-privileges.ts";
import type { Project } from "../project/service-inputs.ts";
import type { ServiceModel, StackClosing, StackStorage } from "../project/stack-model.ts";
import { DATABASE_DIRECTORY } from "./data-services.ts";

/** These bring requests in over a connection that they open themselves. */
const TUNNEL_IMAGE = /(^|\/)(cloudflared|tailscale|ngrok|newt|frpc|wireguard|netbird|zerotier)([:@][^/]*)?$/;

/** Says how a stack starts without being reachable, or why it cannot. */
export function readClosing(services: readonly ServiceModel[], project: Project): StackClosing {
  const definitions = services.map(({ name }) => [name, composeMap(composeMap(project.value.services)[name])] as const);
  const keys = new Set(definitions.flatMap(([, definition]) => networkNames(definition)));
  const networks = [...keys].map((key) => {
    const internal = isTrue(composeMap(composeMap(project.value.networks)[key]).internal);
    const standIn = { name: `${project.name}_${key}-closed`, internal, labels: { "rollcall.closed": "true" } };
    return `  ${asYaml(key)}: !override ${asYaml(standIn)}`;
  });

  const lines = [
    "services:",
    ...definitions.flatMap(([name, definition]) => [`  ${asYaml(name)}:`, ...closeService(definition)]),
    ...(networks.length === 0 ? [] : ["networks:", ...networks]),
  ];
  const obstacles = definitions.flatMap(([name, definition]) => whyReachable(name, definition) ?? []);
  return { override: lines.join("\n"), obstacle: obstacles[0] ?? null };
}

/** Without its labels, no proxy that reads them finds the container. A fixed address belongs to the real network. */
function closeService(definition: ComposeMap): readonly string[] {
  const networks = networkNames(definition).map((key) => {
    const aliases = composeList(composeMap(composeMap(definition.networks)[key]).aliases).map(asText);
    return [key, { aliases }];
  });
  return [
    "    ports: !reset []",
    `    labels: !override ${asYaml({ "traefik.enable": "false" })}`,
    ...(networks.length === 0 ? [] : [`    networks: !override ${asYaml(Object.fromEntries(networks))}`]),
  ];
}

/** Compose reads `$$` as one dollar sign, and so does `replaceAll`. */
function asYaml(value: unknown): string {
  return JSON.stringify(value).replaceAll("$", "$$$$");
}

function whyReachable(name: string, { network_mode, image }: ComposeMap): string | null {
  const mode = asText(network_mode);
  if (!["", "bridge", "none"].includes(mode) && !mode.startsWith("service:"))
    return `${name} has network_mode: ${mode}`;
  return TUNNEL_IMAGE.test(asText(image)) ? `${name} brings requests in through a tunnel` : null;
}

export function rollbackDataProblems(
  spec: ComposeSpec,
  services: readonly ServiceModel[],
  storage: readonly StackStorage[],
  { obstacle }: StackClosing,
): readonly ResourceProblem[] {
  if (!spec.rollback_data) return [];

  const refuse = (why: string, way: string): ResourceProblem =>
    resourceError(
      "rollback-data",
      "rollback_data",
      `the data cannot go back, because ${why}`,
      `${way}, or remove the key.`,
    );

  const problems: ResourceProblem[] = [];
  const hasData = storage.some(({ use }) => use === "covered" || use === "possible");
  if (obstacle !== null) problems.push(refuse(obstacle, "Reach it by a published port or a proxy in another stack"));
  if (spec.start_first?.length) problems.push(refuse("start_first would keep taking writes", "Remove start_first"));
  if (!hasData) problems.push(refuse("no backup covers any storage of the stack", "Name it under data"));

  for (const service of services) {
    const key = findUnsavedData(service, storage)?.key;
    const way = "Include it under data. If it need not go back, mount it read-only or mark it external";
    if (key) problems.push(refuse(`${service.name} writes to ${key}, which a backup may lack`, way));
  }

  const usesData = ({ name, dependsOn }: ServiceModel): boolean =>
    services.some(
      (service) => [name, ...dependsOn].includes(service.name) && (service.isJob || service.storage.length > 0),
    );
  for (const service of services.filter(({ isJob, hasHealthCheck }) => !isJob && !hasHealthCheck)) {
    const problem = refuse(`no health check would judge a new image of ${service.name}`, "Give its healthcheck a test");
    // Some images have no program for a test. If such a service uses no data, only its own release is refused.
    problems.push(usesData(service) ? problem : { ...problem, severity: "warning" });
  }
  return problems;
}

/** The old version would start on what the new one has left there. External storage beside covered one may be media or dumps. */
function findUnsavedData(
  { name, holdsData, isDatabase }: ServiceModel,
  storage: readonly StackStorage[],
): StackStorage | undefined {
  const own = storage.filter(({ places }) => places.some((place) => place.startsWith(`${name}:`)));
  const hasCovered = own.some(({ use }) => use === "covered");
  const isMain = ({ places }: StackStorage): boolean =>
    !hasCovered || places.some((place) => DATABASE_DIRECTORY.test(place.replace(`${name}:`, "")));

  const isExternalDatabase = (entry: StackStorage): boolean =>
    entry.use === "external" && (holdsData || isDatabase) && isMain(entry);
  return own.find((entry) => entry.use === "presumed" || entry.use === "uncovered" || isExternalDatabase(entry));
}
