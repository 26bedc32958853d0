import * as z from "zod";
import { parseJson } from "../../kit/parse-json.ts";
import { abbreviateList } from "../../kit/text.ts";
import type { ProbeQuery } from "../../model/node/probe.ts";
import { contentText } from "../../model/text-content.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import type { DeclaredResource } from "../contract.ts";
import { declaredPath, isDeclaredPresent, wholeFileContent } from "./declared-path.ts";
import { LOGROTATE_FILE } from "./rotated-logs.ts";

/** Asks a program whether a file of its settings is in force. That takes time, so only a change of the file does it. */
export interface SettingsCheck {
  readonly query: ProbeQuery;
  /** Returns the warnings that follow from the answer. They may quote the file. */
  describe(lines: readonly string[]): readonly string[];
}

export function settingsCheckOf(resource: DeclaredResource, hasSecret: boolean): SettingsCheck | null {
  const key = declaredPath(resource);
  if (key === null || !isDeclaredPresent(resource)) return null;

  const reportAs = (program: string) => (hasSecret ? namePlaces(program, key) : quoteAs(program));
  if (UNIT_FILE.test(key)) return { query: { probe: UNIT_COMPLAINTS, key }, describe: reportAs("systemd") };
  if (LOGROTATE_FILE.test(key)) return { query: { probe: LOGROTATE_COMPLAINTS, key }, describe: reportAs("logrotate") };
  return key === DOCKER_SETTINGS ? containerLogCheck(resource) : null;
}

function quoteAs(program: string): SettingsCheck["describe"] {
  return (lines) => lines.slice(0, 3).map((line) => `${program} says: ${line}`);
}

/** A program may quote a part of a secret, which masking would not recognize. */
function namePlaces(program: string, path: string): SettingsCheck["describe"] {
  return (lines) => {
    const places = new Set(lines.map((line) => path + (/^\/[^\s:]+(:\d+)/.exec(line)?.[1] ?? "")));
    const reason = "its message is withheld, because the file has a secret";
    return places.size === 0 ? [] : [`${program} reports a problem in ${abbreviateList([...places])} (${reason})`];
  };
}

const UNIT_FILE =
  /^\/(etc|(usr\/(local\/)?)?lib)\/systemd\/system\/[^/]+\.(service|socket|timer|path|(auto)?mount|swap|slice|target)(\.d\/[^/]+\.conf)?$/;

/** systemd also reports on the units that these need, and may spell `/lib` as `/usr/lib`. */
const UNIT_COMPLAINTS = defineProbe({
  name: "unit-complaints",
  script: `rc_complaints=$(
for rc_key; do
rc_key=\${rc_key#*/systemd/system/}
shift
set -- "$@" "\${rc_key%.d/*}"
done
cd / && exec timeout 20 systemd-analyze verify --man=no -- "$@" 2>&1
)
case $rc_complaints in */systemd/system/*) ;; *) return 0 ;; esac
printf '%s\\n' "$rc_complaints" | while IFS= read -r rc_line; do
for rc_key; do
case $rc_line in *"\${rc_key#/usr}:"*) rc_answer "$rc_key" "$rc_line" ;; esac
done
done`,
  simulate: () => [],
});

/** A skipped log counts only if the whole configuration skips it too, because that may set `su` for all files. */
const LOGROTATE_COMPLAINTS = defineProbe({
  name: "logrotate-complaints",
  script: `command -v logrotate >/dev/null || return 0
rc_complaints=$(exec timeout 20 logrotate -d /etc/logrotate.conf 2>&1 </dev/null)
case $rc_complaints in *'error: '* | *ignoring*) ;; *) return 0 ;; esac
for rc_key; do
timeout 20 logrotate -d "$rc_key" 2>&1 </dev/null | while IFS= read -r rc_line; do
case $rc_line in
'error: skipping '*) case $rc_complaints in *"$rc_line"*) ;; *) continue ;; esac ;;
'error: '*"$rc_key"* | "warning: $rc_key:"*) ;;
*) continue ;;
esac
rc_answer "$rc_key" "\${rc_line#*: }"
done
done`,
  simulate: () => [],
});

const DOCKER_SETTINGS = "/etc/docker/daemon.json";

const CONTAINER_LOGS = defineProbe({
  name: "container-logs-settings",
  script: `systemctl -q is-active docker.service || return 0
timeout 20 docker ps -q | xargs -r timeout 20 docker container inspect -f '[{{json .Name}},{{json .HostConfig.LogConfig}}]' |
while IFS= read -r rc_line; do rc_answer "$1" "$rc_line"; done`,
  simulate: () => [],
});

const optionsSchema = z.record(z.string(), z.string()).nullish();
const defaultsSchema = z.object({ "log-driver": z.string().optional(), "log-opts": optionsSchema });
const containerSchema = z.tuple([z.string(), z.object({ Type: z.string(), Config: optionsSchema })]);

/** Docker copies its defaults into a container when it creates that. */
function containerLogCheck(resource: DeclaredResource): SettingsCheck | null {
  const content = wholeFileContent(resource);
  const defaults = content && defaultsSchema.safeParse(parseJson(contentText(content))).data;
  const driver = defaults?.["log-driver"];
  const options = Object.entries(defaults?.["log-opts"] ?? {});
  if (driver === undefined && options.length === 0) return null;

  const differs = ({ Type, Config }: z.output<typeof containerSchema>[1]): boolean => {
    const hasOtherDriver = driver !== undefined && driver !== Type;
    return hasOtherDriver || options.some(([key, value]) => Config?.[key] !== value);
  };

  const describe = (lines: readonly string[]): readonly string[] => {
    const containers = lines.map((line) => containerSchema.safeParse(parseJson(line)).data);
    const names = containers
      .filter((container) => container !== undefined)
      .filter(([, settings]) => differs(settings))
      .map(([name]) => name.slice(1));
    if (names.length === 0) return [];

    const rule = "a container gets them only when it is created, and only if it has none of its own";
    return [`the log settings of ${DOCKER_SETTINGS} are not in force for ${abbreviateList(names.sort())}: ${rule}`];
  };
  return { query: { probe: CONTAINER_LOGS, key: DOCKER_SETTINGS }, describe };
}
