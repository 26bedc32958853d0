import { testMigration, testRelease } from "./release-tests.ts";

testRelease("0.10.0");
testMigration("0.10.0");
