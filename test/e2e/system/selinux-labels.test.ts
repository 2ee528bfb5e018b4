/**
 * Tests SELinux labels with the real `matchpathcon` and `chcon`, and a small `file_contexts` file. The lab's kernel has no
 * policy, so it stores labels as plain attributes and assigns none. `test/vm/selinux-labels.test.ts` uses a real policy.
 */
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { setUpSystemTests } from "./system-fixture.ts";

const fileContexts = `/.* u:r:default_t:s0
/srv/web(/.*)? u:r:content_t:s0
/srv/web/.*/bin -d u:r:bin_dir_t:s0
/srv/web/.*/bin/.* -- u:r:script_t:s0
/srv/web/.*/bin/.* -l u:r:link_t:s0
/srv/none/.* <<none>>`;

describeLab("SELinux labels", () => {
  const { must, install, made, applyText } = setUpSystemTests();
  /** Returns the type of each path, or `?` if it has no label. */
  const listTypes = async (paths: string): Promise<string> =>
    (await must(`cd /srv && stat -c %C ${paths} | cut -d: -f3 | xargs`)).trim();

  beforeAll(() => install("selinux-utils"));
  beforeAll(() =>
    must(`set -e
mkdir -p /etc/selinux/lab/contexts/files /srv/source/bin && echo SELINUXTYPE=lab >/etc/selinux/config
echo '${fileContexts}' >/etc/selinux/lab/contexts/files/file_contexts
echo volume_t >/etc/selinux/lab/contexts/customizable_types
mount -t tmpfs none /sys/fs && mkdir /sys/fs/selinux && echo 0 >/sys/fs/selinux/enforce
cd /srv/source && touch bin/run 'bin/two  words' && ln -s run bin/link && tar -cf ../site.tar bin`),
  );

  test("labels new objects and their parents by path and type", async () => {
    await made("file", { path: "/srv/web/a/bin/run", content: "run" });
    await made("link", { path: "/srv/web/a/bin/link", target: "run" });
    await made("directory", { path: "/srv/web/a/bin/directory" });
    await made("archive", { path: "/srv/web/b", host_source: "/srv/site.tar" });
    expect(await listTypes("web/a web/a/bin web/a/bin/*")).toBe(
      "content_t bin_dir_t content_t link_t script_t",
    );
    expect(await listTypes("web/b web/b/bin web/b/bin/*")).toBe(
      "content_t bin_dir_t link_t script_t script_t",
    );
  });

  test("sets no label where the policy has none, or below a customizable type", async () => {
    await must("mkdir /srv/volume && chcon u:r:volume_t:s0 /srv/volume");
    await made("file", { path: "/srv/volume/file", content: "new" });
    await made("file", { path: "/srv/none/new/file", content: "new" });
    await made("archive", { path: "/srv/none/archive", host_source: "/srv/site.tar" });
    expect(await listTypes("volume/file none/new none/new/file none/archive/bin/run")).toBe("? ? ? ?");
  });

  test("keeps the labels of existing objects", async () => {
    await must(`mkdir -p /srv/web/c/bin && cd /srv/web/c && touch file in-place bin/run && ln -s file link
chcon -hR u:r:odd_t:s0 .`);
    await made("file", { path: "/srv/web/c/file", content: "new" });
    await made("file", { path: "/srv/web/c/in-place", content: "new", unsafe_write: true });
    await made("link", { path: "/srv/web/c/link", target: "bin" });
    await made("archive", { path: "/srv/web/c", host_source: "/srv/site.tar" });
    expect(await listTypes("web/c web/c/* web/c/bin/run web/c/bin/link")).toBe(`${"odd_t ".repeat(6)}link_t`);
  });

  test("accepts a file system without labels", async () => {
    await must("mkdir /srv/ramfs && mount -t ramfs none /srv/ramfs");
    await made("file", { path: "/srv/ramfs/new/file", content: "new" });
    expect(await must("cat /srv/ramfs/new/file")).toBe("new");
    expect(await listTypes("ramfs/new ramfs/new/file")).toBe("? ?");
  });

  test("leaves nothing behind if a label cannot be set", async () => {
    await must("mkdir /srv/denied && echo old >/srv/denied/old && chcon u:r:odd_t:s0 /srv/denied/old");
    await must("chmod -x /usr/bin/chcon");
    const message = "SELinux label cannot be set";
    expect(await applyText("file", { path: "/srv/denied/old", content: "new" })).toContain(message);
    expect(await applyText("file", { path: "/srv/denied/new", content: "new" })).toContain(message);
    expect(await applyText("directory", { path: "/srv/denied/directory" })).toContain(message);
    expect(await must("cd /srv/denied && ls -A && cat old")).toBe("old\nold\n");
  });
});
