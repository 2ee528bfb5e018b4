/** The expected files are derived from the manual pages. This is the only test of the apk format. */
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

test("overrides apt fields case-insensitively, and omits a field whose option is empty", () => {
  const options = { types: "deb deb-src", "Signed-By": "" };
  expect(
    formats.get("apt")!.render({ ...vendor, suites: ["a", "b"], architectures: ["arm64"], options }),
  ).toBe(
    "types: deb deb-src\nURIs: https://example.com/repo\nSuites: a b\nComponents: main\nArchitectures: arm64\n",
  );
});

test("renders an apk repository as one line, and stores its key under key_name", () => {
  const apk = formats.get("apk")!;
  expect(apk.addEnabledFlag(apk.render(vendor), false)).toBe("#https://example.com/repo\n");
  expect(apk.check!(vendor)).toMatchObject([{ summary: "Missing key name" }]);
  expect(apk.keyPath({ ...vendor, key_name: "a@b.rsa.pub" })).toBe("/etc/apk/keys/a@b.rsa.pub");
});

test.each([...formats])(
  "%s: reads the enabled flag back and separates it from the definition",
  (_, format) => {
    for (const enabled of [true, false]) {
      const text = format.addEnabledFlag(format.render(vendor), enabled);
      expect([format.disabled.test(text), format.removeEnabledFlag(text)]).toEqual([
        !enabled,
        format.render(vendor),
      ]);
    }
  },
);

test.each(["dnf", "yum", "zypper"])("%s: rejects a comma in url, which would add a second URL", (manager) => {
  const problems = (url: string) => formats.get(manager)!.check?.({ ...vendor, url }) ?? [];
  expect(problems("file:///srv/1,file:///var/tmp/a")).toMatchObject([{ summary: "URL contains a comma" }]);
  expect(problems("https://example.com/a%2Cb")).toEqual([]);
});
