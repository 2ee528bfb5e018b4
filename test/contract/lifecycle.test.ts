/**
 * Runs the contract suite against an in-process demo host. It does not need root and only uses the loopback interface.
 */

import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { demoUnits } from "./demo-units.ts";
import { lifecycleCases } from "./kinds.ts";
import { adoptionSuite } from "./suites/adoption-suite.ts";
import { fullSuite } from "./suites/full-suite.ts";

const stage = useDemoHost({ units: demoUnits });
fullSuite(stage, lifecycleCases);
adoptionSuite(stage, lifecycleCases);
