import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parse, stringify } from "yaml";
import { installCondaPackages } from "../conda-packages.ts";

const home = mkdtempSync(join(tmpdir(), "rollcall-sops-"));
const directory = join(home, "fleet");
afterAll(() => rmSync(home, { recursive: true }));

const FILE = "stacks/shop/secrets.env";
const PLAIN = `DB_PASSWORD="it's $$a #b=c" # Quoted\nEMPTY=\n# A comment\nTLS_KEY="one\\ntwo\\n"\n`;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

function writeRole(env: object): void {
  const resources = [{ type: "compose", name: "shop", source: "/stacks/shop", env }];
  write("host-roles/shop.yaml", stringify({ role: "shop", version: 1, description: "The shop.", resources }));
}

it("a sops file is refused, and the guide's command stores the values that Compose reads from it", async () => {
  const prefix = await installCondaPackages(["go-sops=3.13.1", "age=1.3.1"]);
  if (prefix === null) throw new Error("could not install sops from conda-forge with micromamba or conda");
  const env = { PATH: `${prefix}/bin:${process.env.PATH}`, HOME: home, SOPS_AGE_KEY_FILE: `${home}/key` };
  const start = `rollcall() { '${process.execPath}' '${resolve("dist/main.js")}' "$@"; }\n`;
  const options = { cwd: directory, env, encoding: "utf8", stdio: "pipe" } as const;
  const sh = (script: string) => execFileSync("sh", ["-c", start + script], options);
  const validate = () => spawnSync("sh", ["-c", `${start}rollcall validate --base HEAD 2>&1`], options);
  write("roster/fleet.yaml", "version: 3\ncounters: written\ngeneration: 1\n");
  write("roster/nodes/n1.yaml", "name: n1\nclass: web\naddress: 192.0.2.1\nroles: []\n");
  sh("git init -q -b main && git add -A && git -c user.name=a -c user.email=a@example.org commit -qm Start");
  sh(`age-keygen -o ~/key && rollcall secret keygen --output ~/fleet.key`);
  writeRole({});
  write("stacks/shop/compose.yaml", "services: { app: { image: app:1, restart: always, env_file: secrets.env } }\n");
  write(FILE, PLAIN);
  sh(`sops --encrypt --in-place --age "$(age-keygen -y ~/key)" ${FILE} && git add stacks`);
  const encrypted = readFileSync(join(directory, FILE), "utf8");
  expect(validate()).toMatchObject({ status: 1, stdout: expect.stringContaining("is encrypted with sops") });
  expect(validate().stdout).not.toContain("rotate");

  const [, script] = /## From sops.*?```sh\n(.*?)```/s.exec(readFileSync("docs/guides/secrets.md", "utf8"));
  expect(() => sh(`SOPS_AGE_KEY_FILE=~/fleet.key\n${script}`)).toThrow();
  expect(readFileSync(join(directory, FILE), "utf8")).toBe(encrypted);

  const variables = parse(sh(script).split("\n\n")[1]).env;
  expect(variables).toEqual({
    DB_PASSWORD: { secret_ref: "age:shop_db_password" },
    EMPTY: "",
    TLS_KEY: { secret_ref: "age:shop_tls_key" },
  });
  const stored = (name: string) => sh(`age -d -i ~/fleet.key roster/secrets/shop_${name}.age`);
  // A stored secret ends with a newline that is no part of it.
  expect([stored("db_password"), stored("tls_key")]).toEqual(["it's $a #b=c\n", "one\ntwo\n\n"]);
  write(
    FILE,
    Object.keys(variables)
      .map((name) => `${name}=\${${name}}\n`)
      .join(""),
  );
  writeRole(variables);
  expect(validate()).toMatchObject({ status: 0, stdout: expect.not.stringContaining("secrets.env") });
});
