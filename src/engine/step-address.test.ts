import { expect, test } from "vitest";
import { checkReplaceAddresses } from "./plan/build-plan.ts";
import { selectInstances } from "./state/select-instances.ts";
import { stepAddressExample } from "./step-address.ts";

test.each([
  ["config", true],
  ["conn3x_file.motd", false],
])("the error for the unknown address %s explains step names: %s", (address, hasExample) => {
  for (const error of [checkReplaceAddresses([address], [])[0], selectInstances([], [address]).problem])
    expect(error!.detail.includes(stepAddressExample)).toBe(hasExample);
});
