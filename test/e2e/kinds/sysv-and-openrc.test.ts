/**
 * Tests services on hosts without systemd. SysV init uses Debian's real tools. OpenRC is not installed on lab hosts, so
 * its commands are stubs based on its manual pages.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { conn3x } from "../conn3x.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

/** A daemon that exits immediately if its configuration is invalid. */
const daemon = `#!/bin/sh
grep -q broken /etc/web.conf && sleep 0.2 && exit 1
cp /etc/web.conf /run/web.served
exec sleep 100000
`;
const sysvScript = `#!/bin/sh
### BEGIN INIT INFO
# Provides: web
# Required-Start:
# Required-Stop:
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
do_start() { start-stop-daemon --start --background --make-pidfile --pidfile /run/web.pid --startas /usr/local/sbin/webd; }
do_stop() { start-stop-daemon --stop --oknodo --retry 5 --pidfile /run/web.pid; rm -f /run/web.pid; }
case $1 in
  start) do_start ;;
  stop) do_stop ;;
  restart) do_stop; do_start ;;
  status) start-stop-daemon --status --pidfile /run/web.pid ;;
  *) echo "Usage: $0 {start|stop|restart|status}" >&2; exit 3 ;;
esac
`;
/** Stubs for rc-service(8), rc-update(8) and rc-status(8). They use the SysV init script above. */
const rcService = `#!/bin/sh
s=/etc/init.d/$1 link=/run/openrc/started/$1
[ -e "$s" ] || { echo "rc-service: service '$1' does not exist" >&2; exit 1; }
case $2 in
  start) if [ -e $link ]; then echo " * WARNING: $1 has already been started" >&2; exit 0; fi; "$s" start && ln -s "$s" $link ;;
  stop) "$s" stop; rm -f $link ;;
  restart) "$s" stop; rm -f $link; "$s" start && ln -s "$s" $link ;;
  zap) rm -f $link ;;
  status)
    if ! [ -e $link ]; then echo " * status: stopped"; exit 3; fi
    if "$s" status >/dev/null 2>&1; then echo " * status: started"; exit 0; fi
    echo " * status: crashed"; exit 32 ;;
esac
`;
const rcStatus = `#!/bin/sh
[ "$1" = --crashed ] || exit 1
for l in /run/openrc/started/*; do
  if [ -e "$l" ] && ! "/etc/init.d/\${l##*/}" status >/dev/null 2>&1; then echo "\${l##*/}"; fi
done
`;
const rcUpdate = `#!/bin/sh
case $1 in
  add) mkdir -p /etc/runlevels/$3; ln -sf /etc/init.d/$2 /etc/runlevels/$3/$2 ;;
  -a) rm -f /etc/runlevels/*/$3 ;;
esac
`;

for (const init of ["sysv", "openrc"] as const) {
  describeLab(`a host with ${init}`, () => {
    const lab = labHosts(1);
    const directory = mkdtempSync(join(tmpdir(), "conn3x-init-"));
    afterAll(() => rmSync(directory, { recursive: true, force: true }));
    const host = () => lab.hosts[0];
    const put = (path: string, content: string) =>
      host().must(`cat >${path} <<'END-OF-FILE'\n${content}\nEND-OF-FILE\nchmod 755 ${path}`);

    beforeAll(async () => {
      await host().must("mount -t tmpfs none /run/systemd");
      await put("/etc/init.d/web", sysvScript);
      await put("/usr/local/sbin/webd", daemon);
      if (init === "sysv") return;
      await host().must("mkdir -p /run/openrc/started /etc/runlevels/default");
      await put("/usr/sbin/rc-service", rcService);
      await put("/usr/sbin/rc-status", rcStatus);
      await put("/usr/sbin/rc-update", rcUpdate);
    });

    const run = (...args: string[]) => conn3x(directory, ...args);
    const done = async (...args: string[]) => {
      const { status, output } = await run(...args);
      expect(status, output).toBe(0);
      return output;
    };
    const write = (content: string, service = "running = true\n      enabled = true") =>
      writeFileSync(
        join(directory, "main.circuit.hcl"),
        `circuit "init" {
${renderHostBlocks(lab.lab, lab.hosts)}
  step "config" {
    file {
      path    = "/etc/web.conf"
      content = "${content}\\n"
    }
    notify = [handler.restart]
  }
  step "web" {
    service {
      name = "web"
      ${service}
    }
  }
  handler "restart" {
    service {
      name   = "web"
      action = "restart"
    }
  }
}
`,
      );
    const served = () => host().must("cat /run/web.served");
    const pid = () => host().must("pgrep -fx 'sleep 100000'; true");
    const boots = () =>
      host().must(
        init === "sysv"
          ? "ls /etc/rc2.d | grep -c '^S..web'; true"
          : "ls /etc/runlevels/default | grep -c web; true",
      );

    if (init === "sysv")
      test.each(["rc", "rcS", "rcK"])("a plan does not run /etc/init.d/%s", async (name) => {
        await put(`/etc/init.d/${name}`, "#!/bin/sh\ntouch /run/runlevel-changed");
        write("one");
        const file = join(directory, "main.circuit.hcl");
        writeFileSync(file, readFileSync(file, "utf8").replace('name = "web"', `name = "${name}"`));
        const { output } = await run("plan");
        expect(output).toContain(name);
        expect(await host().must(`rm /etc/init.d/${name}; ls /run`)).not.toContain("runlevel-changed");
      });

    test("starts the service and enables it at boot", async () => {
      write("one");
      await done("apply", "-auto-approve");
      expect(await served()).toBe("one\n");
      expect(await pid()).toMatch(/^\d+\n$/);
      expect(await boots()).toBe("1\n");
      expect(await done("plan", "-detailed-exitcode")).toContain("No changes.");
    });

    test("restarts the service when its configuration changes", async () => {
      const before = await pid();
      write("two");
      await done("apply", "-auto-approve");
      expect(await pid()).not.toBe(before);
      expect(await served()).toBe("two\n");
    });

    test("detects a crashed service as drift and starts it again", async () => {
      await host().must("pkill -fx 'sleep 100000'");
      const { status, output } = await run("plan", "-detailed-exitcode");
      expect(status, output).toBe(2);
      await done("apply", "-auto-approve");
      expect(await pid()).toMatch(/^\d+\n$/);
    });

    test("fails the handler and keeps it pending if the service crashes on its new configuration", async () => {
      write("broken");
      const failed = await run("apply", "-auto-approve");
      expect(failed.status).toBe(1);
      expect(failed.output).toContain("was no longer running after 1 second");
      write("mended");
      await done("apply", "-auto-approve");
      expect(await served()).toBe("mended\n");
    });

    test("stops and disables the service", async () => {
      write("mended", "running = false\n      enabled = false");
      await done("apply", "-auto-approve");
      expect(await pid()).toBe("");
      expect(await boots()).toBe("0\n");
      expect(await done("plan", "-detailed-exitcode")).toContain("No changes.");
    });
  });
}
