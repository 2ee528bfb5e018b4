/** Tests objects that pass from one step to another, which must not be removed or changed on the way (G1, G3). */
import { describe, expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createStepRunner, publicKeys, type Step } from "./step-runner.ts";

const handler = `handler "notified" {
  command {
    run = "touch /run/notified"
  }
}`;

const inFile = 'path = "/srv/moved"; create = true';

/** A kind, its common settings, and the settings that select one object and another. */
const cases: readonly (readonly [kind: string, common: string, one: string, other: string])[] = [
  ["service", "", 'name = "lab-web"; running = true', 'name = "lab-worker"; enabled = true'],
  ["line", inFile, 'line = "a"', 'line = "b"'],
  ["block", `${inFile}; content = "text"`, 'name = "a"', 'name = "b"'],
  ["ini", `${inFile}; section = "s"; value = "1"`, 'key = "a"', 'key = "b"'],
  ["json_value", `${inFile}; value = 1`, 'key = ["a"]', 'key = ["b"]'],
  ["file", "", 'path = "/srv/a"; content = "a"', 'path = "/srv/b"; content = "b"'],
  ["link", 'target = "t"', 'path = "/srv/link-a"', 'path = "/srv/link-b"'],
  ["hosts_entry", 'addresses = ["192.0.2.1"]', 'name = "a.test"', 'name = "b.test"'],
  ["authorized_key", 'user = "plain"', `key = "${publicKeys[0]}"`, `key = "${publicKeys[1]}"`],
  ["known_host", `key = "${publicKeys[0]}"`, 'name = "a.test"', 'name = "b.test"'],
  ["sysctl", 'value = "1"; live = false', 'name = "net.ipv4.ip_forward"', 'name = "net.ipv4.tcp_syncookies"'],
  ["cron", 'schedule = "0 3 * * *"; command = "true"; crontab = "plain"', 'name = "a"', 'name = "b"'],
  ["timer", 'command = "true"; on_calendar = "2099-01-01"', 'name = "a"', 'name = "b"'],
  ["group", 'on_remove = "delete"', 'name = "a"; gid = 2001', 'name = "b"; gid = 2002'],
  ["mount", 'source = "tmpfs"; type = "tmpfs"', 'path = "/srv/mount-a"', 'path = "/srv/mount-b"'],
  ["package", 'on_remove = "delete"; update_cache = false', 'name = "tree"', 'name = "conn3x-lib"'],
  ["user", 'on_remove = "delete"; create_home = false', 'name = "c"', 'name = "d"; shell = "/bin/bash"'],
  ["directory", "", 'path = "/srv/directory-a"; mode = "0700"', 'path = "/srv/directory-b"'],
];

describeLab("objects that move between steps", () => {
  const lab = labHosts(1);
  const must = (command: string) => lab.hosts[0]!.must(command);
  const snapshot = () =>
    must(`find /etc /srv /home /var/spool /var/lib/dpkg/status -path /srv/lab-apt -prune -o ! -type d -printf '%p %i %C@\\n'
systemctl show -p InvocationID lab-web a.timer b.timer; grep /srv /proc/self/mountinfo; ls /run/notified 2>&1 || :`);

  describe.for(cases)("%s", ([kind, common, ...settings]) => {
    const [one, other] = settings.map((own): Step => [kind, `${common}; ${own}`]) as [Step, Step];

    test("stay unchanged and run no handler if two steps exchange them", async () => {
      const { run } = createStepRunner(lab, handler);
      await run({ a: one, b: one }, "apply -auto-approve");
      await run({ a: one, b: other }, "apply -auto-approve");
      await must("rm /run/notified");
      const before = await snapshot();
      await run({ a: other, b: one }, "apply -auto-approve");
      expect(await snapshot()).toBe(before);
      await run({ a: other, b: one }, "plan -detailed-exitcode");
      await run({ a: other, b: one }, "destroy -auto-approve");
    });
  });
});
