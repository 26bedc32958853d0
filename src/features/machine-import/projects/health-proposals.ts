import type { ServiceModel } from "../../../resources/compose/project/stack-model.ts";
import type { MainProcess } from "../../../shell/queries/main-processes.ts";

/** A service of which a run would only notice a crash. */
export interface UncheckedService {
  readonly service: string;
  /** Where it probably answers HTTP, or null if it publishes no such port. */
  readonly url: string | null;
}

/** The usual ports of SSH, mail, DNS, TLS, brokers and databases. */
const NOT_HTTP = /^(2+|25|53|110|143|389|465|587|636|853|99[35]|\d?443|1883|3306|5432|5672|6379|27017)$/;

/** An import sends no request, which could write a log, so a person decides whether each proposal is right. */
export function findUncheckedServices(
  services: readonly ServiceModel[],
  processes: ReadonlyMap<string, MainProcess>,
): readonly UncheckedService[] {
  return services
    .filter(({ isJob, isDatabase, hasHealthCheck }) => !isJob && !isDatabase && !hasHealthCheck)
    .filter(({ name }) => processes.get(name)?.hasHealthCheck !== true)
    .map((service) => ({ service: service.name, url: guessUrl(service) }));
}

function guessUrl({ ports }: ServiceModel): string | null {
  // Such a server redirects to a name for which it has a certificate.
  if (ports.some(({ target }) => target === "443")) return null;

  const port = ports.find(
    ({ protocol, published, target }) => protocol === "tcp" && /^\d+$/.test(published) && !NOT_HTTP.test(target),
  );
  if (port === undefined) return null;

  const address = ["", "0.0.0.0", "::"].includes(port.address) ? "127.0.0.1" : port.address;
  return `http://${address.includes(":") ? `[${address}]` : address}:${port.published}/`;
}
