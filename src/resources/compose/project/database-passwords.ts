import { contentText } from "../../../model/text-content.ts";
import { secretReferences } from "../../../templates/jinja/secret-marks.ts";
import { asText, type ComposeMap, composeList, composeMap } from "./compose-value.ts";
import { evaluateDotenv, parseDotenv } from "./dotenv.ts";
import { type Project, variableFilesOf } from "./service-inputs.ts";
import type { DatabasePassword } from "./stack-model.ts";

/** The images that take their password from a variable only while their data directory is empty. */
export const SETS_PASSWORD_ONCE = /postgres|postgis|pgvect|pgauto|timescale|mysql|mariadb|percona|mssql|mongo|rabbitmq/;

/** These vendors' images have the same variables, and set the password at every start. */
const SETS_PASSWORD_ALWAYS = /(^|[/.])(sclorg|centos\d*|rhel\d*|rhscl|redhat|fedora)[/.]/;

/** Lists the variables of a database that have a secret, also through `NAME_FILE`. */
export function readPasswords(service: ComposeMap, image: string, project: Project): readonly DatabasePassword[] {
  if (!SETS_PASSWORD_ONCE.test(image)) return [];

  const environment = withFileContents(readEnvironment(service, project), service, project);
  const maySetItself =
    SETS_PASSWORD_ALWAYS.test(image) ||
    service.entrypoint !== undefined ||
    /init[-_]file/.test(JSON.stringify(service.command ?? ""));

  return [...environment]
    .filter(([variable, value]) => /^[A-Za-z_]\w*$/.test(variable) && secretReferences(value).length > 0)
    .map(([variable, value]) => ({ variable, value, login: maySetItself ? null : loginOf(variable, environment) }));
}

function loginOf(variable: string, environment: ReadonlyMap<string, string>): DatabasePassword["login"] {
  if (variable === "POSTGRES_PASSWORD")
    return { client: "postgres", user: environment.get("POSTGRES_USER") || "postgres" };
  if (/^(MARIADB|MYSQL)_ROOT_PASSWORD$/.test(variable)) return { client: "mysql", user: "root" };

  const user = environment.get("MARIADB_USER") || environment.get("MYSQL_USER");
  return user && /^(MARIADB|MYSQL)_PASSWORD$/.test(variable) ? { client: "mysql", user } : null;
}

/** Returns the variables of a service's containers, with marks in place of secrets. */
export function readEnvironment(
  service: ComposeMap,
  { directory, files, variables }: Pick<Project, "directory" | "files" | "variables">,
): ReadonlyMap<string, string> {
  const readFile = (path: string): ReadonlyMap<string, string> => {
    if (path === `${directory}/.env`) return variables;

    const content = files.get(path)?.content;
    const text = content === undefined ? "" : contentText(content);
    const dotenv = parseDotenv(text);
    return typeof dotenv === "number" ? new Map() : evaluateDotenv(text, dotenv, (name) => variables.get(name));
  };

  const filed = variableFilesOf(service).flatMap(({ key, path }) => (key === "env_file" ? [...readFile(path)] : []));
  const stated = Object.entries(composeMap(service.environment)).map(
    ([name, value]) => [name, value === null ? (variables.get(name) ?? "") : asText(value)] as const,
  );
  return new Map([...filed, ...stated]);
}

/** Gives `NAME` the content of the Compose secret that `NAME_FILE` names, as the images do. */
function withFileContents(
  environment: ReadonlyMap<string, string>,
  service: ComposeMap,
  { value, files, variables }: Project,
): ReadonlyMap<string, string> {
  const contents = new Map<string, string>();
  for (const entry of composeList(service.secrets)) {
    const source = asText(typeof entry === "string" ? entry : composeMap(entry).source);
    const target = asText(composeMap(entry).target) || source;
    const secret = composeMap(composeMap(value.secrets)[source]);
    const file = files.get(asText(secret.file))?.content;
    const text = file === undefined ? variables.get(asText(secret.environment)) : contentText(file);
    if (text !== undefined) contents.set(target.startsWith("/") ? target : `/run/secrets/${target}`, text);
  }

  const read = [...environment].flatMap(([name, path]) => {
    const text = name.endsWith("_FILE") ? contents.get(path) : undefined;
    return text === undefined ? [] : [[name.replace(/_FILE$/, ""), text.replace(/\n+$/, "")] as const];
  });
  return new Map([...environment, ...read]);
}
