import { testRelease } from "./release-tests.ts";

testRelease("0.6.0");
