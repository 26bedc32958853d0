import { ENGINE_RESTARTED } from "../../model/node/failure-messages.ts";
import type { ServiceGrants, StackPlace } from "../../model/node/stack-change.ts";
import { START_GRACE_SECONDS } from "../../model/node/stack-facts.ts";
import { STEP_FUNCTIONS } from "../functions/steps.ts";
import { SERVER_FUNCTIONS } from "../services/servers.ts";
import { quote, quoteWords } from "../text.ts";
import keepStorageScript from "./data/keep-storage.sh";
import readStorageScript from "./data/read-storage.sh";
import checkRecreationScript from "./proxy/check-recreation.sh";
import reloadServiceScript from "./proxy/reload-service.sh";
import restartValidationScript from "./proxy/restart-validation.sh";
import healthLimitScript from "./release/health-limit.sh";
import jobLogsScript from "./release/job-logs.sh";
import lostNetworksScript from "./release/lost-networks.sh";
import rejoinNetworksScript from "./release/rejoin-networks.sh";
import runComposeScript from "./run-compose.sh";
import runHooksScript from "./run-hooks.sh";
import { STACK_INSPECTION } from "./stack-query.ts";

export const COMPOSE = [
  STACK_INSPECTION,
  `rc_st_engine_restarted=${quote(ENGINE_RESTARTED)}`,
  runComposeScript,
  runHooksScript,
  healthLimitScript,
  jobLogsScript,
  lostNetworksScript,
];
export const RELOAD_FUNCTIONS = [
  SERVER_FUNCTIONS,
  STEP_FUNCTIONS,
  restartValidationScript,
  reloadServiceScript,
  checkRecreationScript,
];
export const STORAGE = [readStorageScript, keepStorageScript];
export const REJOIN_FUNCTIONS = [rejoinNetworksScript];

export function inTurn(commands: readonly string[]): string {
  return commands.join(" &&\n");
}

/** Runs commands whose failure no rollback follows. A container may have started again before that, and left its followers behind. */
export function inTurnOrRejoin(commands: readonly string[]): string {
  return `{ ${inTurn(commands)} || { rc_st_rejoin_followers; false; }; }`;
}

export function open({ name, directory, files, profiles = [], hasTimeout }: StackPlace): string {
  const options = [...profiles.map((profile) => `--profile=${profile}`), ...(hasTimeout ? ["--has-timeout"] : [])];
  return `rc_st_open ${quoteWords(name, directory, ...files, ...options)}`;
}

export function yesOrNo(value: boolean): string {
  return value ? "yes" : "no";
}

/** Renders the argument of `rc_st_check_grants`. Values are escaped as in JSON, so that each is one line. */
export function grantLines(services: readonly ServiceGrants[]): string {
  return services
    .flatMap(({ name, grants }) => grants.map((grant) => `${name} ${JSON.stringify(grant).slice(1, -1)}`))
    .join("\n");
}

/** Services of one image rarely wait for each other, so a crash of theirs fails the change at once. */
export function graceOf(services: readonly { readonly image: string; readonly isJob?: boolean }[]): number {
  return new Set(services.filter(({ isJob }) => !isJob).map(({ image }) => image)).size > 1 ? START_GRACE_SECONDS : 0;
}
