import { registerHooks } from "node:module";
import { createBundleHooks } from "./bundle-hooks.mjs";
import { load, resolve } from "./import-hooks.mjs";

registerHooks({ load, resolve });

const bundle = new URL(import.meta.url).searchParams.get("bundle");
if (bundle !== null) registerHooks(createBundleHooks(bundle));
