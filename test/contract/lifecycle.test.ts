/**
 * The contract suite on a host of this process: needs no root and no network but loopback.
 */

import { useDemoHost } from "../../src/sdk/testing/demo-test-host.ts";
import { lifeCases } from "./kinds.ts";
import { adoptionSuite } from "./suites/adoption-suite.ts";
import { fullSuite } from "./suites/full-suite.ts";

const stage = useDemoHost({ units: ["web.service", "worker.service"] });
fullSuite(stage, lifeCases);
adoptionSuite(stage, lifeCases);
