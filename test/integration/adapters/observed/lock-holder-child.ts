import { systemClock } from "../../../../src/adapters/system/system-clock.ts";
import { held, storeIn } from "./stores.ts";

/** Takes the run lock in the given directory, prints its epoch, and holds it until it is killed. */
const [directory = ""] = process.argv.slice(2);
const lock = await held(storeIn(directory, systemClock), "child");
process.stdout.write(`held ${lock.epoch}\n`);
process.stdin.resume();
