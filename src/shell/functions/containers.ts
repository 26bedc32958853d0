import containerFunctionsScript from "./container-functions.sh";
import dockerScript from "./docker.sh";
import replaceFunctionsScript from "./replace-functions.sh";
import retiredContainer from "./retired-container.sh";

/** `rc_ct` runs docker with a timeout, and `rc_ct_ask CONTAINER TEMPLATE` inspects a container. */
export const DOCKER_FUNCTIONS = dockerScript;

/**
 * Shell functions shared by container operations and queries. `rc_ct_look NAME` sets `rc_ct_own`, `rc_ct_new` and
 * `rc_ct_bak` to the short ids of `NAME`, `NAME.new` and `NAME.bak`, and fails if the daemon does not respond.
 *
 * After that, `rc_ct_obstacles NAME` prints why the container cannot be replaced safely, and `rc_ct_lost ID` prints its
 * files outside volumes, except scratch files.
 */
export const CONTAINER_FUNCTIONS = `${DOCKER_FUNCTIONS}
${containerFunctionsScript}`;

/**
 * Shell functions for replacing a container. The backup's `container` directory holds its definition and the ids of the
 * old (`id`) and new (`made`) container.
 *
 * `rc_ct_begin NAME BACKUP` loads that state, and `rc_ct_await` retries this for a minute while the daemon starts.
 * `rc_ct_quiet ID SECONDS` stops a container and disables its restarts; SECONDS is the default kill timeout, or -1 for
 * none. `rc_ct_still ID SECONDS` stops a renamed container again, in case a systemd unit restarted it.
 */
export const CONTAINER_REPLACE_FUNCTIONS = `${retiredContainer}
${replaceFunctionsScript}`;
