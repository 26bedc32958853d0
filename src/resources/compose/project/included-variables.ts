import { MAX_YAML_SIZE } from "../../../kit/yaml-text.ts";
import { contentText } from "../../../model/text-content.ts";
import type { ResourceProblem } from "../../contract.ts";
import { type ComposeMap, type ComposeValue, composeMap } from "./compose-value.ts";
import { evaluateDotenv, parseDotenv } from "./dotenv.ts";
import type { VariableLookup } from "./interpolate.ts";
import { assignments } from "./normalize-service.ts";
import type { StackFile } from "./stack-files.ts";

/** Reads the variable files of an included project, without the variables that the including project sets. Later files win. */
export function readIncludedVariables(
  files: readonly StackFile[],
  including: VariableLookup,
  problems: ResourceProblem[],
): ReadonlyMap<string, string> {
  const readable = files.flatMap(({ file, content }) => {
    // The stack is refused for it.
    if (content.size > MAX_YAML_SIZE) return [];

    const text = contentText(content);
    const line = parseDotenv(text);
    if (typeof line !== "number") return text;

    problems.push({
      code: "compose-invalid",
      severity: "error",
      key: "",
      message: "this line cannot be read as a variable",
      hint: "Write NAME=value, and close every quote. A secret can be one value, but not the whole file.",
      place: { file, line, column: 1 },
    });
    return [];
  });

  const text = readable.join("\n");
  const dotenv = parseDotenv(text);
  if (typeof dotenv === "number") return new Map();
  return new Map([...evaluateDotenv(text, dotenv, including)].filter(([name]) => including(name) === undefined));
}

/** Fills in the bare names under `environment` of an included project, so that its services change with those values. */
export function withPassedVariables(project: ComposeMap, values: ReadonlyMap<string, string>): ComposeMap {
  if (values.size === 0) return project;

  const fill = (service: ComposeMap): ComposeValue => {
    if (service.environment === undefined) return service;

    const written = Object.entries(assignments(service.environment));
    const filled = written.map(([name, value]) => [name, value ?? values.get(name) ?? null]);
    return { ...service, environment: Object.fromEntries(filled) };
  };
  const services = Object.entries(composeMap(project.services)).map(([name, service]) => [
    name,
    fill(composeMap(service)),
  ]);
  return { ...project, services: Object.fromEntries(services) };
}
