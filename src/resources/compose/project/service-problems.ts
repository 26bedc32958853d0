import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { hasSecretTraces } from "../../../templates/jinja/secret-marks.ts";
import type { ResourceProblem } from "../../contract.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { asText, type ComposeMap, composeMap, type FileProblem, type KeyPath } from "./compose-value.ts";
import { TRUST_KEYS } from "./container-privileges.ts";
import { isImageReference } from "./image-reference.ts";
import { outsideSource, type ProjectLoader } from "./load-project.ts";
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
  return [[key, isPlausible ? { ...problem, ...ERROR_IF_NEW } : problem]];
}

function restartPolicyOf({ restart, deploy }: ComposeMap): "always" | "on-failure" | "no" | "unstated" {
  const { condition } = composeMap(composeMap(deploy).restart_policy);
  if (/^(always|unless-stopped)$/.test(asText(restart)) || condition === "any") return "always";
  if (asText(restart).startsWith("on-failure") || condition === "on-failure") return "on-failure";
  return restart === undefined && condition === undefined ? "unstated" : "no";
}

function restartProblems(model: ServiceModel, service: ComposeMap): readonly ServiceProblem[] {
  const { name, isJob } = model;
  const policy = restartPolicyOf(service);
  if (isJob === (policy !== "always") || seemsToEnd(model, service)) return [];
  if (isJob) return [invalid("restart", `the job ${name} would be started again whenever it ends`, "Remove restart.")];

  const message =
    policy === "on-failure"
      ? `${name} is restarted only after a failure, so it may stay down after a reboot`
      : `${name} has no restart policy, so it stays down after a reboot`;
  const ifEnding = ` If it is meant to end, the change fails until you give the stack oneshots: [${name}].`;
  const hint = `Write restart: unless-stopped.${seemsToServe(model) ? "" : ifEnding}`;
  return [[[], { code: "not-enabled", severity: "warning", message, hint }]];
}

const TASK_NAME =
  /(^|[-_.])(init\w*|setup|bootstrap|migrat\w+|seed\w*|install\w*|create\w*|configurator|permissions)($|[-_.])/i;

function seemsToServe({ ports, hasHealthCheck }: ServiceModel): boolean {
  return ports.length > 0 || hasHealthCheck;
}

/** A task often uses a database's image for its client, and then has no storage. */
function seemsToEnd(model: ServiceModel, service: ComposeMap): boolean {
  const policy = restartPolicyOf(service);
  if (model.isJob || policy === "always" || seemsToServe(model)) return false;
  return TASK_NAME.test(model.name) || (policy !== "unstated" && !(model.isDatabase && model.storage.length > 0));
}

/** Names all services that seem to end in one warning, with the whole list to paste. */
export function endingServiceProblems(
  { oneshots = [] }: ComposeSpec,
  services: readonly ServiceModel[],
  project: ComposeMap,
  loader: ProjectLoader,
): readonly ResourceProblem[] {
  const definitionOf = (name: string): ComposeMap => composeMap(composeMap(project.services)[name]);
  const names = services.filter((model) => seemsToEnd(model, definitionOf(model.name))).map(({ name }) => name);
  if (names[0] === undefined) return [];

  const problem: FileProblem = {
    code: "may-end",
    severity: "warning",
    message: `${names.join(", ")} ${names.length === 1 ? "seems" : "seem"} meant to end, and the change fails if a service exits`,
    hint: `Give the stack oneshots: [${[...oneshots, ...names].join(", ")}]. A service that keeps running needs restart: unless-stopped instead.`,
  };
  return [loader.place(["services", names[0]], problem)];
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
