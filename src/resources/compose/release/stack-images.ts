import { isWithin } from "../../../kit/paths.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import type { DeclaredResource } from "../../contract.ts";
import { declaredPath } from "../../paths/declared-path.ts";
import { type ComposeSpec, modelOf } from "../compose-spec.ts";
import type { DeclaredImages, ServiceImage } from "../container-settings.ts";
import { dataPolicyOf } from "../data/data-policy.ts";
import { readOuterFiles } from "../outer-files.ts";
import { type ComposeMap, composeMap } from "../project/compose-value.ts";
import { privilegesOf } from "../project/container-privileges.ts";
import { loadProject } from "../project/read-stack.ts";
import { inputsOf, type Project } from "../project/service-inputs.ts";
import type { ServiceModel, StackStorage } from "../project/stack-model.ts";
import { stackInputs } from "../stack-parts.ts";
import { describeDefinitions } from "./active-definitions.ts";

/** The node's time zone and CA certificates. A new image gains nothing by reading them. */
const HARMLESS_MOUNTS = [
  /^\/etc\/(localtime|timezone)$/,
  /^\/etc\/ssl\/certs(\/ca-certificates\.crt)?$/,
  /^\/etc\/(ssl|pki\/tls)\/certs\/ca-bundle\.crt$/,
  /^\/etc\/(ca-certificates|pki\/ca-trust)(\/|$)/,
  /^\/usr\/(share\/zoneinfo|(local\/)?share\/ca-certificates)(\/|$)/,
];

/** Separates the images of a stack's services from everything else that its files and variables decide. */
export function stackImages(
  { spec }: DeclaredResource<ComposeSpec>,
  siblings: readonly DeclaredResource[],
): DeclaredImages {
  const { derived: _derived, ...written } = spec;
  const model = modelOf(spec);
  const variablesFile = `${spec.directory}/.env`;
  const parts = siblings.filter((part) => {
    const path = declaredPath(part) ?? "";
    return isWithin(path, spec.directory) && (part.spec.type !== "env" || path === variablesFile);
  });

  const { files, variables } = stackInputs(parts, "");
  const read = siblings.filter((part) => model.outerPaths.includes(declaredPath(part) ?? ""));
  const { project, loader } = loadProject(
    spec,
    model.files,
    new Map([...files, ...readOuterFiles(read, "")]),
    variables,
  );
  const definitions = composeMap(project.value.services);
  const settings = Object.entries(definitions).map(([name, definition]) => {
    // No check covers a service outside the active profiles, so its image counts as a setting.
    const isActive = model.services.some((service) => service.name === name);
    return [name, inputsOf({ ...composeMap(definition), ...(isActive && { image: "" }) }, project).settings];
  });

  // An extension matters only where an alias uses it.
  const others = Object.entries(project.value).filter(([key]) => key !== "services" && !key.startsWith("x-"));
  const sources = [...loader.paths, variablesFile];
  return {
    // Anything else may read an outer file too, so its edits never count as those of an image alone.
    sources: sources.filter((path) => !model.outerPaths.includes(path)),
    definitions: describeDefinitions(model.services, project),
    rest: stableJson({ written, settings, others, variables: [...variables.keys()] }),
    services: model.services.map((service) =>
      imageOf(service, composeMap(definitions[service.name]), project, sources, spec),
    ),
  };
}

function imageOf(
  service: ServiceModel,
  definition: ComposeMap,
  { value, directory }: Project,
  sources: readonly string[],
  spec: ComposeSpec,
): ServiceImage {
  const { name, image, isJob, sharesWith, mounts } = service;
  const policy = dataPolicyOf(spec, service);
  const isJudgedClosed = policy.kind === "returns-with-data";
  const writes = ({ places }: StackStorage): boolean => places.some((place) => place.startsWith(`${name}:`));
  const dataRisks = isJudgedClosed
    ? modelOf(spec)
        .storage.filter((storage) => writes(storage) && ["presumed", "uncovered", "external"].includes(storage.use))
        .map((storage) => `writes to ${storage.key}, which does not go back`)
    : [...(isJob ? ["is a job"] : []), ...(policy.kind === "stays" ? ["holds data"] : []), ...policy.doubts];

  const paths = mounts.filter(({ kind }) => kind === "path" || kind === "shipped");
  const risks = [
    // A published port lets others reach the container, and gives the container nothing.
    ...privilegesOf({ ...definition, ports: null }, value).map((privilege) => `has ${privilege}`),
    ...sharesWith.map((other) => `shares namespaces or volumes with ${other}`),
    ...paths.flatMap(({ source, isWritable }) => {
      if (!isWritable && HARMLESS_MOUNTS.some((path) => path.test(source))) return [];
      if (!isWithin(source, directory)) return `mounts ${source}, which is outside its stack`;
      return isWritable && sources.some((file) => isWithin(file, source)) ? "can rewrite its Compose files" : [];
    }),
    ...(service.build === null ? [] : ["is built on the node"]),
    ...(spec.state === "stopped" ? ["is stopped, so nothing tries its new image"] : []),
    ...dataRisks,
  ];

  const hasData = service.isDatabase || policy.hasOwnData;
  const kind = service.isDatabase ? "database" : "data";
  const hasHealthCheck = service.hasHealthCheck || (isJudgedClosed && isJob);
  return { name, image, risks, mounts, hasHealthCheck, holds: isJudgedClosed && hasData ? kind : null };
}
