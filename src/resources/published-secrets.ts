import { ERROR_IF_NEW } from "../kit/diagnostic.ts";
import { MAX_INLINE_BYTES } from "../model/file-content.ts";
import { quadletAt } from "../model/node/quadlet.ts";
import { withoutRevision } from "../model/secret/managed-secret.ts";
import { isSecretName } from "../model/secret/secret.ts";
import { textContent } from "../model/text-content.ts";
import { containsSecret, secretReferences } from "../templates/jinja/secret-marks.ts";
import { type ComposeSpec, modelOf } from "./compose/compose-spec.ts";
import { presentStack } from "./compose/find-stack.ts";
import {
  asText,
  type ComposeMap,
  type ComposeValue,
  composeList,
  composeMap,
  isTrue,
} from "./compose/project/compose-value.ts";
import { readEnvironment } from "./compose/project/database-passwords.ts";
import type { DeclaredResource, ResourceProblem } from "./contract.ts";
import { asEnv } from "./env/env-spec.ts";
import { resourceType } from "./index.ts";
import type { PathWrite } from "./path-write.ts";
import { declaredPath } from "./paths/declared-path.ts";
import { listShellCalls, splitCommandLine } from "./shell-arguments.ts";
import { environmentFiles, matchesGlob, readUnitSettings } from "./unit-settings.ts";

export const SECRET_PUBLISHED = "secret-published";

const UNIT_FILE = /\.(service|socket|timer|mount|automount|swap|path|target|slice)$/;
const DROP_IN = /\/systemd\/((system|user)[^/]*\/[^/]+\.d\/[^/]+|(system|user)(\.conf\.d\/[^/]+)?)\.conf$/;
const CRON_TABLE = /^\/etc\/(crontab$|cron\.d\/)|^\/var\/spool\/cron\//;
/** These overwrite their arguments when they start. */
const HIDES_ARGUMENTS = /^(-|(\S*\/)?(redis|valkey)-server ).*requirepass/s;
const UNIT_SECTION = /^\s*\[(Unit|Service|Socket|Mount)\]/m;

const QUOTED = /'[^']*'|"[^"]*"/g;

const IN_UNIT =
  "Put it into an env resource, and name that file in EnvironmentFile=. For a mount, use a file of credentials. Rotate it if it was deployed.";
const IN_ARGUMENTS = "Let the program read the variable itself, or a file. Rotate it if it was deployed.";
const IN_CRON_JOB =
  "Assign it to a variable on a line above the job, or let the job read a file. Rotate it if it was deployed.";
const IN_CONTAINER =
  "Let the program itself read it from environment or secrets, or the audit fails. Rotate it if it was deployed.";
const IN_HEALTH_CHECK =
  "Pass it in the client's own variable, as in MYSQL_PWD=$$DB_PASSWORD mysqladmin ping, or the audit fails. Rotate it if it was deployed.";

/** Lists the resources of all roles of the node. Few units need them, so it is a function. */
type Neighbors = () => readonly DeclaredResource[];

/** Finds the secrets that every account can read through `systemctl show` or `ps`, whatever the mode of their file. */
export function publishedSecretProblems(resource: DeclaredResource, neighbors: Neighbors): readonly ResourceProblem[] {
  const stack = presentStack(resource);
  if (stack) return containerProblems(stack);

  const path = declaredPath(resource);
  if (path === null) return [];
  if (CRON_TABLE.test(path)) return cronProblems(writtenText(resource));
  return mayBeUnit(path) ? unitProblems(path, writtenText(resource), neighbors) : [];
}

function unitProblems(path: string, text: string, neighbors: Neighbors): readonly ResourceProblem[] {
  // A unit outside systemd's directories can be linked.
  if (!path.includes("/systemd/") && !UNIT_SECTION.test(text)) return [];

  return [
    ...listSecrets(text.replace(/^\s*[#;].*/gm, "")).map((reference) =>
      problem(`every account can read ${reference} with systemctl show`, reference, IN_UNIT),
    ),
    ...listSecretArguments(path, text, neighbors).map(argumentProblem),
  ];
}

function cronProblems(text: string): readonly ResourceProblem[] {
  const lines = text.split("\n");
  const jobs = lines.filter((line) => /^\s*[\d*@]/.test(line));
  const assigned = new Set(lines.filter(containsSecret).map(assignedName));
  const passed = jobs.flatMap((job) => listPassedNames(["sh", "-c", job])).filter((name) => assigned.has(name));

  return [
    ...listSecrets(jobs.join("\n")).map((reference) =>
      problem(`every account can read ${reference} from a job's command line`, reference, IN_CRON_JOB),
    ),
    ...[...new Set(passed)].map(argumentProblem),
  ];
}

/** These are not refused, because an import has to take a project as it runs. */
function containerProblems(stack: ComposeSpec): readonly ResourceProblem[] {
  const model = modelOf(stack);
  const origin = model.origin?.();
  if (origin === undefined) return [];

  return model.services
    .filter(({ secrets }) => secrets.length > 0)
    .flatMap(({ name }) => {
      const service = composeMap(composeMap(origin.value.services)[name]);
      const environment = readEnvironment(service, { ...origin, directory: stack.directory });
      const findIn = (words: readonly string[], place: string, hint: string): readonly ResourceProblem[] => {
        if (hidesArguments(words)) return [];

        const values = listPassedNames(words).map((variable) => environment.get(variable) ?? "");
        return listSecrets([...words, ...values].join(" ")).map((reference) => {
          const message = `every account can read ${reference} from the ${place} of ${name}`;
          return { code: SECRET_PUBLISHED, severity: "warning", about: message, key: "source", message, hint };
        });
      };
      return [
        ...findIn([service.entrypoint, service.command].flatMap(wordsOf), "command line", IN_CONTAINER),
        ...findIn(healthCheckOf(service), "healthcheck", IN_HEALTH_CHECK),
      ];
    });
}

function wordsOf(command: ComposeValue | undefined): readonly string[] {
  return typeof command === "string" ? splitCommandLine(command) : composeList(command).map(asText);
}

function healthCheckOf(service: ComposeMap): readonly string[] {
  const { test, disable } = composeMap(service.healthcheck);
  if (isTrue(disable)) return [];

  const [form, ...words] = typeof test === "string" ? ["CMD-SHELL", test] : wordsOf(test);
  return form === "CMD-SHELL" ? ["sh", "-c", ...words] : words;
}

/** Lists the variables that a shell in this command line passes to a program as arguments. */
function listPassedNames(words: readonly string[]): readonly string[] {
  return listShellCalls(words)
    .filter((call) => !hidesArguments(call.words))
    .flatMap(({ variables }) => variables);
}

function hidesArguments(words: readonly string[]): boolean {
  return HIDES_ARGUMENTS.test(words.join(" "));
}

function listSecrets(text: string): readonly string[] {
  return secretReferences(text).map(withoutRevision);
}

function mayBeUnit(path: string): boolean {
  return UNIT_FILE.test(path) || DROP_IN.test(path) || quadletAt(path) !== null;
}

function writtenText(resource: DeclaredResource): string {
  const isStreamed = resource.marked === undefined && (resource.content?.size ?? 0) > MAX_INLINE_BYTES;
  if (isStreamed) return "";

  return resourceType(resource.spec.type).writes(resource).map(textOf).join("\n");
}

function textOf({ effect }: PathWrite): string {
  if (effect.kind === "lines") return effect.lines.join("\n");
  return effect.kind === "content" ? new TextDecoder().decode(effect.content.bytes()) : "";
}

/** Lists the variables with a secret that the commands in a unit or a drop-in get as arguments. */
function listSecretArguments(path: string, text: string, neighbors: Neighbors): readonly string[] {
  if (!text.includes("$")) return [];

  const commands = [...readUnitSettings(textContent(text))].filter(([key]) => key.includes(".Exec"));
  const expanded = new Set(commands.flatMap(([, values]) => values).flatMap(listExpandedNames));
  if (expanded.size === 0) return [];

  const unit = unitNameOf(path);
  const resources = neighbors();
  const patterns = resources
    .filter((resource) => unitNameOf(declaredPath(resource) ?? "") === unit)
    .flatMap((part) => environmentFiles(readUnitSettings(textContent(writtenText(part))), unit));
  const files = resources.filter((file) => patterns.some((pattern) => matchesGlob(declaredPath(file) ?? "", pattern)));
  return [...expanded].filter((name) => files.some((file) => assignsSecret(file, name)));
}

/** A drop-in belongs to the unit after which its directory is named. */
function unitNameOf(path: string): string {
  return path.replace(/\.d\/[^/]+\.conf$/, "").replace(/.*\//, "");
}

function assignsSecret(file: DeclaredResource, name: string): boolean {
  const value = asEnv(file.spec)?.vars[name];
  if (value !== undefined) return typeof value !== "string" || containsSecret(value);

  // Nothing is known of a secret that has whole lines, so the variable's name decides.
  const lines = file.marked === undefined ? [] : writtenText(file).split("\n").filter(containsSecret);
  return lines.some((line) => {
    const assigned = assignedName(line);
    return assigned === undefined ? isSecretName(name) : assigned === name;
  });
}

function assignedName(line: string): string | undefined {
  return /^\s*(\w+)\s*=/.exec(line)?.[1];
}

/** systemd expands `${NAME}` anywhere, and `$NAME` only as a word of its own. It leaves the others, and `$$`, to a shell. */
function listExpandedNames(command: string): readonly string[] {
  const text = command.replaceAll("$$", "");
  const words = text.replace(QUOTED, "_").split(/\s+/);
  return [
    ...Array.from(text.matchAll(/\$\{(\w+)\}/g), ([, name = ""]) => name),
    ...words.flatMap((word) => /^\$(\w+)$/.exec(word)?.[1] ?? []),
    ...listPassedNames(splitCommandLine(command.replaceAll("$$", () => "$"))),
  ];
}

function argumentProblem(name: string): ResourceProblem {
  return problem(`every account can read the secret in ${name} from the command line`, name, IN_ARGUMENTS);
}

function problem(message: string, about: string, hint: string): ResourceProblem {
  return { code: SECRET_PUBLISHED, ...ERROR_IF_NEW, about, key: "", message, hint };
}
