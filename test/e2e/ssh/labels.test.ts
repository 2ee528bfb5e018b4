/**
 * Checks that writing a file preserves its access control list and SELinux label. The lab's kernel has no SELinux, so
 * the SELinux tools are stubs.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { HostError } from "../../../src/host/ssh/host-error.ts";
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

describeLab("SELinux", () => {
  const tool = (name: string, body: string) =>
    host().must(`cat >/usr/local/bin/${name} <<'END'
#!/bin/sh
echo "${name} $* # $(ls /srv/label/f 2>/dev/null && cat /srv/label/f)" | tr '\\n' ' ' >>/root/labels
echo >>/root/labels
${body}
END
chmod 755 /usr/local/bin/${name}`);
  beforeAll(() => tool("selinuxenabled", "exit 0"));
  beforeEach(async () => {
    await tool("chcon", ":");
    await tool("matchpathcon", "echo system_u:object_r:etc_t:s0");
    await host().must("rm -rf /srv/label /root/labels; mkdir /srv/label");
  });
  const calls = async () => (await host().must("cat /root/labels")).trimEnd().split(/ *\n/);

  test("copies the old label through the open descriptor before replacing a file", async () => {
    await host().must("echo old >/srv/label/f");
    await put("/srv/label/f", "new");
    expect(await calls()).toEqual([
      "selinuxenabled  # /srv/label/f old",
      "chcon --reference=./f -- /proc/self/fd/3 # /srv/label/f old",
    ]);
  });

  test("labels a new file according to the policy for its path", async () => {
    await put("/srv/label/f", "new");
    expect(await calls()).toEqual([
      "selinuxenabled  #",
      "matchpathcon -n /srv/label/f #",
      "chcon -- system_u:object_r:etc_t:s0 /proc/self/fd/3 #",
    ]);
    expect(await host().must("cat /srv/label/f")).toBe("new");
  });

  test("does not relabel a file that is overwritten in place", async () => {
    await host().must("echo old >/srv/label/f");
    await put("/srv/label/f", "new", { inPlace: true });
    expect(await host().must("cat /root/labels 2>/dev/null | grep -c chcon; true")).toBe("0\n");
  });

  describe("a label that cannot be set", () => {
    test("is ignored if the file system does not support labels", async () => {
      await tool(
        "chcon",
        "echo \"chcon: failed to change context of '/f' to 'x': Operation not supported\" >&2; exit 1",
      );
      await put("/srv/label/f", "new");
      expect(await host().must("cat /srv/label/f")).toBe("new");
    });

    test("leaves the old file intact and no temporary file", async () => {
      await host().must("echo old >/srv/label/f");
      await tool(
        "chcon",
        "echo \"chcon: failed to change context of '/f' to 'x': Permission denied\" >&2; exit 1",
      );
      const error = await put("/srv/label/f", "new").catch((refused: HostError) => refused);
      expect(error).toMatchObject({ code: "write", message: expect.stringContaining("SELinux label") });
      expect(await host().must("cat /srv/label/f; ls -A /srv/label")).toBe("old\nf\n");
    });
  });

  test("runs no labelling command if SELinux is disabled", async () => {
    await tool("selinuxenabled", "exit 1");
    await put("/srv/label/f", "new");
    expect(await calls()).toEqual(["selinuxenabled  #"]);
  });
});
