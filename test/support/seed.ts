/** @module The seed of all random tests. */

/**
 * The seed is fixed, so that a failure is caused by the change under test. `CONN3X_TEST_SEED` selects another one, as
 * the nightly run does.
 */
export const testSeed: number = Number(process.env.CONN3X_TEST_SEED || 20261130);

if (!Number.isSafeInteger(testSeed))
  throw new Error(`CONN3X_TEST_SEED must be an integer, but it is "${process.env.CONN3X_TEST_SEED}".`);
