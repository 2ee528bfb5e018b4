import { expect, test } from "vitest";
import { formatAddressWithoutHost } from "./group-identical-changes.ts";
import { instanceFromAddress } from "./parse-resource-address.ts";

test.each([
  ['conn3x_file.web__a["h1"]', "conn3x_file.web__a"],
  ['conn3x_file.web__a["h1/sp ace"]', "conn3x_file.web__a (sp ace)"],
  ['conn3x_file.web__a["h1/two\\nlines"]', 'conn3x_file.web__a ("two\\nlines")'],
])("formats %s on one line without its host", (address, expected) => {
  expect(formatAddressWithoutHost(instanceFromAddress(address)!)).toBe(expected);
});
