import { describeLab } from "../support/lab/for-tests.ts";
import { hostProfiles, programProfiles } from "../support/lab/profiles.ts";
import { testHostProfiles } from "./host-profile-suite.ts";

describeLab("host profiles", () => {
  testHostProfiles(programProfiles.filter((name) => hostProfiles[name].suite !== "sid"));
});
