import { expect, test } from "vitest";
import { isEntryForLocale } from "./names.ts";

test.each([
  ["de_DE.UTF-8 UTF-8", "de_DE.utf8", true],
  ["en_IN UTF-8", "en_IN.UTF-8", true],
  ["sr_RS@latin UTF-8", "sr_RS.UTF-8@latin", true],
  ["de_DE ISO-8859-1", "de_DE.UTF-8", false],
  ["de_DE.UTF-8 UTF-8", "de_DE", false],
  ["# de_DE.UTF-8 UTF-8", "de_DE.UTF-8", false],
])("%s generates %s: %s", (line, name, expected) => expect(isEntryForLocale(line, name)).toBe(expected));
