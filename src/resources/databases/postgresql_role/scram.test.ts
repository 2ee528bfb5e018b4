import { expect, test } from "vitest";
import { hashPassword, isHashOf } from "./scram.ts";

/** The SCRAM verifier for the password, salt and iteration count of the example in RFC 7677. */
const pencil =
  "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

test.each([
  [pencil, "pencil", true],
  [pencil, "Pencil", false],
  [pencil, pencil, true],
  ["", "pencil", false],
  [pencil.replace("4096", "2000000000"), "pencil", false],
])("checks whether the stored hash %s matches the password %s (%s)", (stored, password, expected) => {
  expect(isHashOf(stored, password)).toBe(expected);
});

test("uses a new salt for each verifier, and does not hash an existing hash again", () => {
  expect(hashPassword("pencil")).not.toBe(hashPassword("pencil"));
  expect(hashPassword(pencil)).toBe(pencil);
});
