import { expect, test } from "vitest";
import { formats } from "./formats.ts";
import { parseDefinition } from "./parse-definition.ts";

const identity = { name: "vendor", url: "https://example.com/a" };
const unset = { key: null, key_url: null, key_checksum: null, key_name: null };

test.each([
  ["apt", "Types: deb\nURIs: https://example.com/a\nSuites: ./\nTrusted: yes\n"],
  [
    "apt",
    "Types: deb deb-src\nURIs: https://example.com/a\nSuites: a b\nComponents: main contrib\nArchitectures: amd64\nSigned-By: /usr/share/keyrings/a.gpg\n",
  ],
  [
    "dnf",
    "[vendor]\nname=Vendor\nbaseurl=https://example.com/a\ngpgcheck=1\ngpgkey=file:///k\npriority=10\n",
  ],
  ["dnf", "[vendor]\nbaseurl=https://example.com/a\ngpgcheck=0\n"],
  [
    "zypper",
    "[vendor]\nname=vendor\nbaseurl=https://example.com/a\ntype=rpm-md\nautorefresh=0\ngpgcheck=1\n",
  ],
  ["apk", "https://example.com/a\n"],
])("%s: the imported settings reproduce %j", (manager, definition) => {
  const format = formats.get(manager)!;
  const settings = { ...unset, ...identity, ...parseDefinition(format, identity, definition) };
  expect(format.render(settings as Parameters<typeof format.render>[0])).toBe(definition);
});
