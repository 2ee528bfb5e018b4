import { describeLab } from "../../support/lab/for-tests.ts";
import { databaseCases, databaseSetUp } from "./revocation-cases.ts";
import { defineRevocationTests } from "./revocation-suite.ts";

describeLab("access to a database", () => defineRevocationTests(databaseSetUp, databaseCases));
