/** Runs the life cycles of the package kinds with dnf 5. */
import { defineRpmManagerTests } from "./rpm-manager-tests.ts";

defineRpmManagerTests("dnf 5");
