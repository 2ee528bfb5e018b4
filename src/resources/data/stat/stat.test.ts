import { expect, onTestFinished, test, vi } from "vitest";
import { originalPath } from "../../../../test/support/original-path.ts";
import { prepareDirectory, readLocally } from "../../framework/testing/read-locally.ts";
import { statKind } from "./stat.ts";

test.runIf(process.platform === "linux")("describes a link itself unless follow is set", () => {
  const root = prepareDirectory("printf abc >'a $b'; chmod 4750 'a $b'; ln -s 'a $b' link");
  const link = { path: `${root}/link`, checksum: true };
  expect(readLocally(statKind, link)).toMatchObject({
    type: "link",
    link_target: "a $b",
    real_path: `${root}/a $b`,
    sha256: null,
  });
  // The hash of "abc" is from FIPS 180-2, appendix B.1.
  expect(readLocally(statKind, { ...link, follow: true })).toMatchObject({
    type: "file",
    mode: "4750",
    size: 3,
    link_target: null,
    sha256: "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad",
  });
});

test.runIf(process.platform === "linux")("counts a dangling link as missing only if it is followed", () => {
  const path = `${prepareDirectory("ln -s nowhere link")}/link`;
  expect(readLocally(statKind, { path }).exists).toBe(true);
  expect(readLocally(statKind, { path, follow: true })).toMatchObject({ exists: false, type: null });
});

test.runIf(process.platform === "linux")("does not open a FIFO for its checksum", () => {
  const path = `${prepareDirectory("mkfifo pipe")}/pipe`;
  expect(readLocally(statKind, { path, checksum: true })).toMatchObject({ type: "fifo", sha256: null });
});

test.runIf(process.platform === "linux")(
  "gives up if a file in a shared directory becomes a FIFO before it is hashed",
  {
    timeout: 30_000,
  },
  () => {
    const root = prepareDirectory(`chmod 777 .; touch file; mkdir bin
printf '%s\\n' '#!/bin/sh' "case \\$* in *%u\\ %f*) rm $PWD/file; mkfifo $PWD/file; esac" >bin/stat
cat >>bin/stat <<'END'
${originalPath} exec stat "$@"
END
chmod +x bin/stat`);
    vi.stubEnv("PATH", `${root}/bin:${process.env.PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(readLocally(statKind, { path: `${root}/file`, checksum: true }).why).toContain(
      "changed while it was being read",
    );
  },
);

test.runIf(process.platform === "linux")("follows /proc/self, but not the links of a process", () => {
  const read = (path: string) => readLocally(statKind, { path, checksum: true, follow: true });
  expect(read("/proc/mounts").sha256).toMatch(/^[\da-f]{64}$/);
  expect(read(`/proc/${process.pid}/root/etc/passwd`).why).toContain("is not followed");
});
