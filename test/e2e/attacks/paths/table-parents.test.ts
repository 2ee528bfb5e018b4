/** Runs the attacks that replace a parent directory with a link against every kind that has a path. */
import { describeLab } from "../../../support/lab/for-tests.ts";
import { defineAttackTable } from "./table-suite.ts";

describeLab("attacks that replace a parent directory with a link", () => defineAttackTable("parents"));
