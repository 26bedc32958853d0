import { expect, it } from "vitest";
import { composeFile, importMachine } from "./imported-machine.ts";

const CADDY = "caddy run --config /etc/caddy/Caddyfile";
const NGINX = "nginx: master process nginx -g daemon off;";
const HAPROXY = "haproxy -W -db -f /etc/haproxy/haproxy.cfg";
const TARGETS = {
  caddy: "/etc/caddy/Caddyfile",
  nginx: "/etc/nginx/conf.d/site.conf",
  haproxy: "/etc/haproxy/haproxy.cfg",
};

function importProxy(line: string, { text = "site\n", script = "", target = "", more = [] } = {}) {
  const [program] = /^\w+/.exec(line);
  const volumes = [`./site:${target || TARGETS[program]}:ro`, "./data:/data", ...more];
  const process = [
    `program ${program}`,
    `launcher ${JSON.stringify(script === "" ? [program] : [script, program])}`,
    "directory /etc/caddy",
    `arguments ${program === "nginx" ? line : line.replaceAll(" ", "\t")}`,
  ];
  return importMachine({
    files: { "compose.yaml": composeFile(`volumes: ${JSON.stringify(volumes)}`), site: text, other: "other\n" },
    probes: { "shop-app-1": process },
  });
}

it.each([
  [CADDY, {}, "caddy validate --config /etc/caddy/Caddyfile", "caddy reload --force --config /etc/caddy/Caddyfile"],
  [
    "caddy run",
    { text: "# admin off\n" },
    "caddy validate --config /etc/caddy/Caddyfile",
    "caddy reload --force --config /etc/caddy/Caddyfile",
  ],
  [
    "caddy run --config=/a --adapter caddyfile",
    { target: "/a" },
    "caddy validate --config /a --adapter caddyfile",
    "caddy reload --force --config /a --adapter caddyfile",
  ],
  [NGINX, { script: "/docker-entrypoint.sh" }, "nginx -t", "nginx -s reload"],
  [
    NGINX,
    { script: "/docker-entrypoint.sh", text: "root /www;", more: ["./other:/www:ro"] },
    "nginx -t",
    "nginx -s reload",
  ],
  [
    `${NGINX} pid /p; -c /c/a`,
    { target: "/c/a" },
    "nginx -c /c/a -g daemon off; pid /p; -t",
    "nginx -c /c/a -g daemon off; pid /p; -s reload",
  ],
  [HAPROXY, { script: "docker-entrypoint.sh" }, "haproxy -c -f /etc/haproxy/haproxy.cfg", "kill -USR2 1"],
])("%s with %j gets reload_with, and no question about its data", async (line, setting, validate, run) => {
  const { stack, plain } = await importProxy(line, setting);
  const commands = Object.values(stack().reload_with.app).map((command) => [command].flat().join(" "));
  expect(commands).toEqual([validate, run]);
  expect(stack().holds_data).toEqual([]);
  expect(plain).not.toContain("remove it from");
});

it.each([
  [CADDY, { text: "{\n\tadmin off\n}\n" }, "its admin endpoint may be off"],
  [CADDY, { text: '{ "admin": { "disabled": true } }' }, "its admin endpoint may be off"],
  [`${CADDY} --resume`, {}, "it runs with --resume"],
  [`${CADDY} -w`, {}, "it runs with -w"],
  [`${CADDY} --envfile /vars`, {}, "it runs with --envfile"],
  ["caddy docker-proxy", {}, "it does not use caddy run"],
  [CADDY, { target: "/etc/caddy/other" }, "its configuration is not among the stack's files"],
  [CADDY, { script: "/docker-entrypoint.sh" }, "a script starts it"],
  [CADDY, { script: "/usr/bin/env" }, "env gives it variables"],
  [NGINX, { script: "/bin/sh" }, "a script starts it"],
  [
    NGINX,
    { script: "/docker-entrypoint.sh", more: ["./other:/app/config.json:ro"] },
    "its entrypoint may read /app/config.json",
  ],
  ["nginx -g master_process off;", {}, "it has no master process"],
  [HAPROXY.replace(" -W", ""), {}, "it runs without -W"],
])("%s with %j only gets a comment, because %s", async (line, setting, reason) => {
  const { stack, after } = await importProxy(line, setting);
  expect(stack().reload_with).toBeUndefined();
  expect(after["host-roles/shop.yaml"]).toContain(`# app has no reload_with, because ${reason}`);
});

it.each([
  ['ports: ["222:22", "3000:3000"]', [], "http://127.0.0.1:3000/"],
  ['ports: ["10.0.0.5:8080:80"]', [], "http://10.0.0.5:8080/"],
  ['ports: ["53:53/udp", "8000"]', [], undefined],
  ['ports: ["80:80", "443:443"]', [], undefined],
  ['ports: ["80:80"]\nhealthcheck: { test: /ready }', [], undefined],
  ['ports: ["80:80"]', ["health yes"], undefined],
])("a service with %j and the answer %j gets the proposed health check %s", async (keys, answer, url) => {
  const { after, role } = await importMachine({
    files: { "compose.yaml": composeFile(keys) },
    probes: { "shop-app-1": answer },
  });
  expect(/^# health: .*"(.*)"/m.exec(after["host-roles/shop.yaml"])?.[1]).toBe(url);
  expect(role().health).toBeUndefined();
});
