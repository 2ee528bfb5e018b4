/**
 * @module Global setup of the unit tests. It names the other tiers, so that a successful run is not mistaken for a complete one.
 */

export function setup(): void {
  process.stdout.write("These are the unit tests. See also npm run test:integration and npm run test:lab.\n");
}
