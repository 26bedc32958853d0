/** Passes on what one socket receives to another, after a delay. */
export function forwardLate(from, to, delayMs) {
  from.on("data", (chunk) => setTimeout(() => to.write(chunk), delayMs));
  from.on("close", () => setTimeout(() => to.end(), delayMs));
  from.on("error", () => to.destroy());
}
