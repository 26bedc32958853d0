import { EXIT_FUNCTIONS } from "../services/judge-exits.ts";
import containers from "./running-containers.sh";
import units from "./running-units.sh";

export const RUNNING_UNIT_FUNCTIONS: string = [EXIT_FUNCTIONS, containers, units].join("\n");
