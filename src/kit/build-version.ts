/** build.mjs defines it. */
declare const __ROLLCALL_VERSION__: string | undefined;

/** The version of this build, or an empty string if the program runs from its source. */
export const BUILD_VERSION: string = typeof __ROLLCALL_VERSION__ === "string" ? __ROLLCALL_VERSION__ : "";
