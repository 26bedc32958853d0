import { describe, expect, it } from "vitest";
import { secretReason } from "../../../src/model/secret/secret.ts";

describe("inline secret detection", () => {
  it.each([
    ["TOKEN", "hunter2"],
    ["DB_PASSWORD", "hunter2"],
    ["db_password", "correct horse battery staple"],
    ["PASSWORD_2", "hunter2"],
    ["API_KEY", "0123456789abcdef"],
    ["APIKEY", "0123456789abcdef"],
    ["AWS_SECRET_ACCESS_KEY", "abc/def+ghi"],
    ["CREDENTIALS", '{"a":1}'],
    ["PROXY_PASS", "hunter2"],
    ["proxy_pass", "http://app:hunter2@backend"],
    ["update_password", "hunter2"],
    ["DB_PASS", "backend:8080"],
    ["SECRET_VALUE", "x"],
    ["ANYTHING", "-----BEGIN RSA PRIVATE KEY-----\nMIIE"],
    ["ANYTHING", `ghp_${"a".repeat(36)}`],
    ["ANYTHING", "AKIAIOSFODNN7EXAMPLE"],
    ["DATABASE_URL", "postgres://app:hunter2@db.example.org/app"],
  ])("flags %s=%s as a secret", (name, value) =>
    expect(secretReason(name, value)).toMatch(/^(its name contains|the value is) /),
  );

  it.each([
    ["LOG", "info"],
    ["TOKEN", ""],
    ["TOKEN_FILE", "/run/secrets/token"],
    ["PASSWORD", "/run/secrets/password"],
    ["TOKEN_URL", "https://auth.example.org/token"],
    ["AUTH_TOKEN", "https://auth.example.org/token"],
    ["TOKEN_TTL", "60s"],
    ["MAX_TOKENS", "4096"],
    ["SECRET", "false"],
    ["PASSENGER_COUNT", "3"],
    ["proxy_pass", "127.0.0.1:8080"],
    ["proxy_pass", "app_backend"],
    ["proxy_pass", "app.internal"],
    ["proxy_pass", "$target"],
    ["NGINX_PROXY_PASS", "unix:/run/app.sock"],
    ["apache_proxy_pass", "/ ajp://localhost:8009/"],
    ["fastcgi_pass", "php"],
    ["grpc_pass", "grpc://[::1]:9000"],
    ["update_password", "on_create"],
    ["MYSQL_UPDATE_PASSWORD", "always"],
    ["csrf_token", "required"],
    ["KEYBOARD", "us"],
    ["MONKEY", "banana"],
    ["DATABASE_URL", "postgres://app@db.example.org/app"],
    ["CERT", "-----BEGIN CERTIFICATE-----"],
  ])("does not flag %s=%s", (name, value) => expect(secretReason(name, value)).toBeNull());
});
