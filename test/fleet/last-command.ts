/** The command that a test last ran with `FleetRepository`, and its output. */
export const lastCommand = { text: "" };
