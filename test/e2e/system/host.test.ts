/** Tests the hostname, time zone and locale kinds, and that system settings persist across a reboot. */

import { beforeAll, expect, test } from "vitest";
import { factsScript } from "../../../src/resources/data/facts/facts.ts";
import { describeLab } from "../../support/lab/for-tests.ts";
import { labContractSuite } from "../lab-contract.ts";
import { setUpSystemTests } from "./system-fixture.ts";

describeLab("host settings", () => {
  const { lab, host, must, cat, settled, again, planText, removed, imported, driver, ssh } =
    setUpSystemTests();
  beforeAll(() =>
    must(`echo '127.0.1.1 one.example.com two' >>/etc/hosts
cd /usr/share/i18n/locales && sed '/^LC_CTYPE/,/^END LC_CTYPE/d' C | tee xx_XX yy_YY >zz_ZZ`),
  );
  labContractSuite(lab, import.meta.filename);

  test.each([
    ["timezone", "Europe/Berln", "Europe/Berlin"],
    ["timezone", "Buenos_Aires", "America/Buenos_Aires"],
    ["locale", "de_DR.UTF-8", "de_DE.UTF-8"],
  ])("%s %s: the plan suggests the closest name", async (kind, name, near) => {
    expect(await planText(kind, { name })).toMatch(new RegExp(`^error: .*Did you mean "${near}"`));
  });

  test("a misspelled name is only a warning if other steps change the host", async () => {
    await planText("hostname", { name: "two" });
    expect(await planText("timezone", { name: "Europe/Berln" })).toMatch(/^warning: .*Berlin/);
  });

  test("facts list a mount point without accessing it", async () => {
    const trace = await must(`set -e; apt-get -qy install strace >&2
mkdir /srv/stale; mount -t tmpfs /dev/stale /srv/stale
strace -f -e trace=%file -o /run/trace sh <<'END' | grep '^mount /dev/stale /srv/stale' >&2
${factsScript.text}
END
umount /srv/stale; cat /run/trace`);
    expect(trace).toContain("/proc/mounts");
    expect(trace).not.toContain("/srv/stale");
  });

  test("hostname: repairs drift in /etc/hostname and mentions cloud-init in the plan", async () => {
    const made = await settled("hostname", { name: "two" });
    await must(
      "printf '# note\\nother\\n' >/etc/hostname; mkdir /etc/cloud; echo 'preserve_hostname: false' >/etc/cloud/cloud.cfg",
    );
    const { decision } = await driver("hostname").plan(undefined, { name: "two", ssh: ssh() });
    expect(JSON.stringify(decision.besides)).toContain("cloud-init");
    await settled("hostname", { name: "two" }, made);
    expect(await cat("/etc/hostname")).toBe("# note\ntwo\n");
    expect(await imported("hostname", "hostname")).toMatchObject({ name: "two" });
  });

  test("timezone: treats an alias or a copy of the zone as unchanged and does not overwrite zone files", async () => {
    const made = await settled("timezone", { name: "UTC" });
    await must("ln -sf /usr/share/zoneinfo/Etc/UTC /etc/localtime; echo Etc/UTC >/etc/timezone");
    expect(await again("timezone", { name: "UTC" }, made)).toBe("none");
    await must("rm /etc/localtime; cp /usr/share/zoneinfo/UTC /etc/localtime");
    expect(await again("timezone", { name: "UTC" }, made)).toBe("none");
    await settled("timezone", { name: "Asia/Kolkata" }, made);
    expect(await must("date +%z; TZ=Asia/Tokyo date +%z")).toBe("+0530\n+0900\n");
    expect(await imported("timezone", "timezone")).toMatchObject({ name: "Asia/Kolkata" });
  });

  test("hostname and timezone need no D-Bus", async () => {
    await must("mv /run/dbus /run/dbus.away");
    await settled("hostname", { name: "alone" });
    await settled("timezone", { name: "Asia/Dubai" });
    expect(await must("mv /run/dbus.away /run/dbus; uname -n; date +%z")).toBe("alone\n+0400\n");
  });

  test("locale: accepts either spelling and keeps other locales", async () => {
    await must("localedef -c -i zz_ZZ -f ISO-8859-1 zz_ZZ 2>/dev/null; cp /etc/locale.gen /run/before");
    await settled("locale", { name: "C.UTF-8", default: true });
    const made = await settled("locale", { name: "de_DE.utf8" });
    expect(await must("LC_ALL=de_DE.UTF-8 date -d 2020-03-01 +%B; grep ^de_ /etc/locale.gen")).toBe(
      "März\nde_DE.UTF-8 UTF-8\n",
    );
    expect(await again("locale", { name: "de_DE.UTF-8" }, made)).toBe("none");
    await must("sed -i 's/^de_DE/# &/' /etc/locale.gen");
    expect(await again("locale", { name: "de_DE.utf8" }, made)).toBe("create");
    await removed("locale", made);
    await must("cmp /etc/locale.gen /run/before && locale -a | grep zz_ZZ && ! locale -a | grep de_DE");
  });

  test("settings applied with BusyBox persist across a reboot", async () => {
    await must(`ln -sf busybox /bin/sh
for tool in cat grep sed stat mount umount hostname readlink mktemp id; do ln -s /bin/busybox /usr/local/sbin/$tool; done`);
    const mount = { path: "/mnt/a b", source: "tmpfs", type: "tmpfs" };
    await settled(
      "mount",
      { ...mount, options: ["noexec"] },
      await settled("mount", { ...mount, options: ["ro"] }),
    );
    await settled("hostname", { name: "one.example.com" });
    await settled("timezone", { name: "Asia/Tokyo" });
    await settled("sysctl", { name: "net.core.somaxconn", value: "1234" });
    await settled("timer", { name: "later", on_calendar: "2099-01-01", command: "true" });
    await settled("cron", { name: "later", crontab: "plain", schedule: "@yearly", command: "true" });
    await host().reboot();
    expect(
      await must(
        "hostname; date +%Z; sysctl -n net.core.somaxconn; findmnt -no TARGET -O noexec,rw '/mnt/a b'; systemctl is-active later.timer",
      ),
    ).toBe("one.example.com\nJST\n1234\n/mnt/a b\nactive\n");
  });
});
