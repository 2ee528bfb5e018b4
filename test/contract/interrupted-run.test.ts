/** Tests a run that is interrupted during a `wait_for` step. */
import { expect, test } from "vitest";
import { createEmbeddedFixture } from "./embedded-fixture.ts";

test("stops immediately and reports the step that was waiting", async () => {
  const embedded = await createEmbeddedFixture();
  const stop = new AbortController();
  // The interval is longer than the test's timeout, so the run must not wait for the next attempt.
  const step = `
  step "never" {
    wait_for {
      path     = "${embedded.host.root}/never"
      interval = 300
      timeout  = 600
    }
  }`;
  setTimeout(() => stop.abort(), 3000);
  const { failed } = await embedded.apply(step, { signal: stop.signal });
  expect(failed).toMatchObject([{ address: 'conn3x_wait_for.web__never["h1"]', reason: "Run interrupted" }]);
  await embedded.remove();
});
