import { expect, test } from "vitest";
import { hashPassword, isHashOf } from "./scram.ts";

/** Password, salt and iterations of RFC 7677's example. */
const pencil =
  "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

test.each([
  [pencil, "pencil", true],
  [pencil, "Pencil", false],
  [pencil, pencil, true],
  ["", "pencil", false],
  [pencil.replace("4096", "2000000000"), "pencil", false],
])("%s is of %s: %s", (stored, password, expected) => {
  expect(isHashOf(stored, password)).toBe(expected);
});

test("each verifier has a salt of its own, and a hash is not hashed again", () => {
  expect(hashPassword("pencil")).not.toBe(hashPassword("pencil"));
  expect(hashPassword(pencil)).toBe(pencil);
});
