import { describeLab } from "../../support/lab/for-tests.ts";
import { hostCases, hostSetUp } from "./revocation-cases.ts";
import { defineRevocationTests } from "./revocation-suite.ts";

describeLab("access to a host", () => defineRevocationTests(hostSetUp, hostCases));
