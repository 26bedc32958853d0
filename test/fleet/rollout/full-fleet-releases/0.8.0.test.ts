import { testRelease } from "./release-tests.ts";

testRelease("0.8.0");
