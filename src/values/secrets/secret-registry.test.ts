import * as fc from "fast-check";
import { afterEach, expect, test } from "vitest";
import {
  clearSecretRegistry,
  findRegisteredSecrets,
  registerSecrets,
  registerSensitiveSettings,
} from "./secret-registry.ts";

afterEach(clearSecretRegistry);

const letters = (minLength: number, maxLength: number) =>
  fc.string({ unit: fc.constantFrom("a", "b"), minLength, maxLength, size: "max" });

test.each([3, 300])(
  "finds all of %i registered secrets that occur in the settings, including overlapping secrets",
  async (count) => {
    const secrets = fc.uniqueArray(letters(4, 20), { minLength: count, maxLength: count });
    await fc.assert(
      fc.property(secrets, fc.array(letters(0, 60)), (all, others) => {
        const settings = [...others, `b${all[0]}${all[1]}`];
        clearSecretRegistry();
        registerSecrets(all);
        const contained = all.filter((secret) => settings.some((setting) => setting.includes(secret)));
        expect(findRegisteredSecrets(settings).toSorted()).toEqual(contained.toSorted());
      }),
      { numRuns: 20 },
    );
  },
);

test("does not compare each setting with every secret of a fleet", () => {
  const addresses = Array.from({ length: 10_000 }, (_, host) => `host-${host}.internal.example.com`);
  let comparisons = 0;
  const counting = (text: string) =>
    Object.assign(new String(text), {
      includes(secret: string) {
        comparisons++;
        return text.includes(secret);
      },
    }) as string;
  registerSensitiveSettings(addresses);
  expect(findRegisteredSecrets([counting(`nc ${addresses[77]} 22`)])).toEqual([addresses[77]]);
  expect(comparisons).toBeLessThan(100);
});
