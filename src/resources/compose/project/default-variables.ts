import { secretReason } from "../../../model/secret/secret.ts";
import { containsSecret, hasSecretTraces } from "../../../templates/jinja/secret-marks.ts";
import type { ResourceProblem } from "../../contract.ts";
import { resourceError } from "../../paths/path-problems.ts";
import type { ComposeSpec } from "../compose-spec.ts";
import type { FileProblem } from "./compose-value.ts";
import { type DotenvValue, evaluateAssignments, parseDotenv } from "./dotenv.ts";
import { changesCompose, isComposePreference, keyForVariable } from "./source-problems.ts";
import type { StackFile } from "./stack-files.ts";
import { SOPS_VALUE, variableFileProblems } from "./text-problems.ts";

export interface DefaultVariables {
  /** The values that `env` does not set, with a mark for each secret that they use. It is empty if there are problems. */
  readonly values: Readonly<Record<string, string>>;
  readonly problems: readonly ResourceProblem[];
  /** Set if the file names the profiles, which the stack must then repeat, even one that no service has. */
  readonly namesProfiles?: boolean;
}

/** Reads the `.env` of a stack's source as Compose would, if `stated` were the environment of its shell. */
export function readDefaultVariables(
  spec: ComposeSpec,
  file: StackFile,
  stated: ReadonlyMap<string, string>,
): DefaultVariables {
  if (spec.templates?.includes(".env"))
    return refuse([
      resourceError("invalid-value", "templates", ".env cannot be a template", "Compute values under env."),
    ]);

  const unreadable = variableFileProblems(file);
  if (unreadable.length > 0)
    return refuse(unreadable.map(({ isErrorIfNew: _isErrorIfNew, ...problem }) => ({ ...problem, severity: "error" })));

  const text = new TextDecoder().decode(file.content.bytes());
  const atLine = (line: number, problem: FileProblem): ResourceProblem => ({
    ...problem,
    severity: "error",
    key: "",
    place: { file: file.file, line, column: 1 },
  });
  if (SOPS_VALUE.test(text)) return refuse([atLine(1, ENCRYPTED)]);

  if (hasSecretTraces(text)) {
    const line = text.split("\n").findIndex(hasSecretTraces) + 1;
    return refuse([atLine(line, UNREADABLE_LINE)]);
  }

  const dotenv = parseDotenv(text);
  if (typeof dotenv === "number") return refuse([atLine(dotenv, UNREADABLE_LINE)]);

  const assignments = evaluateAssignments(text, dotenv, (name) => stated.get(name)).filter(
    ({ name }) => !isComposePreference(name),
  );
  const problems = assignments.flatMap((assignment) => {
    const problem = findAssignmentProblem(spec, assignment, stated.has(assignment.name), assignments);
    return problem === null ? [] : atLine(text.slice(0, assignment.start).split("\n").length, problem);
  });
  if (problems.length > 0) return refuse(problems);

  const defaults = assignments.filter(({ name }) => !stated.has(name));
  const values = Object.fromEntries(defaults.map((value) => [value.name, value.text]));
  return {
    values,
    problems,
    namesProfiles: assignments.some(({ name, text }) => name === "COMPOSE_PROFILES" && text !== ""),
  };
}

const ENCRYPTED: FileProblem = {
  code: "compose-unsupported",
  message: "the file is encrypted with sops, so the stack would get the ciphertext",
  hint: "Store its values as secrets, as in rollcall manual secrets. Then delete it, or give the stack dotenv: false.",
};

const UNREADABLE_LINE: FileProblem = {
  code: "compose-invalid",
  message: "this line cannot be read as a variable",
  hint: "Write NAME=value, and close every quote.",
};

function findAssignmentProblem(
  spec: ComposeSpec,
  assignment: DotenvValue,
  isStated: boolean,
  all: readonly DotenvValue[],
): FileProblem | null {
  const { name, text, missing, isMalformed } = assignment;
  const key = keyForVariable(name, text);
  // Nothing overrides these, because another project name would start the stack on other volumes.
  if (changesCompose(spec, name, text))
    return {
      code: "compose-unsupported",
      message: `${name} would override the role's settings for Compose`,
      hint: key === null ? `Delete ${name}.` : `Delete ${name}, or give the stack ${key}`,
    };
  if (isStated) return null;

  if (isMalformed || missing.length > 0) return describeBadReference(assignment, all);

  const reason = containsSecret(text) ? null : secretReason(name, text);
  if (reason === null) return null;
  return {
    code: "inline-secret",
    message: `${name} looks like a secret: ${reason}`,
    hint: `Give ${name} a secret_ref under the stack's env, which wins. If this value is in use, rotate it.`,
  };
}

function describeBadReference({ name, missing, isMalformed }: DotenvValue, all: readonly DotenvValue[]): FileProblem {
  const code = "compose-variable";
  const hint = `Set what ${name} uses under the stack's env. For a dollar sign, put the value in single quotes.`;
  if (isMalformed) return { code, message: `${name} has a malformed reference`, hint };

  const later = missing.find((used) => used !== name && all.some((assignment) => assignment.name === used));
  if (later !== undefined)
    return {
      code,
      message: `${name} uses ${later}, which is set only further down`,
      hint: `Move ${later} above ${name}.`,
    };

  // What follows a dollar sign may be a part of a password, so it is not quoted.
  return {
    code,
    message: `${name} uses a variable that is not set`,
    hint,
    ...(missing.includes("PWD") && { about: "PWD" }),
  };
}

function refuse(problems: readonly ResourceProblem[]): DefaultVariables {
  return { values: {}, problems };
}
