import { NOT_OBSERVED } from "../paths/path-docs.ts";
import type { ResourceDocs } from "../resource-docs.ts";

export const ORDER_DOCS: ResourceDocs = {
  example: "",
  verbs: [
    {
      verb: "write",
      does: "as `certificate_order:NAME`, after all other resources: starts certbot's timer, orders unless certbot has or had a matching certificate, then writes and runs the hook that copies it and reloads the services",
      params: {
        added: "the names that it lacks",
        removed: "the names that are no longer declared",
        notifies: "the services to reload or restart",
        service: "their names, in one text",
        validated: "the services whose `validate` must pass first",
      },
    },
  ],
  reasons: [
    { codes: ["names"], severity: "drift", means: "certbot's certificate has other names" },
    {
      codes: ["settings"],
      severity: "drift",
      means:
        "certbot renews it from another `server`, or with another `webroot` or `dns`. If this recurs, remove them from its `cli.ini`",
    },
    { codes: ["no-account"], severity: "drift", means: "the account that certbot renews it with is missing" },
    {
      codes: ["overdue"],
      severity: "drift",
      means: "a certificate to adopt has under a quarter of its life left, and at most 22 days",
    },
    { codes: ["placeholder"], severity: "drift", means: "services have the self-signed placeholder" },
    { codes: ["copy"], severity: "drift", means: "services have another certificate than certbot" },
    {
      codes: ["hook"],
      severity: "drift",
      means: "`/etc/letsencrypt/renewal-hooks/deploy/rollcall-NAME` is missing or differs",
    },
    {
      codes: ["hook-unvalidated"],
      severity: "drift",
      means:
        "the hook does not run the `validate` of its services. A role that is already applied only gets a warning until it changes",
    },
    {
      codes: ["not-reloaded"],
      severity: "drift",
      means: "after a renewal, a service failed its `validate` or its reload",
    },
    { codes: ["no-webroot"], severity: "drift", means: "the `webroot` directory is missing" },
    {
      codes: ["renewal-off"],
      severity: "drift",
      means:
        "certbot's timer is missing, stopped or disabled, its service is masked, or the certificate has `autorenew = False`",
    },
    {
      codes: ["renewal-failed"],
      severity: "warn",
      means: "the timer's last run failed, for any certificate of the node",
    },
    {
      codes: ["lineage-damaged"],
      severity: "error",
      means:
        "certbot's files for this name are incomplete, those in `live/` are not links, or the one in `renewal/` is invalid. Restore them, or remove the name from `live/`, `archive/` and `renewal/` in `/etc/letsencrypt`",
    },
  ],
};

export const CERTIFICATE_DOCS: ResourceDocs = {
  requiredUnlessAbsent: ["domains"],
  example: `- type: certificate
  name: shop
  domains: [shop.example.org, www.shop.example.org]
  webroot: /var/www/acme
  reloads: [nginx.service]`,
  verbs: [
    {
      verb: "write",
      does: "at its position: provides `fullchain.pem`, `privkey.pem`, `combined.pem`, `cert.pem` and `chain.pem`, from an existing certificate or else a self-signed placeholder",
      params: {},
    },
    ...ORDER_DOCS.verbs,
    {
      verb: "remove",
      does: "removes these files and the hook. certbot keeps its own, and stops renewing them if rollcall ordered the first",
      params: {},
    },
  ],
  reasons: [
    { codes: ["missing"], severity: "drift", means: "services or certbot have no certificate" },
    { codes: ["links"], severity: "drift", means: "a file that services read is not the link to `current/`" },
    { codes: ["key-readers"], severity: "drift", means: "the key is not 0640, or does not belong to root and `group`" },
    { codes: ["exists"], severity: "drift", means: "it is declared absent, and its files or its hook exist" },
    ...ORDER_DOCS.reasons,
    NOT_OBSERVED,
  ],
};
