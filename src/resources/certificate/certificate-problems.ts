import { ERROR_IF_NEW } from "../../kit/diagnostic.ts";
import type { DeclaredResource, ResourceProblem } from "../contract.ts";
import { exclusiveKeyProblems, requiredWhenPresent } from "../key-problems.ts";
import { resourceError } from "../paths/path-problems.ts";
import { watchedLists } from "../watched-resources.ts";
import type { CertificateSpec } from "./certificate-spec.ts";

export function certificateProblems(
  { spec }: DeclaredResource<CertificateSpec>,
  siblings: readonly DeclaredResource[],
): readonly ResourceProblem[] {
  if (spec.state === "absent") return [];

  const { webroot, dns, reloads, restarts } = spec;
  const triggers = triggerProblems(spec, siblings);
  return [
    ...requiredWhenPresent(spec, "domains"),
    ...exclusiveKeyProblems({ webroot, dns }),
    ...((webroot ?? dns) === undefined ? [NO_CHALLENGE] : []),
    ...domainProblems(spec),
    ...(dns?.plugin === "route53" && dns.wait !== undefined ? [ROUTE53_WAIT] : []),
    ...triggers,
    ...((reloads ?? restarts) === undefined && triggers.length === 0 ? [NO_SERVICE] : []),
  ];
}

const NO_CHALLENGE = resourceError(
  "missing-key",
  "",
  "a certificate needs webroot or dns, to prove its names",
  "add webroot: /var/www/acme, or dns: { plugin, credentials }",
);

const ROUTE53_WAIT: ResourceProblem = {
  code: "invalid-value",
  ...ERROR_IF_NEW,
  key: "dns.wait",
  message:
    "route53 takes no wait: certbot 2.9 would order a new certificate in every run, and later versions refuse it",
  hint: "remove wait; this plugin waits until Route 53 has published the record",
};

const NO_SERVICE: ResourceProblem = {
  code: "missing-key",
  ...ERROR_IF_NEW,
  key: "",
  message: "no service is reloaded after a renewal, so it would serve the old certificate until that expires",
  hint: "add reloads: [nginx.service], or reloads: [] if nothing needs that",
};

function domainProblems({ domains = [], dns }: CertificateSpec): readonly ResourceProblem[] {
  return domains.flatMap((domain, index) => {
    const problem = (message: string, hint: string) =>
      resourceError("invalid-value", `domains.${index}`, message, hint);
    const wildcard = domain.replace(/^[^.]+/, "*");

    if (domains.indexOf(domain) < index) return problem(`${domain} is listed twice`, "remove one of the two");
    if (domain === wildcard && dns === undefined)
      return problem(
        `${domain} is a wildcard, which only a DNS record can prove`,
        "replace webroot with dns: { plugin, credentials }, or list each name",
      );

    return domain !== wildcard && domains.includes(wildcard)
      ? problem(`${wildcard} already covers ${domain}, and authorities refuse such an order`, `remove ${domain}`)
      : [];
  });
}

/** These keys react only to what rollcall changes, and a renewal happens without rollcall. */
function triggerProblems({ id }: CertificateSpec, siblings: readonly DeclaredResource[]): readonly ResourceProblem[] {
  return siblings.flatMap(({ spec }) =>
    watchedLists(spec).flatMap(([key, ids]) =>
      ids.includes(id)
        ? resourceError(
            "invalid-value",
            "",
            `${spec.id} names this certificate under ${key}, which a renewal does not trigger`,
            "remove it there, and list the service under reloads or restarts here",
          )
        : [],
    ),
  );
}
