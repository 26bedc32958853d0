import { hasSecretTraces } from "../../../templates/jinja/secret-marks.ts";
import {
  asText,
  type ComposeMap,
  composeMap,
  type FileProblem,
  type KeyPath,
  REFUSED_IF_NEW,
} from "./compose-value.ts";
import { TRUST_KEYS } from "./container-privileges.ts";
import { isImageReference } from "./image-reference.ts";
import { outsideSource } from "./load-project.ts";
import { neededVariableFiles, type Project, usedObjects } from "./service-inputs.ts";
import type { ServiceModel } from "./stack-model.ts";

const IMAGE = /^[a-zA-Z0-9][\w./:-]{0,400}(@sha256:[0-9a-f]{64})?$/;

/** A problem of one service, with the key below the service. */
type ServiceProblem = readonly [KeyPath, FileProblem];

export function serviceProblems(model: ServiceModel, service: ComposeMap, project: Project): readonly ServiceProblem[] {
  const hidden = secretProblems(service, project);
  return [
    ...(hidden.length > 0 ? hidden : imageProblems(model, service)),
    ...restartProblems(model, service),
    ...referenceProblems(model, service, project),
  ];
}

function invalid(key: string | null, message: string, hint: string): ServiceProblem {
  return [key === null ? [] : [key], { code: "compose-invalid", message, hint }];
}

function secretProblems(service: ComposeMap, { value }: Project): readonly ServiceProblem[] {
  const volumes = usedObjects(service).volumes.map(
    (key) => composeMap(composeMap(composeMap(value.volumes)[key]).driver_opts).device,
  );
  const isHidden = (key: string): boolean =>
    hasSecretTraces(JSON.stringify([service[key], key === "volumes" ? volumes : null]));

  return TRUST_KEYS.filter(isHidden).map((key) => [
    [key],
    {
      code: "secret-misuse",
      message: `a secret cannot be used in ${key}`,
      hint: "A plan shows this key, so write a plain value.",
    },
  ]);
}

function imageProblems({ name, image }: ServiceModel, { pull_policy, build }: ComposeMap): readonly ServiceProblem[] {
  // `unlistedBuildProblems` reports this for all services at once.
  if (build !== undefined && image === "") return [];
  if (pull_policy === "build")
    return [invalid("pull_policy", "docker compose up would build this image again each time", "Remove it.")];
  if (image === "") return [invalid(null, `${name} has no image`, "Add image: with a name and a tag.")];

  const isPlausible = IMAGE.test(image) && !image.endsWith(":");
  if (isPlausible && isImageReference(image)) return [];

  // A merged fleet may have such a name in a stack that no node runs, and must still load.
  const hint =
    "Write NAME:TAG, or NAME@sha256:DIGEST. A name is in lower case, and a tag has only letters, digits, _, . and -.";
  const [key, problem] = invalid("image", `${JSON.stringify(image)} is not an image`, hint);
  return [[key, isPlausible ? { ...problem, ...REFUSED_IF_NEW } : problem]];
}

function restartProblems({ name, isJob }: ServiceModel, { restart, deploy }: ComposeMap): readonly ServiceProblem[] {
  const { condition } = composeMap(composeMap(deploy).restart_policy);
  const restarts = /^(always|unless-stopped)$/.test(asText(restart)) || condition === "any";
  if (isJob === !restarts) return [];
  if (isJob) return [invalid("restart", `the job ${name} would be started again whenever it ends`, "Remove restart.")];

  const isOnFailure = asText(restart).startsWith("on-failure") || condition === "on-failure";
  const message = isOnFailure
    ? `${name} is restarted only after a failure, so it may stay down after a reboot`
    : `${name} has no restart policy, so it stays down after a reboot`;
  const hint = `If it is meant to end, give the stack oneshots: [${name}]. Otherwise write restart: unless-stopped.`;
  return [[[], { code: "not-enabled", severity: "warning", message, hint }]];
}

function referenceProblems(model: ServiceModel, service: ComposeMap, project: Project): readonly ServiceProblem[] {
  const { directory, files, value } = project;
  const unread = neededVariableFiles(service, directory).filter(({ path }) => !files.has(path));

  const undefinedObjects = Object.entries(usedObjects(service)).flatMap(([kind, keys]) =>
    keys.flatMap((key) =>
      Object.hasOwn(composeMap(value[kind]), key) || (kind === "networks" && key === "default")
        ? []
        : [
            invalid(
              kind,
              `${key} is not defined under the top-level ${kind}`,
              key.includes("{{") ? "List this file under the stack's templates." : "Define it there, or fix its name.",
            ),
          ],
    ),
  );

  const unknown = model.dependsOn.filter((name) => !Object.hasOwn(composeMap(value.services), name));
  return [
    ...unread.map(({ key, path }): ServiceProblem => [[key], outsideSource(path, directory)]),
    ...undefinedObjects,
    ...unknown.map((name) => invalid("depends_on", `there is no service ${name}`, "Fix its name, or remove it.")),
  ];
}
