import { describeJourney } from "./journey.ts";

describeJourney("journey");
