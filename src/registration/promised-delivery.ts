import type { RegistrationGate } from "./contract.ts";

/** Matches the names of tools that deliver files to machines automatically. */
const CARRIER =
  "(?:[\\w-]*sync|syncthing|dropbox|nextcloud|onedrive|git(?: pull)?|cron(?: ?job)?|(?:ci|deploy(?:ment)?|backup)(?: job| pipeline)?|pipeline|replication|mirror(?:ing)?|shared (?:folder|drive))";
const ARTICLES = "(?:(?:the|our|a|an|next|nightly|hourly|daily|regular|usual) )*";
const DELIVERED =
  "synced|synchroni[sz]ed|delivered|distributed|replicated|mirrored|propagated|pushed|pulled|copied|rolled out|picked up";

/**
 * Patterns for a sentence that promises automatic delivery. A command such as `rsync -a`, or a service that "comes up",
 * does not match.
 */
const PROMISES = [
  // Matches "will arrive via sync" or "copied over by the nightly deploy job".
  `\\b(?:arrives?|lands?|appears?|comes?(?! up)|(?:be|is|are) there|${DELIVERED})\\b.*\\b(?:via|by|through|with|over|after|on) ${ARTICLES}${CARRIER}\\b`,
  // Matches "is delivered automatically" or "the node pulls it on its own".
  `\\b(?:arrives?|lands?|syncs?|pulls? it|${DELIVERED})\\b.*\\b(?:automatically|by itself|on (?:its|their) own)\\b`,
  // Matches "automatically synced".
  `\\b(?:automatically|auto-?) ?(?:${DELIVERED})\\b`,
  // These two match "sync brings it" and "wait for the next sync".
  `\\b${CARRIER} (?:will )?(?:brings?|delivers?|copies|copy|pushes|push|distributes?)\\b`,
  `\\bwait(?:s|ing)? for ${ARTICLES}${CARRIER}\\b`,
].map((pattern) => new RegExp(pattern, "i"));

function promiseIn(text: string): string | undefined {
  const sentences = text.split(/[.!?](?=\s|$)|\n/);
  // Test only the first 1,000 characters, since anything longer is not a real sentence.
  return sentences.find((sentence) => PROMISES.some((promise) => promise.test(sentence.slice(0, 1000))))?.trim();
}

export const promisedDelivery: RegistrationGate = {
  name: "promised-delivery",
  blocks: "A title or a step that says that something arrives by itself, while the parcel ships no file.",
  overrideFlag: "--allow-no-payload",
  check({ title, steps, payload }) {
    if (payload.size > 0) return [];
    const texts = [{ at: ["title"], text: title }, ...steps];
    return texts.flatMap(({ at, text }) => {
      const promise = promiseIn(text);
      if (promise === undefined) return [];
      const message = `"${promise.slice(0, 80)}" promises a delivery, and the parcel ships no file`;
      return [{ at, message, hint: "Put the file under payload/ and let apply install it from $PAYLOAD." }];
    });
  },
};
