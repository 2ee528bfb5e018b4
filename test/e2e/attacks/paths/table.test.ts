/** Runs the attacks other than links against every kind that has a path. */
import { describeLab } from "../../../support/lab/for-tests.ts";
import { defineAttackTable } from "./table-suite.ts";

describeLab("attacks other than links", () => defineAttackTable("others"));
