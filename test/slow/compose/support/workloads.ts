import { REGISTRY } from "./registry.ts";

/** An ordinary piece of software that a cautious rule might take for broken. */
export interface Workload {
  /** The workload before it has left data under the same stack's name. */
  readonly replacesDatabase?: true;
  readonly title: string;
  /** Shell that brings the node into the state that each version meets. */
  readonly before?: string;
  /** The keys of its role at a version, without the stack. */
  readonly role?: (version: number) => object;
  /** More keys of its stack. */
  readonly stack?: object;
  /** The resources below its stack. */
  readonly below?: (version: number) => readonly object[];
  /** The other files of its stack at a version. */
  readonly files?: (version: number) => Readonly<Record<string, string>>;
  /** The services of its stack at a version. */
  readonly services?: (version: number) => object;
  /** Shell that waits until the workload has done its unusual thing at that version, and fails if it does not work. */
  readonly proof: (version: number) => string;
}

const APP = `${REGISTRY}/app:1`;
const IDLE = "sleep 86400 & wait";
const until = (condition: string): string => `until ${condition}; do sleep 0.3; done`;

export function container(script: string, version: number, more: object = {}): object {
  const command = ["sh", "-c", `trap 'exit 0' TERM; ${script}`.replaceAll("$", "$$$$")];
  const environment = { VERSION: String(version) };
  return { image: APP, restart: "unless-stopped", stop_grace_period: "1s", command, environment, ...more };
}

export function unit(name: string, script: string, version: number, lines: string, user?: string): object[] {
  const directory = user === undefined ? "/etc/systemd/system" : "/etc/systemd/user";
  const content = `[Service]\nEnvironment=VERSION=${version}\nExecStart=/bin/sh -c '${script}'\n${lines}\n`;
  return [
    { type: "file", path: `${directory}/${name}.service`, content },
    { type: "systemd_unit", name: `${name}.service`, state: "started", user },
  ];
}

function containerWorker(title: string, script: string, more: object = {}): Workload {
  return {
    title: `a container that ${title}`,
    services: (version) => ({ worker: container(script, version, more) }),
    proof: (version) => `docker inspect work-worker-1 | grep -q VERSION=${version}
${until(`[ "$(docker inspect -f '{{.RestartCount}}' work-worker-1)" -gt 0 ]`)}`,
  };
}

function unitWorker(title: string, script: string, lines = "", user?: string): Workload {
  const systemctl =
    user === undefined
      ? "systemctl"
      : `runuser -u ${user} -- env XDG_RUNTIME_DIR=/run/user/$(id -u ${user}) systemctl --user`;
  return {
    title: `a service that ${title}`,
    role: (version) => ({ resources: unit("worker", script, version, `Restart=always\n${lines}`, user) }),
    proof: (version) => `${systemctl} show -P Environment worker | grep -q VERSION=${version}
${until(`[ "$(${systemctl} show -P NRestarts worker)" -gt 0 ] || ${systemctl} is-active worker | grep -q activating`)}`,
  };
}

/** Docker calls it unhealthy after three seconds, and it listens after twelve. */
export function migrating(version: number): object {
  const script = "sleep 12; echo $VERSION >/tmp/migrated; httpd -f -p 8000 -h /tmp & wait";
  const healthcheck = { test: "wget -qO- 127.0.0.1:8000/migrated", interval: "1s", retries: 2, start_period: "1s" };
  return container(script, version, { healthcheck });
}

function migration(title: string, others: (version: number) => object, stack: object = {}): Workload {
  return {
    title: `a slow migration ${title}`,
    role: () => ({ rollout: { health_timeout: "2m" } }),
    stack,
    services: (version) => ({ web: migrating(version), ...others(version) }),
    proof: (version) => `[ "$(docker exec work-web-1 wget -qO- 127.0.0.1:8000/migrated)" = ${version} ]
[ -z "$(docker ps -q --filter status=created)" ]`,
  };
}

const APACHE_MODULES = ["mpm_prefork", "authz_core", "proxy", "proxy_http"]
  .map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so\n`)
  .join("");

/** The images of `image-servers.sh`. Each passes requests on a port to `backend`, and is reloaded by a bare signal. */
export const PROXIES = {
  nginx: {
    image: "frontend:1",
    run: "kill -HUP 1",
    text: (port: number) =>
      `user root; pid /tmp/pid; error_log stderr; events {} http { server { listen ${port}; location / { proxy_pass http://backend:8000; } } }\n`,
  },
  haproxy: {
    image: "balancer:1",
    run: "kill -USR2 1",
    text: (port: number) =>
      `global\n maxconn 50\nlisten site\n bind :${port}\n timeout client 5s\n timeout server 5s\n timeout connect 1s\n server one backend:8000\n`,
  },
  apache: {
    image: "portal:1",
    run: "kill -USR1 1",
    text: (port: number) =>
      `${APACHE_MODULES}ServerName site\nUser #33\nGroup #33\nPidFile /tmp/pid\nErrorLog /dev/stderr\nListen ${port}\nProxyPass / http://backend:8000/\n`,
  },
};

export type ProxyName = keyof typeof PROXIES;

/** Version 2 adds a dependency of the backend, which starts first and takes the backend's address. */
export function behindProxy(name: ProxyName, version: number): object {
  const serve = "echo $VERSION >/tmp/version; httpd -f -p 8000 -h /tmp & wait";
  const { image } = PROXIES[name];
  return {
    backend: container(serve, version, version === 1 ? {} : { depends_on: ["queue"] }),
    ...(version > 1 && { queue: container(IDLE, version) }),
    web: { image, restart: "unless-stopped", depends_on: ["backend"], volumes: ["./conf:/conf:ro"] },
  };
}

const answers = (port: number, version: number): string =>
  `[ "$(docker exec work-web-1 wget -qO- 127.0.0.1:${port}/version)" = ${version} ]`;

function proxyWorkloads(name: ProxyName): readonly Workload[] {
  const { run, text } = PROXIES[name];
  const stack = { reload_with: { web: { run } } };
  return [
    {
      title: `a backend of ${name} under another name`,
      stack,
      files: () => ({ "conf/server": text(80) }),
      services: (version) => behindProxy(name, version),
      proof: (version) => answers(80, version),
    },
    {
      title: `the configuration of ${name} under another name`,
      stack,
      files: (version) => ({ "conf/server": text(80 + version) }),
      services: () => behindProxy(name, 1),
      proof: (version) => answers(80 + version, 1),
    },
  ];
}

/** A unit that runs this Perl. Version 1 listens on port 9101. */
function listener(title: string, code: (version: number) => string, proof: Workload["proof"]): Workload {
  const script = (version: number): string => `exec perl -MIO::Socket -e "${code(version)}; sleep"`;
  return {
    title: `a service that ${title}`,
    role: (version) => ({ resources: unit("worker", script(version), version, "") }),
    proof: (version) => `systemctl show -P Environment worker | grep -q VERSION=${version}\n${proof(version)}`,
  };
}

const listen = (port: number): string =>
  `@port = IO::Socket::INET->new(Listen => 1, ReuseAddr => 1, LocalPort => ${port})`;
const listensIf = (isExpected: boolean, port: number): string =>
  `[ ${isExpected ? "-n" : "-z"} "$(ss -Hlnt sport = :${port})" ]`;

const PORT_WORKLOADS: readonly Workload[] = [
  listener(
    "moves its port",
    (version) => listen(9100 + version),
    (version) => listensIf(true, 9100 + version),
  ),
  listener(
    "drops its metrics port",
    (version) => `@kept = ${listen(9100).replace("@port = ", "")}; ${version === 1 ? listen(9101) : ""}`,
    (version) => listensIf(version === 1, 9101),
  ),
  // It listens only after the health wait.
  listener(
    "starts slowly",
    (version) => `sleep ${version === 1 ? 0 : 15}; ${listen(9101)}`,
    () => listensIf(true, 9101),
  ),
  {
    title: "nginx that moves its port and its socket",
    role: (version) => ({
      resources: [
        {
          type: "file",
          path: "/etc/nginx/conf.d/work.conf",
          content: `server { listen 910${version}; listen unix:/run/work-${version}.sock; return 200 v${version}; }\n`,
          reloads: ["nginx.service"],
        },
        { type: "systemd_unit", name: "nginx.service", state: "started" },
      ],
    }),
    proof: (version) => `[ "$(curl -fsS http://127.0.0.1:910${version}/)" = v${version} ]`,
  },
  {
    title: "a container that moves its port",
    services: (version) => ({
      web: container(`echo $VERSION >/tmp/version; httpd -f -p 800${version} -h /tmp & wait`, version, {
        ports: [`9100:800${version}`],
      }),
    }),
    proof: (version) => `[ "$(curl -fsS http://127.0.0.1:9100/version)" = ${version} ]`,
  },
];

/** Each version of a database's workload has its own password, so a release is a rotation. */
export const PASSWORDS = { PASSWORD_1: "first-password", PASSWORD_2: "second-password" };

const SET_PASSWORD = `echo "alter user postgres password :'new'" | psql -U postgres -v ON_ERROR_STOP=1 -c '\\getenv new DB_PASSWORD' -f -`;

const postgres = (name: string, password: number): object => ({
  image: `${REGISTRY}/postgres:17`,
  restart: "unless-stopped",
  environment: { POSTGRES_PASSWORD: `$PASSWORD_${password}` },
  volumes: [`/srv/${name}:/var/lib/postgresql/data`, `/run/${name}:/var/run/postgresql`],
  healthcheck: { test: "pg_isready -h 127.0.0.1", interval: "1s", start_period: "60s" },
});

function database(
  name: string,
  title: string,
  others: (variable: string) => object,
  keys: Partial<Workload>,
): Workload {
  const { stack, ...rest } = keys;
  const env = Object.fromEntries(
    Object.keys(PASSWORDS).map((variable) => [variable, { secret_ref: `env:${variable}` }]),
  );
  return {
    title: `a database whose password ${title}`,
    stack: { env, ...stack },
    services: (version) => ({ [name]: postgres(name, version), ...others(`$PASSWORD_${version}`) }),
    proof: () => "docker exec work-app-1 wget -qO- 127.0.0.1:8000/cgi-bin/index.cgi | grep -q rows=0",
    ...rest,
  };
}

const clientOf = (host: string, password: string): object => ({
  app: { image: APP, restart: "unless-stopped", environment: { DB_HOST: host, DB_PASSWORD: password } },
});

const PASSWORD_WORKLOADS: readonly Workload[] = [
  database(
    "with-job",
    "a job sets",
    (password) => ({
      ...clientOf("with-job", password),
      password: {
        image: `${REGISTRY}/postgres:17`,
        environment: { DB_PASSWORD: password },
        depends_on: { "with-job": { condition: "service_healthy" } },
        volumes: ["/run/with-job:/var/run/postgresql"],
        command: ["sh", "-c", SET_PASSWORD],
      },
    }),
    { stack: { jobs: ["password"] } },
  ),
  database("with-command", "a command below the stack sets", (password) => clientOf("with-command", password), {
    replacesDatabase: true,
    below: (version) => [
      {
        type: "command",
        id: "set-password",
        run_on: ["compose:work"],
        env: { DB_PASSWORD: { secret_ref: `env:PASSWORD_${version}` }, SCRIPT: SET_PASSWORD },
        run: 'docker exec -e DB_PASSWORD work-with-command-1 sh -c "$SCRIPT"',
      },
    ],
  }),
  // A new value of that password is refused, which database-passwords.test.ts covers.
  database("unused", "nothing uses", () => ({}), {
    replacesDatabase: true,
    services: (version) => ({ unused: { ...postgres("unused", 1), labels: { release: `${version}` } } }),
    proof: (version) => `docker inspect -f '{{.Config.Labels.release}}' work-unused-1 | grep -qx ${version}`,
  }),
];

const AFTER_WEB = { depends_on: { web: { condition: "service_healthy" } } };
const HEALTHY = { healthcheck: { test: "true", interval: "1s" } };

export const WORKLOADS: readonly Workload[] = [
  containerWorker("ends after a time limit", "sleep 3; echo max-time reached"),
  containerWorker("has a health check and ends after a time limit", "sleep 5", { ...HEALTHY, restart: "always" }),
  containerWorker("sometimes ends at once", "[ -e /tmp/ran ] && rm /tmp/ran && exit; sleep 3; touch /tmp/ran"),
  unitWorker("ends after a time limit", "sleep 3"),
  unitWorker("pauses between its runs", "sleep 3", "RestartSec=1min 5s"),
  unitWorker("ends with a status that it calls a success", "sleep 3; exit 75", "SuccessExitStatus=75"),
  unitWorker("prepares each of its runs", "sleep 3", "ExecStartPre=/bin/sleep 2"),
  unitWorker("belongs to a user and ends after a time limit", "sleep 3", "RestartSec=1", "deploy"),
  migration("before its container listens", () => ({})),
  migration("for which another container waits", (version) => ({ queue: container(IDLE, version, AFTER_WEB) })),
  migration("under start_first", () => ({}), { start_first: ["web"] }),
  ...Object.keys(PROXIES).flatMap(proxyWorkloads),
  ...PORT_WORKLOADS,
  ...PASSWORD_WORKLOADS,
  {
    title: "an error that a command cures",
    role: (version) => ({
      resources: [
        { type: "command", run: `rmdir /srv/cured-${version}`, unless: `[ ! -d /srv/cured-${version} ]` },
        { type: "file", path: `/srv/cured-${version}`, content: "cured" },
        // This leaves the next version its obstacle.
        { type: "command", run: `mkdir /srv/cured-${version + 1}`, creates: `/srv/cured-${version + 1}` },
      ],
    }),
    proof: (version) => `grep -qx cured /srv/cured-${version}`,
  },
  {
    title: "a worker that a later step cures",
    before: `cd /etc/systemd/system
printf '[Service]\\nExecStart=/bin/sh -c "test -e /run/queue && sleep infinity"\\nRestart=always\\nRestartSec=3\\n' >starving.service
printf '[Service]\\nExecStart=/bin/sleep infinity\\nRuntimeDirectory=queue\\n' >queue.service
systemctl daemon-reload
systemctl stop queue starving
systemctl start starving
${until(`[ "$(systemctl show -P NRestarts starving)" -gt 1 ]`)}`,
    role: (version) => ({
      resources: [
        { type: "file", path: "/etc/queue-version", content: String(version) },
        ...["starving", "queue"].map((name) => ({ type: "systemd_unit", name: `${name}.service`, state: "started" })),
      ],
    }),
    proof: (version) => `grep -qx ${version} /etc/queue-version && systemctl -q is-active starving`,
  },
  {
    title: "a file that another program beside Apache reloads",
    stack: { reload_with: { web: { run: "cp /conf/page /tmp/page" } } },
    files: (version) => ({ "conf/server": PROXIES.apache.text(80), "conf/page": `${version}\n` }),
    services: () => behindProxy("apache", 1),
    proof: (version) => `${answers(80, 1)}\n[ ${version} = 1 ] || docker exec work-web-1 grep -qx ${version} /tmp/page`,
  },
];
