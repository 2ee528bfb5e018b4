/** Checks that an edit never overwrites content that it has not read (P7). */
import { expect, test } from "vitest";
import { describeLab, labHosts } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";

const lab = labHosts(1);
const sh = (script: string) => lab.hosts[0]!.must(script);

describeLab("concurrent edits", () => {
  test("keeps the entries of simultaneous applies with separate states (P7)", async () => {
    await sh("echo first >/etc/batched; ln -s batched /etc/alias");
    const names = (run: string) => [1, 2, 3, 4].map((i) => `entry-${run}${i}`);
    const step = (name: string, run: string, body: string) =>
      `step "${name}" {\n for_each = toset(${JSON.stringify(names(run))})\n ${body}\n }`;
    const runs = Object.entries({ a: "/etc/batched", b: "/etc/alias" }).map(([run, path]) =>
      createCircuitFixture(
        lab,
        [
          // `validate` keeps the write out of a step batch, and holds it open long enough for the runs to meet.
          step(
            "single",
            run,
            'line {\n path = "/etc/single"\n line = each.key\n create = true\n validate = "sleep 0.3; test -f %s"\n }',
          ),
          step("batched", run, `line {\n path = "${path}"\n follow = true\n line = each.key\n }`),
          step(
            "job",
            run,
            'cron {\n name = each.key\n crontab = "plain"\n schedule = "0 0 1 1 *"\n command = "true"\n }',
          ),
        ].join("\n"),
      ),
    );
    const list = async (command: string) => (await sh(command)).match(/entry-\w+/g)?.sort() ?? [];
    const commands = ["cat /etc/single 2>&1 || :", "cat /etc/batched", "crontab -u plain -l 2>&1 || :"];

    await Promise.all(runs.map(({ run }) => run("apply -auto-approve")));
    for (const command of commands)
      expect(await list(command), command).toEqual([...names("a"), ...names("b")]);

    await Promise.all(runs.map(({ run }) => run("destroy -auto-approve")));
    for (const command of commands) expect(await list(command), command).toEqual([]);
    expect(await sh("cat /etc/batched; find /etc /tmp -name '.conn3x-*'")).toBe("first\n");
  });

  test("gives way to an edit that has compared the file but not yet replaced it (P7)", async () => {
    const marker = "/etc/.conn3x-000000000000-$(printf held | sha256sum | cut -c1-8)-00000000-1";
    await sh(`echo first >/etc/held; mkdir -m 700 ${marker}`);
    const steps = ["a", "b"].map(
      (name) => `step "${name}" {\n line {\n path = "/etc/held"\n line = "${name}"\n }\n }`,
    );
    const { run } = createCircuitFixture(lab, steps.join("\n"));

    expect(await run("apply -auto-approve", 1)).toContain("another process keeps changing it");
    expect(await sh("cat /etc/held")).toBe("first\n");

    await sh(`touch -d '2 minutes ago' ${marker}`);
    await run("apply -auto-approve");
    expect(await sh("cat /etc/held")).toBe("first\na\nb\n");
  });

  test("ignores the markers that another user can forge, and those from the future (P7)", async () => {
    const file = "/home/plain/keys";
    await sh(`marker() { echo "$1/.conn3x-x-$(printf %s "$2" | sha256sum | cut -c1-8)-x-$3"; }
echo revoked >${file}; chown plain ${file}
# The owner of a directory can rename root's entries in it.
mkdir -m 700 $(marker /home/plain keys renamed) $(marker /home/plain ${file} renamed) /root/fresh
install -d -m 700 -o plain $(marker /tmp ${file} foreign)
ln -s /root/fresh $(marker /tmp ${file} link)
mkdir -m 777 $(marker /tmp ${file} writable)
mkdir -m 700 $(marker /tmp ${file} future); touch -d 2099-01-01 $(marker /tmp ${file} future)`);
    const step = `step "revoke" {\n line {\n path = "${file}"\n line = "revoked"\n state = "absent"\n }\n }`;

    await createCircuitFixture(lab, step).run("apply -auto-approve");
    expect(await sh(`cat ${file}`)).toBe("");
  });
});
