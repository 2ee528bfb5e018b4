/** Expected files are written by hand after the manual pages; apk has no other test. */
import { expect, test } from "vitest";
import { formats } from "./formats.ts";

const vendor = {
  name: "vendor",
  url: "https://example.com/repo",
  key: "KEY",
  key_url: null,
  key_checksum: null,
  key_name: null,
  suites: null,
  components: null,
  architectures: null,
  trusted: false,
  options: null,
};

test("apt: options replace fields in any case, and an empty one drops its field", () => {
  const options = { types: "deb deb-src", "Signed-By": "" };
  expect(
    formats.get("apt")!.render({ ...vendor, suites: ["a", "b"], architectures: ["arm64"], options }),
  ).toBe(
    "types: deb deb-src\nURIs: https://example.com/repo\nSuites: a b\nComponents: main\nArchitectures: arm64\n",
  );
});

test("apk: one line, and a key under the name that signatures have", () => {
  const apk = formats.get("apk")!;
  expect(apk.withSwitch(apk.render(vendor), false)).toBe("#https://example.com/repo\n");
  expect(apk.check!(vendor)).toMatchObject([{ summary: "Missing key name" }]);
  expect(apk.keyPath({ ...vendor, key_name: "a@b.rsa.pub" })).toBe("/etc/apk/keys/a@b.rsa.pub");
});

test.each([...formats])("%s: the switch is read back, and is no part of the rest", (_, format) => {
  for (const enabled of [true, false]) {
    const text = format.withSwitch(format.render(vendor), enabled);
    expect([format.disabled.test(text), format.withoutSwitch(text)]).toEqual([
      !enabled,
      format.render(vendor),
    ]);
  }
});

test.each(["dnf", "yum", "zypper"])("%s: a comma in url cannot add a second URL", (manager) => {
  const problems = (url: string) => formats.get(manager)!.check?.({ ...vendor, url }) ?? [];
  expect(problems("file:///srv/1,file:///var/tmp/a")).toMatchObject([{ summary: "URL contains a comma" }]);
  expect(problems("https://example.com/a%2Cb")).toEqual([]);
});
