import { baseName, directoryOf, isWithin } from "../../../kit/paths.ts";
import { resolvePath } from "../../../resources/compose/project/compose-value.ts";
import type { ContainerCommand, ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import type { MainProcess } from "../../../shell/queries/main-processes.ts";

export interface ReloadCommands {
  readonly validate: ContainerCommand;
  readonly run: ContainerCommand;
}

/** The commands, or why a reload might not load what a restart would. */
export type ProposedReload = ReloadCommands | string;

/** The text of each file that a service gets from its stack, by its path in the container. */
type MountedFiles = ReadonlyMap<string, string>;

interface ProxyReload extends ReloadCommands {
  readonly configuration: string;
}

const PROXIES = new Map<string, (process: MainProcess, files: MountedFiles) => ProxyReload | string>([
  ["caddy", reloadCaddy],
  ["nginx", reloadNginx],
  ["haproxy", reloadHaproxy],
]);

/**
 * Derives `reload_with` from a proxy's arguments, and returns null for other services. It tries no command, because
 * validators write files. `shipped` has the texts of the stack's files, by their paths on the node.
 */
export function proposeReload(
  { mounts }: Pick<ServiceModel, "mounts">,
  process: MainProcess,
  shipped: ReadonlyMap<string, string>,
): ProposedReload | null {
  const derive = PROXIES.get(process.program);
  const binds = mounts.filter(({ kind }) => kind === "path" || kind === "shipped");
  if (derive === undefined || binds.length === 0) return null;

  const filesOf = ({ source, target }: ServiceModel["mounts"][number]): readonly (readonly [string, string])[] =>
    [...shipped]
      .filter(([path]) => isWithin(path, source))
      .map(([path, text]) => [target + path.slice(source.length), text]);
  const files = new Map(binds.flatMap(filesOf));
  const reload = derive(process, files);
  if (typeof reload === "string") return reload;

  const { configuration, validate, run } = reload;
  const isConfiguration = (path: string): boolean =>
    path === configuration || isWithin(path, directoryOf(configuration));
  const settings = [...files].filter(([path]) => isConfiguration(path)).map(([, text]) => text);
  if (settings.length === 0) return "its configuration is not among the stack's files";

  const [first, second] = process.launcher.map(baseName);
  if (first === process.program) return { validate, run };
  if (first === "env") return "env gives it variables that a reload would lack; move them under environment";

  // The official images of nginx and HAProxy have this script. Caddy's reload would lack the variables that one exports.
  const isUsualScript = first === "docker-entrypoint.sh" && (second === process.program || second?.startsWith("-"));
  if (!isUsualScript || process.program === "caddy") return "a script starts it, and may prepare its configuration";

  const unread = binds
    .filter((mount) => filesOf(mount).length > 0)
    .find(({ target }) => !isConfiguration(target) && !settings.some((text) => text.includes(target)));
  return unread === undefined ? { validate, run } : `its entrypoint may read ${unread.target}`;
}

/** Returns the values of an option, which may follow it as a word or after `=`. */
function valuesOf(words: readonly string[], ...names: readonly string[]): readonly string[] {
  const split = words.flatMap((word) => /^(--?\w+)=(.*)$/.exec(word)?.slice(1) ?? word);
  return split.filter((_, index) => names.includes(split[index - 1] ?? ""));
}

function reloadCaddy({ words, directory }: MainProcess, files: MountedFiles): ProxyReload | string {
  const [program = "", command] = words;
  if (command !== "run") return "it does not use caddy run, so a reload could drop its routes";

  const option = words.find((word) => /^-(-?(resume|watch|envfile)|[rw])(=|$)/.test(word));
  if (option !== undefined) return `it runs with ${option.replace(/=.*/, "")}`;

  const configuration = resolvePath(valuesOf(words, "--config", "-config", "-c").at(-1) ?? "Caddyfile", directory);
  if (!files.has(configuration)) return "its configuration is not among the stack's files";

  const adminOff = /^[\s{]*admin\s+["']?(off\b|\{\$)|"admin"\s*:\s*\{[^}]*"disabled"\s*:\s*true/m;
  if ([...files.values()].some((text) => adminOff.test(text))) return "its admin endpoint may be off";

  const adapter = valuesOf(words, "--adapter", "-adapter", "-a").flatMap((name) => ["--adapter", name]);
  const options = ["--config", configuration, ...adapter];
  return {
    configuration,
    validate: [program, "validate", ...options],
    run: [program, "reload", "--force", ...options],
  };
}

/** The master replaces its arguments with one title, in which the value of `-g` ends at the last semicolon. */
function reloadNginx({ words: title }: MainProcess): ProxyReload | string {
  const [, line] = /^nginx: master process (.*)$/.exec(title.join(" ")) ?? [];
  if (line === undefined) return "it has no master process";

  const [written = "", directives = ""] = / -g (.*;)/.exec(line) ?? [];
  const [program = "", ...options] = line.replace(written, "").trim().split(" ");
  const globals = /^(daemon off;)?$/.test(directives) ? [] : ["-g", directives];

  const prefix = valuesOf(options, "-p").at(-1) ?? "/etc/nginx";
  const configuration = resolvePath(valuesOf(options, "-c").at(-1) ?? "/etc/nginx/nginx.conf", prefix);
  const command = [program, ...options, ...globals];
  return { configuration, validate: [...command, "-t"], run: [...command, "-s", "reload"] };
}

function reloadHaproxy({ words, directory }: MainProcess): ProxyReload | string {
  if (!words.includes("-W")) return "it runs without -W, and so ignores the signal for a reload";

  const paths = valuesOf(words, "-f").map((path) => resolvePath(path, directory));
  const [configuration] = paths;
  if (configuration === undefined || words.includes("--")) return "it does not name all of its files with -f";

  const validate = [words[0] ?? "", "-c", ...paths.flatMap((path) => ["-f", path])];
  return { configuration, validate, run: "kill -USR2 1" };
}
