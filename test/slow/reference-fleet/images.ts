import { fileURLToPath } from "node:url";
import { runProcess } from "../../fleet/run-process.ts";
import type { Registry } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";

export const GITEA = { old: "1.25.4", new: "1.25.5" };
export const CADDY = "2.11.2";

const PATHS = ["PATH=/usr/local/bin:/bin", "LD_LIBRARY_PATH=/usr/local/lib"];

const GIT = ["git", "git-upload-pack", "git-receive-pack"];

/** Like the official image, it writes its settings at the first start, and runs as the account git. */
const START_GITEA = `set -e
grep -q ^git: /etc/passwd || { echo git:x:1000:1000::/data:/bin/sh >>/etc/passwd; echo git:x:1000: >>/etc/group; }
[ -e /usr/bin/env ] || { mkdir -p /usr/bin; ln -s /bin/env /usr/bin/env; }
if [ ! -e /data/custom/conf/app.ini ]; then
  mkdir -p /data/custom/conf
  cat >/data/custom/conf/app.ini <<END
RUN_USER = git
[repository]
SCRIPT_TYPE = sh
[server]
DISABLE_SSH = true
[database]
DB_TYPE = postgres
HOST = db:5432
NAME = postgres
USER = postgres
PASSWD = $DB_PASSWORD
DB_RETRIES = 120
DB_RETRY_BACKOFF = 1s
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
END
  chown -R git:git /data
fi
exec su git -c "PATH=$PATH exec gitea web"`;

async function buildLayer(condaPackage: string, ...programs: string[]): Promise<string> {
  const prefix = await installCondaPackages([condaPackage]);
  if (prefix === null) throw new Error(`could not install ${condaPackage} from conda-forge with micromamba or conda`);

  const script = fileURLToPath(new URL("program-layer.sh", import.meta.url));
  const { code, stdout, stderr } = await runProcess(script, [prefix, ...programs], { timeoutMs: 600_000 });
  if (code !== 0) throw new Error(`could not pack ${condaPackage}: ${stderr}`);
  return stdout.trim();
}

/** Pushes every image of the reference fleet. */
export async function pushImages(registry: Registry): Promise<void> {
  await registry.pushPostgres("17");
  for (const tag of ["1", "2"]) await registry.pushApp(tag);

  await registry.pushLayer("caddy", CADDY, await buildLayer(`caddy=${CADDY}`, "caddy"), {
    Cmd: ["caddy", "run", "--config", "/etc/caddy/Caddyfile", "--adapter", "caddyfile"],
    Env: [...PATHS, "XDG_CONFIG_HOME=/config"],
  });

  for (const version of Object.values(GITEA))
    await registry.pushLayer("gitea", version, await buildLayer(`gitea=${version}`, "gitea", ...GIT), {
      Cmd: ["sh", "-c", START_GITEA],
      Env: [...PATHS, "GITEA_WORK_DIR=/data"],
    });
}
