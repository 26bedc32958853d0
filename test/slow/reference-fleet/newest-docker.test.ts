import { describeJourney } from "./journey.ts";

// Debian's testing release has the newest engine, and conda-forge the newest Compose.
describeJourney("newest-docker", { suite: process.env.NEWEST_SUITE ?? "forky", compose: "5.5.1" });
