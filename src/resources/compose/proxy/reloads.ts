import { ERROR_IF_NEW } from "../../../kit/diagnostic.ts";
import { containerValidationFile } from "../../../model/node/applied-validations.ts";
import { commandText, type PlannedContainer } from "../../../model/node/planned-container.ts";
import type { ServiceReload } from "../../../model/node/stack-change.ts";
import { quoteWords } from "../../../shell/text.ts";
import type { Service } from "../../capabilities/managed-service.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import { modelOf } from "../compose-spec.ts";
import type { ContainerCommand, ServiceModel } from "../project/stack-model.ts";

function commandsOf({ reload_with = {} }: ComposeSpec, name: string): (typeof reload_with)[string] | undefined {
  return Object.hasOwn(reload_with, name) ? reload_with[name] : undefined;
}

export function canReload(spec: ComposeSpec, name: string): boolean {
  return commandsOf(spec, name) !== undefined;
}

/** Returns the files of the stack's source that must keep their inode, because a service that reloads mounts them singly. */
export function filesWrittenInPlace(spec: ComposeSpec, services: readonly ServiceModel[]): readonly string[] {
  return services
    .filter(({ name }) => canReload(spec, name))
    .flatMap(({ mounts }) => mounts.filter(({ kind }) => kind === "shipped").map(({ source }) => source));
}

/** Returns how the node reloads a service that is planned to be reloaded. */
export function reloadOf(spec: ComposeSpec, service: ServiceModel): ServiceReload | undefined {
  const commands = commandsOf(spec, service.name);
  if (commands === undefined) return undefined;
  const { validate, run } = commands;
  return {
    files: filesWrittenInPlace(spec, [service]),
    validate: validate === undefined ? null : wordsOf(validate),
    run: wordsOf(run),
  };
}

export function keptValidationsOf(
  { name, reload_with = {} }: ComposeSpec,
  role: string,
): ReturnType<Service["validations"]> {
  return Object.entries(reload_with).flatMap(([service, { validate }]) =>
    validate === undefined
      ? []
      : [[containerValidationFile(name, service, role), quoteWords(...wordsOf(validate))] as const],
  );
}

function wordsOf(command: ContainerCommand): readonly string[] {
  return typeof command === "string" ? ["sh", "-c", command] : command;
}

/** Adds its commands to the plan of a service that is reloaded. */
export function withReloadCommands(spec: ComposeSpec, planned: PlannedContainer): PlannedContainer {
  const commands = planned.action === "reload" ? commandsOf(spec, planned.service) : undefined;
  if (commands === undefined) return planned;
  const textOf = (command: ContainerCommand): string => commandText(wordsOf(command));
  const { validate, run } = commands;
  if (validate === undefined) return { ...planned, run: textOf(run) };

  const { services, shipped } = modelOf(spec);
  const own = services.filter(({ name }) => name === planned.service);
  const mountsSingleFile = filesWrittenInPlace(spec, own).some((path) => shipped.includes(path));
  return { ...planned, validate: textOf(validate), run: textOf(run), ...(mountsSingleFile && { may_restart: true }) };
}

/** `known` has the names of all services, including those of inactive profiles. */
export function reloadProblems(
  { reload_with = {} }: ComposeSpec,
  known: readonly string[],
  active: readonly ServiceModel[],
): readonly ResourceProblem[] {
  return Object.keys(reload_with).flatMap((name) => {
    const problem = (message: string, hint: string): ResourceProblem =>
      resourceError("invalid-value", `reload_with.${name}`, message, hint);
    if (!known.includes(name)) return problem(`the stack has no service ${name}`, `It has ${known.join(", ")}.`);
    const isJob = active.some((service) => service.name === name && service.isJob);
    if (isJob) return problem(`${name} is a job, which cannot be reloaded`, "Remove it from reload_with.");
    const run = wordsOf(reload_with[name]?.run ?? []).join(" ");
    if (!/\bcaddy\b.* reload\b/.test(run) || / (--force|-f)\b/.test(run)) return [];
    const message = "caddy reload ignores new certificates and other files if the configuration is the same";
    return { ...problem(message, "Add --force."), ...ERROR_IF_NEW };
  });
}
