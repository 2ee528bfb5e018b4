import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import library from "./reboot-required.sh";

test.each([
  ["no kernel, as in a container", "6.1.0-9-amd64", [], false],
  ["an older kernel", "6.1.0-10-amd64", ["6.1.0-9-amd64", "6.1.0-10-amd64"], false],
  ["a newer kernel", "6.1.0-9-amd64", ["6.1.0-9-amd64", "6.1.0-10-amd64"], true],
  ["another flavour", "6.1.0-9-amd64", ["6.1.0-9-amd64", "6.1.0-9-cloud-amd64"], false],
  ["another flavour instead of the running kernel", "6.1.0-9-amd64", ["6.1.0-10-cloud-amd64"], true],
  [
    "a new minor release of RHEL",
    "5.14.0-70.el9.x86_64",
    ["5.14.0-70.el9.x86_64", "5.14.0-162.6.1.el9_1.x86_64"],
    true,
  ],
  ["the kernel of Debian 13", "6.1.0-37-amd64", ["6.1.0-37-amd64", "6.12.38+deb13-amd64"], true],
  ["a backport", "6.1.0-37-cloud-amd64", ["6.1.0-37-cloud-amd64", "6.12.32+bpo-cloud-amd64"], true],
  ["a security update", "6.12.38+deb13-amd64", ["6.12.38+deb13-amd64", "6.12.43+deb13u1-amd64"], true],
  [
    "a rebuild of the running kernel",
    "6.12.74+deb13-cloud-amd64",
    ["6.12.74+deb13-cloud-amd64", "6.12.74+deb13+1-cloud-amd64"],
    true,
  ],
  [
    "the kernel before a rebuild",
    "6.12.74+deb13+1-amd64",
    ["6.12.74+deb13-amd64", "6.12.74+deb13+1-amd64"],
    false,
  ],
  ["a newer other flavour", "6.1.0-37-amd64", ["6.1.0-37-amd64", "6.12.38+deb13-rt-amd64"], false],
  ["another flavour of Ubuntu", "6.8.0-51-generic", ["6.8.0-51-generic", "6.8.0-1021-aws"], false],
  [
    "a debug kernel",
    "6.9.4-200.fc40.x86_64",
    ["6.9.4-200.fc40.x86_64", "6.9.5-200.fc40.x86_64+debug"],
    false,
  ],
  ["a release after a backport", "6.1.0-0.deb11.7-amd64", ["6.1.0-0.deb11.7-amd64", "6.1.0-37-amd64"], true],
  [
    "a service pack of SLES",
    "5.14.21-150500.55.7-default",
    ["5.14.21-150500.55.7-default", "6.4.0-150600.21-default"],
    true,
  ],
  ["a rescue image", "5.14.0-70.el9.x86_64", ["5.14.0-70.el9.x86_64", "0-rescue-9f1c"], false],
  ["an unversioned image with the running modules", "6.6.1-arch1-1", ["linux"], false],
  ["an unversioned image without them", "6.5.9-arch1-1", ["linux"], true],
])("decides on a reboot if /boot has %s", (_, running, images, expected) => {
  const root = mkdtempSync(join(tmpdir(), "conn3x-kernel-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, "modules/6.6.1-arch1-1"), { recursive: true });
  for (const image of images) writeFileSync(join(root, `vmlinuz-${image}`), "");
  const { status } = spawnSync("sh", [
    "-c",
    `${library}\nc3x_has_newer_kernel "$@"`,
    "sh",
    running,
    root,
    join(root, "modules"),
  ]);
  expect(status).toBe(expected ? 0 : 1);
});
