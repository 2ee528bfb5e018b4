/** Runs the life cycles of the package kinds with dnf 4 on Debian 12. */
import { defineRpmManagerTests } from "./rpm-manager-tests.ts";

defineRpmManagerTests("dnf 4 on Debian 12");
