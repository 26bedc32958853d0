import { register } from "node:module";

register("./typescript.mjs", import.meta.url);

const bundle = new URL(import.meta.url).searchParams.get("bundle");
if (bundle !== null) register("./bundle-hooks.mjs", import.meta.url, { data: bundle });
