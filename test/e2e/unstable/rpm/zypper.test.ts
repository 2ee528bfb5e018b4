/** Runs the life cycles of the package kinds with zypper. */
import { defineRpmManagerTests } from "./rpm-manager-tests.ts";

defineRpmManagerTests("zypper");
