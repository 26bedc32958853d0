import { describeJourney } from "./journey.ts";

// Debian's testing release has the newest engine, and conda-forge the newest Compose and buildx.
describeJourney("newest-docker", {
  suite: process.env.NEWEST_SUITE ?? "forky",
  plugins: { "docker-compose": "5.5.1", "docker-buildx": "0.34.1" },
});
