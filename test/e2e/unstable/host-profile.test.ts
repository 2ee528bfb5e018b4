import { describeLab } from "../../support/lab/for-tests.ts";
import { testHostProfiles } from "../host-profile-suite.ts";

describeLab("host profiles", () => testHostProfiles(["unstable"]));
