/** Tests that `conn3x//backup` rotates its password without losing access. restic decides which passwords work. */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createServerProject } from "./server-project.ts";

const toPassword = (word: string) => `HUSH password's ${word}`;
const call = (name: string, repository: string, word: string) => `module "${name}" {
  source     = "conn3x//backup"
  name       = "${name}"
  repository = "${repository}"
  password   = "${toPassword(word)}"
  paths      = ["/etc/hostname"]
  keep       = {}
  verify_percent = 0
}\n`;

describeLab("rotation of the backup password", { timeout: 600_000 }, () => {
  const lab = labHosts(1);
  const must = (script: string) => lab.hosts[0].must(`set -e\n${script}`);
  const restic = (repository: string, word: string) =>
    `RESTIC_PASSWORD="${toPassword(word)}" restic -r ${repository}/web1`;

  async function listWorking(repository: string, words: readonly string[]): Promise<readonly string[]> {
    const tests = words.map(
      (word) => `! ${restic(repository, word)} --no-lock cat config >/dev/null 2>&1 || echo ${word}`,
    );
    return (await must(tests.join("\n"))).split("\n").filter(Boolean);
  }

  /** Makes each restic command fail whose arguments match a shell pattern. */
  const interruptAt = (pattern: string, command = '/usr/bin/restic "$@"') =>
    must(`cat >/usr/local/bin/restic <<'END'
#!/bin/sh
case "$*" in ${pattern}) ${command}; exit 1 ;; esac
exec /usr/bin/restic "$@"
END
chmod +x /usr/local/bin/restic`);

  test("removes only its own old keys, also after an interruption and a change of mind", async () => {
    const project = await createServerProject(lab.lab, lab.hosts);
    const repository = "/srv/own";
    const words = ["one", "two", "three", "recovery"];
    const configure = (word: string) => project.configure(call("own", repository, word));
    configure("one");
    await project.apply();
    await must(`systemctl start restic-own
      echo "${toPassword("recovery")}" | restic-own key add --new-password-file /dev/stdin`);

    configure("two");
    // The storage fails while the keys of the old password are being identified.
    await interruptAt('*"--key-hint "[0-9a-f]*', "echo connection reset >&2");
    expect(await project.run(1, "apply", "-auto-approve")).toContain("connection reset");
    await interruptAt('*"key add"*');
    await project.run(1, "apply", "-auto-approve");
    await must("rm /usr/local/bin/restic; systemctl start restic-own");
    expect(await listWorking(repository, words)).toEqual(["one", "two", "recovery"]);

    configure("three");
    expect(await project.apply()).not.toMatch(/HUSH|Warning:/);
    expect(await listWorking(repository, words)).toEqual(["three", "recovery"]);
    expect(await must("restic-own dump latest /etc/hostname; ls /etc/restic-own")).toBe(
      "web1\nenvironment\npassword\n",
    );
    await project.expectSettled();

    await must(`mv ${repository} /srv/away; touch ${repository}`);
    configure("one");
    expect(await project.run(1, "apply", "-auto-approve")).toContain("unreachable");
    await must(`rm ${repository}; mv /srv/away ${repository}; systemctl start restic-own`);
  });

  test("keeps the old password while another backup in the repository needs it", async () => {
    const project = await createServerProject(lab.lab, lab.hosts);
    const repository = "/srv/shared";
    const words = ["old", "new"];
    const configure = (first: string, second: string) =>
      project.configure(call("a", repository, first) + call("b", repository, second));
    await must("apt-get install -y restic");
    await must(`${restic(repository, "old")} init
      ${restic(repository, "old")} backup --host other --tag restic-backup /etc/hostname`);
    configure("old", "old");
    await project.apply();

    configure("new", "old");
    expect((await project.apply()).replace(/[\s│]+/g, " ")).toContain("used by other (restic-backup)");
    await must("restic-a snapshots; restic-b snapshots");
    await project.expectSettled();

    // The other host rotates, which gives it a key of its own.
    await must(`echo "${toPassword("new")}" |
      restic-a key add --host other --user restic-backup --new-password-file /dev/stdin`);
    expect((await project.apply()).replace(/[\s│]+/g, " ")).toMatch(
      /concerns key \w+ of web1 \(restic-b\)\.(?! key)/,
    );
    await must("restic-a snapshots; restic-b snapshots");

    configure("new", "new");
    await project.apply();
    expect(await listWorking(repository, words)).toEqual(["new"]);
  });
});
