import { quadletAt } from "../model/node/quadlet.ts";
import { withoutRevision } from "../model/secret/managed-secret.ts";
import { textContent } from "../model/text-content.ts";
import { secretReferences } from "../templates/jinja/secret-marks.ts";
import type { DeclaredResource, ResourceProblem } from "./contract.ts";
import { asEnv } from "./env/env-spec.ts";
import { resourceType } from "./index.ts";
import type { PathWrite } from "./path-write.ts";
import { declaredPath } from "./paths/declared-path.ts";
import { environmentFiles, matchesGlob, readUnitSettings } from "./unit-settings.ts";

export const SECRET_PUBLISHED = "secret-published";

const UNIT_FILE = /\.(service|socket|timer|mount|automount|swap|path|target|slice)$/;
const DROP_IN = /\/systemd\/((system|user)[^/]*\/[^/]+\.d\/[^/]+|(system|user)(\.conf\.d\/[^/]+)?)\.conf$/;
const UNIT_SECTION = /^\s*\[(Unit|Service|Socket|Mount)\]/m;

const QUOTED = /'[^']*'|"[^"]*"/g;

const IN_UNIT =
  "Put it into an env resource, and name that file in EnvironmentFile=. For a mount, use a file of credentials. Rotate it if it was deployed.";
const IN_ARGUMENTS = "Let the program read the variable itself, or a file. Rotate it if it was deployed.";

/** Finds the secrets that a unit gives to every account, whatever the mode of its file, through `systemctl show` or `ps`. */
export function publishedSecretProblems(
  resource: DeclaredResource,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  const path = declaredPath(resource);
  if (path === null || !mayBeUnit(path)) return [];

  const text = resourceType(resource.spec.type).writes(resource).map(textOf).join("\n");
  // A unit outside systemd's directories can be linked.
  if (!path.includes("/systemd/") && !UNIT_SECTION.test(text)) return [];

  const inserted = secretReferences(text.replace(/^\s*[#;].*/gm, "")).map(withoutRevision);
  return [
    ...inserted.map((reference) =>
      problem(`every account can read ${reference} with systemctl show`, reference, IN_UNIT),
    ),
    ...listSecretArguments(path, text, siblings).map((name) =>
      problem(`every account can read the secret in ${name} from the command line`, name, IN_ARGUMENTS),
    ),
  ];
}

function mayBeUnit(path: string): boolean {
  return UNIT_FILE.test(path) || DROP_IN.test(path) || quadletAt(path) !== null;
}

function textOf({ effect }: PathWrite): string {
  if (effect.kind === "lines") return effect.lines.join("\n");
  return effect.kind === "content" ? new TextDecoder().decode(effect.content.bytes()) : "";
}

/** Lists the variables with a secret that a unit's commands get as arguments. */
function listSecretArguments(path: string, text: string, siblings: readonly DeclaredResource[]): readonly string[] {
  if (!text.includes("$")) return [];

  const settings = readUnitSettings(textContent(text));
  const patterns = environmentFiles(settings, path.slice(path.lastIndexOf("/") + 1));
  const secrets = siblings
    .flatMap(({ spec }) => asEnv(spec) ?? [])
    .filter((env) => patterns.some((pattern) => matchesGlob(env.path, pattern)))
    .flatMap(({ vars }) => Object.entries(vars))
    .filter(([, value]) => typeof value !== "string" || secretReferences(value).length > 0)
    .map(([name]) => name);

  const commands = [...settings].filter(([key]) => key.startsWith("Service.Exec")).flatMap(([, values]) => values);
  const expanded = new Set(commands.flatMap(listExpandedNames));
  return secrets.filter((name) => expanded.has(name));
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
