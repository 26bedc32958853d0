import fc from "fast-check";

// `npm test` draws the same random values each time, so that no run turns red for what nobody changed. A night's run draws new ones.
if (process.env.ROLLCALL_PROPERTY_RUNS === undefined) fc.configureGlobal({ seed: 1 });
