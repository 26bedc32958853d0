import { cached } from "../../../kit/cached.ts";
import { sha256Hex } from "../../../kit/digest.ts";
import { stableJson } from "../../../kit/stable-json.ts";
import { withoutRevisions } from "../../../model/secret/managed-secret.ts";
import { secretReferences } from "../../../templates/jinja/secret-marks.ts";
import { composeImageName } from "../build/builds.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { isDatabase } from "../data/data-services.ts";
import { isStorage } from "../data/mounted-files.ts";
import { canReload } from "../proxy/reloads.ts";
import { asText, type ComposeMap, composeList, composeMap, isTrue } from "./compose-value.ts";
import { grantsOf, privilegesOf, publishedPorts } from "./container-privileges.ts";
import { readPasswords } from "./database-passwords.ts";
import { hasHealthCheck, healthVerdictMs } from "./health-verdict.ts";
import { inputsOf, mountsOf, type Project, type ServiceInputs, withoutMountedFiles } from "./service-inputs.ts";
import { isRendered } from "./stack-files.ts";
import type { ServiceDigest, ServiceModel, StackBuild } from "./stack-model.ts";

export function replicasOf({ scale, deploy }: ComposeMap): number {
  const count = Number(scale ?? composeMap(deploy).replicas ?? 1);
  return Number.isInteger(count) ? Math.min(count, 1000) : 1;
}

/** Returns the definition without its scale. Compose's hash leaves that out, but not whether there is a `deploy`. */
export function withoutScale({ scale: _scale, ...service }: ComposeMap): ComposeMap {
  const { replicas: _replicas, ...deploy } = composeMap(service.deploy);
  return service.deploy === undefined ? service : { ...service, deploy };
}

/** Returns the digest of a service's inputs, and the secrets in them and in the templates that it reads. */
export function digestOf({ settings, paths }: ServiceInputs, { files }: Project, spec: ComposeSpec): ServiceDigest {
  const inputs = stableJson(settings);
  const templates = paths.filter((path) => isRendered(path, files, spec));
  const texts = templates.map((path) => new TextDecoder().decode(files.get(path)?.content.bytes() ?? new Uint8Array()));
  return {
    digest: sha256Hex(inputs).slice(0, 16),
    secrets: secretReferences([inputs, ...texts].join()).map((reference) => ({ secret_ref: reference })),
  };
}

function digestWithoutRevisions({ settings, paths }: ServiceInputs, { files }: Project, spec: ComposeSpec): string {
  const contents = paths.map((path) => {
    const content = files.get(path)?.content;
    return [
      path,
      content && isRendered(path, files, spec) ? new TextDecoder().decode(content.bytes()) : content?.sha256,
    ];
  });
  return sha256Hex(withoutRevisions(stableJson({ ...settings, files: Object.fromEntries(contents) }))).slice(0, 16);
}

export function modelOfService(
  name: string,
  service: ComposeMap,
  project: Project,
  spec: ComposeSpec,
  builds: ReadonlyMap<string, StackBuild>,
): ServiceModel {
  const composeImage = spec.build?.includes(name) ? composeImageName(spec.name, name, service) : asText(service.image);
  const build = builds.get(composeImage) ?? null;
  const image = build?.image ?? composeImage;
  const mounts = mountsOf(service, project);
  const awaited = Object.entries(composeMap(service.depends_on)).map(
    ([other, how]) => [other, composeMap(how)] as const,
  );

  const joins = ["network_mode", "pid", "ipc"].flatMap((key) => /^service:(.*)/.exec(asText(service[key]))?.[1] ?? []);
  const sharesWith = [
    ...joins,
    ...composeList(service.volumes_from).flatMap((entry) => /^(?!container:)[^:]+/.exec(asText(entry))?.[0] ?? []),
  ];

  const { pull_policy: policy } = service;
  const inputs = inputsOf({ ...withoutScale(service), ...(build && { image }) }, project);

  return {
    name,
    image,
    composeImage,
    build,
    containerName: asText(service.container_name) || null,
    pullPolicy: build === null && (policy === "always" || policy === "never") ? policy : "missing",
    platform: asText(service.platform) || null,
    replicas: replicasOf(service),
    isJob:
      [spec.jobs, spec.oneshots].some((listed) => listed?.includes(name)) || awaitedJobsOf(project.value).has(name),
    hasHealthCheck: hasHealthCheck(service),
    healthVerdictMs: healthVerdictMs(service),
    holdsData: spec.holds_data?.includes(name) ?? isDatabase(image, mounts),
    isDatabase: isDatabase(image, mounts),
    passwords: readPasswords(service, image, project),
    ...digestOf(inputs, project, spec),
    releaseDigest: digestWithoutRevisions(inputs, project, spec),
    base: canReload(spec, name) ? digestOf(withoutMountedFiles(inputs, service), project, spec) : null,
    routing: routingOf(service),
    dependsOn: [...awaited.flatMap(([other, { required = "true" }]) => (isTrue(required) ? other : [])), ...sharesWith],
    sharesWith,
    joins,
    networkOwner: /^container:(.*)/.exec(asText(service.network_mode))?.[1] ?? null,
    restartsWith: awaited.flatMap(([other, { restart }]) => (isTrue(restart) ? other : [])),
    ports: publishedPorts(service),
    targets: [
      ...Object.keys(composeMap(service.volumes)),
      ...composeList(service.tmpfs).map((entry) => asText(entry).split(":")[0] ?? ""),
    ],
    mounts,
    storage: mounts.filter((mount) => isStorage(mount, project.files)),
    privileges: privilegesOf(service, project.value),
    grants: [
      ...grantsOf({ ...service, image: composeImage }, project.value, mounts),
      ...(build === null ? [] : ["no image"]),
    ],
  };
}

function routingOf({ labels }: ComposeMap): string | null {
  const own = Object.entries(composeMap(labels)).filter(([name]) => /^traefik\./i.test(name));
  return own.length === 0 ? null : sha256Hex(stableJson(Object.fromEntries(own))).slice(0, 16);
}

const awaitedJobs = new WeakMap<ComposeMap, ReadonlySet<string>>();

/** Returns the services whose successful end another one waits for. */
function awaitedJobsOf(project: ComposeMap): ReadonlySet<string> {
  return cached(awaitedJobs, project, () => {
    const dependencies = Object.values(composeMap(project.services)).flatMap((service) =>
      Object.entries(composeMap(composeMap(service).depends_on)),
    );
    const jobs = dependencies.filter(([, how]) => composeMap(how).condition === "service_completed_successfully");
    return new Set(jobs.map(([name]) => name));
  });
}
