import fc from "fast-check";

// `npm test` uses a fixed seed, so that it fails only because of a code change. The nightly run uses new seeds.
if (process.env.ROLLCALL_PROPERTY_RUNS === undefined) fc.configureGlobal({ seed: 1 });
