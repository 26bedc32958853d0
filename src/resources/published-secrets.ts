import { quadletAt } from "../model/node/quadlet.ts";
import { withoutRevision } from "../model/secret/managed-secret.ts";
import { isSecretName } from "../model/secret/secret.ts";
import { textContent } from "../model/text-content.ts";
import { containsSecret, secretReferences } from "../templates/jinja/secret-marks.ts";
import { type ComposeSpec, modelOf } from "./compose/compose-spec.ts";
import { presentStack } from "./compose/find-stack.ts";
import { composeMap } from "./compose/project/compose-value.ts";
import type { DeclaredResource, ResourceProblem } from "./contract.ts";
import { asEnv } from "./env/env-spec.ts";
import { resourceType } from "./index.ts";
import type { PathWrite } from "./path-write.ts";
import { declaredPath } from "./paths/declared-path.ts";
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
const IN_CONTAINER = "Pass it under environment or secrets, or the audit fails. Rotate it if it was deployed.";

/** Finds the secrets that every account can read through `systemctl show` or `ps`, whatever the mode of their file. */
export function publishedSecretProblems(
  resource: DeclaredResource,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const stack = presentStack(resource);
  if (stack) return containerProblems(stack);

  const path = declaredPath(resource);
  if (path === null) return [];
  if (CRON_TABLE.test(path)) return cronProblems(writtenText(resource));
  return mayBeUnit(path) ? unitProblems(path, writtenText(resource), siblings) : [];
}

function unitProblems(path: string, text: string, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  // A unit outside systemd's directories can be linked.
  if (!path.includes("/systemd/") && !UNIT_SECTION.test(text)) return [];

  return [
    ...listSecrets(text.replace(/^\s*[#;].*/gm, "")).map((reference) =>
      problem(`every account can read ${reference} with systemctl show`, reference, IN_UNIT),
    ),
    ...listSecretArguments(path, text, siblings).map((name) =>
      problem(`every account can read the secret in ${name} from the command line`, name, IN_ARGUMENTS),
    ),
  ];
}

function cronProblems(text: string): readonly ResourceProblem[] {
  const jobs = text.split("\n").filter((line) => /^\s*[\d*@]/.test(line));
  return listSecrets(jobs.join("\n")).map((reference) =>
    problem(`every account can read ${reference} from a job's command line`, reference, IN_CRON_JOB),
  );
}

/** These are not refused, because an import has to take a project as it runs. */
function containerProblems(stack: ComposeSpec): readonly ResourceProblem[] {
  const { services, origin } = modelOf(stack);
  const definitions = composeMap(origin?.().value.services);
  return services.flatMap(({ name }) => {
    const { entrypoint, command } = composeMap(definitions[name]);
    const line = [entrypoint ?? [], command ?? []].flat().join(" ");
    if (HIDES_ARGUMENTS.test(line)) return [];

    return listSecrets(line).map((reference): ResourceProblem => {
      const message = `every account can read ${reference} from the command line of ${name}`;
      return { code: SECRET_PUBLISHED, severity: "warning", key: "source", message, hint: IN_CONTAINER };
    });
  });
}

function listSecrets(text: string): readonly string[] {
  return secretReferences(text).map(withoutRevision);
}

function mayBeUnit(path: string): boolean {
  return UNIT_FILE.test(path) || DROP_IN.test(path) || quadletAt(path) !== null;
}

function writtenText(resource: DeclaredResource): string {
  return resourceType(resource.spec.type).writes(resource).map(textOf).join("\n");
}

function textOf({ effect }: PathWrite): string {
  if (effect.kind === "lines") return effect.lines.join("\n");
  return effect.kind === "content" ? new TextDecoder().decode(effect.content.bytes()) : "";
}

/** Lists the variables with a secret that the commands in a unit or a drop-in get as arguments. */
function listSecretArguments(path: string, text: string, siblings: readonly DeclaredResource[]): readonly string[] {
  if (!text.includes("$")) return [];

  const commands = [...readUnitSettings(textContent(text))].filter(([key]) => key.includes(".Exec"));
  const expanded = new Set(commands.flatMap(([, values]) => values).flatMap(listExpandedNames));

  const unit = unitNameOf(path);
  const patterns = siblings
    .filter((sibling) => unitNameOf(declaredPath(sibling) ?? "") === unit)
    .flatMap((part) => environmentFiles(readUnitSettings(textContent(writtenText(part))), unit));
  const files = siblings.filter((file) => patterns.some((pattern) => matchesGlob(declaredPath(file) ?? "", pattern)));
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
    const assigned = /^\s*(\w+)\s*=/.exec(line)?.[1];
    return assigned === undefined ? isSecretName(name) : assigned === name;
  });
}

/** systemd expands `${NAME}` anywhere, and `$NAME` only as a word of its own. `$$` is a dollar sign. */
function listExpandedNames(command: string): readonly string[] {
  const text = command.replaceAll("$$", "");
  const words = text.replace(QUOTED, "_").split(/\s+/);
  return [
    ...Array.from(text.matchAll(/\$\{(\w+)\}/g), ([, name = ""]) => name),
    ...words.flatMap((word) => /^\$(\w+)$/.exec(word)?.[1] ?? []),
  ];
}

function problem(message: string, about: string, hint: string): ResourceProblem {
  return { code: SECRET_PUBLISHED, severity: "warning", isErrorIfNew: true, about, key: "", message, hint };
}
