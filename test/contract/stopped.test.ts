/**
 * A run that is asked to end, while something is only waited for.
 */
import { expect, test } from "vitest";
import { openEmbedded } from "./embedded.ts";

test("ends at once, and says what it waited for", async () => {
  const embedded = await openEmbedded();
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
