/** Runs in its own process, because program execution cannot be enabled again. */
import { expect, test } from "vitest";
import { loadSigner } from "../../../src/fleet/trust/signer.ts";
import { disableProgramExecution } from "../../../src/platform/process/start.ts";
import { createTrustFixture, getRefusal } from "../fleet/trust/trust-fixture.ts";

const { alice } = createTrustFixture();

test("signs in a command that starts no other programs, but not with -no-exec or -untrusted", async () => {
  const signer = await loadSigner(process.env, alice.path);
  disableProgramExecution(false);
  expect(await getRefusal(signer.sign("approval", "plan"))).toBe("accepted");
  disableProgramExecution(true);
  expect(await getRefusal(signer.sign("bundle", "manifest"))).toMatch(/^signing-not-allowed:/);
});
