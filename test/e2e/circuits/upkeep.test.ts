/** Runs the tests of the ready-made circuits that keep a host's clock and packages up to date. */
import { testCircuits } from "./test-circuits.ts";

testCircuits("chrony", "unattended_upgrades");
