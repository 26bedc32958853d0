import * as fc from "fast-check";

// Tests use a fixed seed, so that they fail only because of a code change. A run with ROLLCALL_PROPERTY_RUNS uses new seeds.
if (process.env.ROLLCALL_PROPERTY_RUNS === undefined) fc.configureGlobal({ seed: 1 });
