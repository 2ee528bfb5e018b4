/** Runs the container tests of the circuits for backups and deployments. */
import { testCircuits } from "./test-circuits.ts";

testCircuits("backup", "release");
