/** Tests `archive` with GNU tools and BusyBox, using both valid and malicious archives. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { expectKeptWhenRespelled } from "../removal/removal-fixture.ts";
import {
  busyboxSwitch,
  installScript,
  serverUrl,
  setUpSoftwareTests,
  startServerScript,
} from "./software-fixture.ts";

describeLab("archive", () => {
  const { lab, sh, made, fails, planned, settled, converge, again, drifted, remove, ssh } =
    setUpSoftwareTests();
  beforeAll(() =>
    sh(`${installScript("zip unzip xz-utils zstd bzip2")}
ln -s /usr/bin/busybox /usr/bin/wget
${startServerScript}
mkdir -p app-1/bin app-1/old app-2/bin app-2/current
echo 1 >app-1/bin/run; echo 2 >app-2/bin/run; chmod 4777 app-1/bin/run
echo x >"app-1/old/it's ü"; ln -s bin app-1/current; echo x >app-2/old; echo x >app-2/current/run; ln app-2/old app-2/.same
tar --owner=4321 -cf app-1.tar app-1/bin/run app-1/old app-1/current; tar -cf app-2.tar ./app-2
for tool in gzip bzip2 xz lzma zstd; do $tool -c app-1.tar >app-1.$tool; done
LC_ALL=C.UTF-8 zip -qry app-1.zip app-1
head -c 100 app-1.gzip >cut; echo '<html>Sign in</html>' >page
mkdir /srv/outside evil; echo safe >/srv/outside/file; cd evil
echo evil >file; ln file hard; ln -s /srv/outside link; ln -s x second; mkfifo fifo
tar -Pcf ../up --transform 's,^,../../../outside/,' file
tar -Pcf ../absolute --transform 's,^,/srv/outside/,' file
tar -cf ../through --transform 's,^file,link/file,' link file
tar -cf ../links --transform 's,^second,./link//second,' link second
tar -Pcf ../hard --transform 's,^file,/srv/outside/file,RS' file hard
ln -s file /srv/roots-link; tar -Pcf ../hard-to-link --transform 's,^file,/srv/roots-link,RS' file hard
mkdir sub; ln -s ./../file sub/inside; ln -s .. sub/top; ln -s ../.. sub/above; ln -s top/.. sub/chained
tar -cf ../external link sub
tar -cf ../fifo fifo
zip -qy ../through.zip link link/file; zip -q ../up.zip ../page
mv file 'a
drwxr-xr-x b'; tar -cf ../newline a*`),
  );

  const from = (name: string) => ({ host_source: `/srv/www/${name}` });
  const list = (path: string) => sh(`cd ${path}; find . -mindepth 1 | LC_ALL=C sort | tr '\\n' ' '`);

  test.each(["gzip", "bzip2", "xz", "lzma", "zstd", "zip"])(
    "extracts a %s archive with strip and owner",
    async (format) => {
      const path = `/opt/${format}`;
      await settled("archive", { path, url: `${serverUrl}/app-1.${format}`, strip: 1, owner: "plain" });
      expect(await list(path)).toBe("./bin ./bin/run ./current ./old ./old/it's ü");
      expect(await sh(`find ${path} ! -user plain; stat -c %a ${path}/current/run`)).toBe("755");
    },
  );

  test("syncs the extracted files once, before it moves them into place", async () => {
    await sh(`printf '#!/bin/sh\\necho "$*" $(ls tree) - $(ls /opt/synced) >>/run/syncs' >/usr/local/bin/sync
chmod +x /usr/local/bin/sync`);
    onTestFinished(async () => void (await sh("rm /usr/local/bin/sync")));
    await settled("archive", { path: "/opt/synced", ...from("app-1.tar") });
    expect(await sh("cat /run/syncs")).toBe("-f . app-1 -");
  });

  test("keeps a newly excluded file that is modified during the sync", async () => {
    const archive = { path: "/opt/busy", ...from("app-1.tar"), strip: 1 };
    const stored = await made("archive", archive);
    await sh(`printf '#!/bin/sh\\necho data >/opt/busy/bin/run' >/usr/local/bin/sync
chmod +x /usr/local/bin/sync`);
    onTestFinished(async () => void (await sh("rm /usr/local/bin/sync")));
    await converge("archive", { ...archive, exclude: ["b*"] }, stored);
    expect(await sh("cat /opt/busy/bin/run")).toBe("data");
  });

  describe.each(["gnu", "busybox"])("%s", (tools) => {
    beforeAll(async () => {
      if (tools === "busybox") await sh(busyboxSwitch.on);
      return () => sh(busyboxSwitch.off);
    });

    test("upgrades and removes only the archive's own files", async () => {
      const path = `/opt/${tools}`;
      await sh(`mkdir -m 750 ${path} ${path}/bin; touch ${path}/mine`);
      const first = await settled("archive", { path, ...from("app-1.gzip"), strip: 1 });
      expect(await sh(`find ${path} ! -user root`)).toBe("");
      const second = await converge(
        "archive",
        { path, ...from("app-2.tar"), strip: 1, owner: "plain" },
        first,
      );
      expect(await list(path)).toBe("./.same ./bin ./bin/run ./current ./current/run ./mine ./old");
      expect(await sh(`stat -c '%U %a' ${path} ${path}/bin`)).toBe("root 750\nroot 750");
      await sh(`chown root ${path}/bin/run; chgrp adm ${path}/current/run`);
      expect((await drifted("archive", second)).differing).toEqual([`${path}/bin/run`]);
      await sh(`chown plain ${path}/bin/run; chmod 700 ${path}/bin/run; rm ${path}/old`);
      expect((await drifted("archive", second)).differing).toEqual([`${path}/bin/run`, `${path}/old`]);
      await remove("archive", second);
      expect(await list(path)).toBe("./bin ./mine");
    });

    test("extracts links that point outside as root only with allow_external_links", async () => {
      const archive = { path: `/opt/external-${tools}`, ...from("external") };
      const external = ["link", "sub/above", "sub/chained"];
      for (const link of external)
        expect(await fails("archive", { ...archive, include: [link] })).toContain(`the link ${link} ->`);
      await made("archive", { ...archive, exclude: external });
      await made("archive", { ...archive, allow_external_links: true });
      expect(await sh(`readlink ${archive.path}/link`)).toBe("/srv/outside");
    });

    test.each([
      "up",
      "absolute",
      "through",
      "links",
      "hard",
      "hard-to-link",
      "fifo",
      "newline",
      "through.zip",
      "up.zip",
      "cut",
      "page",
    ])("the archive %s changes nothing outside the target directory", async (name) => {
      const archive = { path: "/srv/target", ...from(name) };
      // BusyBox strips a leading "../" or "/" from member names.
      if (tools === "busybox" && (name === "up" || name === "absolute"))
        await remove("archive", await made("archive", archive));
      else expect(await fails("archive", archive)).toMatch(/was rejected|link|not a tar or zip|end of file/);
      expect(
        await sh(
          "ls /srv/outside; cat /srv/outside/file; stat -c %h /srv/outside/file; [ ! -e /srv/target ]",
        ),
      ).toBe("file\nsafe\n1");
    });
  });

  test.each([
    { on_remove: null, left: "edited", message: /still had other content/ },
    { on_remove: "delete", left: "", message: /^$/ },
  ])("a removal with on_remove = $on_remove leaves the modified files '$left'", async (row) => {
    await sh(
      "rm -rf /opt/shipped; mkdir -p /srv/shipped; cd /srv/shipped; touch edited same; tar -cf ../shipped.tar *",
    );
    const settings = { path: "/opt/shipped", host_source: "/srv/shipped.tar", on_remove: row.on_remove };
    const stored = await settled("archive", settings);
    await sh("echo mine >/opt/shipped/edited");
    expect(await remove("archive", stored)).toMatch(row.message);
    expect(await sh("[ ! -e /opt/shipped ] || ls /opt/shipped")).toBe(row.left);
  });

  test("root unpacks a user's file only with a checksum", async () => {
    const checksum = await sh(
      "install -o plain /srv/www/app-1.tar /srv/www/theirs; sha256sum /srv/www/theirs | cut -c-64",
    );
    const archive = { path: "/opt/pinned", ...from("theirs") };
    expect(await planned("archive", archive)).toContain("the user plain can modify");
    await made("archive", { ...archive, checksum });
  });

  test("root unpacks its own file in /tmp without a checksum", async () => {
    await sh("cp /srv/www/app-1.tar /tmp/app.tar");
    await settled("archive", { path: "/opt/uploaded", host_source: "/tmp/app.tar" });
  });

  test("a become user unpacks another user's file only with a checksum", async () => {
    const checksum = await sh(`install -o mail /srv/www/app-1.tar /var/tmp/mail.tar
install -o plain /srv/www/app-1.tar /var/tmp/own.tar; sha256sum /var/tmp/own.tar | cut -c-64`);
    const login = ssh({ become_user: "plain" });
    const archive = { path: "/home/plain/pinned", host_source: "/var/tmp/mail.tar", ssh: login };
    expect(await planned("archive", archive)).toContain("the user mail may have created /var/tmp/mail.tar");
    const stored = await made("archive", { ...archive, checksum });
    await remove("archive", await made("archive", { ...archive, host_source: "/var/tmp/own.tar" }, stored));
  });

  test("accepts a user's directory inside a path such as /tmp only for that owner", async () => {
    await sh("mkdir -m 1777 /srv/shared; install -d -o plain /srv/shared/app-1");
    const archive = { path: "/srv/shared", ...from("app-1.tar") };
    expect(await fails("archive", archive)).toContain(
      "the user plain may have created /srv/shared/app-1 in advance",
    );
    expect(await list("/srv/shared")).toBe("./app-1");
    await settled("archive", { ...archive, owner: "plain" });
  });

  test("the owner of the files cannot redirect a repair or a removal with a link", async () => {
    const archive = { path: "/opt/theirs", ...from("app-1.tar"), strip: 1, owner: "plain" };
    const stored = await made("archive", archive);
    await sh(
      "mkdir /srv/victim; echo safe >/srv/victim/run; cd /opt/theirs; rm -r bin; ln -s /srv/victim bin",
    );
    expect(await fails("archive", archive, stored)).toContain(
      "/opt/theirs/bin is a file or link on the host",
    );
    await remove("archive", stored);
    expect(await sh("cat /srv/victim/run")).toBe("safe");
  });

  test("reports include and strip settings that match nothing, and applies a new owner to all files", async () => {
    const archive = { path: "/opt/some", ...from("app-1.tar"), strip: 1 };
    expect(await fails("archive", { ...archive, include: ["sbin"] })).toMatch(
      /pattern sbin matches no files.*bin\//s,
    );
    expect(await fails("archive", { ...archive, strip: 2 })).toContain("exactly one directory at level 2");
    const some = { ...archive, include: ["bin", "cur*"], exclude: ["current"] };
    await converge("archive", { ...some, owner: "plain" }, await made("archive", some));
    expect(await list("/opt/some")).toBe("./bin ./bin/run");
    expect(await sh("find /opt/some ! -user plain")).toBe("");
  });

  test("a new exclude pattern removes only the files that are unchanged on the host", async () => {
    const archive = { path: "/opt/excluded", ...from("app-1.tar"), strip: 1 };
    const stored = await made("archive", archive);
    await sh("echo 'data of the host' >/opt/excluded/bin/run");
    await remove("archive", await converge("archive", { ...archive, exclude: ["b*", "old"] }, stored));
    expect(await list("/opt/excluded")).toBe("./bin ./bin/run");
  });

  test("cleans up and completes an apply that was killed", async () => {
    const archive = { path: "/opt/killed", strip: 1, ...from("app-2.tar") };
    const stored = await made("archive", { ...archive, ...from("app-1.tar") });
    await sh(
      `cd /usr/local/bin; printf '%s\\n' '#!/bin/sh' 'case $3 in */bin/run) rm $0; kill -9 0; esac; exec /bin/mv "$@"' >mv; chmod +x mv`,
    );
    expect(await fails("archive", archive, stored)).not.toBe("");
    expect((await drifted("archive", stored)).fingerprint).toBe("incomplete");
    await converge("archive", archive, stored);
    expect(await list("/opt/killed")).toBe("./.same ./bin ./bin/run ./current ./current/run ./old");
  });

  test("keeps the old version if the disk is full", async () => {
    await sh(
      "mkdir /small; mount -t tmpfs -o size=128k,mode=755 none /small; cd /srv/www; head -c 1M /dev/zero >zeros; tar -czf large zeros",
    );
    const archive = { path: "/small", ...from("app-1.tar") };
    const stored = await made("archive", archive);
    expect(await fails("archive", { ...archive, ...from("large") }, stored)).toContain("No space left");
    expect(await sh("ls -A /small")).toBe("app-1");
    expect(await again("archive", archive, stored)).toBe("none");
  });

  test("uploads and extracts a local archive without root privileges", async ({ onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), "conn3x-archive-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const archive = {
      path: "/home/plain/app",
      source: join(directory, "app"),
      strip: 1,
      ssh: ssh({ user: "plain", become: false }),
    };
    writeFileSync(archive.source, await sh("base64 /srv/www/app-1.zip"), "base64");
    const first = await settled("archive", archive);
    writeFileSync(archive.source, await sh("base64 /srv/www/app-2.tar"), "base64");
    const second = await converge("archive", archive, first);
    expect(await sh("cat /home/plain/app/bin/run")).toBe("2");
    await remove("archive", second);
    expect(await sh("ls /home/plain; ls /home/plain/.local/state")).toBe("");
  });

  labContractSuite(lab, import.meta.filename);

  test("keeps the files that another step declares through a symbolic link", () =>
    expectKeptWhenRespelled(lab, {
      kind: "archive",
      settings: 'path = "/opt/respelled"\nhost_source = "/srv/www/app-2.tar"',
      respelled: 'path = "/srv/opt-link/respelled"\nhost_source = "/srv/www/app-2.tar"',
      fill: "ln -s /opt /srv/opt-link && chmod 711 /opt/respelled/app-2/bin",
      hasData: "stat -c %a /opt/respelled/app-2/bin | grep 711 && test -e /opt/respelled/app-2/bin/run",
    }));
});
