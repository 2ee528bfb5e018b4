/** Runs the tests of the ready-made circuits that control who can use a host. */
import { testCircuits } from "./test-circuits.ts";

testCircuits("accounts", "users_baseline", "sshd");
