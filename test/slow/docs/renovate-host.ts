import { copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFailed } from "vitest";
import { runProcess } from "../../fleet/run-process.ts";
import { startComposeFleet } from "../compose/support/compose-fleet.ts";
import { sh } from "../compose/support/docker-node.ts";
import { LOGIN } from "../compose/support/registry.ts";
import { installCondaPackages } from "../conda-packages.ts";

const VERSION = "44.121.2";

/** The registry, as Renovate reaches it. */
export const IMAGES = "127.0.0.1:5000";

const START_GITEA = `install -d -o deploy /srv/gitea /srv/gitea/custom /srv/gitea/custom/conf
install -o deploy /dev/stdin /srv/gitea/custom/conf/app.ini <<'END'
[server]
ROOT_URL = http://127.0.0.1:3000/
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
END
systemd-run -q --uid deploy /opt/gitea -w /srv/gitea web
until curl -so /dev/null http://127.0.0.1:3000/; do sleep 0.2; done
cd /srv/gitea
runuser -u deploy -- /opt/gitea -w /srv/gitea admin user create --username bot --email bot@example.org \\
  --random-password --must-change-password=false --access-token`;

async function run(words: readonly string[], env: NodeJS.ProcessEnv): Promise<string> {
  const { code, stdout, stderr } = await runProcess(words[0], words.slice(1), { env, timeoutMs: 1_200_000 });
  if (code !== 0) throw new Error(`${words.join(" ")}: exit ${code}\n${stdout}${stderr}`);
  return stdout;
}

/** Returns the directory of Renovate's programs. */
async function installRenovate(PATH: string): Promise<string> {
  const prefix = join(homedir(), `.cache/rollcall-tools/renovate-${VERSION}`);
  const marker = join(prefix, ".complete");
  if (!existsSync(marker)) {
    const options = ["--prefix", prefix, "--ignore-scripts", "--no-audit", "--no-fund"];
    await run(["npm", "install", ...options, `renovate@${VERSION}`], { ...process.env, PATH });
    writeFileSync(marker, "");
  }
  return join(prefix, "node_modules/.bin");
}

/** Boots a node with Gitea and a registry. Renovate runs in that node's network, which has no route out. */
export async function startRenovateHost() {
  const tools = await installCondaPackages(["gitea=1.25.5", "nodejs=24"]);
  if (tools === null) throw new Error("could not install Gitea and Node.js from conda-forge with micromamba or conda");
  const programs = await installRenovate(`${tools}/bin:${process.env.PATH}`);

  const fleet = await startComposeFleet("renovate", 0, ["git"]);
  const node = fleet.registryNode;
  copyFileSync(`${tools}/bin/gitea`, `${node.root}/opt/gitea`);
  const created = await sh(node, START_GITEA).catch(async (error) => {
    await fleet.stop();
    throw error;
  });
  const [token] = /\b[0-9a-f]{40}\b/.exec(created);

  const home = mkdtempSync(join(tmpdir(), "rollcall-renovate-"));
  const hostRules = [
    {
      matchHost: "127.0.0.1",
      hostType: "docker",
      insecureRegistry: true,
      username: LOGIN.user,
      password: LOGIN.password,
    },
  ];
  const settings = {
    platform: "gitea",
    endpoint: "http://127.0.0.1:3000",
    token,
    hostRules,
    gitAuthor: "Bot <bot@example.org>",
    fetchChangeLogs: "off",
  };

  // The git that comes with Gitea drops Renovate's token in a push, so only Node.js is taken from there.
  const { PATH } = process.env;
  const runOffline = (program: string, words: readonly string[], env = {}) =>
    run(["nsenter", `--net=${dirname(node.root)}/ns/net`, `${tools}/bin/node`, join(programs, program), ...words], {
      PATH,
      HOME: home,
      ...env,
    });

  return {
    registry: fleet.registry,

    /** Each run gets an empty cache, because Renovate would remember digests for half an hour. */
    async renovate(repositories: readonly string[]): Promise<void> {
      const baseDir = mkdtempSync(join(home, "run-"));
      const RENOVATE_CONFIG = JSON.stringify({ ...settings, baseDir });
      const log = await runOffline("renovate", repositories, { RENOVATE_CONFIG, LOG_LEVEL: "debug" });
      onTestFailed(() => void process.stderr.write(log));
    },

    validate(configuration: object): Promise<string> {
      writeFileSync(join(home, "renovate.json"), JSON.stringify(configuration));
      return runOffline("renovate-config-validator", ["--strict", "--no-global", join(home, "renovate.json")]);
    },

    /** Calls Gitea's API. A request with a body is a POST. */
    async gitea(path: string, body?: object) {
      const response = await fetch(`http://${node.address}:3000/api/v1/${path}`, {
        method: body === undefined ? "GET" : "POST",
        headers: { authorization: `token ${token}`, "content-type": "application/json" },
        body: JSON.stringify(body),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
      return JSON.parse(text || "null");
    },

    async stop(): Promise<void> {
      await fleet.stop();
      rmSync(home, { recursive: true });
    },
  };
}
