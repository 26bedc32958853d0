import { isWithin } from "../../../kit/paths.ts";
import { asText, type ComposeMap, composeList, composeMap, isTrue } from "./compose-value.ts";
import { networkNames } from "./container-privileges.ts";
import { engineName, type Project } from "./service-inputs.ts";
import type { ServiceClaims, ServiceModel } from "./stack-model.ts";

const TRAEFIK_LABEL = /^traefik\.((?:http|tcp|udp)\.(?:routers|services)\.[^.]+)\./i;

/** `relativeSources` are the mounted paths that the files do not write as absolute ones. */
export function claimsOf(model: ServiceModel, project: Project, relativeSources: ReadonlySet<string>): ServiceClaims {
  const { name, containerName, replicas, mounts } = model;
  const definition = composeMap(composeMap(project.value.services)[name]);
  const numbered = Array.from({ length: replicas }, (_, index) => `${project.name}-${name}-${index + 1}`);
  return {
    service: name,
    containerNames: containerName === null ? numbered : [containerName],
    networks: networkNames(definition).map((key) => ({
      key,
      name: engineName(project, "networks", key),
      isExternal: isTrue(composeMap(composeMap(project.value.networks)[key]).external),
      hasSubnet: hasSubnet(project, key),
      aliases: [
        ...composeList(composeMap(composeMap(definition.networks)[key]).aliases).map(asText),
        ...(containerName === null ? [] : [containerName]),
      ],
    })),
    traefik: traefikNames(composeMap(definition.labels)),
    outsideMounts: mounts.filter(({ source }) => relativeSources.has(source) && !isWithin(source, project.directory)),
  };
}

function traefikNames(labels: ComposeMap): readonly string[] {
  if (labels["traefik.enable"] === "false") return [];
  return [...new Set(Object.keys(labels).flatMap((label) => TRAEFIK_LABEL.exec(label)?.[1] ?? []))];
}

function hasSubnet(project: Project, network: string): boolean {
  const { ipam } = composeMap(composeMap(project.value.networks)[network]);
  return composeList(composeMap(ipam).config).some((range) => asText(composeMap(range).subnet).includes("."));
}
