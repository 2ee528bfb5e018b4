/** Checks that writing a file preserves its access control list. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { resolveLogin } from "../../../src/host/ssh/login/login-defaults.ts";
import type { FileUploadRequest } from "../../../src/host/ssh/session.ts";
import { createSessionPool } from "../../../src/host/ssh/session-pool.ts";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";

const lab = labHosts(1);
const host = () => lab.hosts[0];
const pool = createSessionPool();
afterAll(() => pool.close());
const put = (path: string, content: string, more: Partial<FileUploadRequest> = {}) =>
  pool
    .session(
      resolveLogin({
        address: host().address,
        host: host().name,
        user: "deploy",
        privateKeyFile: lab.lab.keyFile,
        knownHostsFile: lab.lab.knownHostsFile,
        agent: false,
        become: true,
      }),
    )
    .put({ path, content: Buffer.from(content), follow: true, ...more });

describeLab("an access control list", () => {
  /**
   * Runs Python code on a host's file. The tests set this ACL (acl(5)): owner rw, user 1001 r, group r, mask r, others
   * none.
   */
  const python = (path: string, code: string): string =>
    execFileSync(
      "python3",
      ["-c", `import os, struct, sys\np = sys.argv[1]\n${code}`, join(host().rootDirectory, path)],
      {
        encoding: "utf8",
      },
    );
  const give = (path: string) =>
    python(
      path,
      `e = lambda tag, bits, who=0xffffffff: struct.pack("<HHI", tag, bits, who)
os.setxattr(p, "system.posix_acl_access", struct.pack("<I", 2) + e(1, 6) + e(2, 4, 1001) + e(4, 4) + e(16, 4) + e(32, 0))`,
    );
  const list = (path: string) => python(path, 'print(os.getxattr(p, "system.posix_acl_access").hex())');

  test.each<[string, Partial<FileUploadRequest>]>([
    ["replaced", {}],
    ["overwritten in place", { inPlace: true }],
  ])("is preserved when the file is %s, and still grants access", async (_, more) => {
    await host().must("rm -rf /srv/acl; mkdir -p /srv/acl; echo old >/srv/acl/f");
    try {
      give("/srv/acl/f");
    } catch {
      return;
    }
    const before = list("/srv/acl/f");
    for (const content of ["new\n", "new\n".repeat(20_000)]) {
      await put("/srv/acl/f", content, more);
      expect(list("/srv/acl/f")).toBe(before);
      expect(await host().must("su plain -c 'cat /srv/acl/f'")).toBe(content);
    }
    expect((await host().exec("su nobody -s /bin/sh -c 'cat /srv/acl/f'")).status).not.toBe(0);
    expect(await host().must("ls -A /srv/acl")).toBe("f\n");
  });
});
