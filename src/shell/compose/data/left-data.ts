import type { Probe } from "../../../model/node/probe.ts";
import { defineProbe } from "../../../simulation/assumptions.ts";
import { FILLING_FUNCTIONS } from "../../backup/backup-queries.ts";
import listStackDataScript from "./list-stack-data.sh";
import noteLeftDataScript from "./note-left-data.sh";
import readLeftDataScript from "./read-left-data.sh";

export const NOTE_LEFT_DATA = [listStackDataScript, noteLeftDataScript];

/** Reads the data that other stacks have, before one starts for the first time. Simulated containers have none. */
export const LEFT_DATA: Probe = defineProbe({
  name: "left-data",
  script: [FILLING_FUNCTIONS, listStackDataScript, readLeftDataScript, 'rc_st_read_left_data "$@" 2>/dev/null'].join(
    "\n",
  ),
  simulate: () => [],
});
