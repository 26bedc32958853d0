import { taskReading } from "./imported.ts";

const FINGERPRINT = "9DC858229FC7DD38854AE2D88D81803C0EBFCD88";
const SSH_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGq0dX5c0Zl1n7T3m8p2Vw9yK4bR6sJ1hF0aE5uD7oQx ana@laptop";
const SUDO_RULE = "deploy ALL=(ALL) NOPASSWD: ALL";
const PUBLIC_BLOCK = "-----BEGIN CERTIFICATE-----\nMIIB0a1b2c3d4e5f\n-----END CERTIFICATE-----\n";

const copy = (content: string, dest: string, more = ""): string =>
  `{ copy: { content: ${JSON.stringify(content)}, dest: ${dest}${more} } }`;
const inTask = (text: string, task: string) => ({ text, task, files: {} });
const inFile = (text: string, name: string, content = `${text}\n`) => ({
  text,
  task: taskReading(name),
  files: { [`roles/app/${name}`]: content },
});
const inVariables = (text: string, yaml: string, file = "roles/app/defaults/main.yml") => ({
  text,
  task: `copy: { content: "{{ ${yaml.split(":")[0]} }}", dest: /etc/app }`,
  files: { [file]: yaml },
});

/** Each has a `text` that only looks like a secret, the `task` that uses it, and the project's other `files`. */
export const FALSE_SECRETS = [
  inTask("{}", copy("{}", "/etc/app/credentials.json")),
  inTask("[]", copy("[]\n", "/etc/app/list", ", mode: '0600'")),
  inTask(SUDO_RULE, copy(`${SUDO_RULE}\n`, "/etc/sudoers.d/no-password")),
  inTask(
    "restart nginx",
    copy("# Deploys\n%web ALL=NOPASSWD: /bin/systemctl restart nginx\n", "/etc/sudoers.d/nopasswd"),
  ),
  inTask("PASSWD: ALL", "lineinfile: { path: /etc/sudoers, line: '%ops ALL=(ALL) PASSWD: ALL' }"),
  inTask(SSH_KEY, copy(SSH_KEY, "/etc/app/deploy.key")),
  inTask(FINGERPRINT, `rpm_key: { key: ${FINGERPRINT}, state: absent }`),
  inFile("{}", "files/credentials.json"),
  inFile(SSH_KEY, "files/ana.key"),
  inFile("MIIB0a1b2c3d4e5f", "files/ca.key", PUBLIC_BLOCK),
  inFile("secrets: {}", "templates/app.conf.j2"),
  inVariables(FINGERPRINT, `signers:\n  - key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `apt_sources:\n  - key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT.toLowerCase(), `gpg:\n  key: ${FINGERPRINT.toLowerCase()}\n`),
  inVariables("SHA256:", "host_key: SHA256:uNiVztksCsDhcc0u9e8BujQXVUpKZIDTMczCvj3tD2s\n", "group_vars/web.yml"),
  inVariables(SUDO_RULE, `sudo_nopasswd: "${SUDO_RULE}"\n`),
  inVariables("{}", 'credentials: "{}"\n', "host_vars/a.yml"),
];

/** Each has a secret `text` in a form that is close to one of the false secrets. */
export const REAL_SECRETS = [
  inTask("hunter2", copy('{"user": "hunter2"}', "/etc/app/credentials.json")),
  inTask("hunter2", copy("{hunter2}", "/etc/app/credentials.json")),
  inTask("hunter2", copy("#hunter2", "/etc/app/password")),
  inTask("hunter2", copy("# hunter2\n", "/etc/app/password")),
  inTask("hunter2", copy("---\nhunter2\n", "/etc/app/token")),
  inTask("hunter2", copy(`${SUDO_RULE}\nhunter2\n`, "/etc/sudoers.d/no-password")),
  inTask("hunter2", copy("app ALL=(ALL) NOPASSWD: /opt/login hunter2\n", "/etc/sudoers.d/no-password")),
  inTask("hunter2", copy("app ALL=(ALL) NOPASSWD: /usr/bin/mysql -uroot -phunter2\n", "/etc/sudoers.d/app")),
  inTask("hunter2", copy("Defaults env_pin=hunter2\n", "/etc/sudoers.d/no-password")),
  inTask("/hunter2", copy("export DB_PASSWORD=/hunter2\n", "/etc/app/secrets")),
  inTask("hunter2", copy(`${SSH_KEY}\nhunter2\n`, "/etc/app/deploy.key")),
  inTask("hunter2", `{ lineinfile: { path: /etc/a, line: "db ALL=hunter2" }, no_log: true }`),
  inFile("hunter2", "files/ana.key", `${SSH_KEY}\nhunter2\n`),
  inFile(
    "hunter2",
    "files/tls.key",
    `${PUBLIC_BLOCK}-----BEGIN PRIVATE KEY-----\nhunter2\n-----END PRIVATE KEY-----\n`,
  ),
  inFile("hunter2", "files/store.p12", "\0hunter2"),
  inFile("hunter2", "templates/app.conf.j2", `${SUDO_RULE}\npassword = hunter2\n`),
  inFile("hunter2", "templates/app.conf.j2", "PASSWD=hunter2\n"),
  inFile("hunter2", "templates/app.conf.j2", "secrets: {} password: hunter2\n"),
  inFile(FINGERPRINT, "templates/app.conf.j2", `[api]\nkey = ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `api_key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `signing_key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `license:\n  key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `gpg_passphrase: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `chrony:\n  - id: 1\n    key: ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT, `restic_repo:\n  key: ${FINGERPRINT}\n`),
  inFile(FINGERPRINT, "templates/app.conf.j2", `[adapter]\nkey = ${FINGERPRINT}\n`),
  inVariables(FINGERPRINT.toLowerCase(), `monitor:\n  key: ${FINGERPRINT.toLowerCase()}\n`),
  inVariables(FINGERPRINT.slice(0, 32), `monitor:\n  key: ${FINGERPRINT.slice(0, 32)}\n`, "group_vars/web.yml"),
  inVariables("hunter2", "sudo_password: hunter2\n", "host_vars/a.yml"),
  inVariables("AGE-SECRET-KEY-1", "age: AGE-SECRET-KEY-1QQQ\n"),
];
