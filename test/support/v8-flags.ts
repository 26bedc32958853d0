/** The workers already fill the cores, so further threads for garbage collection only compete with them. */
export const V8_FLAGS = ["--single-threaded-gc"];
