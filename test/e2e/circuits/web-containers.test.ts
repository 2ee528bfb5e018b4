/** Runs the container tests of the ready-made circuits for web services. */
import { testCircuits } from "./test-circuits.ts";

testCircuits("certificates", "nginx", "haproxy");
