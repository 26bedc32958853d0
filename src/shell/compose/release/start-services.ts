import type { CallerReload } from "../../../model/node/stack-change.ts";
import { quote, quoteWords } from "../../text.ts";
import movingServicesScript from "../proxy/moving-services.sh";
import { reloadCallers } from "../proxy/start-first.ts";

export const MOVE_FUNCTIONS: readonly string[] = [movingServicesScript];

interface StartedService {
  readonly name: string;
  readonly isJob?: boolean;
  readonly dependencies?: readonly string[];
  readonly reloads?: readonly CallerReload[] | undefined;
}

/** Renders the start of services, and the reloads of their proxies. A takeover that keeps a service's containers reloads nothing. */
export function startServices(services: readonly StartedService[], isTakeover: boolean): readonly string[] {
  if (services.length === 0) return [];

  const moving = services.filter(({ reloads = [] }) => reloads.length > 0);
  const beginMove = ({ name }: StartedService): string =>
    isTakeover
      ? `{ rc_st_has_kept_running ${quote(name)} || rc_st_begin_move ${quote(name)}; }`
      : `rc_st_begin_move ${quote(name)}`;
  const reloadIfMoving = (service: StartedService): readonly string[] =>
    reloadCallers([service]).map((reload) => `{ ! rc_st_is_moving ${quote(service.name)} || ${reload}; }`);

  return [
    ...moving.map(beginMove),
    `{ ${isTakeover ? unlessRunning(services) : ""}${renderStart(services)}; }`,
    ...(isTakeover ? moving.flatMap(reloadIfMoving) : reloadCallers(moving)),
    ...moving.map(({ name }) => `rc_st_end_move ${quote(name)}`),
  ];
}

/** Compose has nothing to start if a takeover has kept the running containers of all these services. */
function unlessRunning(services: readonly StartedService[]): string {
  return `rc_st_were_running ${quoteWords(...services.map(({ name }) => name))} || `;
}

export function renderStart(services: readonly StartedService[]): string {
  const names = services.map(({ name }) => name);
  const jobs = services.filter(({ isJob }) => isJob).map(({ name }) => name);
  if (jobs.length === 0) return `rc_st_start ${quoteWords(...names)}`;

  const awaited = jobs.filter((job) => services.some(({ dependencies }) => dependencies?.includes(job)));
  return `rc_st_start_with_jobs ${quoteWords(jobs.join(" "), awaited.join(" "), ...names)}`;
}

/** Renders the validations that must pass before services are stopped for a restart. `others` are started with them. */
export function checkRestarts(
  restarted: readonly { readonly name: string; readonly validate?: readonly string[] | null | undefined }[],
  others: readonly StartedService[],
): readonly string[] {
  return restarted.flatMap(({ name, validate }) => {
    const names = others.filter((service) => service.name !== name).map((service) => service.name);
    return validate ? `rc_st_check_restart ${quoteWords(name, names.join(" "), ...validate)}` : [];
  });
}
