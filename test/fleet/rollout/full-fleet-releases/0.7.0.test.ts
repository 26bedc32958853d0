import { testRelease } from "./release-tests.ts";

testRelease("0.7.0");
