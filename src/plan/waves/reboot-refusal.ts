// A reboot that the node refused is logged with the outcome `failed`, so only its message has the code.

export function describeRebootRefusal(code: string, cause: string): string {
  return `the reboot failed: ${code}${cause === "" ? "" : `: ${cause}`}`;
}

/** Returns whether a message from {@link describeRebootRefusal} says that the node is only busy, and needs no repair. */
export function isRebootPostponed(message: string): boolean {
  return ["reboot-inhibited", "dpkg-busy"].some((code) => message.startsWith(describeRebootRefusal(code, "")));
}
