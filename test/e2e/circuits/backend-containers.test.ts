/** Runs the container tests of the ready-made circuits for backend services. */
import { testCircuits } from "./test-circuits.ts";

testCircuits("redis", "node_exporter", "postgresql");
