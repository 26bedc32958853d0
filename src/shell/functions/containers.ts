import containerFunctionsScript from "./container-functions.sh";
import replaceFunctionsScript from "./replace-functions.sh";
import retiredContainer from "./retired-container.sh";

/**
 * What effects and questions about a container share. `rc_ct_look NAME` sets `rc_ct_own`, `rc_ct_new` and `rc_ct_bak` to the short ids of
 * `NAME`, `NAME.new` and `NAME.bak`, empty where there is none. A daemon that does not answer is a failure and never "none".
 *
 * `rc_ct_obstacles NAME`, after that, prints why nobody can replace the container without a loss, `rc_ct_lost ID` the files that lie outside of its volumes:
 * not the scratch files that every program leaves.
 */
export const CONTAINER_FUNCTIONS = containerFunctionsScript;

/**
 * What effects need beyond that. Of the backup `rc_up_folder` the folder `container` holds what it is made from (container-definition.ts), and
 * short ids: `id` of the container that was there, `made` of the one that took its place.
 *
 * `rc_ct_begin NAME BACKUP` finds out where things stand; `rc_ct_await` too, and gives a daemon that is just starting a minute.
 * `rc_ct_quiet ID SECONDS` stops one for good; SECONDS until it is killed count where nobody set a time-out of its own, and -1 means never.
 * `rc_ct_still ID SECONDS` does so with one that has just lost its name: a unit of systemd that runs `docker start NAME` starts what was stopped.
 */
export const REPLACE_FUNCTIONS = `${retiredContainer}
${replaceFunctionsScript}`;
