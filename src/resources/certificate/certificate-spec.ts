import * as z from "zod";
import { absolutePath, account, duration } from "../../model/scalar.ts";
import { commonKeys, presenceSchema, withDefaultId } from "../common-keys.ts";
import type { ResourceSpec } from "../contract.ts";

const LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";
const MAX_DOMAINS = 100;

const domain = z
  .string()
  .max(253)
  .regex(
    /^(\*\.)?([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\.)+[A-Za-z]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/,
    "must be one DNS name such as shop.example.org or *.example.org, in ASCII (xn--…) and without a final dot",
  )
  .overwrite((written) => written.toLowerCase());

/** certbot stores paths unquoted, in lists that commas separate. */
const certbotPath = absolutePath.regex(/^[\w./@+-]*$/, "must have only letters, digits and . / @ + - _");

export const certificateSchema = z
  .strictObject({
    type: z.literal("certificate"),
    ...commonKeys,
    name: z
      .string()
      .regex(/^[A-Za-z0-9][\w.-]{0,99}$/, "must be a name such as shop, of letters, digits and . - _")
      .describe("certbot's name for it; an existing one is adopted. Services read `/etc/ssl/rollcall/NAME/`."),
    domains: z
      .array(domain)
      .min(1, "must name a domain")
      .max(MAX_DOMAINS)
      .optional()
      .describe("The DNS names that it covers. A wildcard needs `dns`."),
    webroot: certbotPath
      .optional()
      .describe("The directory from which port 80 serves `/.well-known/acme-challenge/`. It is created if missing."),
    dns: z
      .strictObject({
        plugin: z
          .string()
          .regex(/^(?!dns-)[a-z][a-z0-9-]{0,40}$/, "must be a plugin's name without dns-, such as cloudflare")
          .describe("certbot's DNS plugin, such as `cloudflare` or `rfc2136`. Declare its package above."),
        credentials: certbotPath
          .optional()
          .describe('The plugin\'s credentials file. Declare it with mode "0600", and take its secret from a secret.'),
        wait: duration
          .optional()
          .describe("How long a record takes to propagate. Default: the plugin's own. Not for `route53`."),
      })
      .optional()
      .describe("Proves the names through DNS records, instead of `webroot`."),
    server: z
      .string()
      .max(500)
      .regex(/^https:\/\/[\w.:[\]-]+(\/[\w./~%-]*)?$/, "must be the https URL of an ACME directory")
      .default(LETS_ENCRYPT)
      .describe("The authority's ACME directory. Declaring the certificate accepts its terms of service."),
    group: account.default("root").describe("The group that may read the private key."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

export type CertificateSpec = z.output<typeof certificateSchema>;

/** The second part of a certificate, which orders it once the services that answer the challenge are running. */
export interface OrderSpec
  extends ResourceSpec,
    Pick<CertificateSpec, "name" | "webroot" | "dns" | "server" | "group"> {
  readonly type: "certificate_order";
  readonly domains: readonly string[];
}

/** The result is part of role digests, so its keys must not change after a release. */
export function orderOf({
  id,
  name,
  domains = [],
  webroot,
  dns,
  server,
  group,
  state,
}: CertificateSpec): OrderSpec | null {
  if (state === "absent") return null;
  const orderId = `certificate_order:${id === `certificate:${name}` ? name : `${name} (${id})`}`;
  return { type: "certificate_order", id: orderId, name, domains, webroot, dns, server, group };
}

export function isCertificate(spec: ResourceSpec): spec is CertificateSpec {
  return spec.type === "certificate";
}

/** The files that services read. Each is a link through `current`. */
export const SERVED_FILES = ["fullchain.pem", "privkey.pem", "combined.pem", "cert.pem", "chain.pem"] as const;

export const SERVED_ROOT = "/etc/ssl/rollcall";

export function servedDirectory(name: string): string {
  return `${SERVED_ROOT}/${name}`;
}

export function currentLink(name: string): string {
  return `${servedDirectory(name)}/current`;
}

export function hookPath(name: string): string {
  return `/etc/letsencrypt/renewal-hooks/deploy/rollcall-${name}`;
}

/** Returns the lines that `lineage.sh` prints if certbot's certificate has the declared domains and settings. */
export function wantedLines({ domains, server, webroot, dns }: OrderSpec): readonly string[] {
  const settings = {
    server,
    authenticator: dns === undefined ? "webroot" : `dns-${dns.plugin}`,
    webroot,
    credentials: dns?.credentials,
    wait: dns?.wait === undefined ? undefined : Math.ceil(dns.wait / 1000),
  };
  return [
    ...domains.map((domain) => `name ${domain}`),
    ...Object.entries(settings).flatMap(([key, value]) => (value === undefined ? [] : `${key} ${value}`)),
  ];
}
