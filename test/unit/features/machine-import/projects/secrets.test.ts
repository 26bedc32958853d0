// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables
import { describe, expect, it } from "vitest";
import { isHarmlessValue } from "../../../../../src/features/machine-import/projects/harmless-value.ts";
import { composeFile, importMachine, NEW_FLEET } from "./imported-machine.ts";

describe("a variable", () => {
  it.each([
    "TZ=Europe/Berlin",
    "POSTGRES_USER=shop",
    "DB_HOST=db.example.org",
    "BROKER=db:5432",
    "PUID=1000",
    "PUBLIC_URL=https://shop.example.org",
    "REDIS_URL=redis://cache:6379/0",
    "ADMIN_EMAIL=ops@example.org",
    "DB_PASSWORD_FILE=/run/secrets/db",
    "PASSWORD_MIN_LENGTH=12",
    "ALLOW_EMPTY_PASSWORD=yes",
    "TRUSTED_PROXIES=10.0.0.0/8, 172.16.0.0/12",
    "WHATEVER=",
    "RUN_AS_USER=1000:1000",
    "APP_IMAGE=ghcr.io/acme/app:1",
  ])("stays readable in %s", (line) => {
    const [name, value] = line.split(/=(.*)/);
    expect(isHarmlessValue(name, value, ["db"])).toBe(true);
  });

  it.each([
    "FLAVOUR=correcthorse",
    "DOOR=4821",
    "PIN=123",
    "DB_PASSWORD=postgres",
    "DB_PASSWORD=db",
    "APP_KEY=production",
    "SECRET_PATH=/letmein",
    "DATABASE_URL=postgres://shop:letmein@db/shop",
    "REDIS_URL=redis://:letmein@cache",
    "NOTIFY_URL=https://ntfy.example.org/my-topic",
    "API_URL=https://example.org/?k=letmein",
    "SMTP_USER=3f2b8c1e-7a4d-4e9b-a1c2-9d8e7f6a5b4c",
    "SMB_USER=bob:letmein",
    "BUCKET_NAME=x8Kq2LmZ9vR4",
  ])("is encrypted in %s", (line) => {
    const [name, value] = line.split(/=(.*)/);
    expect(isHarmlessValue(name, value, ["db"])).toBe(false);
  });
});

/** Each case hides `opensesame`, or the parts `open` and `sesame`. */
const HIDDEN: readonly (readonly [place: string, service: string, files?: Record<string, string>])[] = [
  ["in .env", "environment: [FLAVOUR]", { ".env": "FLAVOUR=opensesame\n" }],
  ["in .env, where nothing uses it", "", { ".env": "export FLAVOUR = 'open$sesame' # mine\n" }],
  ["in .env, through another variable", "", { ".env": "A=opensesame\nDB_NAME=${A}\n" }],
  ["in an env_file", "env_file: app.env", { "app.env": "FLAVOUR=opensesame\n" }],
  ["in an env_file with CRLF", "env_file: app.env", { "app.env": 'A=1\r\nFLAVOUR="open\r\nsesame"\r\n' }],
  ["after a dollar sign in an env_file", "env_file: app.env", { "app.env": "FLAVOUR=open$sesame\n" }],
  ["after a hash in a raw env_file", "env_file: [{ path: a.env, format: raw }]", { "a.env": "A='open #sesame\n" }],
  ["in a comment of an env_file", "env_file: app.env", { "app.env": "# DB_PASSWORD=opensesame\n" }],
  ["beside a reference", "env_file: a.env", { ".env": "U=1\n", "a.env": "URL=db://${U}:opensesame@db\n" }],
  ["with an at sign, beside a reference", "environment: { A: 'db://me:open@sesame@${HOST:-db}/a' }"],
  ["in an address without a scheme", "environment: { A: 'me:opensesame@tcp(${HOST:-db})/a' }"],
  ["in a query", "environment: { A: 'db://${HOST:-db}/a?password=opensesame' }"],
  ["in a map under environment", "environment: { flavour: opensesame }"],
  ["in a list under environment", "environment:\n  - 'flavour=open sesame'"],
  ["with an escaped dollar sign", 'environment: { FLAVOUR: "open$$sesame" }'],
  ["with an unescaped dollar sign", "environment: { FLAVOUR: open$sesame }"],
  ["in a block", "environment:\n  FLAVOUR: |\n    open\n    sesame\n  OTHER: 1"],
  ["in a default", 'environment: { A: "${FLAVOUR:-opensesame}" }'],
  ["in a default of a command", 'command: "serve ${FLAVOUR:-opensesame}"'],
  ["behind an anchor", "x-base: &base { flavour: opensesame }\nenvironment: { <<: *base }"],
  ["behind an unused anchor", "x-base: &base { FLAVOUR: opensesame }"],
  ["in a comment", "# - DB_PASSWORD=opensesame"],
  ["in a command", "command: redis-server --requirepass opensesame"],
  ["in a command that is a list", "command: [redis-server, --requirepass, opensesame]"],
  ["in a URL of a command", "command: [serve, 'redis://:opensesame@cache']"],
  ["in a health check, as a copy", "healthcheck: { test: check opensesame }", { ".env": "FLAVOUR=opensesame\n" }],
  ["in a mounted script", "volumes: [./a.sh:/a.sh:ro]", { "a.sh": "redis-cli -a opensesame ping\n" }],
  ["in a mounted list", "volumes: [./a:/a:ro]", { a: 'CMD ["redis-cli", "-a", "opensesame"]\n' }],
  [
    "in a mounted file, as a copy from a list",
    "command: [sshpass, -p, opensesame]\nvolumes: [./a:/a:ro]",
    { a: "opensesame" },
  ],
  ["in a command, as a copy from a string", "command: serve --requirepass opensesame\nentrypoint: [check, opensesame]"],
  ["in a list, behind an anchor", "x-word: &word opensesame\ncommand: [redis-cli, -a, *word]"],
  ["in a list, with a space", "command: [redis-cli, -a, open sesame]"],
  ["in a list, as a default", 'command: [redis-cli, -a, "${MODE:-opensesame}"]'],
  ["in a string, with a space", "command: 'redis-cli -a ''open sesame'' ping'"],
  ["in a string, with escaped quotes", 'command: "sh -c \'redis-cli -a \\"open sesame\\" ping\'"'],
  ["in a label", "labels: ['auth.users=me:$$apr1$$open$$sesame']"],
  ["in a mounted file", "volumes: [./a.conf:/a.conf:ro]", { "a.conf": "password = opensesame\n" }],
  ["in a mounted file, as a copy", "volumes: [./a:/a:ro]", { a: "opensesame", ".env": "FLAVOUR=opensesame\n" }],
  ["in a private file", "volumes: [./private:/a:ro]", { private: "opensesame" }],
  ["in a file in a private directory", "volumes: [./private/a:/a:ro]", { "private/a": "opensesame" }],
];

it.each(HIDDEN)("a secret %s is neither committed nor shown", async (_place, service, files = {}) => {
  const modes = Object.keys(files).some((name) => name.startsWith("private")) ? { private: "0700" } : {};
  const { projects, plain } = await importMachine({ files: { "compose.yaml": composeFile(service), ...files }, modes });
  expect(projects[0], JSON.stringify(projects)).toMatchObject({ status: "imported" });
  expect(plain).not.toMatch(/sesame/);
});

/** The words of commands that have a password. Those of curl cover the forms that gitleaks' two rules for it know. */
const COMMANDS = [
  "redis-cli -a opensesame ping",
  "/usr/bin/valkey-cli --no-auth-warning -a opensesame ping",
  "redis-cli --pass opensesame ping",
  "mysqladmin ping -uroot -popensesame",
  "mariadb-admin ping --password=opensesame",
  "mongosh -u root -p opensesame",
  "mosquitto_sub -u bob -P opensesame -t up",
  "/opt/mssql-tools/bin/sqlcmd -U sa -P opensesame",
  "ldapsearch -D cn=admin -w opensesame",
  "sshpass -p opensesame ssh backup",
  "curl -u bob:opensesame localhost",
  "curl http://localhost -fsu bob:opensesame",
  "curl -ubob:opensesame http://localhost",
  "curl --user=bob:opensesame http://localhost",
  "curl -u :opensesame http://localhost",
  "curl -u opensesame: http://localhost",
  "curl -H apikey:opensesame http://localhost",
  "curl -H Authorization:opensesame http://localhost",
  "curl -H X-Api-Key:opensesame http://localhost",
  "curl -H Authorization:_Bearer_opensesame http://localhost",
  "wget --header=Authorization:_Basic_opensesame http://localhost",
  "smbclient -U bob%opensesame -L localhost",
  "mc alias set local http://minio:9000 admin opensesame",
  "htpasswd -bc /etc/users admin opensesame",
  "rabbitmqctl add_user bob opensesame",
  "npm config set //npm.example.org/:_authToken opensesame",
  "-u bob;opensesame",
  "bob:opensesame:1001",
].map((command) => command.split(" ").map((word) => word.replaceAll("_B", " B").replace("_open", " open")));

const asLine = (words: readonly string[]): string => words.map((word) => word.replace(/^.*[ ;].*/, "'$&'")).join(" ");

describe.each([
  ["a list", (words: readonly string[]) => ["CMD", ...words]],
  ["a string", asLine],
  ["a shell's argument", (words: readonly string[]) => ["CMD-SHELL", `true && ${asLine(words)}`]],
])("a health check that is %s", (_form, written) => {
  it.each(COMMANDS.map((words) => [words]))("has only its password encrypted: %j", async (words) => {
    const compose = composeFile(`healthcheck: { test: ${JSON.stringify(written(words))} }`);
    const { source, plain } = await importMachine({ files: { "compose.yaml": compose } });
    expect(plain).not.toContain("sesame");
    expect(source("compose.yaml").replace(/\{\{ shop_\w+ \}\}/, "opensesame")).toBe(compose);
  });
});

it.each([
  "[redis-cli, -a, $$REDIS_PASSWORD, ping]",
  "redis-cli -a $$(cat /run/secrets/redis) ping",
  '[mysqladmin, ping, "-p${PW}"]',
  "[mysql, -p, shop]",
  "mongodump && mkdir -p /backup",
  "[serve, -p, '8080', -a, localhost, -u, '1000:1000']",
  "[gosu, --user, 'www-data:www-data', date, -u, +%F]",
  "[curl, -H, 'Host: example.org', http://localhost]",
  "[socat, 'tcp-connect:db:5432']",
])("the command %s has no password, and stays readable", async (command) => {
  const compose = composeFile(`command: ${command}`);
  const { source } = await importMachine({ files: { "compose.yaml": compose, ".env": "PW=opensesame\n" } });
  expect(source("compose.yaml")).toBe(compose);
});

it("a project whose .env Compose reads differently is left, and no value is shown", async () => {
  const files = { "compose.yaml": composeFile(), ".env": "TZ=UTC\nDB_PASSWORD=\u00a0opensesame\n" };
  const { projects, plain } = await importMachine({ files, computed: { DB_PASSWORD: "opensesame" } });
  expect(projects[0]).toMatchObject({ status: "left", reason: "variables-differ" });
  expect(projects[0].detail).toBe("Compose reads DB_PASSWORD in /opt/shop/.env differently from rollcall");
  expect(plain).not.toContain("sesame");
  const unanswered = await importMachine({ files, computed: null });
  expect(unanswered.projects[0]).toMatchObject({ status: "observed", reason: "not-compared" });
});

it("the file of a Compose secret is not read, and goes into the backups", async () => {
  const compose = `${composeFile("secrets: [db]")}secrets: { db: { file: ./db.txt } }\n`;
  const { text, read, stack } = await importMachine({ files: { "compose.yaml": compose, "db.txt": "opensesame" } });
  expect(text).toContain("Stays on the node: ./db.txt, because it seems to hold a secret");
  expect(stack().data).toEqual({ "./db.txt": "include" });
  expect(read).not.toContain("/opt/shop/db.txt");
});

it("a template keeps the file's layout, references and braces, and one value is one secret", async () => {
  const service = `# The shop.
command: docker ps --format '{{.ID}}'
environment:
  DB_HOST: db
  DB_PASSWORD: "opensesame" # quoted
  DB_URL: postgres://shop:\${PW}@db/shop
  PUBLIC: https://\${TZ}/api/v1
  OTHER_URL: redis://:opensesame@db:6379
  AGAIN: opensesame`;
  const { source, stack, secret } = await importMachine({
    files: { "compose.yaml": composeFile(service), ".env": "PW='pa$$ word'\nTZ=UTC\n" },
  });
  const expected = service.replace("{{", "{{ '{{' }}").replaceAll("opensesame", "{{ shop_db_password }}");
  expect(source("compose.yaml")).toBe(composeFile(expected));
  expect(stack()).toMatchObject({ templates: ["compose.yaml"], env: { PW: { secret_ref: "age:shop_pw" }, TZ: "UTC" } });
  expect([secret("shop_pw"), secret("shop_db_password")]).toEqual(["pa$$ word", "opensesame"]);
});

it("a variable that the plan needs stays readable, unless it seems to be a secret", async () => {
  const files = (name: string) => ({
    "compose.yaml": composeFile(`volumes: ["\${${name}}:/data"]`),
    ".env": `${name}=./opensesame\n`.replace("./", name === "PLACE" ? "./" : ""),
  });
  expect((await importMachine({ files: files("PLACE") })).stack().env).toEqual({ PLACE: "./opensesame" });
  const { projects, plain } = await importMachine({ files: files("DB_PASSWORD") });
  expect(projects[0]).toMatchObject({ status: "left", reason: "secret" });
  expect(plain).not.toContain("sesame");
});

it("a password that equals an image's name is encrypted and named, and the image stays readable", async () => {
  const compose = "services: { app: { image: gitea, restart: always, environment: { DB_PASSWORD: gitea } } }\n";
  const { source, text } = await importMachine({ files: { "compose.yaml": compose } });
  expect(source("compose.yaml")).toBe(compose.replace("D: gitea", "D: {{ shop_db_password }}"));
  expect(text).toContain("Change the password in DB_PASSWORD");
});

it("a secret of the fleet is never overwritten", async () => {
  const before = { ...NEW_FLEET, "roster/secrets/shop_pw.age": "00" };
  const { after, stack } = await importMachine(
    { files: { "compose.yaml": composeFile(), ".env": "PW=new\n" } },
    before,
  );
  expect([after["roster/secrets/shop_pw.age"], stack().env.PW]).toEqual(["00", { secret_ref: "age:shop_pw_2" }]);
});

it("without a recipient, an import that has secrets stops and says how to make one", async () => {
  const { "roster/secrets/recipients": _recipients, ...before } = NEW_FLEET;
  const files = { "compose.yaml": composeFile() };
  expect((await importMachine({ files }, before)).projects[0].status).toBe("imported");
  await expect(importMachine({ files: { ...files, ".env": "PW=new\n" } }, before)).rejects.toMatchObject({
    refusal: { hint: "run rollcall secret keygen" },
  });
});
