/** Runs the life cycles of the package kinds with zypper on Debian 12. */
import { defineRpmManagerTests } from "./rpm-manager-tests.ts";

defineRpmManagerTests("zypper on Debian 12");
